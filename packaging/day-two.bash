# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317  # as in three-nodes, which reads this file
# Phases of three-nodes that start from a running Debian server: three-nodes DIR WORK day-two
# Under a writer, the server is adopted and its nodes and secrets are changed. Every command is killed half-way and run again.

day_two=(debian adopt add replace passwords certificates failover shrink virtual undo)
cluster_files=/root/matriarch-cluster
adoption='matriarch setup --adopt 15/main --node node1=10.0.0.11 --node node2=10.0.0.12 --node node3=10.0.0.13 --proxy 10.0.0.10 --proxy 10.0.0.99 --send'

as_postgres() { on "$1" 'cd /; runuser -u postgres -- psql -qAtX -v ON_ERROR_STOP=1 shop' <<<"$2"; }

provision() {
    power_on "$1"
    if ! on "$1" 'command -v matriarch' >/dev/null; then
        on "$1" "cat >/tmp/$package" <"$work/$package"
        on "$1" "apt-get -qq -y install /tmp/$package postgresql" >/dev/null 2>&1
    fi
    on "$1" 'install -d -o postgres /srv/archive'
}

members() { on node1 'matriarch list -f tsv' | awk -F '\t' 'NR > 1 && ($5 == "running" && $4 == "Leader" || $5 == "streaming") { print $2 }' | xargs; }

leading() { on node1 'matriarch list -f tsv' | awk -F '\t' '$4 == "Leader" && $5 == "running" { print $2 }' | grep .; }

update_haproxy() { on node1 "scp -q $cluster_files/haproxy.cfg 10.0.0.10:/etc/haproxy/" && on proxy 'systemctl reload-or-restart haproxy'; }

# Kills a command, with its children, when it has begun a step.
interrupt() { # the beginning of the step's text, command
    on node1 "setsid $2 >interrupted 2>&1 & until grep -qs '^\[.*] $1' interrupted || ! kill -0 \$!; do sleep 0.1; done; sleep 0.2; kill -KILL -- -\$!; cat interrupted" \
        >"$work/said" 2>&1 || true
    was_killed() { says "] $1" cat "$work/said" && ! grep -E '^(Done|Error)' "$work/said"; }
    check "killed in step $(sed -n 's/^\[\([0-9/]*\)\].*/\1/p' "$work/said" | tail -n 1): $2" was_killed "$1"
}

await_writes() { soon sh -c "[ \$(wc -l <'$written') -gt $(($(wc -l <"$written") + 5)) ]"; }

# Runs a task, and checks the longest time without an acknowledged write.
task() { # what, seconds allowed, command
    local what=$1 allowed=$2 line gap
    shift 2
    line=$(wc -l <"$written")
    "$@"
    await_writes
    gap=$(tail -n "+$line" "$written" | awk -F '|' 'last && $2 - last > gap { gap = $2 - last } { last = $2 } END { printf "%d", gap * 1000 }')
    check "$what: no write for $gap ms" [ "$gap" -lt $((allowed * 1000)) ]
}

lose_primary() { # when
    local old
    old=$(leading)
    cut_power() { power_off "$old"; await_writes; }
    task "power cut of the primary, $old, $1" 15 cut_power
    power_on "$old"
    check 'all members run again' soon says 'node1 node2 node4 node5' members
}

examine() {
    has_no_finding() { on node1 'matriarch doctor' >"$work/diagnosis" && ! grep -q '^HINT' "$work/diagnosis"; }
    check 'the doctor finds nothing' soon has_no_finding
    cat "$work/diagnosis"
}

