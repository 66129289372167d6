package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.PostgresState;
import io.matriarch.rest.Measurement.Metric;
import io.matriarch.rest.Situations.Node;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The figures for Prometheus: every line, and what each follows from. */
class MetricsTextTest {

    private final MetricsText metrics = new MetricsText("4.1.4", "batman", "a");

    private String text(Node node, Measurement... own) {
        return metrics.of(Optional.of(node.status()), List.of(own), Situations.NOW);
    }

    /** Name to value of all samples, in order. */
    private Map<String, String> samples(Node node) {
        Map<String, String> found = new LinkedHashMap<>();
        text(node).lines().filter(l -> !l.startsWith("#"))
                .forEach(l -> found.put(l.substring(0, l.indexOf('{')), l.substring(l.indexOf("} ") + 2)));
        return found;
    }

    @Test
    void aPrimary() {
        Map<String, String> found = samples(Situations.primary());
        assertEquals("{patroni_version=040104, patroni_postgres_running=1, patroni_postmaster_start_time=1704164645.678901, "
                + "patroni_primary=1, patroni_xlog_location=67108864, patroni_standby_leader=0, patroni_replica=0, "
                + "patroni_sync_standby=0, patroni_quorum_standby=0, patroni_xlog_received_location=0, "
                + "patroni_xlog_replayed_location=0, patroni_xlog_replayed_timestamp=0, patroni_xlog_paused=0, "
                + "patroni_postgres_streaming=0, patroni_postgres_in_archive_recovery=0, patroni_postgres_server_version=160004, "
                + "patroni_cluster_unlocked=0, patroni_failsafe_mode_is_active=0, patroni_failsafe_mode_enabled=0, "
                + "patroni_failsafe_member=0, patroni_postgres_timeline=3, patroni_dcs_last_seen=1700000000, "
                + "patroni_pending_restart=0, patroni_is_paused=0, patroni_postgres_state=5, patroni_failover_priority=1}",
                found.toString());
    }

    @Test
    void aReplica() {
        Node n = Situations.replica();
        n.cluster.config.put("synchronous_mode", true);
        n.cluster.config.put("pause", true);
        n.cluster.config.put("failsafe_mode", true);
        n.cluster.sync("b", "a");
        n.pendingRestart = Map.of("max_connections", List.of("100", "200"));
        n.given = Optional.of(Situations.NOW.plus(Duration.ofSeconds(1)));
        n.received = new Lsn(Situations.OPTIME.value() - 1); // less than what the archive brought
        Map<String, String> found = samples(n);
        Map<String, String> differing = Map.of("primary", "0", "replica", "1", "sync_standby", "1", "xlog_location", "0",
                "xlog_received_location", "67108863", "postgres_streaming", "1", "pending_restart", "1", "is_paused", "1",
                "failsafe_mode_enabled", "1", "failsafe_mode_is_active", "1");
        differing.forEach((name, value) -> assertEquals(value, found.get("patroni_" + name), name));
    }

    @Test
    void aServerThatDoesNotAnswer() {
        Node n = Situations.replica();
        n.connectable = false;
        Map<String, String> found = samples(n);
        assertEquals("-1", found.get("patroni_postgres_state"));
        assertEquals("0", found.get("patroni_postgres_running"));
        assertEquals("0", found.get("patroni_postgres_server_version"));
        assertFalse(found.containsKey("patroni_postgres_streaming"));
        n.connectable = true;
        n.state = PostgresState.CRASHED;
        assertEquals("14", samples(n).get("patroni_postgres_state"));
    }

    @Test
    void aReplicaThatLivesOnAnArchive() {
        Node n = Situations.replica();
        n.receiver = Optional.empty();
        n.restores = true;
        assertEquals("1", samples(n).get("patroni_postgres_in_archive_recovery"));
        assertEquals("0", samples(n).get("patroni_postgres_streaming"));
        assertEquals(200, ProbeRules.health("/replica", Query.parse("replication_state=in%20archive%20recovery"), Optional.of(n.status()),
                Situations.NOW));
        assertEquals(503, ProbeRules.readiness(Query.NONE, Optional.of(n.status()), Situations.NOW));
        n.restores = false;
        assertEquals("0", samples(n).get("patroni_postgres_in_archive_recovery"));
    }

    @Test
    void eachIsExplainedAndTyped() {
        String text = text(Situations.primary());
        assertTrue(text.startsWith("# HELP patroni_version Patroni semver without periods.\n# TYPE patroni_version gauge\n"
                + "patroni_version{scope=\"batman\",name=\"a\"} 040104\n"), text);
        assertTrue(text.contains("# TYPE patroni_xlog_location counter\n"), text);
        assertTrue(text.contains("# HELP patroni_postgres_state Numeric representation of Postgres state.\n"
                + "# Values: 0=initdb, 1=initdb_failed, 2=custom_bootstrap, 3=custom_bootstrap_failed, 4=creating_replica, 5=running, "
                + "6=starting, 7=bootstrap_starting, 8=start_failed, 9=restarting, 10=restart_failed, 11=stopping, 12=stopped, "
                + "13=stop_failed, 14=crashed\n# TYPE patroni_postgres_state gauge\n"), text);
        assertEquals(1 + PatroniMetric.values().length, text.lines().filter(l -> l.startsWith("# TYPE ")).count());
        assertTrue(text.endsWith("\n"));
    }

    @Test
    void ownFiguresComeWithTheirLabels() {
        String text = text(Situations.primary(), Measurement.of(Metric.LEASE_REMAINING, 1.25),
                new Measurement(Metric.DECISIONS, Map.of("rule", "LEADING"), 12_000_000_000.0),
                new Measurement(Metric.DECISIONS, Map.of("rule", "a\"b\\c\nd"), 1));
        String end = text.substring(text.indexOf("# HELP matriarch_"));
        assertEquals("# HELP matriarch_lease_remaining_seconds Remaining time of this member's leader lease, 0 without the lock.\n# TYPE matriarch_lease_remaining_seconds gauge\n"
                + "matriarch_lease_remaining_seconds{scope=\"batman\",name=\"a\"} 1.25\n"
                + "# HELP matriarch_decisions_total Decisions of the loop by the rule that decided.\n"
                + "# TYPE matriarch_decisions_total counter\n"
                + "matriarch_decisions_total{scope=\"batman\",name=\"a\",rule=\"LEADING\"} 12000000000\n"
                + "matriarch_decisions_total{scope=\"batman\",name=\"a\",rule=\"a\\\"b\\\\c\\nd\"} 1\n", end);
    }

    @Test
    void namesOfTheClusterAreEscaped() {
        assertTrue(new MetricsText("4.1.10", "a\"b", "c").of(Optional.empty(), List.of(), Situations.NOW)
                .endsWith("patroni_version{scope=\"a\\\"b\",name=\"c\"} 040110\n"));
    }

    @Test
    void timestampsOfPostgresInAllTheirForms() {
        assertEquals("2024-01-02 03:04:05.670000+00:00", TimeText.shown("2024-01-02 03:04:05.67+00"));
        assertEquals("2024-01-02 03:04:05+05:30", TimeText.shown("2024-01-02 03:04:05+05:30"));
        assertEquals("infinity", TimeText.shown("infinity"));
        assertEquals("0", TimeText.epoch(Optional.of("infinity")));
        assertEquals("1704164645.000001", TimeText.epoch(Optional.of("2024-01-02 04:04:05.000001+01")));
    }
}
