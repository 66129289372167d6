# shellcheck shell=bash disable=SC2154  # "init" sets the variables
# Starts the machine "control": the switch of all nodes, the control plane, CoreDNS and an S3 server.

# Starts the API server again after it has ended, as soon as /shared/api-off is gone.
keep_api_server() {
    while :; do
        patiently test ! -e /shared/api-off
        daemon kube-apiserver --bind-address "$control_address" --advertise-address "$control_address" \
            --etcd-servers http://127.0.0.1:2379 --service-cluster-ip-range "$service_range" \
            --tls-cert-file /shared/api.crt --tls-private-key-file /shared/api.key \
            --authorization-mode RBAC --token-auth-file /shared/tokens --kubelet-preferred-address-types InternalIP \
            --service-account-issuer https://kubernetes.default.svc \
            --service-account-key-file /shared/api.key --service-account-signing-key-file /shared/api.key
        wait $! || sleep 1
    done
}

# A bridge without an address of its own takes one from its ports, and changes it when that node is unplugged.
ip link add switch address 02:00:00:61:00:00 type bridge
ip address add "$control_address/24" dev switch
ip link set switch up
route_to_pods
ip route add "$service_range" via "$machine_net.${client_node#node}"

# Answers are kept for 30 s, also those that a name does not exist.
cat >/etc/Corefile <<END
cluster.local:53 in-addr.arpa:53 {
    kubernetes cluster.local in-addr.arpa {
        kubeconfig $KUBECONFIG
        ttl 30
    }
    cache 30
}
.:53 {
    hosts {
        $control_address $s3_host
    }
}
END

rm -f /shared/api-off
daemon etcd --data-dir /var/lib/etcd --unsafe-no-fsync --log-level warn
keep_api_server &
daemon /shared/rclone --config '' serve s3 --addr "$control_address:443" --auth-key bed-key,bed-secret \
    --cert /shared/s3.crt --key /shared/s3.key --dir-cache-time 1s /shared/buckets
patiently kubectl get --raw /readyz
daemon kube-controller-manager --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false \
    --root-ca-file /shared/api.crt --service-account-private-key-file /shared/api.key \
    --flex-volume-plugin-dir /var/lib/volume-plugins
daemon kube-scheduler --kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false
daemon coredns -conf /etc/Corefile
