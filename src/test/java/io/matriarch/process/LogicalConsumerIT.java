package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.ClusterSettings;
import io.matriarch.harness.Part;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.PatientSql;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A logical slot with unread changes goes through a demotion and its way back, a switchover and a failover. */
@Tag(Part.CLUSTERS)
class LogicalConsumerIT {

    private RunningCluster running;

    @Test
    void onlyAFailoverPutsTheConsumerInDoubt(@TempDir Path dir) throws IOException {
        ClusterBuilder builder = ClusterBuilder.in(dir);
        try (RunningCluster started = RunningCluster.start(builder)) {
            running = started;
            running.writeSlowly();
            createSlot();
            demoteAndReturn();
            LocalAgent first = running.primary();
            running.await("a switchover", () -> !running.primary().equals(first)
                    || matriarch("switchover", "--force").contains("Successfully"));
            running.awaitWhole();
            String report = DoctorIT.report(running.primary());
            assertFalse(report.contains("slot-forked") || report.contains("slot-recreated"), report);
            LocalAgent second = running.primary();
            second.killNode();
            running.await("a failover", () -> !running.primary().equals(second));
            running.await("the warning", () -> matriarch("doctor").matches("(?s).*WARNING +slot-forked.*"));
            resumeBeyondTheFork(builder.binDir());
        }
    }

    private void createSlot() {
        running.changeConfig(Map.of("loop_wait", 1, "postgresql",
                Map.of("parameters", Map.of("wal_level", "logical"))));
        for (LocalAgent agent : running.cluster().agents()) {
            running.await("wal_level", () -> agent.rest().post("/restart", Map.of()).isPresent()
                    && agent.sql().ask("show wal_level").equals(Optional.of(List.of("logical"))));
        }
        running.awaitWhole();
        running.changeConfig(
                Map.of("slots", Map.of("feed", Map.of("database", "postgres", "plugin", "test_decoding"))));
        running.await("the copies", () -> running.cluster().agents().stream().allMatch(agent ->
                agent.sql().ask("select slot_name from pg_replication_slots").orElse(List.of()).contains("feed")));
        running.awaitWhole();
        PatientSql.run(running.primary().sql(), "create table unread as select generate_series(1, 100)");
    }

    private void demoteAndReturn() {
        LocalAgent leader = running.primary();
        String demoted = matriarch("demote-cluster", "--force", "--restore-command", "false");
        Matcher wayBack = Pattern.compile("promote-cluster --after \\S+ --timeline \\d+").matcher(demoted);
        assertTrue(wayBack.find(), demoted);
        DoctorIT.matriarch(leader, (wayBack.group() + " --force").split(" ", -1));
        running.awaitWhole();
        assertEquals(List.of("100"), PatientSql.run(running.primary().sql(), "select count(*) from"
                + " pg_logical_slot_peek_changes('feed', null, null) where data like 'table public.unread:%'"));
        assertTrue(demoted.matches("(?s).*slot feed is lost.*has [\\d.]+ \\w+ of WAL.*"), demoted);
    }

    private void resumeBeyondTheFork(Path binDir) throws IOException {
        LocalAgent primary = running.primary();
        ProcessBuilder builder = new ProcessBuilder(binDir.resolve("pg_recvlogical").toString(), "--start",
                "--slot=feed", "--startpos=1/0", "--file=-", "--host=127.0.0.1", "--username=postgres",
                "--port=" + primary.site().postgresPort(), "--dbname=postgres");
        builder.environment().put("PGPASSWORD", ClusterSettings.password(primary, "superuser"));
        Process consumer = builder.start();
        try {
            running.await("the critical finding", () -> matriarch("doctor").contains("CRITICAL  slot-forked"));
            assertTrue(matriarch("slot", "acknowledge", "--slot", "feed").contains("resumed at 1/0"));
            assertFalse(DoctorIT.report(running.primary()).contains("slot-forked"));
        } finally {
            consumer.destroyForcibly();
        }
    }

    private String matriarch(String... arguments) {
        return DoctorIT.matriarch(running.primary(), arguments).text();
    }
}
