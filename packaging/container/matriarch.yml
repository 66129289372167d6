# The configuration of a member in a container. Environment variables take precedence, such as PATRONI_SCOPE over "scope"; compose.yaml
# sets the variables that every member needs. You can mount a complete matriarch.yml instead.
scope: main
restapi:
  listen: 0.0.0.0:8008
raft:
  data_dir: /var/lib/matriarch/raft
postgresql:
  listen: 0.0.0.0:5432
  data_dir: /var/lib/matriarch/main
  authentication:
    superuser: {username: postgres}
    replication: {username: replicator}
bootstrap:
  dcs:
    postgresql: {use_pg_rewind: true}
  initdb: [{encoding: UTF8}, {locale: C.UTF-8}, data-checksums, {auth-local: peer}, {auth-host: scram-sha-256}]
  # The container's networks and published ports determine which addresses can connect.
  pg_hba: [host replication replicator all scram-sha-256, host all all all scram-sha-256]
