# shellcheck shell=bash disable=SC2154  # "init" sets the variables
# Starts a node: containerd, the kubelet and kube-proxy.
# None of them asks for more than the caller of the bed has: no protection from the OOM killer, no higher limit of open
# files, and no other size of the host's conntrack table.

number=${machine#node}
oom_score=$(cat /proc/self/oom_score_adj)
taints=
if [ "$machine" = "$client_node" ]; then taints='{key: clients, effect: NoSchedule}'; fi

patiently ip link show eth0
ip address add "$machine_net.$number/24" dev eth0
ip link set eth0 up
route_to_pods
ip route add "$service_range" dev eth0

cat >/etc/cni/net.d/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{
  "type": "bridge", "bridge": "pods", "isGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "dataDir": "/run/addresses", "subnet": "$pod_net.$number.0/24",
           "routes": [{"dst": "$whole_range"}]}}]}
END

cat >/etc/containerd.toml <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
cni = {bin_dir = "/usr/lib/cni", conf_dir = "/etc/cni/net.d"}
disable_apparmor = true
restrict_oom_score_adj = true
sandbox_image = "localhost/sandbox:bed"
END

cat >/etc/kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$control_address]
clusterDomain: cluster.local
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
evictionHard: {memory.available: 100Mi}
failCgroupV1: false
failSwapOn: false
imageGCHighThresholdPercent: 100 # no image can be pulled again
localStorageCapacityIsolation: false
maxOpenFiles: $(ulimit -Hn)
oomScoreAdj: $oom_score
protectKernelDefaults: true
registerWithTaints: [$taints]
volumePluginDir: /var/lib/volume-plugins
END

daemon containerd --config /etc/containerd.toml --log-level warn
patiently ctr version
ctr --namespace k8s.io images import /shared/sandbox.tar
daemon kubelet --kubeconfig "$KUBECONFIG" --config /etc/kubelet.yaml --node-ip "$machine_net.$number"
daemon kube-proxy --kubeconfig "$KUBECONFIG" --cluster-cidr "$pod_net.0.0/16" --conntrack-max-per-core 0 \
    --oom-score-adj "$oom_score"
