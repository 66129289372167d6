# shellcheck shell=bash disable=SC2154  # "scenario" sets the variables
# The application: a pod on the node for clients, which knows only the chart's Secret and URIs.

# A pod that runs a script of this directory, and meets the profile "restricted".
start_client() { # the script, which also names the pod, then options with further files
    kubectl create configmap "$1" --from-file "$here/$1" "${@:2}" --dry-run=client --output yaml \
        | kubectl apply --filename -
    kubectl create --filename - <<END
apiVersion: v1
kind: Pod
metadata: {name: $1}
spec:
  nodeName: $client_node
  restartPolicy: Never
  terminationGracePeriodSeconds: 3
  securityContext: {runAsNonRoot: true, runAsUser: 999, seccompProfile: {type: RuntimeDefault}}
  volumes: [{name: script, configMap: {name: $1}}]
  containers:
    - name: client
      image: localhost/matriarch:test
      imagePullPolicy: Never
      command: [bash, /script/$1]
      env:
        - {name: URI, valueFrom: {secretKeyRef: {name: $name-app, key: uri}}}
        - {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: $name-app, key: password}}}
        - {name: ROUTERS, valueFrom: {configMapKeyRef: {name: $name-routers, key: uri, optional: true}}}
        - {name: JDBC_ROUTERS, valueFrom: {configMapKeyRef: {name: $name-routers, key: jdbc-uri, optional: true}}}
      volumeMounts: [{name: script, mountPath: /script}]
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
END
    field "pod/$1" .metadata.uid >"$work/$1.uid"
    kubectl wait --for condition=Ready --timeout 2m "pod/$1"
}

# A statement of the application, through the Service with this suffix.
application_sql() { # primary or replicas, statement
    # shellcheck disable=SC2016  # the pod expands it
    in_pod write-rows bash -c 'psql -qXAt "${URI/-primary/-$0}" -c "$1"' "$@"
}

now() { echo $((${EPOCHREALTIME/[.,]/} / 1000)); }

# Prints a client's lines, from the node's disk, because the API server may be down.
log_of() { # the pod
    local uid
    uid=$(<"$work/$1.uid")
    cut -d ' ' -f 4- "$work/bed/$client_node/var/log/pods/${namespace}_$1_$uid/client/0.log"
}

attempts() { cat "$work/earlier-attempts" && log_of write-rows; }

# The writer gets the present password. The old one has stopped working, so it adds no row meanwhile.
restart_writer() {
    log_of write-rows >>"$work/earlier-attempts"
    kubectl delete pod write-rows >/dev/null
    must 'the writer starts again' start_client write-rows
}

acknowledged() { attempts | awk '$3 == "ok" { print $2 }'; }

# The last ten attempts began after this time, and succeeded.
writes_since() {
    attempts | tail -n 10 | awk -v since="$1" '{ print } $2 / 1000 > since && $3 == "ok" { n++ } END { exit n < 10 }'
}

# Prints the acknowledged rows that the primary lacks, except those that a restore was meant to give up.
lost_rows() {
    acknowledged | sort >"$work/acknowledged"
    sql 'select number from written' | sort - "$work/given-up" >"$work/present" || return
    comm -23 "$work/acknowledged" "$work/present"
}

# Prints the longest time between two acknowledged rows, and the number of errors.
gap_since() {
    attempts | awk -v since="$1" '
        $1 > since && $3 != "ok" { errors++ }
        $3 == "ok" { if ($1 > since && $1 - last > longest) longest = $1 - last; last = $1 }
        END { printf "%.1f s|%d\n", longest / 1000, errors }'
}

begin_event() {
    must 'the cluster is whole beforehand' soon whole
    must 'and takes writes' soon writes_since "$(now)"
    began=$(now)
}

# Waits until all is well again, and adds a line to the table.
end_event() { # the event, the goal for the time without writes
    local gap errors lost
    must 'the cluster is whole again' soon whole
    must 'and takes writes' soon writes_since "$(now)"
    IFS='|' read -r gap errors < <(gap_since "$began")
    lost=$(lost_rows | wc -l)
    check "no acknowledged row is lost (the longest time without writes was $gap)" prints 0 echo "$lost"
    echo "$1|$gap|$2|$errors|$lost|$(cut -d ' ' -f 1 /proc/loadavg)" >>"$table"
}
