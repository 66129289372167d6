# shellcheck shell=bash disable=SC2154  # follows common.bash
# Installation and upgrade. No service is started. An upgrade restarts the agent, and PostgreSQL keeps running.

configuration=/etc/matriarch/matriarch.yml

# A running agent finds its classes and its guard where it was started, also after an upgrade: every version has a place
# of its own. Links cost no room, and the files that dpkg replaces stay as long as something links to them.
install_program() { # version
    local place name status=0
    name=$1-$(cat "$programs/package/build")
    place=$programs/$name
    if ! [ -f "$place/build" ]; then
        rm -rf "$place" "$place.new"
        cp -al "$programs/package" "$place.new" 2>/dev/null \
            || { rm -rf "$place.new"; cp -a "$programs/package" "$place.new"; }
        mv -T "$place.new" "$place"
        # A busy node may have no time for that now.
        timeout 120 nice "$place/bin/record-classes" --quiet || status=$?
        if [ "$status" = 124 ]; then touch "$place/too-busy"; fi
        if [ "$status" != 0 ]; then
            echo "matriarch: startup is slower than it could be; to speed it up, run:" \
                "$programs/current/bin/record-classes"
        fi
    fi
    ln -sfn "$name" "$programs/current.new"
    mv -T "$programs/current.new" "$programs/current"
}

remove_old_programs() {
    local place executables
    # Kernel threads and zombies have no executable, so readlink fails on every real machine.
    executables=$(readlink /proc/[0-9]*/exe 2>/dev/null) || true
    for place in "$programs"/*-*/; do
        place=${place%/}
        if [ "$place" -ef "$programs/current" ]; then continue; fi
        if [[ $executables != *"$place/"* ]]; then rm -rf "$place"; fi
    done
}

