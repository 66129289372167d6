# shellcheck shell=bash disable=SC2154  # "scenario" sets the variables
# The phases in which Helm installs, changes and removes the release.

no_secret_in() { # a command, whose output is searched for the passwords
    local output key password
    output=$("$@") || return
    for key in app/password passwords/{superuser,replication,rewind,restapi}; do
        password=$(secret "$name-${key%/*}" "${key#*/}") || return
        if grep -qF -- "$password" <<<"$output"; then echo "it shows the Secret $name-$key"; return 1; fi
    done
}

# The exit code 1 asks for attention, as on a busy machine.
explain() { in_pod "${pods[0]}" matriarch explain || [ $? = 1 ]; }

# The last release's chart, with the present image.
install_former_release() {
    local chart=$work/former/packaging/helm
    mkdir -p "$work/former"
    git -C "$here/../../.." archive 00addc6a packaging/helm | tar -x -C "$work/former"
    install_release
}

install() {
    local secrets
    delete_namespace
    create_namespace
    : >"$work/given-up"
    : >"$work/earlier-attempts"
    must 'with only the image named, the chart of 0.4.0 installs under the profile "restricted"' install_former_release
    must 'three members run in quorum mode' soon whole
    must 'the writer starts' start_client write-rows
    must "the application's user creates a table" \
        soon application_sql primary 'create table if not exists written (number bigint primary key)'
    begin_event
    secrets=$(secrets)
    must 'it is upgraded to this chart, even with --reuse-values' helm upgrade db "$chart" --reuse-values
    end_event 'an upgrade from the chart of 0.4.0' '2.5 s for each hand-over'
    check 'the Secrets are the same' prints "$secrets" secrets
    check 'each on its own node' prints 3 grep --count . <(of_pods .spec.nodeName | sort -u)
    check 'helm test passes' helm test db
    check 'explain needs no options' says 'is the primary since' explain
    check 'no pod has a token for the API' in_pod "${pods[0]}" test ! -e /var/run/secrets/kubernetes.io
    check 'no password is in a pod or ConfigMap' no_secret_in kubectl get pods,configmaps --output yaml
    check 'or in the notes' no_secret_in helm get notes db
    check 'or in the log' no_secret_in kubectl logs "${pods[0]}"
    check "PostgreSQL's log is in the pod's" says 'database system is ready' kubectl logs "${pods[0]}"
    check 'the other Service leads to a replica' soon prints t application_sql replicas 'select pg_is_in_recovery()'
}

all_replaced() { # the former UIDs
    local now
    now=$(of_pods .metadata.uid) && ! grep -xFf <(echo "$1") <<<"$now"
}

# One value replaces the pods, one needs a restart of PostgreSQL, and one only a reload.
rolling_update() {
    local secrets uids connections memory pod
    begin_event
    secrets=$(secrets) uids=$(of_pods .metadata.uid)
    connections=$(($(sql 'show max_connections') + 10)) memory=$((5000 + 8 * (RANDOM % 100) + 1))kB
    must 'helm upgrade succeeds' upgrade_release --set-string "podAnnotations.changed=$(now)" \
        --set "postgresql.parameters.max_connections=$connections,postgresql.parameters.work_mem=$memory"
    end_event 'a rolling update' '2.5 s for each hand-over'
    check 'all pods were replaced' all_replaced "$uids"
    for pod in "${pods[@]}"; do
        check "$pod has the new parameters" prints "$connections|$memory" in_pod "$pod" psql -XAt \
            --command "select current_setting('max_connections'), current_setting('work_mem')"
    done
    check 'the passwords, CAs and certificates are the same' prints "$secrets" secrets
    check 'a setting with which no server starts is refused' refuses "$name-apply" \
        upgrade_release --set postgresql.parameters.shared_buffers=900GB
    check 'with the reason' says 'NOT START' kubectl logs "job/$name-apply"
    check 'and is not stored' prints 0 sql "select count(*) from pg_file_settings where setting = '900GB'"
    must 'the next upgrade succeeds' upgrade_release
}

served_certificate() { # pod
    in_pod "$1" openssl s_client -starttls postgres -connect localhost:5432 2>/dev/null | openssl x509
}

# A kubelet could go on serving a Secret that one of its pods has mounted.
hold_secrets() { # node
    kubectl create --filename - <<END
apiVersion: v1
kind: Pod
metadata: {name: holder-$1, labels: {holds: secrets}}
spec:
  nodeName: $1
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  volumes: [{name: tls, secret: {secretName: $name-tls}}, {name: raft, secret: {secretName: $name-raft-tls}}]
  containers:
    - name: holder
      image: localhost/matriarch:test
      imagePullPolicy: Never
      command: [sleep, infinity]
      volumeMounts: [{name: tls, mountPath: /tls}, {name: raft, mountPath: /raft}]
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
END
    kubectl wait --for condition=Ready --timeout 2m "pod/holder-$1"
}

# The second round replaces Secrets of this chart, not those of 0.4.0.
new_certificates() {
    local before node pod
    begin_event
    before=$(served_certificate "${pods[0]}")
    kubectl delete secret "$name-tls" "$name-raft-tls" >/dev/null
    must 'helm upgrade issues new ones' upgrade_release
    for node in $(of_pods .spec.nodeName); do must "a pod on $node mounts them" hold_secrets "$node"; done
    kubectl delete secret "$name-tls" "$name-raft-tls" >/dev/null
    must 'it issues further ones' upgrade_release --set-string "podAnnotations.renewed=$(now)"
    end_event 'new certificates' '2.5 s for each hand-over'
    check 'the certificate is another' test "$(served_certificate "${pods[0]}")" != "$before"
    for pod in "${pods[@]}"; do
        check "$pod serves that of the Secret" serves "$pod" "$(secret "$name-tls" 'tls\.crt' | openssl x509)"
        check 'and has the new one for Raft' prints "$(secret "$name-raft-tls" 'tls\.crt')" \
            in_pod "$pod" cat /etc/matriarch/raft/tls.crt
    done
    kubectl delete pods --selector holds >/dev/null
}

reinstall() {
    local secrets identifier
    begin_event
    secrets=$(secrets) identifier=$(system_identifier)
    helm get values db --output yaml >"$work/values.yaml"
    must 'helm uninstall succeeds' helm uninstall db
    must 'the pods end' kubectl wait --for delete --timeout 3m "${pods[@]/#/pod/}"
    must 'helm install succeeds on the kept volumes' install_release --values "$work/values.yaml"
    end_event 'uninstall and install' heals
    check 'it is the same cluster' prints "$identifier" system_identifier
    check 'with the same passwords, CAs and passphrase' prints "$secrets" secrets
    check 'helm test passes' helm test db
}