debian() {
    power_on proxy
    on proxy 'command -v haproxy || apt-get -qq -y install haproxy postgresql-client-15' >/dev/null 2>&1
    for node in node1 node2 node3; do provision $node; done
    on node1 'pg_createcluster 15 main >/dev/null && install -d -o postgres /srv/space /srv/space/fast && cd /etc/postgresql/15/main &&
        printf "%s\n" "listen_addresses = '"'*'"'" "wal_level = logical" "archive_mode = on" "archive_command = '"'cp %p /srv/archive/%f'"'" \
            "work_mem = 7MB" "max_slot_wal_keep_size = 1GB" "shop.currency = EUR" >conf.d/local.conf &&
        echo "host shop app 10.0.0.0/24 scram-sha-256" >>pg_hba.conf && systemctl start postgresql@15-main && cd / && runuser -u postgres -- createdb shop'
    as_postgres node1 "create role app login password 'secret'; create tablespace fast location '/srv/space/fast';
        create table written (number bigserial primary key) tablespace fast; alter table written owner to app;
        create table stock as select generate_series(1, 100000) as item;
        select 1 from pg_create_logical_replication_slot('changes', 'test_decoding');" >/dev/null
    cat >"$work/proxy/root/root/write-rows" <<'WRITER'
while :; do
    printf '%s\n' 'insert into written default values returning number, extract(epoch from clock_timestamp()) \watch 0.2' | "$(ls /usr/lib/postgresql/*/bin/psql)" -qAtX \
        'host=10.0.0.10,10.0.0.11 port=5000,5432 target_session_attrs=read-write connect_timeout=2 user=app password=secret dbname=shop' | grep --line-buffered .
    sleep 0.2
done
WRITER
    on proxy 'systemd-run --quiet --unit=write-rows -p StandardOutput=append:/root/written -p StandardError=append:/root/errors bash /root/write-rows'
    check 'the writer writes' soon test -s "$written"
}

adopt() {
    local started
    started=$(as_postgres node1 'select pg_postmaster_start_time()')
    check 'the plan changes nothing' on node1 "$adoption --plan >plan && ! test -e $cluster_files"
    interrupt 'Create the roles' "$adoption --force"
    check 'the server was not touched' says "$started" as_postgres node1 'select pg_postmaster_start_time()'
    adopt_server() { interrupt 'Restart PostgreSQL' "$adoption --force"; types node1 "$adoption"; }
    task 'adoption' 10 adopt_server
    check 'three members run' says 'node1 node2 node3' members
    check 'settings are kept on a replica' says '7MB|EUR|on' as_postgres node2 "select current_setting('work_mem'), current_setting('shop.currency'), current_setting('archive_mode')"
    check 'the slot is kept and copied' soon says changes as_postgres node2 'select slot_name from pg_replication_slots'
    on node1 'matriarch edit-config --force -q -s synchronous_mode=on' >/dev/null
    update_haproxy
}

add() {
    provision node4
    local command='matriarch node add node4=10.0.0.14 --listener' # the doctor warns of a fourth voter
    add_node() { interrupt 'Wait until node4' "$command"; types node1 "$command"; }
    task 'node add' 3 add_node
    check 'four members run' says 'node1 node2 node3 node4' members
    update_haproxy
}

replace() {
    provision node5
    power_off node3
    replace_node() {
        interrupt 'Copy the files' 'matriarch node replace node3 node5=10.0.0.15 --force'
        interrupt 'Remove node3' 'matriarch node replace node3 node5=10.0.0.15 --force'
        types node1 'matriarch node replace node3 node5=10.0.0.15'
    }
    task 'node replace, with the loss of a possibly synchronous standby' 30 replace_node
    check 'the new member runs' says 'node1 node2 node4 node5' members
    update_haproxy
}

passwords() {
    local before
    before=$(on node2 'grep " password:" /etc/matriarch/matriarch.yml')
    interrupt 'Change the roles' 'matriarch rotate passwords --force'
    switch() { on node1 'matriarch switchover --force' >"$work/said"; soon says 'node1 node2 node4 node5' members; }
    task 'a switchover during the rotation' 10 switch
    interrupt 'Make the agents use' 'matriarch rotate passwords --force'
    check 'the agents hold two passwords' on node2 'grep -E "(next|previous)_password" /etc/matriarch/matriarch.yml'
    lose_primary 'during the rotation'
    task 'rotate passwords' 3 types node1 'matriarch rotate passwords'
    check 'no node has an old password' on node1 "! for n in 1 2 4 5; do ssh 10.0.0.1\$n cat /etc/matriarch/matriarch.yml; done | grep -F -e '$before' -e _password"
}

