package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Part;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.PatientSql;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loses logical slots in a real cluster in several ways, and follows the doctor's advice. */
@Tag(Part.CLUSTERS)
class LostSlotsIT {

    private static final String CREATE = "select pg_create_logical_replication_slot('own', 'pgoutput')";
    private static final String FINDING = "CRITICAL  slot-recreated";

    private RunningCluster running;

    @Test
    void aRecreatedSlotIsCriticalUntilItIsAcknowledged(@TempDir Path dir) {
        try (RunningCluster started = RunningCluster.start(ClusterBuilder.in(dir))) {
            running = started;
            running.writeSlowly();
            createSlots();
            invalidateThePermanentSlot();
            replaceASlotBetweenTwoTicks();
            failOver();
        }
    }

    private void createSlots() {
        running.changeConfig(Map.of("loop_wait", 1, "ignore_slots", List.of(Map.of("name", "own")), "postgresql",
                Map.of("parameters", Map.of("wal_level", "logical", "wal_keep_size", "16MB"))));
        for (LocalAgent agent : running.cluster().agents()) {
            running.await("wal_level", () -> agent.rest().post("/restart", Map.of()).isPresent()
                    && agent.sql().ask("show wal_level").equals(Optional.of(List.of("logical"))));
        }
        running.awaitWhole();
        running.changeConfig(Map.of("slots", Map.of("feed", Map.of("database", "postgres", "plugin", "pgoutput"))));
        awaitCopies();
        assertFalse(DoctorIT.report(running.primary()).contains(FINDING), "the first creation");
    }

    private void awaitCopies() {
        String query = "select slot_name from pg_replication_slots where plugin <> '' and wal_status <> 'lost'";
        running.await("the copies", () -> running.cluster().agents().stream()
                .allMatch(agent -> agent.sql().ask(query).orElse(List.of()).contains("feed")));
        running.awaitWhole();
    }

    private void invalidateThePermanentSlot() {
        sql("alter system set max_slot_wal_keep_size = '64MB'");
        sql("select pg_reload_conf()");
        for (int i = 0; i < 7; i++) {
            sql("select pg_switch_wal()");
            running.awaitWrites();
        }
        running.await("the replicas have it all", () -> sql("select count(*) from pg_stat_replication"
                + " where pg_current_wal_lsn() - flush_lsn < 100000").equals(List.of("2")));
        sql("checkpoint");
        awaitEvent("SLOT_INVALIDATED");
        awaitEvent("dropped the replication slot feed: PostgreSQL has invalidated it");
        awaitEvent("logical slot feed was created again");
        awaitFinding("feed");
    }

    private void replaceASlotBetweenTwoTicks() {
        sql(CREATE);
        running.awaitRows(100); // several ticks
        sql("do $$ begin perform pg_drop_replication_slot('own');" + CREATE.replace("select", " perform") + "; end $$");
        awaitFinding("own");
        assertTrue(matriarch("slot", "acknowledge", "--slot", "own").contains("Acknowledged"));
        assertFalse(DoctorIT.report(running.primary()).contains("slot own was created again"));
    }

    private void failOver() {
        LocalAgent former = running.primary();
        former.killNode();
        running.await("a failover", () -> !running.primary().equals(former));
        former.start();
        running.awaitWhole();
        awaitFinding("feed");
        sql(CREATE);
        awaitFinding("own");
        for (String line : matriarch("doctor").lines().filter(text -> text.contains("slot acknowledge")).toList()) {
            matriarch(line.substring(line.indexOf("slot acknowledge")).split(" ", -1));
        }
        String report = DoctorIT.report(running.primary());
        assertFalse(report.contains(FINDING), report);
    }

    private void awaitFinding(String slot) {
        running.await("the finding about " + slot, () -> {
            String report = matriarch("doctor");
            return report.contains(FINDING) && report.contains("slot " + slot + " was created again");
        });
    }

    private void awaitEvent(String text) {
        running.await(text, () -> running.primary().rest().get("/events")
                .filter(reply -> reply.text().contains(text)).isPresent());
    }

    private List<String> sql(String statement) {
        return PatientSql.run(running.primary().sql(), statement);
    }

    private String matriarch(String... arguments) {
        return DoctorIT.matriarch(running.primary(), arguments).text();
    }
}
