# shellcheck shell=bash disable=SC2154  # "scenario" sets the variables
# The phases in which an upgrade meets a bad value or an incident, or does not come from Helm.

bad_parameters() {
    local before
    before=$(matriarch show-config)
    check 'an upgrade with four bad parameters and a good one fails' refuses "$name-apply" upgrade_release \
        --set postgresql.parameters.work_mem=4gb,postgresql.parameters.timezone=Europe/Berln \
        --set postgresql.parameters.max_conections=120,postgresql.parameters.temp_buffers=9MB \
        --set postgresql.parameters.log_directory=/var/log/pg
    check 'the Job names the unit' says 'work_mem: invalid value' apply_log
    check 'the time zone' says 'Europe/Berln' apply_log
    check 'the directory' says 'cannot write to /var/log/pg' apply_log
    check 'and the name' says 'max_conections: unrecognized' apply_log
    check 'nothing was written' prints "$before" matriarch show-config
    must 'a bad parameter gets into the cluster by hand' matriarch edit-config --force --pg max_conections=120
    must 'it does not block an upgrade that leaves it as it is' upgrade_release \
        --set postgresql.parameters.max_conections=120,postgresql.parameters.temp_buffers=9MB
    check 'which applies the good one' soon prints 9MB sql 'show temp_buffers'
    must 'an upgrade removes it' upgrade_release --set postgresql.parameters.max_conections=null
}

apply_log() { kubectl logs "job/$name-apply"; }

job_has_failed() { prints True field "job/$name-apply" '.status.conditions[?(@.type=="Failed")].status'; }

# Leaves the pod Pending, as after a drain with a local volume.
remove_pod() {
    kubectl cordon "${nodes[@]}" >/dev/null
    kubectl delete pod "$1" >/dev/null
    must "$1 is Pending" soon prints Pending field "pod/$1" .status.phase
    # The Jobs run on the node for clients, whose kubelet holds the writer's Secret.
    kubectl uncordon "$client_node" >/dev/null
}

logs_in() { # password
    # shellcheck disable=SC2016  # the pod expands it
    printf %s "$1" | kubectl exec --stdin write-rows -- \
        bash -c 'PGPASSWORD=$(cat) psql -qX -h "$0" -U app -c "" app' "$name-primary"
}

# Binds the Jobs to the node for clients, because a toleration would change the members' pods too.
upgrade_during_incident() { # further arguments of helm
    helm upgrade db "$chart" --reset-then-reuse-values "$@" &
    local upgrade=$! pod
    while kill -0 $upgrade 2>/dev/null; do
        for pod in $(kubectl get pods --selector job-name --field-selector spec.nodeName= --output name); do
            kubectl create --filename - >/dev/null 2>&1 <<<"{apiVersion: v1, kind: Binding,
                metadata: {name: ${pod#*/}}, target: {kind: Node, name: $client_node}}" || true
        done
        sleep 1
    done
    wait $upgrade
}

absent_pod() {
    local absent node old new connections
    begin_event
    absent=$(passing replica | sed -n 1p)
    node=$(node_of "$absent") connections=$(sql 'show max_connections')
    remove_pod "$absent"
    # The writer is to hold a Secret of this chart, not that of 0.4.0.
    kubectl delete secret "$name-app" >/dev/null
    must 'an upgrade succeeds without it' upgrade_during_incident
    restart_writer
    old=$(secret "$name-app" password)
    kubectl delete secret "$name-app" >/dev/null
    must 'so does another' upgrade_during_incident --set postgresql.parameters.work_mem=6MB
    check 'the parameter is applied' soon prints 6MB sql 'show work_mem'
    new=$(secret "$name-app" password)
    check 'the role has the new password, although the node of the Job had the old Secret' logs_in "$new"
    check 'and not the old one' refuses 'password authentication failed' logs_in "$old"
    restart_writer
    check 'a new pod on that node writes with the new one' soon writes_since "$(now)"

    check 'an upgrade that needs a restart fails at its deadline' refuses "$name-apply" upgrade_during_incident \
        --set "upgradeDeadlineSeconds=40,postgresql.parameters.max_connections=$((connections + 1))"
    check 'with the reason' says "$absent is not ready. Everything but a restart was applied" apply_log
    check 'its Job has ended' job_has_failed
    kubectl uncordon "$node" >/dev/null # alone, or the pod might join another member
    must 'the pod returns' soon whole
    kubectl uncordon "${nodes[@]}" >/dev/null
    check 'nothing restarts the primary later' prints "$connections" sql 'show max_connections'
    must 'the upgrade is repeated' upgrade_release --set "postgresql.parameters.max_connections=$((connections + 1))"
    check 'and restarts it' prints $((connections + 1)) sql 'show max_connections'
    end_event 'upgrades while a pod is Pending' 'the start of a writer'
}

# Such a cluster is read-only, but its store works.
no_primary() {
    local old
    begin_event
    old=$(primary)
    must 'the cluster is paused' matriarch pause --wait
    must 'its primary is stopped' in_pod "$old" \
        bash -c '/usr/lib/postgresql/*/bin/pg_ctl -D /var/lib/matriarch/main -m fast stop'
    check 'an upgrade fails at its deadline' refuses "$name-apply" upgrade_release \
        --set upgradeDeadlineSeconds=20,postgresql.parameters.work_mem=7MB
    check 'with the reason' says 'no primary accepts the superuser' apply_log
    check 'its Job has ended' job_has_failed
    must 'the cluster is resumed' in_pod "$old" matriarch resume
    end_event 'an upgrade without a primary' heals
    check 'nothing was applied later' refuses '' says 7MB matriarch show-config
}

apply_template() {
    helm template db "$chart" --skip-tests --set "$image_values" "$@" | kubectl apply --filename -
}

template_and_apply() {
    local secrets
    # shellcheck disable=SC2034  # the functions of release.bash read it
    local namespace=applied
    delete_namespace
    create_namespace
    must 'helm template and kubectl apply install a release' apply_template
    must 'its Job completes' kubectl wait --for condition=Complete --timeout 5m "job/$name-apply"
    must 'three members run' soon whole
    secrets=$(secrets)
    kubectl delete jobs --all >/dev/null
    check 'a second apply fails' refuses 'field is immutable' apply_template
    check 'and replaces no Secret' prints "$secrets" secrets
    must 'a pod is deleted' kubectl delete pod "$(passing replica | sed -n 1p)"
    check 'and rejoins' soon whole
    delete_namespace
}
