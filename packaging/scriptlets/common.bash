# shellcheck shell=bash disable=SC2034  # the other files use the variables
# This directory has the logic of both packages' scripts. build-packages copies a file into each script that sources it.
set -euo pipefail

programs=/usr/lib/matriarch

# Prints the instances of the template units that systemd has loaded, also those that wait for a restart.
instances() {
    if ! [ -d /run/systemd/system ]; then return; fi
    systemctl list-units --all --full --plain --no-legend 'matriarch@*.service' 'matriarch-witness@*.service' \
        | sed -nE 's/^[^m]*(matriarch(-witness)?@[^ ]+)\.service .*/\1/p'
}

units=(matriarch matriarch-waiting matriarch-witness matriarch-router)
read -ra loaded <<<"$(instances | tr '\n' ' ')"
units+=("${loaded[@]}")

# Prints the processes that run one of the given commands of this package, except those in containers.
running() {
    local process
    for process in /proc/[0-9]*; do
        if [[ $(readlink "$process/exe" 2>/dev/null) == "$programs"/*/runtime/bin/java* && $process/root -ef / ]] \
            && grep -qzxE "$1" "$process/cmdline" 2>/dev/null; then
            echo "${process#/proc/}"
        fi
    done
}

is_restart_pending() {
    [ -d /run/systemd/system ] && [[ $(systemctl list-jobs --no-legend 'matriarch*') == *' restart '* ]]
}

reload_units() {
    if [ -d /run/systemd/system ]; then systemctl --system daemon-reload >/dev/null || true; fi
}

# Debian's wrapper obeys policy-rc.d. A starved primary postpones its restart, whose job then stays with systemd.
control_unit() { # action, unit
    local command=(systemctl)
    if command -v deb-systemd-invoke >/dev/null; then command=(deb-systemd-invoke); fi
    if [ "$1" = restart ]; then command=(timeout 3m "${command[@]}"); fi
    "${command[@]}" "$@"
}

is_administrators_unit() {
    [[ $(systemctl show --property FragmentPath --value "$1.service") == /etc/* ]]
}
