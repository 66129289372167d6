# Alerts for Prometheus. Rules that use only patroni_* metrics also work for Patroni. Severities: critical should page,
# warning can wait for working hours, and info needs no action. How to scrape the agents: docs/monitoring.md.
groups:
  - name: matriarch
    rules:
      - alert: PostgresNoPrimary
        expr: max by (scope) (patroni_primary) + max by (scope) (patroni_standby_leader) == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ $labels.scope }} has no primary, and writes fail
          description: "For the cause and the fix, run: matriarch explain"
      - alert: PostgresTwoPrimaries
        expr: sum by (scope) (patroni_primary) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} members of cluster {{ $labels.scope }} report that they are the primary (split brain)"
          description: "Find the holder of the leader lock with matriarch list, and stop PostgreSQL on the other primaries."
      - alert: PostgresNobodyCouldTakeOver
        expr: max by (scope) (patroni_primary) == 1 unless on (scope) (patroni_replica == 1 unless patroni_failover_priority == 0)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No replica could take over if the primary of cluster {{ $labels.scope }} were lost now
          description: "To see what prevents each member's promotion, run: matriarch explain"
      - alert: PostgresMemberDown
        expr: patroni_postgres_running == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: PostgreSQL is not running on {{ $labels.name }} of cluster {{ $labels.scope }}
          description: "For the cause, run: matriarch explain {{ $labels.name }}"
      - alert: PostgresReplicaNotStreaming
        expr: patroni_replica == 1 unless patroni_postgres_streaming == 1 unless patroni_postgres_in_archive_recovery == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Replica {{ $labels.name }} of cluster {{ $labels.scope }} receives no WAL from the primary
          description: "For the cause, run: matriarch explain {{ $labels.name }}. To reinitialize the replica: matriarch reinit {{ $labels.scope }} {{ $labels.name }}"
      - alert: PostgresReplicaLags
        # the WAL that a promotion would have to replay first
        expr: >-
          max by (scope) (patroni_xlog_location) - on (scope) group_right ()
          (patroni_xlog_replayed_location and patroni_replica == 1) > 16e6
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Replica {{ $labels.name }} of cluster {{ $labels.scope }} is {{ $value | humanize1024 }}B behind
          description: "maximum_lag_on_failover, 1 MB by default, may prevent its promotion, unless it is a synchronous standby that provably has every acknowledged commit. To check, run: matriarch explain"
      - alert: PostgresTimelineBehind
        expr: patroni_postgres_timeline > 0 < on (scope) group_left () max by (scope) (patroni_postgres_timeline)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.name }} of cluster {{ $labels.scope }} is on timeline {{ $value }}, behind the other members"
          description: "For the cause, run: matriarch explain {{ $labels.name }}"
      - alert: PostgresReplayPaused
        expr: min_over_time(patroni_xlog_paused[1h]) == 1
        labels: {severity: warning}
        annotations:
          summary: WAL replay on {{ $labels.name }} of cluster {{ $labels.scope }} has been paused for an hour
          description: "If the pause is no longer needed, run on that server: select pg_wal_replay_resume()"
      - alert: PostgresFailover
        expr: max by (scope) (patroni_postgres_timeline) > max by (scope) (max_over_time(patroni_postgres_timeline[5m] offset 1m))
        labels: {severity: info}
        annotations:
          summary: Cluster {{ $labels.scope }} has a new primary, on timeline {{ $value }}
          description: "For the details, run: matriarch explain failover"
      - alert: PostgresPauseForgotten
        expr: min_over_time(patroni_is_paused[1h]) == 1
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.scope }} has been paused for an hour, so there is no automatic failover
          description: "To resume it, run: matriarch resume {{ $labels.scope }}"
      - alert: PostgresRestartPending
        expr: min_over_time(patroni_pending_restart[6h]) == 1
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.name }} of cluster {{ $labels.scope }} has had a pending restart for six hours"
          description: "matriarch restart {{ $labels.scope }} {{ $labels.name }} --pending"
      - alert: PostgresStoreAway
        expr: time() - patroni_dcs_last_seen > 60
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.name }} of cluster {{ $labels.scope }} has not reached the store for {{ $value | humanizeDuration }}"
          description: "There is no failover without a majority. With the embedded store, run: matriarch raft status"
      - alert: PostgresFailsafe
        expr: patroni_failsafe_mode_is_active == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ $labels.scope }} is in failsafe mode because the store is unreachable, so there is no failover
          description: "Restore access to the store. To check it, run: matriarch raft status"
      - alert: MatriarchAgentDown
        expr: up{job="matriarch"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The agent at {{ $labels.instance }} does not respond
          description: "On that machine: systemctl status matriarch; journalctl -u matriarch"
      - alert: MatriarchPrimaryFenced
        expr: increase(matriarch_decisions_total{rule=~"FENCE_.*"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.name }} of cluster {{ $labels.scope }} fenced its PostgreSQL, because it could not confirm its leader lock ({{ $labels.rule }})"
          description: "For the details, run: matriarch explain failover"
      - alert: MatriarchLoopHangs
        expr: matriarch_tick_age_seconds > 30
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The HA loop of {{ $labels.name }} in cluster {{ $labels.scope }} has not run for {{ $value | humanizeDuration }}
          description: "systemd restarts such an agent automatically. To restart it now and leave PostgreSQL running, run: systemctl restart matriarch"
      - alert: MatriarchMachineStandsStill
        expr: matriarch_worst_stall_seconds > 2.5
        labels: {severity: warning}
        annotations:
          summary: The machine of {{ $labels.name }} in cluster {{ $labels.scope }} stalled for {{ $value }} s
          description: "The leader lease was lengthened, so a failover takes longer. Check for VM snapshots, live migrations and saturated CPUs."
      - alert: MatriarchPeerOutOfTouch
        expr: matriarch_raft_contact_age_seconds > 10
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: The Raft peer of {{ $labels.name }} in cluster {{ $labels.scope }} has lost contact with the Raft leader
          description: "To see which peers are reachable, run: matriarch raft status"
      - alert: MatriarchRouterWithoutPrimary
        expr: matriarch_router_servers{port="primary"} == 0 and on (scope) max by (scope) (patroni_primary) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The router of {{ $labels.name }} has no route to the primary of cluster {{ $labels.scope }}
          description: "For the cause, read the agent's log: journalctl -u matriarch -g router"
      - alert: MatriarchCertificateEnds
        expr: matriarch_certificate_end_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: A certificate of {{ $labels.name }} in cluster {{ $labels.scope }} expires in {{ $value | humanizeDuration }}
          description: "To renew it, see docs/security.md"
      - alert: MatriarchFinding
        expr: max by (scope, id) (matriarch_finding{severity="critical"}) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The doctor has found {{ $labels.id }} in cluster {{ $labels.scope }}
          description: "For the details and the fix, run: matriarch doctor"
      - alert: MatriarchNoBackup
        expr: max by (scope) (matriarch_backups) == 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.scope }} has had no backup for six hours
          description: "To see whether one is under way, or why not, run: matriarch backup list"
      - alert: MatriarchBackupProblem
        expr: max by (scope, id) (matriarch_finding{id=~"backup-(repository|missing|gap)",severity="warning"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The doctor has found {{ $labels.id }} in cluster {{ $labels.scope }}
          description: >-
            Earliest time that a restore can reach:
            {{ with printf "max(matriarch_restore_from_timestamp_seconds{scope=%q})" $labels.scope | query }}{{ . | first | value | humanizeTimestamp }}{{ else }}none{{ end }}.
            Latest: {{ with printf "max(matriarch_restore_to_timestamp_seconds{scope=%q})" $labels.scope | query }}{{ . | first | value | humanizeTimestamp }}{{ else }}none{{ end }}.
            For the details and the fix, run: matriarch doctor
      - alert: MatriarchRestoreUnproven
        expr: max by (scope) (matriarch_finding{id="restore-test"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The restore test of cluster {{ $labels.scope }} has failed or is overdue
          description: >-
            Last passed: {{ with printf "max(matriarch_restore_proof_timestamp_seconds{scope=%q})" $labels.scope | query }}{{ . | first | value | humanizeTimestamp }}{{ else }}never{{ end }}.
            Duration: {{ with printf "max(matriarch_restore_proof_duration_seconds{scope=%q})" $labels.scope | query }}{{ . | first | value | humanizeDuration }}{{ else }}unknown{{ end }}.
            To repeat it, run: matriarch backup test
      - alert: MatriarchRestoreOpen
        expr: max by (scope) (matriarch_finding{id="restore-open"}) == 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: A restore of cluster {{ $labels.scope }} has been open for a day, and its data takes disk space
          description: "For the next step, run: matriarch restore show"
      - alert: MatriarchUpgradeOpen
        expr: max by (scope) (matriarch_upgrade_open) == 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: A major upgrade of cluster {{ $labels.scope }} has been open for a day, and a replica may be stopped
          description: "For the next step, run: matriarch upgrade show"