certificates() {
    rotate() { interrupt 'Install new certificates on node2' 'matriarch rotate certificates'; types node1 'matriarch rotate certificates --days 400'; }
    task 'rotate certificates' 3 rotate
    on node1 "scp -q $cluster_files/ca.crt 10.0.0.10:"
    check 'verify-full works through HAProxy' on proxy "psql 'host=10.0.0.10 port=5000 user=app password=secret dbname=shop sslmode=verify-full sslrootcert=ca.crt' -c ''"
}

failover() {
    local new
    lose_primary 'after the rotations'
    new=$(leading)
    cut -d '|' -f 1 "$written" | sort >"$work/acknowledged"
    check "none of $(wc -l <"$work/acknowledged") acknowledged rows is lost" \
        [ -z "$(as_postgres "$new" 'select number from written' | sort | comm -13 - "$work/acknowledged")" ]
    check 'the logical slot has the first row' says 'number[bigint]:1' as_postgres "$new" "select data from pg_logical_slot_peek_changes('changes', null, 5)"
    as_postgres "$new" 'select pg_switch_wal()' >/dev/null
    check 'the new primary archives' soon says t as_postgres "$new" 'select archived_count > 0 from pg_stat_archiver'
    examine
}

shrink() {
    on node1 'matriarch raft promote 10.0.0.14:2380' >"$work/said"
    check 'the listener becomes a voter' soon on node1 'matriarch raft status | grep -F "4, of which 4 answer"'
    if [ "$(leading)" != node1 ]; then on node1 'matriarch failover --candidate node1 --force' >"$work/said"; fi
    remove_node() { interrupt 'Stop and disable' 'matriarch node remove node4 --force'; types node1 'matriarch node remove node4'; }
    task 'node remove' 10 remove_node
    update_haproxy
    check 'one of the last three is not removed' refuses 'loses its majority' on node1 'matriarch node remove node5 --force'
    examine
}

virtual() { # with the recipe of the manual
    local node
    for node in node1 node2 node5; do
        sed -n '/^ *vrrp_script/,/^ *```/{/```/d;p}' "$here/docs/virtual-ip.md" | sed "s/eth0/host0/; s/10\.0\.0\.11/${address[$node]}/" \
            | on $node '{ command -v keepalived || apt-get -qq -y install keepalived; } >/dev/null 2>&1 </dev/null; cat >/etc/keepalived/keepalived.conf; systemctl restart keepalived'
    done
    at_address() { on proxy "psql -qAtX 'host=10.0.0.99 user=app password=secret dbname=shop sslmode=verify-full sslrootcert=ca.crt connect_timeout=2
        target_session_attrs=read-write' -c 'select 1'"; }
    check 'the address is on the primary' soon at_address
    on node1 'matriarch failover --candidate node2 --force' >"$work/said"
    check 'it follows a switchover' soon at_address
    power_off node2
    check 'it follows a failover' soon at_address
    power_on node2
    soon says 'node1 node2 node5' members
    if [ "$(leading)" != node1 ]; then on node1 'matriarch failover --candidate node1 --force' >"$work/said"; fi
}

undo() { # with the commands that the plan has printed
    local node
    step() { on node1 "sed -n 's/^ *$1: //p' plan"; }
    on node1 "$(step 'once, if there is a primary')" >/dev/null
    for node in node1 node2 node5; do on $node "cd /; $(step 'on every node')" >/dev/null 2>&1; done
    on node1 "$(step 'on node1')"
    check "Debian's unit runs the server again" on node1 'systemctl is-active postgresql@15-main'
    check 'with the data, as a primary' says '100000|f' as_postgres node1 'select count(*), pg_is_in_recovery() from stock'
    check 'a second adoption is refused while other nodes have data' refuses 'is not empty' on node1 "${adoption/node3=10.0.0.13/node5=10.0.0.15} --plan"
}
