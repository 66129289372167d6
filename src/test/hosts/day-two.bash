# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317  # as in three-nodes, which reads this file
# Phases of three-nodes that start from a running Debian server: three-nodes DIR WORK day-two
# Under a writer, the server is adopted and its nodes and secrets are changed. Every command is killed half-way and run again.
# The application runs on the machine "proxy", with HAProxy and PgBouncer; its only pg_hba line names that address.
# With BUSY=1, the agents have a leader lease of 10 s, and the time without writes is printed but not limited.

day_two=(boot debian adopt backups add replace passwords certificates failover shrink virtual undo)
cluster_files=/root/matriarch-cluster
adoption='matriarch setup --adopt 15/main --node node1=10.0.0.11 --node node2=10.0.0.12 --node node3=10.0.0.13 --proxy 10.0.0.10 --proxy 10.0.0.99 --send'
adoption+=' --pgbouncer --client 10.0.0.10/32'
application='user=app password=secret dbname=shop'

as_postgres() { on "$1" 'cd /; runuser -u postgres -- psql -h /run/postgresql -qAtX -v ON_ERROR_STOP=1 shop' <<<"$2"; }

install_on() { # machine, packages
    on "$1" "apt-get -qq -y -o Dpkg::Options::=--force-unsafe-io install $2" >"$work/$1/said" 2>&1 </dev/null ||
        die "$1 cannot install $2: $(tail "$work/$1/said")"
}

members() { # the primary and the replicas that stream
    cluster | sed -n '/"role": *"leader".*"state": *"running"\|"state": *"streaming"/s/.*"name": *"\([^"]*\)".*/\1/p' |
        sort | xargs
}

# A new replica restarts once to copy the logical slot.
are_ready() { # all nodes
    local node
    for node; do says changes as_postgres "$node" 'select slot_name from pg_replication_slots' || return; done
    says "$*" members
}

fetched_wal() { # all nodes
    local node
    for node; do on "$node" 'find /var/lib/postgresql -name "*.fetched" -printf "%f %s\n"' || true; done
}

# A clone first fetches all WAL that the slot retains, so this waits for as long as that advances.
await_ready() { # all nodes
    local before
    until before=$(fetched_wal "$@") && soon are_ready "$@"; do
        if [ "$(fetched_wal "$@")" = "$before" ]; then return 1; fi
    done
}

# What an administrator does on the application's machine after the nodes have changed.
update_proxies() {
    on node1 "cd $cluster_files && scp -q haproxy.cfg 10.0.0.10:/etc/haproxy/ &&
        scp -q pgbouncer.ini ca.crt 10.0.0.10:/etc/pgbouncer/"
    on proxy 'systemctl reload-or-restart haproxy'
}

as_application() { on proxy "timeout 60 psql -qAtX '$application $1' -c 'insert into visits default values'"; }

# PgBouncer is restarted, because a pooled connection would hide that a new one is refused.
application_logs_in() { # the nodes, whose routers are tried
    local node
    for node; do
        check "the application writes through the router of $node" soon as_application "host=${address[$node]} port=5000"
    done
    on proxy 'systemctl restart pgbouncer'
    check 'the application writes through PgBouncer' as_application 'host=127.0.0.1 port=6432'
    check 'it has no access to another database' refuses 'no pg_hba.conf entry' \
        as_application "host=${address[$1]} port=5000 dbname=postgres"
}

archives() { # the primary, the directory in which its current segment must arrive
    local segment
    segment=$(as_postgres "$1" 'insert into visits default values; select pg_walfile_name(pg_switch_wal())') &&
        soon on "$1" "find $2 -name '$segment*' | grep ."
}

switch_to() { # node
    local before
    before=$(members)
    types node1 "matriarch switchover --candidate $1 --force"
    soon says "$1" primary
    soon says "$before" members
}

# Kills a command, with its children, when it has begun a step.
interrupt() { # the beginning of the step's text, command
    on node1 "setsid $2 >interrupted 2>&1 & until grep -qs '^\[.*] $1' interrupted || ! kill -0 \$!; do sleep 0.1; done; sleep 0.2; kill -KILL -- -\$!; cat interrupted" \
        >"$work/said" 2>&1 || true
    was_killed() { says "] $1" cat "$work/said" && ! grep -E '^(Done|Error)' "$work/said"; }
    check "killed in step $(sed -n 's/^\[\([0-9/]*\)\].*/\1/p' "$work/said" | tail -n 1): $2" was_killed "$1"
}