# Prints the configuration file of the Patroni that runs here, or of a stopped one unless Matriarch is configured.
# Prints FILE if it is unknown, and fails if this is no Patroni host.
patroni_configuration() {
    local process words file
    for process in /proc/[0-9]*; do
        mapfile -d '' -t words 2>/dev/null <"$process/cmdline" || continue
        if [[ ${words[0]:-} == ?(*/)@(python|platform-python)* ]]; then words=("${words[@]:1}"); fi
        while [[ ${words[0]:-} == -* ]]; do words=("${words[@]:1}"); done
        # Root may lack the right to see another user's root directory.
        if [[ ${words[0]:-} == ?(*/)patroni?(.py) && ( $process/root -ef / || ! -e $process/root ) ]]; then
            if [[ ${words[1]:-} == /* ]]; then printf '%q\n' "${words[1]}"; else echo FILE; fi
            return 0
        fi
    done
    for file in /etc/patroni/config.yml /etc/patroni/patroni.yml /etc/patroni.yml; do
        if [ -s $file ] && ! [ -e $configuration ]; then
            echo $file
            return 0
        fi
    done
    return 1
}

first_configuration() {
    local directory
    for directory in /etc/matriarch /var/lib/matriarch; do
        if ! [ -d $directory ]; then install -d -o postgres -g postgres -m 0700 $directory; fi
    done
    # A migration derives the file from Patroni's. Without a file, no agent starts by mistake.
    if ! [ -e $configuration ] && ! patroni_configuration >/dev/null; then
        # With the name and the address of this host, if it knows its own.
        setpriv --reuid=postgres --regid=postgres --init-groups -- \
            /usr/bin/matriarch agent --generate-sample-config $configuration 2>/dev/null \
            || install -o postgres -g postgres -m 0600 "$programs/package/etc/matriarch.yml" $configuration
    fi
}

# Agents that run another version than this one.
outdated() {
    local agent
    for agent in $(running 'agent|witness'); do
        if ! [[ $(readlink "/proc/$agent/exe") == "$(readlink -f "$programs/current")"/* ]]; then echo "$agent"; fi
    done
}

# The process ids of the PostgreSQL servers on this system. A postmaster works in its data directory.
postmasters() {
    local process
    for process in /proc/[0-9]*; do
        if [[ $(cat "$process/comm" 2>/dev/null) == post@(gres|master) && $process/root -ef / ]] \
            && [ "$(head -n 1 "$process/cwd/postmaster.pid" 2>/dev/null)" = "${process#/proc/}" ]; then
            echo "${process#/proc/}"
        fi
    done
}

# Prints the active units of agents and witnesses, or the plain unit if there is none.
active_units() {
    local unit active=()
    for unit in matriarch matriarch-witness $(instances); do
        if [ -d /run/systemd/system ] && systemctl --quiet is-active "$unit.service"; then active+=("$unit"); fi
    done
    echo "${active[*]:-matriarch}"
}

restart_units() {
    local unit
    if ! [ -d /run/systemd/system ]; then return; fi
    for unit in matriarch matriarch-witness $(instances); do
        if systemctl --quiet is-active "$unit.service" && ! is_administrators_unit "$unit"; then
            control_unit restart "$unit.service" || true
        fi
    done
}

upgrade_agent() {
    local version=$1 servers agents
    servers=$(postmasters) agents=$(running 'agent|witness' | wc -l)
    # A node that was too busy to record the classes would also start the agent too slowly to keep a leader lock.
    if [ -n "$(outdated)" ] && [ -e "$programs/current/too-busy" ] && ! is_restart_pending; then
        echo "matriarch: the agent keeps running its current version," \
            "because this node is too busy to restart it safely."
        echo "  When the load is lower, or this node is a replica, run:" \
            "$programs/current/bin/record-classes && systemctl restart $(active_units)"
        return
    fi
    if [ -n "$(outdated)" ]; then restart_units; fi
    if [ -n "$(outdated)" ] && is_restart_pending; then
        echo "matriarch: the agent has postponed its restart, because this primary is starved of CPU."
        echo "  It restarts with $version when the load is lower, or after a switchover."
    elif [ -n "$(outdated)" ]; then
        echo "matriarch: the agent keeps running its current version; $version runs after its next start."
        echo "  Restarting the agent does not interrupt PostgreSQL or its clients."
        echo "  Then run: systemctl restart $(active_units)"
    elif [ "$(running 'agent|witness' | wc -l)" -lt "$agents" ]; then
        echo "matriarch: the agent has not started with $version. See: journalctl -u 'matriarch*'"
    elif [ -z "$servers" ]; then
        echo "matriarch: the agent runs $version"
    elif [ "$(postmasters)" = "$servers" ]; then
        echo "matriarch: the agent runs $version; PostgreSQL kept running"
    else
        echo "matriarch: the agent runs $version, but PostgreSQL was stopped meanwhile. See: matriarch explain"
    fi
}

report_manual_installation() {
    local unit file advice='delete it if it is left from a manual installation'
    for unit in "${units[@]}"; do
        file=/etc/systemd/system/$unit.service
        if [ -f "$file" ] && ! [ -L "$file" ]; then
            echo "matriarch: $file is used in place of the package's; $advice"
        fi
    done
    if [ -e /usr/local/bin/matriarch ]; then
        echo "matriarch: /usr/local/bin/matriarch comes before /usr/bin/matriarch; $advice"
    fi
}

report_debian_clusters() {
    local major name port state data
    while read -r major name port state _ data _; do
        if [[ $state == online* ]]; then
            echo "matriarch: Debian's PostgreSQL cluster $major/$name ($data) runs on port $port and was not changed."
            echo "  If Matriarch needs this port, stop and disable that cluster: systemctl disable --now postgresql"
        fi
    done < <(pg_lsclusters --no-header 2>/dev/null)
}

is_agent_enabled() {
    local unit
    for unit in "${units[@]}"; do
        if [[ $unit == matriarch?(@*) ]] && systemctl --quiet is-enabled "$unit" 2>/dev/null; then return 0; fi
    done
    return 1
}

# Runs when all other packages of the transaction are installed, PostgreSQL too.
finish_installation() { # version
    local patroni
    report_manual_installation
    if [ -z "$(running agent)" ] && systemctl --quiet is-active matriarch-waiting 2>/dev/null; then
        restart_units
        echo "matriarch: a migration is prepared here, so do not start the agent."
        echo "  To run $1 in the waiting Raft peer: systemctl restart matriarch-waiting"
        return
    fi
    if [ -n "$(running 'agent|witness')" ]; then
        upgrade_agent "$1"
        return
    fi
    if ! is_agent_enabled && patroni=$(patroni_configuration); then
        echo "matriarch: Patroni manages PostgreSQL on this host; neither was changed. Do not start the agent."
        echo "  To migrate, install this package on every member, and run on one of them:"
        echo "  matriarch migrate plan --from $patroni --send"
        return
    fi
    report_debian_clusters
    echo "matriarch: the agent is not running yet." \
        "Edit $configuration, or have \"matriarch setup\" write the files of all nodes."
    echo "  Then run: systemctl enable --now matriarch"
}
