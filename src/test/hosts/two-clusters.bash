# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317  # as in three-nodes, which reads this file
# Phases of three-nodes for two clusters on the same machines, as in install.md: three-nodes DIR WORK two-clusters

two_clusters=(boot form_both restart_shop rotate_shop upgrade_both remove_both)
shop_command='matriarch -c /etc/matriarch-shop/matriarch.yml'

shop_runs() { [ "$(on node1 "$shop_command list --format tsv" | grep -cE 'Leader.running|streaming')" = 3 ]; }

both_run() { all_run && shop_runs; }

all_postmasters() { head -q -n 1 "$work"/node[123]/root/var/lib/postgresql/matriarch{,-shop}/main/postmaster.pid; }

configuration_sum() { cat "$work"/node[123]/root/etc/"$1"/*.{yml,crt} | md5sum; }

is_ready_on_proxy() { on proxy "pg_isready --host 10.0.0.10 --port $1"; }

form_both() {
    local node
    install_on proxy haproxy
    start_cluster
    types node1 "matriarch setup --instance shop --port-offset 10 --client 10.0.0.0/24 --send \
        --node node1=10.0.0.11 --node node2=10.0.0.12 --node node3=10.0.0.13 --synchronous-mode quorum"
    for node in "${nodes[@]}"; do
        if [ -n "${BUSY:-}" ]; then on "$node" 'cp -a /etc/matriarch/conf.d /etc/matriarch-shop/'; fi
        types "$node" 'matriarch setup --check --instance shop'
        types "$node" 'systemctl enable --now matriarch@shop'
    done
    check 'both clusters run' soon both_run
    check 'the second is in quorum mode' soon says 'Quorum Standby' on node1 "$shop_command list"
    on node1 'cat matriarch-cluster-shop/haproxy.cfg' |
        on proxy 'cat >>/etc/haproxy/haproxy.cfg && systemctl reload haproxy'
    check 'HAProxy reaches the second cluster' soon is_ready_on_proxy 5010
    check 'and still the first' soon says main sql 'show cluster_name'
    check 'the doctor names the unit' says matriarch@shop on node1 "$shop_command doctor"
}

restart_shop() {
    local node before
    before=$(all_postmasters)
    for node in "${nodes[@]}"; do
        types "$node" 'systemctl restart matriarch@shop'
        check 'both clusters run' soon both_run
    done
    check 'all six servers kept running' [ "$(all_postmasters)" = "$before" ]
}

rotate_shop() {
    local secrets of_main of_shop
    of_main=$(configuration_sum matriarch)
    check 'the directory of the other cluster is refused' refuses 'belongs to the unit' \
        on node1 "$shop_command rotate certificates --dir matriarch-cluster"
    for secrets in passwords certificates; do
        of_shop=$(configuration_sum matriarch-shop)
        types node1 "$shop_command rotate $secrets"
        check "the second cluster has new $secrets" [ "$(configuration_sum matriarch-shop)" != "$of_shop" ]
    done
    check 'the files of the first are unchanged' [ "$(configuration_sum matriarch)" = "$of_main" ]
    check 'both clusters run' soon both_run
}

upgrade_both() {
    next_version
    check 'an upgrade restarts both agents' says 'PostgreSQL kept running' \
        on node3 'apt-get -qq -y install /root/next.deb'
    check 'both clusters run' soon both_run
}

remove_both() {
    check 'a purge stops both agents, and disables the instance' on node3 'apt-get -qq -y purge matriarch &&
        ! pgrep -x postgres && ! test -L /etc/systemd/system/multi-user.target.wants/matriarch@shop.service'
    check 'the first cluster has a primary' soon another_leads node3
    check 'so has the second' soon is_ready_on_proxy 5010
}