start_application() { # hosts and ports
    cat >"$work/proxy/root/root/write-rows" <<'WRITER'
psql=$(ls /usr/lib/postgresql/*/bin/psql)
while :; do
    echo 'insert into written default values returning number, extract(epoch from clock_timestamp()) \watch 0.2' |
        $psql -qAtX "$1 target_session_attrs=read-write connect_timeout=2" | grep --line-buffered .
    sleep 0.2
done
WRITER
    on proxy "systemd-run --quiet --unit=write-rows -p StandardOutput=append:/root/written \
        -p StandardError=append:/root/errors bash /root/write-rows '$1 $application'"
    check 'the writer writes' soon test -s "$written"
}

loses_no_row() {
    cut -d '|' -f 1 "$written" | sort >"$work/acknowledged"
    check "none of $(wc -l <"$work/acknowledged") acknowledged rows is lost" \
        [ -z "$(as_postgres "$(primary)" 'select number from written' | sort | comm -13 - "$work/acknowledged")" ]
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
    if [ -n "${BUSY:-}" ]; then echo "        $what: no write for $gap ms"; return; fi
    check "$what: no write for $gap ms" [ "$gap" -lt $((allowed * 1000)) ]
}

# In synchronous mode, no member may succeed a new primary until that has chosen its standby.
await_successor() { soon says '"sync_standby"' cluster; }

lose_primary() { # when
    local old
    await_successor
    old=$(primary)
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

examine_except() { # the checks that may have findings, separated by |
    local known="$1|raft-fsync|raft-shared-disk" # these depend on this machine's disk
    has_no_other_finding() {
        on node1 'matriarch doctor' >"$work/diagnosis" || true
        grep -q ' checks on ' "$work/diagnosis" &&
            ! grep -E '^(HINT|WARNING|CRITICAL)' "$work/diagnosis" | grep -vE "$known"
    }
    check "the doctor finds nothing but $1" soon has_no_other_finding
    cat "$work/diagnosis"
}

boot() { # the packages are installed once, on a machine of which the others are copies
    local machine
    power_on model
    on model "cat >/tmp/$package" <"$work/$package"
    install_on model "/tmp/$package postgresql"
    on model 'install -d -o postgres /srv/archive /mnt/backup/main'
    if [ -n "${BUSY:-}" ]; then
        on model 'cd /etc/matriarch && mkdir conf.d && echo "raft: {leader_lease: 10}" >conf.d/lease.yml'
    fi
    power_off model
    umount "$work/model/root"
    for machine in proxy node1 node2 node3; do power_on $machine; done
}

debian() {
    install_on proxy 'haproxy pgbouncer'
    on proxy 'cat >/etc/pgbouncer/userlist.txt' <<<'"app" "secret"'
    on node1 'pg_createcluster 15 main >/dev/null && install -d -o postgres /srv/space /srv/space/fast'
    on node1 'cat >/etc/postgresql/15/main/conf.d/local.conf' <<'SETTINGS'
listen_addresses = '*'
wal_level = logical
archive_mode = on
archive_command = 'cp %p "${WAL_ARCHIVE:?}/%f"'
work_mem = 7MB
max_slot_wal_keep_size = 1GB
shop.currency = EUR
SETTINGS
    on node1 'cat >>/etc/postgresql/15/main/environment' <<<"WAL_ARCHIVE = '/srv/archive'"
    on node1 'cat >>/etc/postgresql/15/main/pg_hba.conf' <<<'host shop app 10.0.0.10/32 scram-sha-256'
    on node1 'systemctl start postgresql@15-main && cd / && runuser -u postgres -- createdb shop'
    as_postgres node1 "create role app login password 'secret'; create tablespace fast location '/srv/space/fast';
        create table written (number bigserial primary key) tablespace fast; alter table written owner to app;
        create table stock as select generate_series(1, 100000) as item;
        create unlogged table carts as select generate_series(1, 1234) as cart;
        create table visits (at timestamptz default now()); alter table visits owner to app;
        select 1 from pg_create_logical_replication_slot('changes', 'test_decoding');" >/dev/null
    start_application 'host=10.0.0.10,10.0.0.11 port=5000,5432'
    check 'the server archives' archives node1 /srv/archive
}

adopt() {
    local started
    started=$(as_postgres node1 'select pg_postmaster_start_time()')
    check 'the plan changes nothing' on node1 "$adoption --plan >plan && ! test -e $cluster_files"
    interrupt 'Create the roles' "$adoption --force"
    check 'the server was not touched' says "$started" as_postgres node1 'select pg_postmaster_start_time()'
    adopt_server() { interrupt 'Restart PostgreSQL' "$adoption --force"; types node1 "$adoption"; }
    task 'adoption' 10 adopt_server
    check 'three members run, with the logical slot' await_ready node1 node2 node3
    check 'settings are kept on a replica' says '7MB|EUR|on' as_postgres node2 "select current_setting('work_mem'), current_setting('shop.currency'), current_setting('archive_mode')"
    check 'the unlogged table has its rows' says 1234 as_postgres node1 'select count(*) from carts'
    check 'archive_command has its environment variable' archives node1 /srv/archive
    update_proxies
    application_logs_in node1 node2 node3
    task 'a switchover' 10 switch_to node2
    check 'archive_command has the variable on another node' archives node2 /srv/archive
}

backups() { # by the steps of backup.md; archive_mode is on already, so no restart is needed
    local node
    for node in node1 node2 node3; do
        install_on $node pgbackrest
        on $node 'cat >>/etc/matriarch/matriarch.yml && systemctl reload matriarch' <<<$'backup:\n  passphrase: a long random string'
    done
    types node1 'matriarch edit-config --force -s backup.repository.path=/mnt/backup/main'
    check 'the adopted archive_command is named as the obstacle' soon says postgresql.base.conf on node1 'matriarch backup list'
    for node in node1 node2 node3; do
        on $node "sed -i '/^archive_command/d' /var/lib/postgresql/15/main/postgresql.base.conf && systemctl reload matriarch"
    done
    check 'a reload replaces it' soon says archive-push as_postgres "$(primary)" 'show archive_command'
    types node1 'matriarch backup test'
    check 'the primary archives to the repository' archives "$(primary)" /mnt/backup/main
    check 'the repository is encrypted' on node1 'head -c 8 /mnt/backup/main/backup/*/backup.info | grep Salted__'
    application_logs_in node1 node2 node3
}

add() {
    power_on node4
    local command='matriarch node add node4=10.0.0.14 --listener' # the doctor warns of a fourth voter
    check 'a node without pgBackRest is refused' refuses pgbackrest on node1 "timeout 300 $command"
    check 'it has not joined the group' on node1 'matriarch raft status >group && ! grep -F 10.0.0.14 group'
    check 'its agent has not started' refuses inactive on node4 'systemctl is-active matriarch'
    install_on node4 pgbackrest
    add_node() { interrupt 'Wait until node4' "$command"; types node1 "$command"; }
    task 'node add' 3 add_node
    check 'four members run' await_ready node1 node2 node3 node4
    update_proxies
    task 'a switchover to the new node' 10 switch_to node4
    check 'the new node archives as the primary' archives node4 /mnt/backup/main
    application_logs_in node1 node2 node3 node4
}

replace() {
    on node1 'matriarch edit-config --force -q -s synchronous_mode=on' >/dev/null
    power_on node5
    install_on node5 pgbackrest
    power_off node3
    replace_node() {
        interrupt 'Copy the files' 'matriarch node replace node3 node5=10.0.0.15 --force'
        interrupt 'Remove node3' 'matriarch node replace node3 node5=10.0.0.15 --force'
        types node1 'matriarch node replace node3 node5=10.0.0.15'
    }
    task 'node replace, with the loss of a possibly synchronous standby' 30 replace_node
    check 'the new member runs' await_ready node1 node2 node4 node5
    update_proxies
    application_logs_in node1 node2 node4 node5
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
    check 'no node has an old password' on node1 "
        files=\$(for n in 1 2 4 5; do ssh 10.0.0.1\$n cat /etc/matriarch/matriarch.yml || exit; done) &&
        ! grep -F -e '$before' -e _password <<<\"\$files\""
    application_logs_in node1 node2 node4 node5
}

certificates() {
    rotate() { interrupt 'Install new certificates on node2' 'matriarch rotate certificates'; types node1 'matriarch rotate certificates --days 400'; }
    task 'rotate certificates' 3 rotate
    on node1 "scp -q $cluster_files/ca.crt 10.0.0.10:"
    check 'verify-full works through HAProxy' on proxy "psql 'host=10.0.0.10 port=5000 user=app password=secret dbname=shop sslmode=verify-full sslrootcert=ca.crt' -c ''"
    application_logs_in node1 node2 node4 node5
}

failover() {
    local new
    lose_primary 'after the rotations'
    new=$(primary)
    loses_no_row
    check 'the logical slot has the first row' says 'number[bigint]:1' as_postgres "$new" "select data from pg_logical_slot_peek_changes('changes', null, 5)"
    check 'the new primary archives' archives "$new" /mnt/backup/main
    application_logs_in node1 node2 node4 node5
    check "the doctor warns that the slot's consumer may be ahead" soon says slot-forked on node1 'matriarch doctor'
    types node1 'matriarch slot acknowledge main --slot changes'
    examine
}

shrink() {
    on node1 'matriarch raft promote 10.0.0.14:2380' >"$work/said"
    check 'the listener becomes a voter' soon on node1 'matriarch raft status | grep -F "4, of which 4 answer"'
    if [ "$(primary)" != node1 ]; then on node1 'matriarch failover --candidate node1 --force' >"$work/said"; fi
    remove_node() { interrupt 'Stop and disable' 'matriarch node remove node4 --force'; types node1 'matriarch node remove node4'; }
    task 'node remove' 10 remove_node
    update_proxies
    application_logs_in node1 node2 node5
    check 'no pg_hba line names a former node' on node1 'matriarch show-config >config && ! grep "10.0.0.1[34]/" config'
    check 'one of the last three is not removed' refuses 'loses its majority' on node1 'matriarch node remove node5 --force'
    examine
}

virtual() { # with the recipe of the manual
    local node
    for node in node1 node2 node5; do
        sed -n '/^ *vrrp_script/,/^ *```/{/```/d;p}' "$repository/packaging/docs/virtual-ip.md" \
            | sed "s/eth0/host0/; s/10\.0\.0\.11/${address[$node]}/" \
            | on $node '{ command -v keepalived || apt-get -qq -y install keepalived; } >/dev/null 2>&1 </dev/null; cat >/etc/keepalived/keepalived.conf; systemctl restart keepalived'
    done
    at_address() { on proxy "psql -qAtX 'host=10.0.0.99 user=app password=secret dbname=shop sslmode=verify-full sslrootcert=ca.crt connect_timeout=2
        target_session_attrs=read-write' -c 'select 1'"; }
    check 'the address is on the primary' soon at_address
    on node1 'matriarch failover --candidate node2 --force' >"$work/said"
    check 'it follows a switchover' soon at_address
    await_successor
    power_off node2
    check 'it follows a failover' soon at_address
    power_on node2
    soon says 'node1 node2 node5' members
    if [ "$(primary)" != node1 ]; then on node1 'matriarch failover --candidate node1 --force' >"$work/said"; fi
}

undo() { # with the commands that the plan has printed
    local node
    step() { on node1 "sed -n 's/^ *$1: //p' plan"; }
    on node1 "$(step 'once, if there is a primary')" >/dev/null
    for node in node1 node2 node5; do on $node "cd /; $(step 'on every node')" >/dev/null 2>&1; done
    on node1 "$(step 'on node1')"
    check "Debian's unit runs the server again" on node1 'systemctl is-active postgresql@15-main'
    check 'with the data, as a primary' says '100000|f' as_postgres node1 'select count(*), pg_is_in_recovery() from stock'
    as_postgres node1 "select pg_drop_replication_slot(slot_name) from pg_replication_slots
        where slot_name in ('node4', 'node5')" >/dev/null # as the plan says of later nodes
    check 'without the slots of the members' [ "$(as_postgres node1 'select slot_name from pg_replication_slots')" = changes ]
    check 'the server archives as before' archives node1 /srv/archive
    check 'the application writes as before' as_application host=10.0.0.11
    check 'a second adoption is refused while other nodes have data' refuses 'is not empty' on node1 "${adoption/node3=10.0.0.13/node5=10.0.0.15} --plan"
}
