# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317  # as in three-nodes, which reads this file
# Phases of three-nodes that finish a migration from Debian's Patroni: three-nodes DIR WORK without-patroni
# They follow what migrate run has printed, up to the removal of Patroni and etcd. The cluster must then repair itself.

without_patroni=(patroni_hosts patroni_cluster migrate finish_migration purge_patroni rewind_primary reinit_replica
    replace_member rewind_new_member)
agent_file=/etc/matriarch/matriarch.yml

left_to_do() { sed -n '/^Left to do:/,$p' "$work/node1/migration"; }

printed() { # a pattern; prints its first match in the steps that the migration has left
    left_to_do | grep -oP -m 1 -- "$1" || die "the migration has not printed $1"
}

stop_using_clone_script() {
    local node section
    section=$(printed 'delete the section postgresql\.\K\w+(?= and its entry .* in each member.s matriarch\.yml)')
    for node in "${nodes[@]}"; do
        on "$node" "sed -i -e '/^  $section:/,+1d' -e '/^ *- $section\$/d' $agent_file"
    done
    types node1 "$(printed 'pg_basebackup\. Then run: \K.*')"
}

allow_rewind_login() {
    local node role rules
    # Without a terminal, psql reads the password from its input.
    on "$(primary)" 'cd / && setsid --wait runuser -u postgres -- psql -qX -v ON_ERROR_STOP=1' \
        <<<"$(printed 'on the primary, with \K\\password \w+')"$'\nnew-secret\nnew-secret'
    role=$(printed 'set it as postgresql\.authentication\.\K\w+(?=\.password in each member.s matriarch\.yml)')
    for node in "${nodes[@]}"; do
        on "$node" "sed -i '/^    $role:/,/password:/s/password:.*/password: new-secret/' $agent_file"
    done
    rules=$(printed "add \K'.*'(?= to postgresql\.pg_hba with matriarch edit-config)")
    tr -d "'" <<<"${rules//, /$'\n'}" | on node1 'cat >rules'
    on node1 'install /dev/stdin add-rules' <<'EDITOR'
#!/bin/sh
indent=$(sed -n '/pg_hba:/{n;s/-.*//p}' "$1")
sed "s/^/$indent- /" /root/rules >/root/entries && sed -i '/pg_hba:/r /root/entries' "$1"
EDITOR
    types node1 'EDITOR=/root/add-rules matriarch edit-config'
    types node1 "$(printed 'edit-config; then run: \K.*')"
}

finish_migration() {
    follow_steps() {
        stop_using_clone_script
        allow_rewind_login
        types node1 "$(printed 'to the cluster directory: \K.*')"
        cat "$work/node1/said"
    }
    check 'seven steps are left' [ "$(left_to_do | grep -cE '^ +[0-9]+\. ')" = 7 ]
    task 'the printed steps' 3 follow_steps
    check 'the directory to back up has the edits' \
        on node1 "grep -F new-secret $(printed 'Back up \K\S+')/node2/matriarch.yml"
    types node1 "matriarch migrate run $from_patroni"
    check 'a repeated run asks for no more edits' refuses '' grep -E 'Stop using|to be rewound' "$work/node1/said"
    examine_migrated
}

examine_migrated() { examine_except 'rest-open|lb-slow|slot-unbounded|backup-old'; } # as it was under Patroni

purge_patroni() {
    local before progress
    before=$(postmasters)
    progress=$(printed "remove Patroni's package and configuration, and \K/var/lib/[\w-]+")
    printed 'Then remove etcd.*This ends the way back' >/dev/null
    purge() {
        local node
        for node in "${nodes[@]}"; do
            types "$node" 'apt-get -qq -y purge --autoremove patroni python3-etcd etcd-server'
            on "$node" "rm -rf /etc/patroni /var/lib/etcd $progress"
        done
    }
    task 'the removal of Patroni and etcd' 3 purge
    check 'nothing is left of them' on node2 '! test -e /usr/share/patroni && ! pgrep -x etcd'
    check 'every server kept running' [ "$(postmasters)" = "$before" ]
    examine_migrated
}

journal() { on "$1" 'journalctl --no-pager --output=cat --boot --unit=matriarch'; }

# The time at which the file of a catalog that nobody changes was created. A clone makes a new one.
birth_of_data() {
    on "$1" "stat --format=%w /var/lib/postgresql/15/main/$(as_postgres "$1" "select pg_relation_filepath('pg_am')")"
}

rewind_primary() {
    local old before birth
    await_successor
    old=$(primary) before=$(members)
    birth=$(birth_of_data "$old")
    diverge_and_cut_power() {
        on "$old" "pkill -STOP --full '^postgres.* walsender'"
        as_postgres "$old" 'set synchronous_commit = local; create table unreplicated ()'
        power_off "$old"
        soon another_leads "$old"
    }
    task "power cut of the primary, $old, with WAL that no replica has" 20 diverge_and_cut_power
    check 'the address has moved' soon only_the_primary_has_the_address
    power_on "$old"
    check 'all members run again' soon says "$before" members
    check "Debian's unit has not started the former primary" \
        refuses '' on "$old" 'journalctl --quiet --boot --unit=postgresql@15-main | grep .'
    check 'pg_rewind has run' says 'pg_rewind done' journal "$old"
    check 'the data was not cloned' [ "$(birth_of_data "$old")" = "$birth" ]
    check 'what only the former primary had is gone' \
        refuses 'does not exist' as_postgres "$old" 'table unreplicated'
    loses_no_row
}

reinit_replica() {
    local node birth
    node=$(replica)
    birth=$(birth_of_data "$node")
    task "reinit of $node" 15 types node1 "matriarch reinit 15-main $node --force --wait"
    check 'all members run again' soon says 'node1 node2 node3' members
    check 'the data was cloned' [ "$(birth_of_data "$node")" != "$birth" ]
    loses_no_row
}

replace_member() {
    if [ "$(primary)" = node3 ]; then
        types node1 'matriarch failover --candidate node1 --force'
        soon says node1 primary
        soon says 'node1 node2 node3' members
    fi
    power_on node4
    on node4 'apt-get -qq -y purge --autoremove patroni python3-etcd etcd-server && rm -rf /etc/patroni' >/dev/null 2>&1
    power_off node3
    task 'node replace, by a machine without Patroni' 30 types node1 'matriarch node replace node3 node4=10.0.0.14'
    check 'the new member runs' soon says 'node1 node2 node4' members
    loses_no_row
}

rewind_new_member() {
    task 'a change to the new member' 20 types node1 'matriarch failover --candidate node4 --force'
    soon says node4 primary
    soon says 'node1 node2 node4' members
    rewind_primary
    examine_migrated
}
