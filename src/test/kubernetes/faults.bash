# shellcheck shell=bash disable=SC2154  # "scenario" sets the variables
# The phases in which pods, nodes and volumes go away, or are overloaded.

delete_primary() {
    local old
    begin_event
    old=$(primary)
    must "the primary's pod, $old, is deleted" kubectl delete pod "$old"
    check 'another member leads' soon another_leads "$old"
    end_event "the primary's pod is deleted" '2.5 s'
}

drain() {
    local old node other
    begin_event
    old=$(primary) node=$(node_of "$old")
    must "the primary's node, $node, is drained" kubectl drain "$node" --delete-emptydir-data --timeout 3m
    check 'another member leads' soon another_leads "$old"
    other=$(node_of "$(primary)")
    check 'the disruption budget holds back a second drain' \
        refuses 'disruption budget' kubectl drain "$other" --delete-emptydir-data --timeout 4s
    kubectl uncordon "$node" "$other" >/dev/null
    end_event "the primary's node is drained" '2.5 s'
}

# The dead pod stays in the Service, so a third of the attempts fail until Kubernetes notices.
rows_arrive_since() { [ "$(attempts | awk -v since="$1" '$2 / 1000 > since && $3 == "ok"' | wc -l)" -ge 10 ]; }

cut_power() { # node
    bed power-off "$1"
    check "writes go on without $1" soon rows_arrive_since "$(now)"
}

power_loss() {
    local old node
    begin_event
    old=$(primary) node=$(node_of "$old")
    cut_power "$node"
    check 'another member leads' soon another_leads "$old"
    bed power-on "$node"
    end_event "the primary's node loses power" '5 s'
}

power_loss_without_api() {
    local old node
    begin_event
    old=$(primary) node=$(node_of "$old")
    bed api-off
    cut_power "$node"
    check 'the API server was down all the time' refuses 'refused' kubectl get pods
    bed api-on
    check 'another member leads' soon another_leads "$old"
    bed power-on "$node"
    end_event 'the same while the API server is down' '5 s'
}

addresses() { of_pods .status.podIP | sort; }

have_other_addresses() { # than these
    local now
    now=$(addresses) && [ "$(grep -c . <<<"$now")" = 3 ] && ! grep -xFf <(echo "$1") <<<"$now"
}

# Makes a node give this address to its next pod.
offer_address() {
    local node=${1%.*}
    bed on "node${node##*.}" sh -c "printf %s ${1%.*}.$((${1##*.} - 1)) >/run/addresses/pods/last_reserved_ip.0"
}

# While DNS still has the former addresses, the pods of another release answer there.
new_addresses() {
    local before address ours theirs
    in_namespace other delete_namespace
    in_namespace other create_namespace
    must 'a second release is installed' in_namespace other install_release
    must 'it forms its own cluster' soon in_namespace other whole
    ours=$(system_identifier) theirs=$(in_namespace other system_identifier)
    in_namespace other kubectl scale "statefulset/$name" --replicas 0 >/dev/null
    must 'its pods end' in_namespace other kubectl wait --for delete --timeout 3m "${pods[@]/#/pod/}"

    begin_event
    before=$(addresses)
    must 'all pods of the first are deleted' kubectl delete "${pods[@]/#/pod/}"
    must 'they get other addresses' soon have_other_addresses "$before"
    for address in $before; do offer_address "$address"; done
    in_namespace other kubectl scale "statefulset/$name" --replicas 3 >/dev/null
    check 'the second release gets the former ones' soon prints "$before" in_namespace other addresses
    end_event 'all pods are deleted' '30 s + 30 s of DNS'

    check 'the second release is whole' soon in_namespace other whole
    check 'the first has its own data' prints "$ours" system_identifier
    check 'so has the second' prints "$theirs" in_namespace other system_identifier
    in_namespace other delete_namespace
}

lost_volume() {
    local old claim volume count
    begin_event
    old=$(primary)
    claim=pvc/$(field "pod/$old" '.spec.volumes[*].persistentVolumeClaim.claimName')
    volume=$(field "$claim" .spec.volumeName)
    kubectl delete "$claim" --wait=false >/dev/null
    must "the primary, $old, loses its pod and its volume" kubectl delete pod "$old"
    end_event "the primary's volume is lost" heals
    check 'it has another volume' test "$(field "$claim" .spec.volumeName)" != "$volume"
    count="select count(*) from written where number <= $(acknowledged | tail -n 1)"
    check 'with the rows' soon prints "$(sql "$count")" in_pod "$old" psql -XAt --dbname app -c "$count"
}

throttled_periods() { in_pod "$1" sed -n 's/^nr_throttled //p' /sys/fs/cgroup/cpu/cpu.stat; }

timeline() { sql 'select substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)'; }

# The limit stays, so this phase comes last.
storm() {
    local old timeline throttled
    must 'the pods get half a processor each' upgrade_release --set resources.limits.cpu=500m
    begin_event
    old=$(primary) timeline=$(timeline) throttled=$(throttled_periods "$old")
    kubectl delete pod run-queries --ignore-not-found >/dev/null
    must '40 sessions begin to compute' start_client run-queries
    must 'they end' soon says terminated field pod/run-queries '.status.containerStatuses[0].state'
    check 'without an error' prints 0 field pod/run-queries '..state.terminated.exitCode'
    check 'the limit has throttled the primary' test "$(throttled_periods "$old")" -gt $((throttled + 100))
    end_event 'a query storm under a CPU limit' heals
    check 'there was no failover' prints "$timeline" timeline
    check 'no probe has killed a member' prints $'0\n0\n0' of_pods '.status.containerStatuses[0].restartCount'
    kubectl delete pod run-queries >/dev/null
}
