# pgBackRest: WAL goes to its repository, new members are cloned from there, and a lost cluster is bootstrapped from it.
# Put this file into /etc/matriarch/conf.d, where it overrides matriarch.yml.
# Needed on every node: pgBackRest with a stanza "main" whose pg1-path is the data directory.

postgresql:
  # Tried in order: the repository, which puts no load on the primary, then a base backup.
  create_replica_methods:
    - pgbackrest
    - basebackup
  pgbackrest:
    command: /usr/bin/pgbackrest --stanza=main --delta restore
    # The command takes none of the usual arguments (--scope, --role, --datadir, --connstring).
    no_params: true
    # It also works while the cluster has no leader.
    no_leader: true
  # How a replica gets WAL that its primary has already removed.
  recovery_conf:
    restore_command: /usr/bin/pgbackrest --stanza=main archive-get %f "%p"
  parameters:
    archive_mode: "on"
    archive_command: /usr/bin/pgbackrest --stanza=main archive-push "%p"

# Only for bootstrapping a cluster from the repository; without "method" it is bootstrapped empty, with initdb.
bootstrap:
  # method: pgbackrest
  pgbackrest:
    command: /usr/bin/pgbackrest --stanza=main --delta restore
    no_params: true
    # pgBackRest writes the recovery settings; the cluster opens when all archived WAL is replayed.
    keep_existing_recovery_conf: true
