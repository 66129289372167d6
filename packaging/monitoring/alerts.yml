# Alerts for Prometheus. Those named Postgres* also work for Patroni. Severities: critical should page, warning can wait
# for working hours, and info needs no action. How to scrape the agents: docs/monitoring.md.
# The alerts need the recording rules, which must come first and stay in the same group.
groups:
  - name: matriarch
    rules:
      # When each member last answered, with the identity that it had. A member is remembered while its target is
      # down. A pod loses its target when it is deleted, so it is remembered for an hour or until it is replaced.
      - record: matriarch:member_seen:timestamp
        expr: |
          topk by (job, namespace, instance, name) (1,
            timestamp(group by (job, namespace, instance, name, pod, scope, cluster_id, system_id) (
              matriarch_cluster_info
              or on (job, namespace, instance, name) {__name__=~"(patroni|matriarch)_.+", scope!=""}
            ))
            or last_over_time(matriarch:member_seen:timestamp[1d]) and on (job, instance) up == 0
            or last_over_time(matriarch:member_seen:timestamp{pod!=""}[1d]) and on (namespace, pod) up == 0
            or (last_over_time(matriarch:member_seen:timestamp{pod!=""}[1h]) > time() - 3600
              unless on (namespace, pod) patroni_primary)
          )
      # The databases that have had a standby cluster. A clone has the system_id of its source too, but is no site.
      - record: matriarch:database_with_sites
        expr: |
          group by (scope, system_id) (
            matriarch_cluster_info{system_id!=""} and on (job, namespace, instance, name) patroni_standby_leader == 1
            or last_over_time(matriarch:database_with_sites[1d])
              and on (scope, system_id) matriarch:member_seen:timestamp
          )
      # The scopes in which a server runs under an agent that reports no identity, as during an upgrade from 0.4.0.
      - record: matriarch:scope_without_identity
        expr: |
          group by (scope) (
            matriarch:member_seen:timestamp{cluster_id=""}
            and on (job, namespace, instance, name) patroni_postgres_running == 1
          )
      # Value is 1 for each member. cluster_id names its cluster, and data_id is shared by the sites of a database.
      # A scope without identity has neither, and counts as one cluster.
      - record: matriarch:member
        expr: |
          group by (job, namespace, instance, name, scope) (
            matriarch:member_seen:timestamp and on (scope) matriarch:scope_without_identity
          )
          or on (job, namespace, instance, name) group without (pod, system_id) (
            label_join(matriarch:member_seen:timestamp and on (scope, system_id) matriarch:database_with_sites,
              "data_id", "", "system_id")
            or on (job, namespace, instance, name)
            label_join(matriarch:member_seen:timestamp, "data_id", "", "cluster_id")
          )
      - record: matriarch:primary
        expr: matriarch:member and on (job, namespace, instance, name) patroni_primary == 1
      - record: matriarch:standby_leader
        expr: matriarch:member and on (job, namespace, instance, name) patroni_standby_leader == 1

      - alert: PostgresNoPrimary
        expr: |
          # A cluster has no leader. Members without an identity are no cluster of their own if others have one.
          group by (scope, cluster_id) (
            matriarch:member
            unless on (scope, cluster_id) (matriarch:primary or matriarch:standby_leader)
            unless (matriarch:member{cluster_id=""} and on (scope) matriarch:member{cluster_id!=""})
          )
          # Both sites are standby clusters, as after an interrupted swap.
          or group by (scope, cluster_id) (
            matriarch:member and on (job, namespace, instance, name) max_over_time(patroni_primary[1d]) == 1
            and on (scope, data_id) count by (scope, data_id) (matriarch:standby_leader) > 1
            unless on (scope, data_id) matriarch:primary
          )
          # Without identities, the standby leader may be another site's: the former primary does not follow it.
          or group by (scope) (
            matriarch:member{cluster_id=""}
            and on (job, namespace, instance, name) max_over_time(patroni_primary[1d]) == 1
            unless on (job, namespace, instance, name) (patroni_standby_leader == 1 or patroni_postgres_streaming == 1)
            unless on (scope) matriarch:primary
          )
          # No agent has ever answered.
          or group by (job) (up{job="matriarch"} == 0 unless on (job) (up == 1 or matriarch:member))
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: >-
            Cluster {{ or $labels.scope "(unknown)" }} has no leader. Writes fail, unless another site has the primary
          description: >-
            For the cause and the fix, run: matriarch explain
            {{- with $labels.cluster_id }}. Members:
            {{- range printf "matriarch:member{cluster_id=%q}" . | query | sortByLabel "instance" }}
            {{ .Labels.instance }}{{ end }}{{ end }}
      - alert: PostgresTwoPrimaries
        expr: count by (scope, data_id) (matriarch:primary) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} members of cluster {{ $labels.scope }} report that they are the primary (split brain)"
          description: "Find the holder of the leader lock with matriarch list, and stop PostgreSQL on the other primaries."
      - alert: PostgresNobodyCouldTakeOver
        expr: |
          group by (scope, cluster_id) (matriarch:primary) unless on (scope, cluster_id) (
            matriarch:member
            and on (job, namespace, instance, name) (patroni_replica == 1 unless patroni_failover_priority == 0)
          )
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
        expr: |
          max by (scope, data_id) (
            patroni_xlog_location * on (job, namespace, instance, name) group_left (data_id) matriarch:member
          ) - on (scope, data_id) group_right () (
            (patroni_xlog_replayed_location and patroni_replica == 1)
            * on (job, namespace, instance, name) group_left (data_id) matriarch:member
          ) > 16e6
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Replica {{ $labels.name }} of cluster {{ $labels.scope }} is {{ $value | humanize1024 }}B behind
          description: "maximum_lag_on_failover, 1 MB by default, may prevent its promotion, unless it is a synchronous standby that provably has every acknowledged commit. To check, run: matriarch explain"
      - alert: PostgresTimelineBehind
        expr: |
          (patroni_postgres_timeline > 0) * on (job, namespace, instance, name) group_left (data_id) matriarch:member
          < on (scope, data_id) group_left () max by (scope, data_id) (
            patroni_postgres_timeline * on (job, namespace, instance, name) group_left (data_id) matriarch:member
          )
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
        expr: |
          max by (scope, data_id) (
            patroni_postgres_timeline * on (job, namespace, instance, name) group_left (data_id) matriarch:member
          ) > max by (scope, data_id) (
            max_over_time(patroni_postgres_timeline[5m] offset 1m)
            * on (job, namespace, instance, name) group_left (data_id) matriarch:member
          )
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
        expr: |
          matriarch_router_servers{port="primary"} == 0
          and on (job, namespace, instance, name) (matriarch:member and on (scope, cluster_id) matriarch:primary)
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
        expr: |
          max by (scope, cluster_id, id) (
            matriarch_finding{severity="critical"}
            * on (job, namespace, instance, name) group_left (cluster_id) matriarch:member
          ) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The doctor has found {{ $labels.id }} in cluster {{ $labels.scope }}
          description: "For the details and the fix, run: matriarch doctor"
      - alert: MatriarchNoBackup
        expr: |
          max by (scope, cluster_id) (
            matriarch_backups
            * on (job, namespace, instance, name) group_left (cluster_id) matriarch:member
          ) == 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.scope }} has had no backup for six hours
          description: "To see whether one is under way, or why not, run: matriarch backup list"
      - alert: MatriarchBackupProblem
        expr: |
          max by (scope, cluster_id, id) (
            matriarch_finding{id=~"backup-(repository|missing|gap)",severity="warning"}
            * on (job, namespace, instance, name) group_left (cluster_id) matriarch:member
          ) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The doctor has found {{ $labels.id }} in cluster {{ $labels.scope }}
          description: >-
            {{ $members := printf "matriarch:member{scope=%q,cluster_id=%q}" $labels.scope $labels.cluster_id -}}
            {{ $own := print "on (job, namespace, instance, name) " $members -}}
            Earliest time that a restore can reach:
            {{ with printf "max(matriarch_restore_from_timestamp_seconds and %s)" $own | query -}}
            {{ . | first | value | humanizeTimestamp }}{{ else }}none{{ end }}.
            Latest: {{ with printf "max(matriarch_restore_to_timestamp_seconds and %s)" $own | query -}}
            {{ . | first | value | humanizeTimestamp }}{{ else }}none{{ end }}.
            For the details and the fix, run: matriarch doctor
      - alert: MatriarchRestoreUnproven
        expr: |
          max by (scope, cluster_id) (
            matriarch_finding{id="restore-test"}
            * on (job, namespace, instance, name) group_left (cluster_id) matriarch:member
          ) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The restore test of cluster {{ $labels.scope }} has failed or is overdue
          description: >-
            {{ $members := printf "matriarch:member{scope=%q,cluster_id=%q}" $labels.scope $labels.cluster_id -}}
            {{ $own := print "on (job, namespace, instance, name) " $members -}}
            Last passed: {{ with printf "max(matriarch_restore_proof_timestamp_seconds and %s)" $own | query -}}
            {{ . | first | value | humanizeTimestamp }}{{ else }}never{{ end }}.
            Duration: {{ with printf "max(matriarch_restore_proof_duration_seconds and %s)" $own | query -}}
            {{ . | first | value | humanizeDuration }}{{ else }}unknown{{ end }}.
            To repeat it, run: matriarch backup test
      - alert: MatriarchRestoreOpen
        expr: |
          max by (scope, cluster_id) (
            matriarch_finding{id="restore-open"}
            * on (job, namespace, instance, name) group_left (cluster_id) matriarch:member
          ) == 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: A restore of cluster {{ $labels.scope }} has been open for a day, and its data takes disk space
          description: "For the next step, run: matriarch restore show"
      - alert: MatriarchUpgradeOpen
        expr: |
          max by (scope, cluster_id) (
            matriarch_upgrade_open
            * on (job, namespace, instance, name) group_left (cluster_id) matriarch:member
          ) == 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: A major upgrade of cluster {{ $labels.scope }} has been open for a day, and a replica may be stopped
          description: "For the next step, run: matriarch upgrade show"
