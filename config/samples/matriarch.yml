# Matriarch on the first of three nodes. Copy this file to every node and change the five values marked NODE;
# everything else is the same everywhere. Check a file with: matriarch agent --validate-config FILE

# The PostgreSQL cluster. All its members give the same scope.
scope: main
# NODE: unique in the cluster, for example node2, node3.
name: node1
# First part of every key of the cluster; the default.
namespace: /service

# The embedded consensus group. It replaces etcd: nothing else has to run.
raft:
  # The Raft log and its snapshots. A directory of its own, on a disk that really syncs.
  data_dir: /var/lib/matriarch/raft
  # NODE: where the others reach the peer of this node. Node2: 192.0.2.12:2380, node3: 192.0.2.13:2380.
  self_addr: 192.0.2.11:2380
  # NODE: the other peers. Node2 lists .11 and .13, node3 lists .11 and .12. The address of this node itself may be in
  # the list too (it is left out with a warning), so that one list can serve all.
  partner_addrs:
    - 192.0.2.12:2380
    - 192.0.2.13:2380
  # How long the primary keeps its lock without renewing it: the time to notice a dead node. From 1s to ttl. Without this key it is
  # 2.5s, and up to 10s on a machine that stood still for longer lately.
  # leader_lease: 2.5s
  # Up to there; with leader_lease alone that one stays.
  # max_leader_lease: 10s
  # voter, or listener: a peer that gets everything and has no vote, for members beyond five or far away. The voters do not
  # list it in their partner_addrs; "matriarch raft promote" gives it a vote.
  role: voter
  # true: a clean stop hands in the vote and the next start takes it back, so that two nodes of three can be down for
  # maintenance while the third goes on. The last one left then carries the group alone: if its disk is lost before the
  # others are back, "matriarch raft force-new-cluster" is needed. Therefore not the default.
  leave_on_stop: false

  # Mutual TLS between the peers; "matriarch tls init" makes all certificates of a cluster and prints these sections. The
  # certificate of a node names the host of its self_addr, and the other peers check that. Renewed files are taken without
  # a restart. allowed_names: other hosts that may connect, such as one with the command line alone.
  # certfile: /etc/matriarch/tls/raft.crt
  # keyfile: /etc/matriarch/tls/raft.key
  # cafile: /etc/matriarch/tls/raft-ca.crt
  # allowed_names: [admin.example.org]

# Clients of etcd (etcdctl, patronictl, vip-manager, confd) find the store here: gRPC and JSON on one port.
# "etcd_adapter: off" in place of the section: no adapter.
etcd_adapter:
  listen: 127.0.0.1:2379
  # Whoever can write here owns the cluster. So everybody may read, and writing needs one of these:
  # - a user of etcd. root_password makes the first one, root, and enables etcd's authentication, once; later passwords and
  #   users are made with etcdctl. Then reading needs a user as well.
  # root_password: change-this-three
  # - a client certificate, whose common name is the user when authentication is enabled.
  # certfile: /etc/matriarch/tls/node.crt
  # keyfile: /etc/matriarch/tls/node.key
  # cafile: /etc/matriarch/tls/ca.crt
  # verify_client: optional
  # - nothing, as with a new etcd.
  # open_writes: true

restapi:
  # Health checks for HAProxy, and the door for switchover, restart and the like.
  listen: 0.0.0.0:8008
  # NODE: where members and load balancers reach it.
  connect_address: 192.0.2.11:8008
  # HTTPS. verify_client: none, optional (changes need a client certificate, health checks do not) or required.
  # certfile: /etc/matriarch/tls/node.crt
  # keyfile: /etc/matriarch/tls/node.key
  # cafile: /etc/matriarch/tls/ca.crt
  # verify_client: optional
  # Needed by everything that changes something; health checks need no login.
  authentication:
    username: matriarch
    password: change-this-one
  # Whether /doctor, /events, /config and the console need these credentials, too.
  authenticate_reads: false

# The page at /console of this address shows the cluster to everybody who reaches it. With actions it can change it, too, for who has the
# login of restapi.
console:
  actions: false

