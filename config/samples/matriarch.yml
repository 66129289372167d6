# Matriarch on the first of three nodes. Copy this file to every node and change the five values marked NODE;
# everything else is the same everywhere. Check a file with: matriarch agent --validate-config FILE

# The PostgreSQL cluster. All members use the same scope.
scope: main
# NODE: unique in the cluster, for example node2, node3.
name: node1
# NODE: the data center or zone, if the cluster spans several.
# site: east
# Prefix of the cluster's keys in the store (Patroni's DCS). This is the default.
namespace: /service

# The embedded consensus group. It replaces etcd: nothing else has to run.
raft:
  # The Raft log and its snapshots. Use a separate directory on a disk that honors fsync.
  data_dir: /var/lib/matriarch/raft
  # NODE: the address at which the other peers reach this node. Node2: 192.0.2.12:2380, node3: 192.0.2.13:2380.
  self_addr: 192.0.2.11:2380
  # NODE: the other peers. Node2 lists .11 and .13, node3 lists .11 and .12. The list may include this node's own
  # address, which is ignored with a warning, so that all nodes can use the same list.
  partner_addrs:
    - 192.0.2.12:2380
    - 192.0.2.13:2380
  # Override the same keys of the dynamic configuration (see bootstrap.dcs) while this member leads.
  # If only leader_lease is set here, the lease is fixed.
  # leader_lease: 2.5s
  # max_leader_lease: 10s
  # voter, or listener: a peer that receives the Raft log but does not vote, for remote members or more than five. The voters do not
  # list it in their partner_addrs; "matriarch raft promote" makes it a voter.
  role: voter
  # true: the peer is a non-voter from a clean stop until its next start, so that two nodes of three can be down for
  # maintenance while the third keeps running. The third is then the only voter: if its disk is lost before the
  # others are back, "matriarch raft force-new-cluster" is needed. This is why the default is false.
  leave_on_stop: false

  # Mutual TLS between the peers; "matriarch tls init" creates all certificates of a cluster and prints these sections. The
  # certificate of a node names the host of its self_addr, and the other peers check that. Renewed files are reloaded without
  # a restart. allowed_names: other hosts that may connect, such as a host that only runs the command line.
  # certfile: /etc/matriarch/tls/raft.crt
  # keyfile: /etc/matriarch/tls/raft.key
  # cafile: /etc/matriarch/tls/raft-ca.crt
  # allowed_names: [admin.example.org]

# Clients of etcd (etcdctl, patronictl, vip-manager, confd) find the store here: gRPC and JSON on one port.
# "etcd_adapter: off" in place of the section disables the adapter.
etcd_adapter:
  listen: 127.0.0.1:2379
  # Write access to the store gives full control of the cluster. Any client may read; writing needs one of these:
  # - an etcd user. root_password creates the first user, root, and enables etcd's authentication, once; manage later passwords and
  #   users with etcdctl. Reading then needs a user as well.
  # root_password: change-this-three
  # - a client certificate, whose common name is the user when authentication is enabled.
  # certfile: /etc/matriarch/tls/node.crt
  # keyfile: /etc/matriarch/tls/node.key
  # cafile: /etc/matriarch/tls/ca.crt
  # verify_client: optional
  # - nothing, as with a new etcd.
  # open_writes: true

restapi:
  # Health checks for HAProxy, and the endpoints for switchover, restart and other operations.
  listen: 0.0.0.0:8008
  # NODE: where members and load balancers reach it.
  connect_address: 192.0.2.11:8008
  # HTTPS. verify_client: none, optional (changes need a client certificate, health checks do not) or required.
  # certfile: /etc/matriarch/tls/node.crt
  # keyfile: /etc/matriarch/tls/node.key
  # cafile: /etc/matriarch/tls/ca.crt
  # verify_client: optional
  # Required for every request that changes something; health checks need no credentials.
  authentication:
    username: matriarch
    password: change-this-one
  # Whether /doctor, /events, /config and the console need these credentials, too.
  authenticate_reads: false

