# shellcheck shell=bash disable=SC2016,SC2154  # lines for the machines stay as they are; who reads this sets $work, $package and $address
# Debian machines with systemd on this one, by systemd-nspawn, for three-nodes. Those of a directory $work share a
# network that reaches nothing else, and end together.

bare_system() { # made by mmdebstrap; it has the packages that apt will want, and no others
    local suite mirror
    read -r suite mirror < <(apt-get indextargets --format '$(CODENAME) $(REPO_URI)' 'Identifier: Packages' 'Component: main' 'Origin: Debian')
    echo "a bare ${SUITE:-$suite} system is made"
    rm -rf --one-file-system "$work/new"
    unshare --mount --pid --fork --kill-child mmdebstrap --quiet --variant=apt --skip=cleanup/apt \
        --include=systemd-sysv,dbus,procps,iproute2,openssh-client,openssh-server,curl \
        --customize-hook="copy-in $package /root" \
        --customize-hook='env -u APT_CONFIG DEBIAN_FRONTEND=noninteractive chroot "$1" \
            sh -c "apt-get -qq -y -o APT::Install-Recommends=true --download-only install /root/*.deb haproxy postgresql-client sudo keepalived \
                pgbouncer pgbackrest patroni python3-etcd etcd-server >/dev/null &&
                apt-get -qq -y --no-install-recommends --download-only install python3 python3-apt acl ansible-core dnf rpm firewalld >/dev/null"' \
        --customize-hook='rm "$1"/root/*.deb; ssh-keygen -q -t ed25519 -N "" -f "$1/root/.ssh/id_ed25519"' \
        --customize-hook='cp "$1/root/.ssh/id_ed25519.pub" "$1/root/.ssh/authorized_keys"' \
        --customize-hook='echo "StrictHostKeyChecking accept-new" >"$1/root/.ssh/config"; chroot "$1" systemctl --quiet enable systemd-networkd' \
        "${SUITE:-$suite}" "$work/new" "$mirror"
    mv "$work/new" "$work/bare"
}

# The first process of the machines' namespaces; with its end all of them end.
first() {
    local pid net
    if [ -e "$work/first" ] && read -r pid net <"$work/first" && [ "$(readlink "/proc/$pid/ns/net")" = "$net" ]; then echo "$pid"; else return 1; fi
}

end_machines() {
    local pid
    if pid=$(first); then
        kill -KILL "$pid"
        while [ -e "/proc/$pid" ]; do sleep 0.1; done
        find /sys/fs/cgroup -depth -path "*/matriarch-nodes-$pid*" -type d -exec rmdir {} + 2>/dev/null || true
    fi
    rm -rf --one-file-system "$work/first" "$work"/{node[1-5],proxy,model,backup}
}

start_namespaces() {
    local pid
    setsid unshare --net --mount --pid --fork --kill-child --mount-proc bash -c 'sleep infinity & wait' </dev/null >/dev/null 2>&1 &
    until pid=$(pgrep --parent $!); do sleep 0.1; done
    echo "$pid $(readlink "/proc/$pid/ns/net")" >"$work/first"
    nsenter --target "$pid" --net sh -c 'ip link set lo up; ip link add nodes type bridge; ip link set nodes up'
}

# ---- from here on within these namespaces ----

leader() { pgrep --parent "$(cat "$work/$1/nspawn")" --exact systemd; }

on() { # machine, then a line of root's shell there
    nsenter --target "$(leader "$1")" --all /usr/bin/env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8 HOME=/root \
        DEBIAN_FRONTEND=noninteractive /bin/bash -c "cd; $2"
}

# Runs until it is turned off; a reboot is an end with 133.
run_machine() {
    local tree code=133
    for tree in /sys/fs/cgroup /sys/fs/cgroup/systemd; do
        if [ -e "$tree/cgroup.procs" ]; then
            mkdir -p "$tree/matriarch-nodes-$space/$1"
            echo "$BASHPID" >"$tree/matriarch-nodes-$space/$1/cgroup.procs"
        fi
    done
    while [ "$code" = 133 ]; do
        SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 systemd-nspawn --register=no --keep-unit --quiet --directory "$work/$1/root" --machine "$1" \
            --hostname "$1" --network-bridge=nodes --resolv-conf=off --timezone=off --link-journal=no \
            --bind "$work/backup:/mnt/backup" --boot &
        echo $! >"$work/$1/nspawn"
        code=0
        wait $! || code=$?
    done
}

power_on() { # machine; a new one starts as a copy of the machine "model" if there is one, and as the bare system otherwise
    local at=$work/$1 layers=$work/bare
    if ! [ -d "$at" ]; then
        if [ -d "$work/model" ]; then layers=$work/model/upper:$layers; fi
        mkdir -p "$at"/{upper,overlay,root} "$work/backup"
        mount -t overlay -o "lowerdir=$layers,upperdir=$at/upper,workdir=$at/overlay" "$1" "$at/root"
        : >"$at/root/etc/machine-id"
        echo "$1" >"$at/root/etc/hostname"
        printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$1" >"$at/root/etc/hosts"
        printf '[Match]\nName=host0\n[Network]\nAddress=%s/24\n' "${address[$1]}" >"$at/root/etc/systemd/network/10-host0.network"
    fi
    rm -f "$at/nspawn"
    run_machine "$1" >>"$at/console" 2>&1 </dev/null &
    if ! soon is_up "$1"; then
        cat "$at/console"
        exit 1
    fi
}

is_up() {
    on "$1" "systemctl is-system-running | grep -E 'running|degraded' &&
        ip -brief address show host0 | grep -F ${address[$1]}/"
}

power_off() { # machine; at once, as when somebody pulls the plug
    kill -KILL "$(leader "$1")"
    while leader "$1" >/dev/null; do sleep 0.1; done
}

print_journals() { # the last lines of each running node
    local node
    for node in node{1..5}; do
        if leader "$node" >/dev/null 2>&1; then
            echo "---- the journal of $node"
            on "$node" 'journalctl --no-pager --output=cat --lines=60 --unit="matriarch*"'
        fi
    done
}

reboot_machine() { # machine
    local before
    before=$(leader "$1")
    on "$1" 'systemctl reboot'
    while [ -e "/proc/$before" ]; do sleep 0.1; done
    soon is_up "$1"
}
