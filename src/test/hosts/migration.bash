# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317  # as in three-nodes, which reads this file
# Phases of three-nodes that start from Debian's Patroni with etcd v2: three-nodes DIR WORK migration
# A callback moves a virtual address with sudo, and a writer uses HAProxy with the usual checks of a Patroni cluster.

migration=(patroni_hosts patroni_cluster migrate migrated_failover migrate_back migrate_killed migrated_node
    migrated_secrets migrated_directory migrated_backups migrated_failover)
from_patroni='--from /etc/patroni/config.yml --send'

patroni_hosts() {
    local machine
    power_on model
    on model "cat >/root/$package" <"$work/$package"
    on model 'systemctl --quiet mask etcd'
    install_on model "--no-install-recommends /root/$package postgresql patroni python3-etcd etcd-server \
        sudo pgbackrest"
    on model 'bash -e' <<'MODEL'
systemctl --quiet unmask etcd
systemctl --quiet disable etcd
install -d -o postgres /mnt/backup/main
echo 'postgres ALL=(root) NOPASSWD: /usr/sbin/ip' >/etc/sudoers.d/postgres
echo 'etcd: {hosts: "10.0.0.11:2379,10.0.0.12:2379,10.0.0.13:2379"}' >/etc/patroni/dcs.yml
MODEL
    if [ -n "${BUSY:-}" ]; then
        on model 'install -D -m 644 /dev/stdin /etc/matriarch/conf.d/lease.yml' <<<'raft: {leader_lease: 10}'
    fi
    power_off model
    umount "$work/model/root"
    for machine in proxy "${nodes[@]}"; do power_on "$machine"; done
    install_on proxy '--no-install-recommends haproxy'
    touch "$work/proxy/without-tls"
}

configure_patroni() { # node
    on "$1" "NAME=$1 ADDRESS=${address[$1]} bash -e" <<'NODE'
cat >/etc/default/etcd <<ETCD
ETCD_NAME=$NAME
ETCD_ENABLE_V2=true
ETCD_LISTEN_PEER_URLS=http://$ADDRESS:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://$ADDRESS:2380
ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379
ETCD_ADVERTISE_CLIENT_URLS=http://$ADDRESS:2379
ETCD_INITIAL_CLUSTER=node1=http://10.0.0.11:2380,node2=http://10.0.0.12:2380,node3=http://10.0.0.13:2380
ETCD
systemctl --quiet enable --now --no-block etcd
install /dev/stdin /usr/local/bin/move-address <<'CALLBACK'
#!/bin/sh
case $1/$2 in
    on_stop/* | */replica) sudo -n ip address flush dev host0 to "${VIRTUAL:?}" ;;
    *) sudo -n ip address replace "${VIRTUAL:?}" dev host0 ;;
esac
CALLBACK
echo VIRTUAL=10.0.0.99/32 >/etc/patroni_env.conf
pg_createconfig_patroni --hostip="$ADDRESS" --network=10.0.0.0/24 15 main
mv /etc/patroni/15-main.yml /etc/patroni/config.yml
sed -i -e 's/^#\( *- host  *\)all  *all\(.*10.0.0.0\)/\1shop app\2/' -e '/^    ttl:/a\    synchronous_mode: true' \
    -e '/^postgresql:/a\  callbacks:' -e '/^postgresql:/a\    on_start: /usr/local/bin/move-address' \
    -e '/^postgresql:/a\    on_role_change: /usr/local/bin/move-address' /etc/patroni/config.yml
NODE
}

only_the_primary_has_the_address() {
    local node holders=()
    for node in node{1..4}; do
        if on "$node" 'ip -brief address | grep -qF 10.0.0.99' 2>/dev/null; then holders+=("$node"); fi
    done
    echo "the address is on: ${holders[*]}"
    [ "${holders[*]}" = "$(primary)" ]
}

patroni_cluster() {
    local node
    for node in "${nodes[@]}"; do configure_patroni "$node"; done
    on node1 'systemctl start etcd && systemctl --quiet enable --now patroni'
    soon says node1 primary
    for node in node2 node3; do on $node 'systemctl --quiet enable --now patroni'; done
    on node1 'cd / && runuser -u postgres -- createdb shop'
    as_postgres node1 "create role app login password 'secret'; create table written (number bigserial primary key);
        create table visits (at timestamptz); alter table written owner to app;"
    on proxy 'cat >/etc/haproxy/haproxy.cfg && systemctl restart haproxy' <<'HAPROXY'
listen primary
    bind :5000
    timeout connect 4s
    timeout check 5s
    timeout client 30m
    timeout server 30m
    option httpchk OPTIONS /primary
    default-server inter 3s fall 3 rise 2 on-marked-down shutdown-sessions check port 8008
    server node1 10.0.0.11:5432
    server node2 10.0.0.12:5432
    server node3 10.0.0.13:5432
    server node4 10.0.0.14:5432
HAPROXY
    check 'Patroni runs three members' soon all_run
    await_successor
    start_application 'host=10.0.0.10 port=5000'
    check 'the callback works under Patroni' soon only_the_primary_has_the_address
    check 'the package advises a migration' says 'matriarch migrate plan' \
        on node3 "dpkg --force-unsafe-io --install /root/$package"
}

