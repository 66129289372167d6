# shellcheck shell=bash disable=SC2154  # the script "bed" sets the variables
# The bed's machines, seen from the host. Each has a root directory in $work, namespaces for everything but users, and
# a cgroup below the caller's, whose limits therefore still hold.

# Nothing of the caller's environment gets into a machine, such as a proxy or the KUBECONFIG of a real cluster.
clean_environment=(env -i HOME=/root KUBECONFIG=/shared/kubeconfig PATH=/kube/bin:/usr/sbin:/usr/bin)

# Prints the host's id of a machine's first process. Fails if the machine is off, even if the id was used again.
first_process() {
    local pid
    pid=$(cat "$work/$1.pid" 2>/dev/null) || return 1
    [ "/proc/$pid/root" -ef "$work/$1" ] && echo "$pid"
}

is_on() { first_process "$1" >/dev/null; }

on() { # machine, command...
    local pid
    pid=$(first_process "$1") || die "$1 is off"
    nsenter --target "$pid" --mount --net --pid --uts --ipc --cgroup "${clean_environment[@]}" "${@:2}"
}

create_cgroup() {
    local file
    mkdir -p "$1"
    for file in cpuset.cpus cpuset.mems; do # a new cpuset is empty, and takes no process
        if [ -f "$1/$file" ]; then cat "$1/../$file" >"$1/$file"; fi
    done
}

delete_cgroup() {
    if [ -d "$1" ]; then find "$1" -depth -type d -exec rmdir {} +; fi
}

# Creates the bed's cgroup in each hierarchy, and lists them in $work/cgroups.
create_cgroups() {
    local name hierarchy own cgroup
    name=matriarch-bed-$(cksum <<<"$work" | cut -d ' ' -f 1)
    while IFS=: read -r _ hierarchy own; do
        if [ -z "$hierarchy" ]; then continue; fi
        cgroup=/sys/fs/cgroup/${hierarchy#name=}${own%/}/$name
        echo "$cgroup" >>"$work/cgroups"
        create_cgroup "$cgroup"
        # Otherwise all machines together would get as much of a busy processor as one process beside them.
        if [ -f "$cgroup/cpu.shares" ]; then echo $((1024 * (${#nodes[@]} + 1))) >"$cgroup/cpu.shares"; fi
    done </proc/self/cgroup
}

delete_cgroups() {
    local cgroup
    while read -r cgroup; do delete_cgroup "$cgroup"; done <"$work/cgroups"
    rm "$work/cgroups"
}

create_root() {
    local root=$work/$1 link
    mkdir -p "$root"/{dev,etc/cni/net.d,host,kube,proc,root,run,shared,sys,tmp,usr,var/lib,var/log}
    for link in bin lib lib64 sbin; do ln -sfn "usr/$link" "$root/$link"; done
    ln -sfn ../run "$root/var/run"
    cp -a /etc/{alternatives,ld.so.cache,protocols} "$root/etc/"
    echo 'root:x:0:0::/root:/bin/bash' >"$root/etc/passwd"
    echo '127.0.0.1 localhost' >"$root/etc/hosts"
    echo "nameserver $control_address" >"$root/etc/resolv.conf"
    md5sum <<<"$1" | cut -d ' ' -f 1 >"$root/etc/machine-id"
}

start_machine() {
    local cgroup
    if is_on "$1"; then die "$1 is on already"; fi
    create_root "$1"
    (
        while read -r cgroup; do
            create_cgroup "$cgroup/$1"
            echo $BASHPID >"$cgroup/$1/cgroup.procs"
        done <"$work/cgroups"
        exec setsid unshare --fork --kill-child --mount --propagation private --net --pid --uts --ipc --cgroup \
            "${clean_environment[@]}" "$here/guest/init" "$work" "$kube" "$1"
    ) </dev/null >>"$work/$1/var/log/init.log" 2>&1 &
    await "the start of $1" is_on "$1"
}

# The end of the first process ends all others.
kill_machine() {
    local pid cgroup
    if pid=$(first_process "$1"); then kill -KILL "$pid"; fi
    while read -r cgroup; do await "the end of $1" delete_cgroup "$cgroup/$1"; done <"$work/cgroups"
    rm -f "$work/$1.pid"
}

# A node keeps its hardware address, so that its neighbours' ARP entries stay right.
plug_in() {
    nsenter --target "$(first_process control)" --net ip link add "$1" up master switch type veth \
        peer name eth0 address "02:00:00:61:00:0${1#node}" netns "$(first_process "$1")"
}

power_on() {
    is_on control || die "the bed is not up"
    start_machine "$1"
    plug_in "$1"
}

# The cable goes first: a machine without power does not close its connections.
power_off() {
    if is_on "$1"; then on control ip link delete "$1"; fi
    kill_machine "$1"
}
