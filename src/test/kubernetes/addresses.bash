# shellcheck shell=bash disable=SC2034  # the scripts that read this file use the variables
# The bed's network. It exists only inside the bed's namespaces, and has no route to anywhere else.

# Node N has the address $machine_net.N, and its pods are in $pod_net.N.0/24.
machine_net=10.61.0
pod_net=10.62
service_range=10.63.0.0/24
whole_range=10.60.0.0/14
control_address=$machine_net.100
s3_host=s3.bed.test

# Members run on the first three nodes. The fourth is tainted and never fails, so that clients can run there.
nodes=(node1 node2 node3 node4)
client_node=node4
