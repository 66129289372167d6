# Barman: a backup server that the nodes reach over SSH. New members are cloned from it, and a lost cluster is bootstrapped from
# it. Put this file into /etc/matriarch/conf.d, where it overrides matriarch.yml.
# Needed on every node: barman-cli, and an SSH key with which its user reaches barman@backup.example.com.

postgresql:
  create_replica_methods:
    - barman
    - basebackup
  barman:
    # The agent adds --scope, --role, --datadir and --connstring; the script uses --datadir.
    command: /etc/matriarch/barman-restore.sh
    no_leader: true
    server: main
  recovery_conf:
    restore_command: /usr/bin/barman-wal-restore -U barman backup.example.com main %f "%p"
  parameters:
    archive_mode: "on"
    archive_command: /usr/bin/barman-wal-archive -U barman backup.example.com main "%p"

# Only for bootstrapping a cluster from the backup server; without "method" it is bootstrapped empty, with initdb.
bootstrap:
  # method: barman
  barman:
    command: /etc/matriarch/barman-restore.sh
    server: main
    recovery_conf:
      restore_command: /usr/bin/barman-wal-restore -U barman backup.example.com main %f "%p"
      recovery_target_timeline: latest
      recovery_target_action: promote

# /etc/matriarch/barman-restore.sh, executable:
#
#   #!/bin/sh
#   set -eu
#   for word; do
#     case $word in
#       --datadir=*) datadir=${word#--datadir=} ;;
#       --server=*) server=${word#--server=} ;;
#     esac
#   done
#   node=$(hostname -f)
#   ssh barman@backup.example.com barman recover --remote-ssh-command "'ssh postgres@$node'" "$server" latest "$datadir"
