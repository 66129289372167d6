# shellcheck shell=bash
# A Docker engine for the tests in containers, where the machine has none that answers. .ci/run reads this file.
engine=
image_build=

# It has its data, its socket and its process id to itself, and keeps its hands off the packet filter and forwarding, so
# that the tests beside it and after it find the network as it was.
start_engine() {
    if command -v docker >/dev/null && docker info >/dev/null 2>&1; then return; fi
    engine=$(mktemp -d /var/tmp/matriarch-engine.XXXXXX)
    sysctl net.ipv4.ip_forward net.bridge.bridge-nf-call-iptables net.bridge.bridge-nf-call-ip6tables \
        >"$engine/sysctl" 2>/dev/null || true
    setsid dockerd --data-root "$engine/data" --exec-root "$engine/exec" --pidfile "$engine/pid" \
        --host "unix://$engine/socket" --bridge=none --iptables=false --ip-forward=false --cgroup-parent=/ \
        >"$engine/log" 2>&1 </dev/null &
    export DOCKER_HOST="unix://$engine/socket"
    for _ in {1..60}; do
        if docker info >/dev/null 2>&1; then break; fi
        sleep 0.5
    done
    if ! docker info >/dev/null 2>&1; then
        echo "the Docker engine did not start, so the tests in containers will fail; its log ends:" >&2
        tail -n 5 "$engine/log" >&2
        return
    fi
    # Made beside the build and the unit tests; the test that needs it waits for it.
    setsid nice -n 19 src/test/resources/containers/postgres-image 17 >/dev/null 2>&1 </dev/null &
    image_build=$!
}

# Ends the engine with all that it made, also when the build failed or was interrupted.
stop_engine() {
    if [ -z "$engine" ]; then return; fi
    if [ -n "$image_build" ] && kill -- -"$image_build" 2>/dev/null; then wait "$image_build" || true; fi
    local containers
    containers=$(docker ps -aq 2>/dev/null) || true
    # shellcheck disable=SC2086  # one word for each container
    if [ -n "$containers" ]; then docker rm -f $containers >/dev/null || true; fi
    docker network prune -f >/dev/null 2>&1 || true
    if [ -s "$engine/pid" ]; then kill "$(cat "$engine/pid")" || true; fi
    for _ in {1..60}; do
        if ! [ -e "$engine/pid" ]; then break; fi
        sleep 0.5
    done
    sysctl -q -p "$engine/sysctl" || true
    # The engine leaves this mount after a container in the machine's network.
    if mountpoint -q "$engine/exec/netns/default"; then umount "$engine/exec/netns/default"; fi
    rm -rf "$engine"
}
