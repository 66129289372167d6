# promtool test rules alerts.test.yml: each alert with a trouble that it tells of, then a cluster in which all is well.
rule_files: [../../../../packaging/monitoring/alerts.yml]
evaluation_interval: 30s
tests:
  - name: PostgresNoPrimary, a switchover ends before it, a lost cluster does not
    interval: 15s
    input_series:
      - {series: 'patroni_primary{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 1x4 0x20}
      - {series: 'patroni_primary{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x24}
      - {series: 'patroni_standby_leader{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x24}
      - {series: 'patroni_standby_leader{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x24}
    alert_rule_test:
      - eval_time: 2m
        alertname: PostgresNoPrimary
        exp_alerts:
          - exp_labels: {scope: main, severity: critical}
            exp_annotations:
              summary: "Cluster main has no leader. Writes fail, unless another site has the primary"
              description: "For the cause and the fix, run: matriarch explain"
  - name: PostgresTwoPrimaries, both say so for longer than a scrape
    interval: 15s
    input_series:
      - {series: 'patroni_primary{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 1x20}
      - {series: 'patroni_primary{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x4 1x16}
    alert_rule_test:
      - eval_time: 3m
        alertname: PostgresTwoPrimaries
        exp_alerts:
          - exp_labels: {scope: main, severity: critical}
            exp_annotations:
              summary: "2 members of cluster main report that they are the primary (split brain)"
              description: "Find the holder of the leader lock with matriarch list, and stop PostgreSQL on the other primaries."
  - name: PostgresNobodyCouldTakeOver, the only replica is tagged nofailover
    interval: 15s
    input_series:
      - {series: 'patroni_primary{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 1x40}
      - {series: 'patroni_primary{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x40}
      - {series: 'patroni_replica{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x40}
      - {series: 'patroni_replica{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1x40}
      - {series: 'patroni_failover_priority{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 1x40}
      - {series: 'patroni_failover_priority{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x40}
    alert_rule_test:
      - eval_time: 8m
        alertname: PostgresNobodyCouldTakeOver
        exp_alerts:
          - exp_labels: {scope: main, severity: critical}
            exp_annotations:
              summary: "No replica could take over if the primary of cluster main were lost now"
              description: "To see what prevents each member's promotion, run: matriarch explain"
  - name: PostgresMemberDown
    interval: 15s
    input_series:
      - {series: 'patroni_postgres_running{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1x4 0x20}
    alert_rule_test:
      - eval_time: 4m
        alertname: PostgresMemberDown
        exp_alerts:
          - exp_labels: {scope: main, name: node2, instance: "node2:8008", job: matriarch, severity: warning}
            exp_annotations:
              summary: "PostgreSQL is not running on node2 of cluster main"
              description: "For the cause, run: matriarch explain node2"
  - name: PostgresReplicaNotStreaming, the other replica reads an archive
    interval: 15s
    input_series:
      - {series: 'patroni_replica{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1x40}
      - {series: 'patroni_postgres_streaming{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x40}
      - {series: 'patroni_postgres_in_archive_recovery{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x40}
      - {series: 'patroni_replica{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 1x40}
      - {series: 'patroni_postgres_streaming{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 0x40}
      - {series: 'patroni_postgres_in_archive_recovery{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 1x40}
    alert_rule_test:
      - eval_time: 8m
        alertname: PostgresReplicaNotStreaming
        exp_alerts:
          - exp_labels: {scope: main, name: node2, instance: "node2:8008", job: matriarch, severity: warning}
            exp_annotations:
              summary: "Replica node2 of cluster main receives no WAL from the primary"
              description: "For the cause, run: matriarch explain node2. To reinitialize the replica: matriarch reinit main node2"
  - name: PostgresReplicaLags
    interval: 15s
    input_series:
      - {series: 'patroni_xlog_location{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 100000000+4194304x20}
      - {series: 'patroni_xlog_location{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x20}
      - {series: 'patroni_xlog_replayed_location{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x20}
      - {series: 'patroni_xlog_replayed_location{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 100000000x20}
      - {series: 'patroni_replica{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x20}
      - {series: 'patroni_replica{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1x20}
    alert_rule_test:
      - eval_time: 4m
        alertname: PostgresReplicaLags
        exp_alerts:
          - exp_labels: {scope: main, name: node2, instance: "node2:8008", job: matriarch, severity: warning}
            exp_annotations:
              summary: "Replica node2 of cluster main is 64MiB behind"
              description: "maximum_lag_on_failover, 1 MB by default, may prevent its promotion, unless it is a synchronous standby that provably has every acknowledged commit. To check, run: matriarch explain"
  - name: PostgresTimelineBehind
    interval: 15s
    input_series:
      - {series: 'patroni_postgres_timeline{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 5x40}
      - {series: 'patroni_postgres_timeline{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 4x40}
    alert_rule_test:
      - eval_time: 8m
        alertname: PostgresTimelineBehind
        exp_alerts:
          - exp_labels: {scope: main, name: node2, instance: "node2:8008", job: matriarch, severity: warning}
            exp_annotations:
              summary: "node2 of cluster main is on timeline 4, behind the other members"
              description: "For the cause, run: matriarch explain node2"
  - name: PostgresReplayPaused
    interval: 1m
    input_series:
      - {series: 'patroni_xlog_paused{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1x80}
    alert_rule_test:
      - eval_time: 65m
        alertname: PostgresReplayPaused
        exp_alerts:
          - exp_labels: {scope: main, name: node2, instance: "node2:8008", job: matriarch, severity: warning}
            exp_annotations:
              summary: "WAL replay on node2 of cluster main has been paused for an hour"
              description: "If the pause is no longer needed, run on that server: select pg_wal_replay_resume()"
  - name: PostgresFailover, for some minutes after it
    interval: 15s
    input_series:
      - {series: 'patroni_postgres_timeline{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 4x20 5x20}
      - {series: 'patroni_postgres_timeline{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 4x20 5x20}
    alert_rule_test:
      - eval_time: 5m30s
        alertname: PostgresFailover
        exp_alerts:
          - exp_labels: {scope: main, severity: info}
            exp_annotations:
              summary: "Cluster main has a new primary, on timeline 5"
              description: "For the details, run: matriarch explain failover"
  - name: PostgresPauseForgotten
    interval: 1m
    input_series:
      - {series: 'patroni_is_paused{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1x80}
    alert_rule_test:
      - eval_time: 65m
        alertname: PostgresPauseForgotten
        exp_alerts:
          - exp_labels: {scope: main, name: node2, instance: "node2:8008", job: matriarch, severity: warning}
            exp_annotations:
              summary: "Cluster main has been paused for an hour, so there is no automatic failover"
              description: "To resume it, run: matriarch resume main"
  - name: PostgresRestartPending
    interval: 15m
    input_series:
      - {series: 'patroni_pending_restart{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1x30}
    alert_rule_test:
      - eval_time: 6h30m
        alertname: PostgresRestartPending
        exp_alerts:
          - exp_labels: {scope: main, name: node2, instance: "node2:8008", job: matriarch, severity: info}
            exp_annotations:
              summary: "node2 of cluster main has had a pending restart for six hours"
              description: "matriarch restart main node2 --pending"
  - name: PostgresStoreAway, the last contact was ten seconds after the beginning
    interval: 15s
    input_series:
      - {series: 'patroni_dcs_last_seen{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 10x20}
    alert_rule_test:
      - eval_time: 2m10s
        alertname: PostgresStoreAway
        exp_alerts:
          - exp_labels: {scope: main, name: node2, instance: "node2:8008", job: matriarch, severity: critical}
            exp_annotations:
              summary: "node2 of cluster main has not reached the store for 1m 50s"
              description: "There is no failover without a majority. With the embedded store, run: matriarch raft status"
  - name: PostgresFailsafe
    interval: 15s
    input_series:
      - {series: 'patroni_failsafe_mode_is_active{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 1x20}
    alert_rule_test:
      - eval_time: 2m
        alertname: PostgresFailsafe
        exp_alerts:
          - exp_labels: {scope: main, name: node1, instance: "node1:8008", job: matriarch, severity: critical}
            exp_annotations:
              summary: "Cluster main is in failsafe mode because the store is unreachable, so there is no failover"
              description: "Restore access to the store. To check it, run: matriarch raft status"
  - name: MatriarchAgentDown
    interval: 15s
    input_series:
      - {series: 'up{job="matriarch",instance="node2:8008"}', values: 1x4 0x20}
    alert_rule_test:
      - eval_time: 4m
        alertname: MatriarchAgentDown
        exp_alerts:
          - exp_labels: {job: matriarch, instance: "node2:8008", severity: warning}
            exp_annotations:
              summary: "The agent at node2:8008 does not respond"
              description: "On that machine: systemctl status matriarch; journalctl -u matriarch"
  - name: MatriarchPrimaryFenced
    interval: 15s
    input_series:
      - {series: 'matriarch_decisions_total{scope="main",name="node1",instance="node1:8008",job="matriarch",rule="FENCE_NOT_RENEWED"}', values: 0x20 1x20}
    alert_rule_test:
      - eval_time: 8m
        alertname: MatriarchPrimaryFenced
        exp_alerts:
          - exp_labels: {scope: main, name: node1, instance: "node1:8008", job: matriarch, rule: FENCE_NOT_RENEWED, severity: warning}
            exp_annotations:
              summary: "node1 of cluster main fenced its PostgreSQL, because it could not confirm its leader lock (FENCE_NOT_RENEWED)"
              description: "For the details, run: matriarch explain failover"
  - name: MatriarchLoopHangs
    interval: 15s
    input_series:
      - {series: 'matriarch_tick_age_seconds{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1 31+15x20}
    alert_rule_test:
      - eval_time: 2m
        alertname: MatriarchLoopHangs
        exp_alerts:
          - exp_labels: {scope: main, name: node2, instance: "node2:8008", job: matriarch, severity: critical}
            exp_annotations:
              summary: "The HA loop of node2 in cluster main has not run for 2m 16s"
              description: "systemd restarts such an agent automatically. To restart it now and leave PostgreSQL running, run: systemctl restart matriarch"
  - name: MatriarchMachineStandsStill
    interval: 15s
    input_series:
      - {series: 'matriarch_worst_stall_seconds{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 4x20}
    alert_rule_test:
      - eval_time: 1m
        alertname: MatriarchMachineStandsStill
        exp_alerts:
          - exp_labels: {scope: main, name: node2, instance: "node2:8008", job: matriarch, severity: warning}
            exp_annotations:
              summary: "The machine of node2 in cluster main stalled for 4 s"
              description: "The leader lease was lengthened, so a failover takes longer. Check for VM snapshots, live migrations and saturated CPUs."
  - name: MatriarchPeerOutOfTouch
    interval: 15s
    input_series:
      - {series: 'matriarch_raft_contact_age_seconds{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1+15x20}
    alert_rule_test:
      - eval_time: 2m
        alertname: MatriarchPeerOutOfTouch
        exp_alerts:
          - exp_labels: {scope: main, name: node2, instance: "node2:8008", job: matriarch, severity: warning}
            exp_annotations:
              summary: "The Raft peer of node2 in cluster main has lost contact with the Raft leader"
              description: "To see which peers are reachable, run: matriarch raft status"
  - name: MatriarchRouterWithoutPrimary, but not for replicas, nor in a standby cluster
    interval: 15s
    input_series:
      - {series: 'patroni_primary{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 1x20}
      - {series: 'matriarch_router_servers{scope="main",name="node2",instance="node2:8008",job="matriarch",port="primary"}', values: 0x20}
      - {series: 'matriarch_router_servers{scope="main",name="node2",instance="node2:8008",job="matriarch",port="replicas"}', values: 0x20}
      - {series: 'patroni_primary{scope="standby",name="far1",instance="far1:8008",job="matriarch"}', values: 0x20}
      - {series: 'matriarch_router_servers{scope="standby",name="far1",instance="far1:8008",job="matriarch",port="primary"}', values: 0x20}
    alert_rule_test:
      - eval_time: 2m
        alertname: MatriarchRouterWithoutPrimary
        exp_alerts:
          - exp_labels: {scope: main, name: node2, instance: "node2:8008", job: matriarch, port: primary, severity: critical}
            exp_annotations:
              summary: "The router of node2 has no route to the primary of cluster main"
              description: "For the cause, read the agent's log: journalctl -u matriarch -g router"
  - name: MatriarchCertificateEnds, one of thirteen days and one of a year
    interval: 15s
    input_series:
      - {series: 'matriarch_certificate_end_seconds{scope="main",name="node2",instance="node2:8008",job="matriarch",of="raft"}', values: 1123200x20}
      - {series: 'matriarch_certificate_end_seconds{scope="main",name="node2",instance="node2:8008",job="matriarch",of="ctl"}', values: 31536000x20}
    alert_rule_test:
      - eval_time: 1m
        alertname: MatriarchCertificateEnds
        exp_alerts:
          - exp_labels: {scope: main, name: node2, instance: "node2:8008", job: matriarch, of: raft, severity: warning}
            exp_annotations:
              summary: "A certificate of node2 in cluster main expires in 12d 23h 59m 0s"
              description: "To renew it, see docs/security.md"
  - name: MatriarchFinding
    interval: 15s
    input_series:
      - {series: 'matriarch_finding{scope="main",name="node1",instance="node1:8008",job="matriarch",id="disk-data",severity="critical"}', values: 1x20}
    alert_rule_test:
      - eval_time: 4m
        alertname: MatriarchFinding
        exp_alerts:
          - exp_labels: {scope: main, id: disk-data, severity: critical}
            exp_annotations:
              summary: "The doctor has found disk-data in cluster main"
              description: "For the details and the fix, run: matriarch doctor"
  - name: MatriarchNoBackup, the first backup may take hours
    interval: 4m
    input_series:
      - {series: 'matriarch_backups{scope="main",name="node1"}', values: 0x100}
    alert_rule_test:
      - {eval_time: 5h, alertname: MatriarchNoBackup, exp_alerts: []}
      - eval_time: 370m
        alertname: MatriarchNoBackup
        exp_alerts:
          - exp_labels: {scope: main, severity: warning}
            exp_annotations:
              summary: "Cluster main has had no backup for six hours"
              description: "To see whether one is under way, or why not, run: matriarch backup list"
  - name: MatriarchBackupProblem, with the period that can be restored
    interval: 1m
    input_series:
      - {series: 'matriarch_finding{scope="main",name="node1",id="backup-missing",severity="warning"}', values: 1x30}
      - {series: 'matriarch_restore_from_timestamp_seconds{scope="main",name="node1"}', values: 86400x30}
      - {series: 'matriarch_restore_to_timestamp_seconds{scope="main",name="node1"}', values: 172800x30}
    alert_rule_test:
      - {eval_time: 10m, alertname: MatriarchBackupProblem, exp_alerts: []}
      - eval_time: 20m
        alertname: MatriarchBackupProblem
        exp_alerts:
          - exp_labels: {scope: main, id: backup-missing, severity: warning}
            exp_annotations:
              summary: "The doctor has found backup-missing in cluster main"
              description: "Earliest time that a restore can reach: 1970-01-02 00:00:00 +0000 UTC. Latest: 1970-01-03 00:00:00 +0000 UTC. For the details and the fix, run: matriarch doctor"
  - name: MatriarchRestoreUnproven, with the last proof
    interval: 1m
    input_series:
      - {series: 'matriarch_finding{scope="main",name="node1",id="restore-test",severity="warning"}', values: 1x30}
      - {series: 'matriarch_restore_proof_timestamp_seconds{scope="main",name="node1"}', values: 86400x30}
      - {series: 'matriarch_restore_proof_duration_seconds{scope="main",name="node1"}', values: 95x30}
    alert_rule_test:
      - {eval_time: 10m, alertname: MatriarchRestoreUnproven, exp_alerts: []}
      - eval_time: 20m
        alertname: MatriarchRestoreUnproven
        exp_alerts:
          - exp_labels: {scope: main, severity: warning}
            exp_annotations:
              summary: "The restore test of cluster main has failed or is overdue"
              description: "Last passed: 1970-01-02 00:00:00 +0000 UTC. Duration: 1m 35s. To repeat it, run: matriarch backup test"
  - name: MatriarchRestoreOpen, not finished for a day
    interval: 4m
    input_series:
      - {series: 'matriarch_finding{scope="main",name="node1",id="restore-open",severity="warning"}', values: 1x370}
    alert_rule_test:
      - {eval_time: 20h, alertname: MatriarchRestoreOpen, exp_alerts: []}
      - eval_time: 1450m
        alertname: MatriarchRestoreOpen
        exp_alerts:
          - exp_labels: {scope: main, severity: warning}
            exp_annotations:
              summary: "A restore of cluster main has been open for a day, and its data takes disk space"
              description: "For the next step, run: matriarch restore show"
  - name: MatriarchUpgradeOpen, not finished for a day
    interval: 4m
    input_series:
      - {series: 'matriarch_upgrade_open{scope="main",name="node1",stage="awaits-finish",from="17",to="18"}', values: 1x370}
    alert_rule_test:
      - {eval_time: 20h, alertname: MatriarchUpgradeOpen, exp_alerts: []}
      - eval_time: 1450m
        alertname: MatriarchUpgradeOpen
        exp_alerts:
          - exp_labels: {scope: main, severity: warning}
            exp_annotations:
              summary: "A major upgrade of cluster main has been open for a day, and a replica may be stopped"
              description: "For the next step, run: matriarch upgrade show"
  - name: a cluster in which all is well
    interval: 1m
    input_series:
      - {series: 'patroni_primary{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 1x80}
      - {series: 'patroni_primary{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_primary{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_standby_leader{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_standby_leader{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_standby_leader{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_replica{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_replica{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1x80}
      - {series: 'patroni_replica{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 1x80}
      - {series: 'patroni_failover_priority{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 1x80}
      - {series: 'patroni_failover_priority{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1x80}
      - {series: 'patroni_failover_priority{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 1x80}
      - {series: 'patroni_postgres_running{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 1x80}
      - {series: 'patroni_postgres_running{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1x80}
      - {series: 'patroni_postgres_running{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 1x80}
      - {series: 'patroni_postgres_streaming{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_postgres_streaming{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1x80}
      - {series: 'patroni_postgres_streaming{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 1x80}
      - {series: 'patroni_postgres_in_archive_recovery{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_postgres_in_archive_recovery{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_postgres_in_archive_recovery{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_postgres_timeline{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 4x80}
      - {series: 'patroni_postgres_timeline{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 4x80}
      - {series: 'patroni_postgres_timeline{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 4x80}
      - {series: 'patroni_xlog_paused{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_xlog_paused{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_xlog_paused{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_is_paused{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_is_paused{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_is_paused{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_pending_restart{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_pending_restart{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_pending_restart{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_failsafe_mode_is_active{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_failsafe_mode_is_active{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_failsafe_mode_is_active{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 0x80}
      - {series: 'matriarch_tick_age_seconds{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 3x80}
      - {series: 'matriarch_tick_age_seconds{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 3x80}
      - {series: 'matriarch_tick_age_seconds{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 3x80}
      - {series: 'matriarch_worst_stall_seconds{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x80}
      - {series: 'matriarch_worst_stall_seconds{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x80}
      - {series: 'matriarch_worst_stall_seconds{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 0x80}
      - {series: 'matriarch_raft_contact_age_seconds{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x80}
      - {series: 'matriarch_raft_contact_age_seconds{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x80}
      - {series: 'matriarch_raft_contact_age_seconds{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 0x80}
      - {series: 'up{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 1x80}
      - {series: 'up{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1x80}
      - {series: 'up{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 1x80}
      - {series: 'patroni_xlog_location{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 1000+1000x80}
      - {series: 'patroni_xlog_location{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_xlog_location{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_xlog_replayed_location{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0x80}
      - {series: 'patroni_xlog_replayed_location{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 1000+1000x80}
      - {series: 'patroni_xlog_replayed_location{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 900+1000x80}
      - {series: 'patroni_dcs_last_seen{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 0+60x80}
      - {series: 'patroni_dcs_last_seen{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 0+60x80}
      - {series: 'patroni_dcs_last_seen{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 0+60x80}
      - {series: 'matriarch_certificate_end_seconds{scope="main",name="node1",instance="node1:8008",job="matriarch"}', values: 31536000x80}
      - {series: 'matriarch_certificate_end_seconds{scope="main",name="node2",instance="node2:8008",job="matriarch"}', values: 31536000x80}
      - {series: 'matriarch_certificate_end_seconds{scope="main",name="node3",instance="node3:8008",job="matriarch"}', values: 31536000x80}
    alert_rule_test:
      - {eval_time: 70m, alertname: PostgresNoPrimary, exp_alerts: []}
      - {eval_time: 70m, alertname: PostgresTwoPrimaries, exp_alerts: []}
      - {eval_time: 70m, alertname: PostgresNobodyCouldTakeOver, exp_alerts: []}
      - {eval_time: 70m, alertname: PostgresMemberDown, exp_alerts: []}
      - {eval_time: 70m, alertname: PostgresReplicaNotStreaming, exp_alerts: []}
      - {eval_time: 70m, alertname: PostgresReplicaLags, exp_alerts: []}
      - {eval_time: 70m, alertname: PostgresTimelineBehind, exp_alerts: []}
      - {eval_time: 70m, alertname: PostgresReplayPaused, exp_alerts: []}
      - {eval_time: 70m, alertname: PostgresFailover, exp_alerts: []}
      - {eval_time: 70m, alertname: PostgresPauseForgotten, exp_alerts: []}
      - {eval_time: 70m, alertname: PostgresRestartPending, exp_alerts: []}
      - {eval_time: 70m, alertname: PostgresStoreAway, exp_alerts: []}
      - {eval_time: 70m, alertname: PostgresFailsafe, exp_alerts: []}
      - {eval_time: 70m, alertname: MatriarchAgentDown, exp_alerts: []}
      - {eval_time: 70m, alertname: MatriarchPrimaryFenced, exp_alerts: []}
      - {eval_time: 70m, alertname: MatriarchLoopHangs, exp_alerts: []}
      - {eval_time: 70m, alertname: MatriarchMachineStandsStill, exp_alerts: []}
      - {eval_time: 70m, alertname: MatriarchPeerOutOfTouch, exp_alerts: []}
      - {eval_time: 70m, alertname: MatriarchRouterWithoutPrimary, exp_alerts: []}
      - {eval_time: 70m, alertname: MatriarchCertificateEnds, exp_alerts: []}
      - {eval_time: 70m, alertname: MatriarchFinding, exp_alerts: []}