# The router leads clients to the primary, or to a replica, and has new connections wait during a switchover: docs/clients.md.
# router:
#   listen: 0.0.0.0:5000
#   replicas: 0.0.0.0:5001
#   allow: [10.0.0.0/24]
#   hold: 10s

# How members and the command line reach the REST APIs of members over HTTPS.
# ctl:
#   certfile: /etc/matriarch/tls/node.crt
#   keyfile: /etc/matriarch/tls/node.key
#   cacert: /etc/matriarch/tls/ca.crt

postgresql:
  listen: 0.0.0.0:5432
  # NODE: where members and clients reach this server.
  connect_address: 192.0.2.11:5432
  data_dir: /var/lib/postgresql/matriarch/main
  # Where initdb, postgres, pg_basebackup and pg_rewind are. Without it: the search path, then the usual places.
  # bin_dir: /usr/lib/postgresql/15/bin
  pgpass: /var/lib/postgresql/.pgpass.matriarch
  authentication:
    superuser:
      username: postgres
      password: change-this-too
    replication:
      username: replicator
      password: and-this
    # The user pg_rewind connects as; without this section the superuser.
    # rewind:
    #   username: rewinder
    #   password: and-that
  # Lets an old primary that diverged rejoin without a full copy.
  use_pg_rewind: true
  # Settings of this node alone. max_connections and others that all members must agree on belong into bootstrap.dcs.
  parameters:
    shared_buffers: 256MB
    logging_collector: on
  # Commands that are told of what happens to the server: action, role and scope follow as words. One at a time.
  # callbacks:
  #   on_start: /etc/matriarch/tell.sh
  #   on_stop: /etc/matriarch/tell.sh
  #   on_role_change: /etc/matriarch/tell.sh
  # When this one fails, the member is not promoted.
  # pre_promote: /etc/matriarch/may-lead.sh

# Used once, when the cluster is founded. Later changes: matriarch edit-config.
bootstrap:
  dcs:
    # Seconds a member's own entry lives without renewal. The leader key has the shorter raft.leader_lease.
    ttl: 30
    loop_wait: 10
    retry_timeout: 10
    # A replica this many bytes behind is not promoted.
    maximum_lag_on_failover: 1048576
    # off, on or quorum: whether commits wait for a replica.
    synchronous_mode: off
    # Slots that are to be there whoever leads. Slots that nobody asked for are dropped, unless ignore_slots names them.
    # slots:
    #   warehouse: {type: logical, database: app, plugin: pgoutput}
    # This cluster follows a server that is not of it, until this section is removed.
    # standby_cluster: {host: 198.51.100.7, port: 5432, primary_slot_name: site_b}
    postgresql:
      use_pg_rewind: true
      parameters:
        max_connections: 100
        max_wal_senders: 10
        max_replication_slots: 10
        wal_keep_size: 128MB
  initdb:
    - encoding: UTF8
    - locale: C.UTF-8
    - data-checksums
    # Who may connect from the machine itself. Without these two initdb lets every user of the machine be superuser.
    - auth-local: peer
    - auth-host: scram-sha-256
  # Further ways in; they come after those of initdb, and the first that fits counts.
  pg_hba:
    - host replication replicator 192.0.2.0/24 scram-sha-256
    - host all all 192.0.2.0/24 scram-sha-256

# auto: PostgreSQL runs under a process of its own that kills it when the proven time of the leader lock has ended, also
# when the agent is dead or frozen. off: nobody does.
guard: auto

# The guard holds the device. automatic: when it is there and writable. required: without it this member never leads; it
# needs the compiled guard.
watchdog:
  mode: automatic
  device: /dev/watchdog
  safety_margin: 5

# The agent's own log. Without this section: lines on standard error, where systemd's journal takes them.
# log:
#   level: INFO
#   # patroni.log in this directory; four older files are kept, patroni.log.1 to .4, of 25 MB each.
#   dir: /var/log/matriarch
#   file_num: 4
#   file_size: 25000000
#   # One JSON object per line, with names of your own.
#   type: json
#   format: [asctime, {levelname: level}, message]
#   static_fields: {app: matriarch}

# What this member may be used for.
tags:
  nofailover: false
  noloadbalance: false
  clonefrom: false
  nosync: false
