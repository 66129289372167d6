# shellcheck shell=bash disable=SC2154  # the script "bed" sets the variables
# What makes the machines a cluster: the files in $work/shared, which all of them see, the volumes and the images.

# Runs kubectl or helm in the bed's network, with the caller's files.
client() {
    local pid
    pid=$(first_process control) || die "the bed is not up"
    nsenter --target "$pid" --net env -i HOME="$work/control/root" KUBECONFIG="$work/shared/kubeconfig" \
        "$kube/bin/$1" "${@:2}"
}

self_signed() { # name of the files, alternative names
    openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj "/CN=$1" -addext "subjectAltName=$2" \
        -keyout "$work/shared/$1.key" -out "$work/shared/$1.crt" 2>/dev/null
}

create_credentials() (
    umask 077
    self_signed api "IP:$control_address,IP:${service_range%.*}.1,DNS:kubernetes.default.svc"
    self_signed s3 "DNS:$s3_host"
    token=$(openssl rand -hex 16)
    echo "$token,admin,admin,system:masters" >"$work/shared/tokens"
    cat >"$work/shared/kubeconfig" <<END
apiVersion: v1
kind: Config
current-context: bed
contexts: [{name: bed, context: {cluster: bed, user: admin}}]
clusters: [{name: bed, cluster: {server: "https://$control_address:6443", certificate-authority: api.crt}}]
users: [{name: admin, user: {token: "$token"}}]
END
)

# The container that holds a pod's namespaces, in the format of "docker save". No registry is in reach.
create_sandbox_image() (
    directory=$(mktemp -d "$work/sandbox.XXXXXX") || exit
    cd "$directory" || exit
    tar -cf layer.tar -C /bin busybox
    cat >config.json <<END
{"os": "linux", "architecture": "$(dpkg --print-architecture)",
 "config": {"Cmd": ["/busybox", "sh", "-c", "trap exit TERM; /busybox sleep 2000000000 & wait"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum layer.tar | cut -d ' ' -f 1)"]}}
END
    echo '[{"RepoTags": ["localhost/sandbox:bed"], "Config": "config.json", "Layers": ["layer.tar"]}]' >manifest.json
    tar -cf "$work/shared/sandbox.tar" manifest.json config.json layer.tar
    rm -r "$directory"
)

create_shared_files() {
    mkdir -p "$work/shared"/{guest,buckets}
    cp "$here"/{addresses.bash,guest/*.bash} "$work/shared/guest/"
    cp "$rclone" "$work/shared/rclone"
    if [ -f "$work/shared/kubeconfig" ]; then return; fi
    create_sandbox_image
    create_credentials
}

# Each volume follows its pod to any node, as a network disk does. The kubelet applies fsGroup to the type "local",
# but not to a hostPath. A released volume is not used again.
create_volumes() {
    local number
    for number in {1..60}; do
        mkdir -p "$work/shared/volumes/$number"
        cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 100Gi}
  local: {path: /shared/volumes/$number}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}
END
    done | client kubectl apply --server-side --validate=false --filename - >/dev/null
}

await_node() {
    await "the kubelet of $1" client kubectl get --raw "/api/v1/nodes/$1/proxy/healthz"
    await "$1 to be ready" client kubectl wait --for condition=Ready "node/$1"
}

await_api() { await 'the API server' client kubectl get --raw /readyz; }

load_image() { # an archive of "docker save"
    local node
    for node in "${nodes[@]}"; do on "$node" ctr --namespace k8s.io images import - <"$1" >/dev/null; done
}