# The page at /console of this address shows the cluster to any client that can reach it. With actions, users who have the
# credentials of restapi.authentication can also change the cluster.
console:
  actions: false

# The router routes clients to the primary or to a replica, and holds new connections during a switchover: docs/clients.md.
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
  # The directory of initdb, postgres, pg_basebackup and pg_rewind. Default: PATH, then the standard locations.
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
  # Lets an old primary that diverged rejoin without a new base backup.
  use_pg_rewind: true
  # Settings for this node only. max_connections and others that all members must agree on belong in bootstrap.dcs.
  parameters:
    shared_buffers: 256MB
    logging_collector: on
  # Commands that run, one at a time, when the server's state changes. Their arguments are action, role and scope.
  # callbacks:
  #   on_start: /etc/matriarch/notify.sh
  #   on_stop: /etc/matriarch/notify.sh
  #   on_role_change: /etc/matriarch/notify.sh
  # If this command fails, the member is not promoted.
  # pre_promote: /etc/matriarch/may-lead.sh

# The secrets of managed backups, the same on every node. Keep a copy of the passphrase elsewhere: a restore needs it.
# backup:
#   passphrase: change-this-four
#   s3: {key: ACCESS_KEY, secret: SECRET_KEY}

# Used once, when the cluster is bootstrapped. Later changes: matriarch edit-config.
bootstrap:
  dcs:
    # Seconds after which a member key expires unless it is renewed. The leader key has the shorter leader_lease.
    ttl: 30
    # How long the primary keeps its lock without renewing it: the time to detect a dead node. From 1s to ttl.
    # leader_lease: 2.5s
    # The lease grows up to this limit on a host that is overloaded or has stalled. The default is ttl.
    # max_leader_lease: 10s
    loop_wait: 10
    retry_timeout: 10
    # A replica this many bytes behind is not promoted.
    maximum_lag_on_failover: 1048576
    # off, on or quorum: whether commits wait for a replica.
    synchronous_mode: off
    # With sites: remote_only makes commits wait for a replica at another site.
    # synchronous_cross_site: any
    # Permanent slots, which survive a failover. Other slots that no member needs are dropped, unless ignore_slots names them.
    # slots:
    #   warehouse: {type: logical, database: app, plugin: pgoutput}
    # Managed backups with pgBackRest, to a directory that all nodes share.
    # backup: {repository: {path: /mnt/backup/main}, full: 'sun 02:00', incremental: 'daily 02:00', keep: 14d, test: weekly}
    # Makes this a standby cluster, which follows an external server until this section is removed.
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
    # Authentication of local connections. Without these two options, every local user can connect as the superuser.
    - auth-local: peer
    - auth-host: scram-sha-256
  # Additional pg_hba lines. They follow the lines that initdb writes, and the first match applies.
  pg_hba:
    - host replication replicator 192.0.2.0/24 scram-sha-256
    - host all all 192.0.2.0/24 scram-sha-256

# auto: PostgreSQL runs under a guard process that kills it when the leader lease expires, even if
# the agent is dead or frozen. off: there is no guard.
guard: auto

# The guard holds the device. automatic: used if it exists and is writable. required: without it this member never leads; this
# mode needs the compiled guard.
watchdog:
  mode: automatic
  device: /dev/watchdog
  safety_margin: 5

# The agent's own log. By default it goes to standard error, and from there to systemd's journal.
# log:
#   level: INFO
#   # patroni.log in this directory; four older files are kept, patroni.log.1 to .4, of 25 MB each.
#   dir: /var/log/matriarch
#   file_num: 4
#   file_size: 25000000
#   # One JSON object per line, with custom field names.
#   type: json
#   format: [asctime, {levelname: level}, message]
#   static_fields: {app: matriarch}

# What this member may be used for.
tags:
  nofailover: false
  noloadbalance: false
  clonefrom: false
  nosync: false
