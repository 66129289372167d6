# WAL-G: WAL goes to object storage, new members are cloned from there, and a lost cluster is bootstrapped from it.
# Put this file into /etc/matriarch/conf.d, where it overrides matriarch.yml.
# Needed on every node: WAL-G, and its settings in /etc/wal-g/main.json, readable only by the agent's user.

postgresql:
  create_replica_methods:
    - walg
    - basebackup
  walg:
    command: /usr/local/bin/wal-g --config /etc/wal-g/main.json backup-fetch /var/lib/postgresql/matriarch/main LATEST
    no_params: true
    no_leader: true
  recovery_conf:
    restore_command: /usr/local/bin/wal-g --config /etc/wal-g/main.json wal-fetch "%f" "%p"
  parameters:
    archive_mode: "on"
    archive_command: /usr/local/bin/wal-g --config /etc/wal-g/main.json wal-push "%p"
    archive_timeout: 5min

# Only for bootstrapping a cluster from the storage; without "method" it is bootstrapped empty, with initdb.
bootstrap:
  # method: walg
  walg:
    command: /usr/local/bin/wal-g --config /etc/wal-g/main.json backup-fetch /var/lib/postgresql/matriarch/main LATEST
    no_params: true
    recovery_conf:
      restore_command: /usr/local/bin/wal-g --config /etc/wal-g/main.json wal-fetch "%f" "%p"
      recovery_target_timeline: latest
      recovery_target_action: promote