postmasters() {
    local node
    for node in "${nodes[@]}"; do as_postgres "$node" 'select pg_postmaster_start_time()'; done
}

migrate() {
    local before files='find /etc/matriarch /etc/systemd/system -type f -exec md5sum {} + | sort'
    before=$(on node2 "$files")
    types node1 "matriarch migrate plan $from_patroni"
    cat "$work/node1/said"
    check 'the plan changes nothing' [ "$(on node2 "$files")" = "$before" ]
    before=$(postmasters)
    task 'the migration' 3 types node1 "matriarch migrate run $from_patroni"
    tee "$work/node1/migration" <"$work/node1/said"
    check 'every server kept running' [ "$(postmasters)" = "$before" ]
    check 'three agents run' soon says 'node1 node2 node3' members
    check 'Patroni is masked' refuses masked on node2 'systemctl is-enabled patroni'
    check 'the Raft port uses TLS' says 'BEGIN CERTIFICATE' \
        on proxy "timeout 30 openssl s_client -alpn h2 -connect $(on node2 'cat /etc/matriarch/matriarch.yml' |
            sed -n 's/.*self_addr: *//p') </dev/null"
}

migrated_failover() {
    local old before
    await_successor
    old=$(primary) before=$(members)
    cut_power() { power_off "$old"; soon another_leads "$old"; }
    task "power cut of the primary, $old" 20 cut_power
    check 'the address has moved' soon only_the_primary_has_the_address
    power_on "$old"
    check 'all members run again' soon says "$before" members
    loses_no_row
}

migrate_back() {
    local before
    await_successor
    before=$(postmasters)
    task 'the rollback' 3 types node1 "matriarch migrate rollback $from_patroni"
    cat "$work/node1/said"
    check 'every server kept running' [ "$(postmasters)" = "$before" ]
    check 'only Patroni starts at boot' on node2 'systemctl is-enabled patroni && ! systemctl is-enabled matriarch'
    check 'Patroni runs three members' soon all_run
    await_successor
}

migrate_killed() {
    local before
    before=$(postmasters)
    check 'a migration is killed while the primary has neither program' on node1 "
        setsid matriarch migrate run $from_patroni >killed 2>&1 &
        until grep -qs '^Copied from Patroni' killed || ! kill -0 \$!; do sleep 0.05; done; kill -KILL -- -\$!"
    types node1 "matriarch migrate run $from_patroni"
    check 'every server kept running' [ "$(postmasters)" = "$before" ]
    check 'three agents run' soon says 'node1 node2 node3' members
    await_writes
}

migrated_node() {
    power_on node4
    task 'node add' 3 types node1 'matriarch node add node4=10.0.0.14 --listener'
    check 'four members run' soon says 'node1 node2 node3 node4' members
    task 'a change to the new node' 20 types node1 'matriarch failover --candidate node4 --force'
    check 'its callback takes the address' soon only_the_primary_has_the_address
    soon says 'node1 node2 node3 node4' members
}

migrated_secrets() {
    local before
    task 'rotate passwords' 3 types node1 'matriarch rotate passwords --force'
    check "Debian's password is gone" on node2 'grep rep-pass /etc/matriarch/matriarch.yml; test $? = 1'
    before=$(on node2 'cat /etc/matriarch/raft.crt')
    task 'rotate certificates' 3 types node1 'matriarch rotate certificates'
    check 'the certificate is new' [ "$(on node2 'cat /etc/matriarch/raft.crt')" != "$before" ]
}

migrated_directory() { # on another node, as after the loss of the first
    task 'a new directory' 3 types node2 'matriarch setup --from-cluster'
    task 'a rotation to the new CA' 3 types node2 'matriarch rotate certificates'
    check 'only that CA is trusted' [ "$(on node3 'grep -c BEGIN /etc/matriarch/raft-ca.crt')" = 1 ]
}

migrated_backups() {
    types node1 'matriarch edit-config --force -s backup.repository.path=/mnt/backup/main'
    types node1 'matriarch roll restart --force'
    types node1 'matriarch backup test'
    check 'the primary archives to the repository' archives "$(primary)" /mnt/backup/main
}
