# shellcheck shell=bash disable=SC2154  # "scenario" sets the variables
# The phases that check what every pod is expected to do.

is_ready() { prints "$2" field "pod/$1" '.status.conditions[?(@.type=="Ready")].status'; } # pod, True or False

status_code() { in_pod "$1" curl -sk -o /dev/null -w '%{http_code}' "https://localhost:8008/$2"; }

evict() {
    kubectl create --raw "/api/v1/namespaces/$namespace/pods/$1/eviction?dryRun=All" --filename - \
        <<<"{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$1\"}}"
}

readers() { # prints the addresses of the servers that get twelve new readers
    local _
    for _ in {1..12}; do application_sql replicas 'select inet_server_addr()'; done | sort -u
}

# A filter on the replica's node refuses its connections to the primary's PostgreSQL, and nothing else.
stream_filter() { # --insert or --delete, the replica, the address of the primary
    local node pid
    node=$(node_of "$2")
    for pid in $(bed on "$node" pgrep --full 'matriarch.jar agent'); do
        if bed on "$node" grep -qxz "POD_NAME=$2" "/proc/$pid/environ"; then break; fi
    done
    bed on "$node" nsenter --target "$pid" --net \
        iptables "$1" OUTPUT --protocol tcp --destination "$3" --dport 5432 --jump REJECT --reject-with tcp-reset
}

no_stream() {
    local old address stuck other
    begin_event
    old=$(primary) address=$(field "pod/$old" .status.podIP)
    { read -r stuck && read -r other; } < <(passing replica)
    must "$stuck is kept from streaming" stream_filter --insert "$stuck" "$address"
    check 'it becomes unready' soon is_ready "$stuck" False
    check '/replica keeps its meaning' prints 200 status_code "$stuck" replica
    check 'only the other replica gets readers' prints "$(field "pod/$other" .status.podIP)" readers
    check 'the disruption budget protects that one' refuses 'disruption budget' evict "$other"
    must 'the cluster is paused' matriarch pause --wait
    must 'its primary is stopped' in_pod "$old" \
        bash -c '/usr/lib/postgresql/*/bin/pg_ctl -D /var/lib/matriarch/main -m fast stop'
    check 'without a primary, the replica is ready again' soon is_ready "$stuck" True
    must 'it may stream again' stream_filter --delete "$stuck" "$address"
    must 'the cluster is resumed' in_pod "$old" matriarch resume
    end_event 'a replica does not stream, then the primary is stopped' heals
}

logs_have() { says "$2" kubectl logs "$1"; }

serves() { prints "$2" served_certificate "$1"; } # pod, certificate

# As cert-manager does, with a certificate of the same CA.
renewed_secret() {
    local uids started pod new
    begin_event
    uids=$(of_pods .metadata.uid) started=$(sql 'select pg_postmaster_start_time()')
    secret "$name-ca" 'ca\.crt' >"$work/ca.crt"
    secret "$name-ca" 'ca\.key' >"$work/ca.key"
    openssl genrsa -out "$work/new.key" 2048 2>/dev/null
    new=$(secret "$name-tls" 'tls\.crt' | openssl x509 -x509toreq -copy_extensions copy -key "$work/new.key" \
        | openssl x509 -req -copy_extensions copy -CA "$work/ca.crt" -CAkey "$work/ca.key" -days 90 2>/dev/null)
    must 'the certificate and its key are renewed in the Secret' kubectl patch secret "$name-tls" \
        --patch-file /dev/stdin <<END
data:
  tls.crt: $(base64 -w0 <<<"$new")
  tls.key: $(base64 -w0 "$work/new.key")
END
    for pod in "${pods[@]}"; do
        check "PostgreSQL on $pod serves it" soon serves "$pod" "$new"
    done
    check "the pod's log has PostgreSQL's line about the reload" soon logs_have "$(primary)" 'received SIGHUP'
    end_event 'a certificate is renewed in its Secret' none
    check 'no pod was replaced' prints "$uids" of_pods .metadata.uid
    check 'nor was PostgreSQL restarted' prints "$started" sql 'select pg_postmaster_start_time()'
}

doctor() { matriarch doctor || true; }

# Two nodes for three members.
pod_values() {
    # shellcheck disable=SC2034  # the functions of release.bash read it
    local namespace=values
    delete_namespace
    create_namespace
    kubectl create serviceaccount database >/dev/null
    must 'a release with the values for pods is installed' install_release --values "$here/pod-values.yaml"
    must 'three members run' soon whole
    check 'with the label' prints $'shop\nshop\nshop' of_pods .metadata.labels.team
    check 'and the account' prints $'database\ndatabase\ndatabase' of_pods .spec.serviceAccountName
    check 'on the chosen nodes' prints $'node1\nnode2' sort -u <(of_pods .spec.nodeName)
    check "a further container reaches PostgreSQL's socket" prints 1 \
        kubectl exec "${pods[0]}" --container exporter -- psql -XAt --command 'select 1'
    check 'and has its own volume' kubectl exec "${pods[0]}" --container exporter -- touch /scratch/file
    check 'the doctor reports the two voters on one node' soon says 'run on one Kubernetes node' doctor
    check 'helm test passes' helm test db
    delete_namespace
}
