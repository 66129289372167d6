# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317  # as in three-nodes, which reads this file
# Phases of three-nodes that follow "Change all addresses" in group.md: three-nodes DIR WORK new-addresses
# Two nodes and a witness with TLS move from 10.0.0.0/24 to 10.0.1.0/24, and so does their application.

new_addresses=(boot form_with_witness move_machines rewrite_addresses keep_store finish_move use_moved_cluster)
moved_data=/var/lib/postgresql/matriarch/main

unit_of() { if [ "$1" = node3 ]; then echo matriarch-witness; else echo matriarch; fi; }

file_of() { if [ "$1" = node3 ]; then echo /etc/matriarch/witness.yml; else echo /etc/matriarch/matriarch.yml; fi; }

know_new_addresses() { # in each phase, so that it can be run alone
    local machine
    for machine in proxy "${nodes[@]}"; do address["$machine"]=${address[$machine]/10.0.0./10.0.1.}; done
}

connect_application() {
    on node1 "cat $cluster_files/haproxy.cfg" | on proxy 'cat >/etc/haproxy/haproxy.cfg && systemctl restart haproxy'
    on node1 "cat $cluster_files/ca.crt" | on proxy 'cat >ca.crt'
    start_application "host=${address[proxy]} port=5000 sslmode=verify-full sslrootcert=/root/ca.crt"
    check 'the application writes through HAProxy, and verifies the certificate' await_writes
}

form_with_witness() {
    local node machines='--node node1=10.0.0.11 --node node2=10.0.0.12 --witness node3=10.0.0.13'
    install_on proxy haproxy
    types node1 "matriarch setup $machines --proxy 10.0.0.10 --client 10.0.0.10/32 --synchronous-mode on --send"
    for node in "${nodes[@]}"; do types "$node" "systemctl enable --now $(unit_of "$node")"; done
    check 'two members run' soon says 'node1 node2' members
    on "$(primary)" 'cd / && runuser -u postgres -- createdb shop'
    as_postgres "$(primary)" "create role app login password 'secret';
        create table written (number bigserial primary key); alter table written owner to app"
    connect_application
    types node1 'matriarch edit-config --force -s maximum_lag_on_failover=424242'
    await_successor
}

move_machines() { # step 1
    local machine last
    last=$(primary)
    echo "$last" >"$work/proxy/last-primary"
    # The witness goes early, as a second replica would. The primary then cannot be told by its files.
    for machine in "$(replica)" node3; do types "$machine" "systemctl disable --now $(unit_of "$machine")"; done
    check 'the primary has become a standby without its quorum' soon on "$last" "test -e $moved_data/standby.signal"
    types "$last" 'systemctl disable --now matriarch'
    check 'its agent has logged that it leads' \
        says 'the leader with the lock' on "$last" 'journalctl --no-pager --unit=matriarch'
    know_new_addresses
    for machine in proxy "${nodes[@]}"; do
        on "$machine" 'sed -i s/10.0.0./10.0.1./ /etc/systemd/network/10-host0.network'
        reboot_machine "$machine"
    done
}

rewrite_addresses() { # steps 2 and 3
    local node
    know_new_addresses
    for node in "${nodes[@]}"; do
        on "$node" "sed -i 's/10\.0\.0\./10.0.1./g' $(file_of "$node")"
        types node1 "matriarch tls issue --dir $cluster_files --node $node=${address[$node]},${address[proxy]}"
        on node1 "cd $cluster_files/$node && scp -q *.crt *.key ${address[$node]}:/etc/matriarch/"
    done
    for node in node1 node2; do
        on "$node" "sed -n 's/10\.0\.0\./10.0.1./; s/^[a-z]/    - &/p' $moved_data/pg_hba.conf |
            sed '1i\  pg_hba:' >rules && sed -i '/^postgresql:/r rules' $(file_of "$node")"
        if [ "$node" != "$(cat "$work/proxy/last-primary")" ]; then
            on "$node" "echo 'tags: {nofailover: true}' >>$(file_of "$node")"
        fi
    done
}

force_new_cluster() { # node, answer
    on "$1" "cd / && runuser -u postgres -- matriarch -c $(file_of "$1") raft force-new-cluster" <<<"$2"
}

keep_store() { # steps 4 to 6
    local node newest
    know_new_addresses
    for node in "${nodes[@]}"; do
        force_new_cluster "$node" no >"$work/$node/said" 2>&1 || true
        check "$node names the end of its log" says 'End of this Raft log' cat "$work/$node/said"
    done
    newest=$(for node in "${nodes[@]}"; do
        sed -n "s/.*End of this Raft log: term \([0-9]*\), entry \([0-9]*\).*/\1 \2 $node/p" "$work/$node/said"
    done | sort -k 1,1n -k 2,2n | tail -n 1 | cut -d ' ' -f 3)
    force_new_cluster "$newest" "$(sed -n 's/^Type: //p' "$work/$newest/said")"
    for node in "${nodes[@]}"; do
        if [ "$node" != "$newest" ]; then on "$node" 'mv /var/lib/matriarch/raft /var/lib/matriarch/raft.old'; fi
    done
    for node in "${nodes[@]}"; do types "$node" "systemctl enable --now $(unit_of "$node")"; done
    check 'both members run' soon says 'node1 node2' members
    check 'the last primary leads' says "$(cat "$work/proxy/last-primary")" primary
    check 'the group has three voters' soon says '3, of which 3 answer' on node1 'matriarch raft status'
    check 'the store has its contents' says 424242 on node1 'matriarch show-config'
    loses_no_row
}

finish_move() { # step 7, and the cluster directory
    local node
    know_new_addresses
    types node1 '{ echo postgresql:; cat rules; } >stored && matriarch edit-config --force --apply stored'
    for node in node1 node2; do
        on "$node" "sed -i -e '/^tags:/d' -e '/^  pg_hba:/,+'\$((\$(wc -l <rules) - 1))d $(file_of "$node")"
        types "$node" 'systemctl reload matriarch'
    done
    on node1 "sed -i 's/10\.0\.0\./10.0.1./' $cluster_files/haproxy.cfg"
    types node1 "mkdir former && mv $cluster_files/node[123] former && matriarch setup --from-cluster"
    cat "$work/node1/said"
    connect_application
    examine_except backup-old
}

use_moved_cluster() {
    local old
    know_new_addresses
    task 'rotate certificates' 3 types node1 'matriarch rotate certificates'
    on proxy 'systemctl restart haproxy' # the application connects again, and verifies the new certificate
    await_writes
    await_successor
    old=$(primary)
    cut_power() { power_off "$old"; await_writes; }
    task "power cut of the primary, $old" 20 cut_power
    power_on "$old"
    check 'both members run again' soon says 'node1 node2' members
    loses_no_row
    examine_except backup-old
}
