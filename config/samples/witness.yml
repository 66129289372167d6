# A witness: a third Raft voter, on a machine without PostgreSQL. With two database nodes and one
# witness the cluster survives the loss of any one of the three. Start it with: matriarch witness FILE

# Must match the namespace of the database nodes (the name of the group defaults to it).
namespace: /service

raft:
  data_dir: /var/lib/matriarch/raft
  # The address at which the other peers reach this witness.
  self_addr: 192.0.2.13:2380
  partner_addrs:
    - 192.0.2.11:2380
    - 192.0.2.12:2380
  # Required if the other peers use TLS; see matriarch.yml.
  # certfile: /etc/matriarch/tls/raft.crt
  # keyfile: /etc/matriarch/tls/raft.key
  # cafile: /etc/matriarch/tls/raft-ca.crt
