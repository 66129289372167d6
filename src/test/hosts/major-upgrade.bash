# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317  # as in three-nodes, which reads this file
# Phases of three-nodes that follow upgrade.md: three-nodes DIR WORK major-upgrade
# The adopted server of day-two.bash goes from PostgreSQL 15 to 18 under its writer, back, and to 18 again.
# A release of Debian has one major version, so both come from conda-forge, in Debian's directories. Needs micromamba.

major_upgrade=(boot versions debian adopt rehearse convert go_back convert_again finish grow)
upgrade_command='matriarch upgrade --to 18 --drop-slot changes'

# Runs before the machines start, because they reach no network.
fetch_for_versions() {
    local version at
    for version in 15.18 18; do
        at=$work/postgresql-${version%.*}
        if [ -d "$at" ]; then continue; fi
        micromamba create -q -y -p "$at" --relocate-prefix "/usr/lib/postgresql/${version%.*}" -c conda-forge \
            "postgresql=$version" >/dev/null
    done
}

install_version() { # machine, major version
    tar -C "$work/postgresql-$2" -c . |
        on "$1" "mkdir -p /usr/lib/postgresql/$2 && tar -C /usr/lib/postgresql/$2 -x --no-same-owner"
}

runs_version() { says "$1" as_postgres "$(primary)" 'show server_version'; }

has_every_row() {
    cut -d '|' -f 1 "$written" | sort >"$work/acknowledged"
    [ -z "$(as_postgres "$(primary)" 'select number from written' | sort | comm -13 - "$work/acknowledged")" ]
}

versions() {
    local node
    for node in "${nodes[@]}"; do install_version "$node" 15; done
}

rehearse() {
    install_version node1 18
    install_version node2 18
    check 'a node without the new version is named' refuses 'node3: PostgreSQL 18 is not installed' \
        on node1 "$upgrade_command --plan"
    install_version node3 18
    check 'the logical slot needs consent' refuses '--drop-slot changes' on node1 'matriarch upgrade --to 18 --plan'
    task 'the plan' 3 types node1 "$upgrade_command --plan"
    cat "$work/node1/said"
}

convert() {
    task 'the upgrade' 30 types node1 "$upgrade_command"
    check 'the primary runs the new version' runs_version '18.'
    check 'no acknowledged row is lost' has_every_row
    check 'the settings of the adopted server are kept' says '7MB|EUR' as_postgres "$(primary)" \
        "select current_setting('work_mem'), current_setting('shop.currency')"
    check 'the doctor shows the open upgrade' says upgrade-open on node1 'matriarch doctor'
    check 'the application writes through HAProxy' soon as_application 'host=10.0.0.10 port=5000'
}

go_back() {
    local upgraded
    upgraded=$(primary)
    task 'the undo' 30 types node1 'matriarch upgrade undo'
    check 'the primary runs the old version' runs_version '15.'
    check 'three members run' await_ready "${nodes[@]}"
    check 'the data of the new version is kept' says 'PostgreSQL 18' on "$upgraded" 'cd /var/lib/postgresql &&
        runuser -u postgres -- sh -ec "/usr/lib/postgresql/18/bin/pg_ctl -D 15/main.aside-1 -l aside.log start \
            -o \"-c listen_addresses= -k \$PWD -p 5555 -c archive_mode=off -c synchronous_standby_names=\"
        psql -h \$PWD -p 5555 -Atc \"select version(), count(*) from written\" shop
        /usr/lib/postgresql/18/bin/pg_ctl -D 15/main.aside-1 stop"'
    # The undo has given up the later rows.
    : >"$written"
    await_writes
}

convert_again() {
    local old
    convert
    old=$(primary)
    cut_power() { power_off "$old"; await_writes; }
    on node1 'matriarch edit-config --force -q -s synchronous_mode=on' >/dev/null
    await_successor
    task "power cut of the primary, $old" 15 cut_power
    power_on "$old"
    check 'the follower has taken over, with the new version' runs_version '18.'
    check 'the former primary streams' soon says "$old" members
}

finish() {
    local node
    types node1 'matriarch upgrade finish'
    check 'three members run' await_ready "${nodes[@]}"
    for node in "${nodes[@]}"; do
        on "$node" 'rm -r /usr/lib/postgresql/15 && systemctl restart matriarch'
        check "$node runs without the old binaries" await_ready "${nodes[@]}"
    done
    check 'the configuration is still valid' on node2 'matriarch agent --validate-config /etc/matriarch/matriarch.yml'
    check 'no acknowledged row is lost' has_every_row
}

grow() {
    power_on node4
    install_version node4 18
    types node1 'matriarch node add node4=10.0.0.14 --listener'
    check 'a new node joins with the new version' await_ready "${nodes[@]}" node4
}
