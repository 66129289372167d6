# shellcheck shell=bash disable=SC2154  # "scenario" sets the variables
# The release "db" in $namespace. Further releases have the same name in other namespaces, so that only the namespace
# tells their pods apart.
namespace=main
name=db-matriarch
pods=("$name"-{0,1,2})
image_values=image.repository=localhost/matriarch,image.tag=test,image.pullPolicy=Never

kubectl() { bed kubectl --namespace "$namespace" "$@"; }

helm() { bed helm --namespace "$namespace" "$@"; }

in_namespace() { # namespace, then a command
    local namespace=$1
    "${@:2}"
}

create_namespace() {
    bed kubectl apply --filename - >/dev/null <<END
apiVersion: v1
kind: Namespace
metadata: {name: $namespace, labels: {pod-security.kubernetes.io/enforce: restricted}}
END
    soon kubectl get serviceaccount default
}

# The pods go first: once a namespace has found pods that stop, it waits half their grace period before it looks again.
delete_namespace() {
    kubectl delete statefulsets,jobs --all >/dev/null
    kubectl delete pods --all >/dev/null
    bed kubectl delete namespace "$namespace" --ignore-not-found >/dev/null
}

install_release() { # further arguments of helm
    helm install db "$chart" --set "$image_values" --timeout 10m "$@"
}

upgrade_release() { # further arguments of helm; returns when the pods are replaced
    helm upgrade db "$chart" --reset-then-reuse-values --timeout 10m "$@" \
        && kubectl rollout status "statefulset/$name" --timeout 1m
}

in_pod() { kubectl exec "$1" -- "${@:2}"; }

field() { kubectl get "$1" --output "jsonpath={$2}"; }

node_of() { field "pod/$1" .spec.nodeName; }

secret() { field "secret/$1" ".data.$2" | base64 --decode; }

# Prints a checksum of the content of each Secret, except Helm's records.
secrets() {
    local secret
    for secret in $(kubectl get secrets --field-selector type!=helm.sh/release.v1 --output name); do
        echo "$secret $(field "$secret" .data | sha256sum)"
    done
}

# Prints the pods that pass this health check.
passing() {
    local pod address
    kubectl get "${pods[@]/#/pod/}" --ignore-not-found --no-headers \
        --output custom-columns=:.metadata.name,:.status.podIP | while read -r pod address; do
        if [[ $address == "$pod_net".* ]] && bed on control curl --silent --fail --insecure --max-time 3 \
            --output /dev/null "https://$address:8008/$1" </dev/null; then echo "$pod"; fi
    done
}

primary() { passing primary | grep . || { echo 'no pod is the primary' >&2; return 1; }; }

another_leads() { # than this pod
    local now
    now=$(primary) && [ "$now" != "$1" ]
}

# All pods are ready, and both replicas may take over.
whole() {
    kubectl wait --for condition=Ready --timeout 0 "${pods[@]/#/pod/}" && primary \
        && prints 2 grep --count . <(passing quorum)
}

# As the superuser on the primary, in the application's database.
sql() { in_pod "$(primary)" psql --no-psqlrc --quiet --tuples-only --no-align --dbname app --command "$1"; }

matriarch() { in_pod "$(primary)" matriarch "$@"; }

# Prints a field of each member's pod, one a line.
of_pods() { kubectl get "${pods[@]/#/pod/}" --output "jsonpath={range .items[*]}{$1}{'\n'}{end}"; }

system_identifier() { sql 'select system_identifier from pg_control_system()'; }

print_pods() {
    local pod
    bed kubectl get pods --all-namespaces --output wide
    for pod in "${pods[@]}"; do
        echo "---- the log of $pod ends:"
        kubectl logs "$pod" --tail 60
    done
}
