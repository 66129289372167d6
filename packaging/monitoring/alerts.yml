# Alerts for Prometheus. What names only patroni_* metrics works for Patroni, too. severity: critical wakes somebody up,
# warning waits for the morning, info is for the record. How to scrape the agents: docs/monitoring.md.
groups:
  - name: matriarch
    rules:
      - alert: PostgresNoPrimary
        expr: max by (scope) (patroni_primary) + max by (scope) (patroni_standby_leader) == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ $labels.scope }} has no primary, and writes fail
          description: "Why, and what to do: matriarch explain"
      - alert: PostgresTwoPrimaries
        expr: sum by (scope) (patroni_primary) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} members of cluster {{ $labels.scope }} say that they are its primary"
          description: "Who holds the lock: matriarch list. Stop PostgreSQL on the others."
      - alert: PostgresNobodyCouldTakeOver
        expr: max by (scope) (patroni_primary) == 1 unless on (scope) (patroni_replica == 1 unless patroni_failover_priority == 0)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No replica could take over if the primary of cluster {{ $labels.scope }} were lost now
          description: "What keeps each member from it: matriarch explain"
      - alert: PostgresMemberDown
        expr: patroni_postgres_running == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: PostgreSQL does not run on {{ $labels.name }} of cluster {{ $labels.scope }}
          description: "Why: matriarch explain {{ $labels.name }}"
      - alert: PostgresReplicaNotStreaming
        expr: patroni_replica == 1 unless patroni_postgres_streaming == 1 unless patroni_postgres_in_archive_recovery == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Replica {{ $labels.name }} of cluster {{ $labels.scope }} gets no log from the primary
          description: "Why: matriarch explain {{ $labels.name }}. To make it anew: matriarch reinit {{ $labels.scope }} {{ $labels.name }}"
      - alert: PostgresReplicaLags
        # what a promotion would have to replay first
        expr: >-
          max by (scope) (patroni_xlog_location) - on (scope) group_right ()
          (patroni_xlog_replayed_location and patroni_replica == 1) > 16e6
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Replica {{ $labels.name }} of cluster {{ $labels.scope }} is {{ $value | humanize1024 }}B behind
          description: "maximum_lag_on_failover, 1 MB by default, may keep it from taking over: matriarch explain"
      - alert: PostgresTimelineBehind
        expr: patroni_postgres_timeline > 0 < on (scope) group_left () max by (scope) (patroni_postgres_timeline)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.name }} of cluster {{ $labels.scope }} is on timeline {{ $value }}, which the others have left"
          description: "Why it does not follow: matriarch explain {{ $labels.name }}"
      - alert: PostgresReplayPaused
        expr: min_over_time(patroni_xlog_paused[1h]) == 1
        labels: {severity: warning}
        annotations:
          summary: The replay of {{ $labels.name }} of cluster {{ $labels.scope }} has been paused for an hour
          description: "On that server, when nobody needs the pause: select pg_wal_replay_resume()"
      - alert: PostgresFailover
        expr: max by (scope) (patroni_postgres_timeline) > max by (scope) (max_over_time(patroni_postgres_timeline[5m] offset 1m))
        labels: {severity: info}
        annotations:
          summary: Cluster {{ $labels.scope }} has another primary, on timeline {{ $value }}
          description: "What happened: matriarch explain failover"
      - alert: PostgresPauseForgotten
        expr: min_over_time(patroni_is_paused[1h]) == 1
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.scope }} has been paused for an hour, and nobody takes over meanwhile
          description: "To end it: matriarch resume {{ $labels.scope }}"
      - alert: PostgresRestartPending
        expr: min_over_time(patroni_pending_restart[6h]) == 1
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.name }} of cluster {{ $labels.scope }} has waited six hours for a restart that a changed parameter needs"
          description: "matriarch restart {{ $labels.scope }} {{ $labels.name }} --pending"
      - alert: PostgresStoreAway
        expr: time() - patroni_dcs_last_seen > 60
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.name }} of cluster {{ $labels.scope }} has not reached the store for {{ $value | humanizeDuration }}"
          description: "With agents of their own: matriarch raft status. Without a majority there is no failover."
      - alert: PostgresFailsafe
        expr: patroni_failsafe_mode_is_active == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ $labels.scope }} is led without the store, and would have no failover
          description: "Bring the store back: matriarch raft status"
      - alert: MatriarchAgentDown
        expr: up{job="matriarch"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The agent at {{ $labels.instance }} does not answer
          description: "On that machine: systemctl status matriarch; journalctl -u matriarch"
      - alert: MatriarchPrimaryFenced
        expr: increase(matriarch_decisions_total{rule=~"FENCE_.*"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.name }} of cluster {{ $labels.scope }} ended its PostgreSQL, since its lock could not be proven ({{ $labels.rule }})"
          description: "What happened: matriarch explain failover"
      - alert: MatriarchLoopHangs
        expr: matriarch_tick_age_seconds > 30
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The agent of {{ $labels.name }} in cluster {{ $labels.scope }} has decided nothing for {{ $value | humanizeDuration }}
          description: "systemd restarts such an agent after a while; by hand: systemctl restart matriarch, which leaves PostgreSQL running"
      - alert: MatriarchMachineStandsStill
        expr: matriarch_worst_stall_seconds > 2.5
        labels: {severity: warning}
        annotations:
          summary: The machine of {{ $labels.name }} in cluster {{ $labels.scope }} stood still for {{ $value }} s
          description: "Its lock lasts longer therefore, and so does a failover. Look for snapshots, live migrations and full processors."
      - alert: MatriarchPeerOutOfTouch
        expr: matriarch_raft_contact_age_seconds > 10
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: The peer of {{ $labels.name }} in cluster {{ $labels.scope }} is out of touch with the Raft leader
          description: "Which peers reach each other: matriarch raft status"
      - alert: MatriarchRouterWithoutPrimary
        expr: matriarch_router_servers{port="primary"} == 0 and on (scope) max by (scope) (patroni_primary) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The router of {{ $labels.name }} leads no client to the primary of cluster {{ $labels.scope }}
          description: "Its log says why: journalctl -u matriarch -g router"
      - alert: MatriarchCertificateEnds
        expr: matriarch_certificate_end_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: A certificate of {{ $labels.name }} in cluster {{ $labels.scope }} ends in {{ $value | humanizeDuration }}
          description: "How to renew it: docs/security.md"
      - alert: MatriarchFinding
        expr: max by (scope, id) (matriarch_finding{severity="critical"}) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The doctor has found {{ $labels.id }} in cluster {{ $labels.scope }}
          description: "What it means, and what to type: matriarch doctor"
