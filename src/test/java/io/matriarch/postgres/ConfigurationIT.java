package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.PostgresState;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.ha.Operation;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.SlotState;
import io.matriarch.ha.SlotStep;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of settings on a real server. */
@Needs(Program.POSTGRES)
@Tag(Part.DEFAULT)
class ConfigurationIT {

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;

    private TestMember a;

    @BeforeEach
    void found() throws Exception {
        TestMember.giveToPostgres(directory);
        a = TestMember.of("a", directory);
        a.mustRun(new Operation.Bootstrap());
    }

    @AfterEach
    void end() {
        a.close();
    }

    @Test
    void whatTheServerWouldNotTakeDoesNotKeepItFromStarting() throws Exception {
        Map<String, Object> parameters = new TreeMap<>(Map.of("wal_sync_method", "fsnyc", "shared_buffers", "lots", "log_file_mode", "0600",
                "checkpoint_completion_target", 7, "lc_messages", "xx_YY", "zero_damaged_pages", "on", "include", "/etc/passwd", "app.name", "it's",
                "max_wal_size", "2XB"));
        parameters.put("log_retention_days", 7);
        assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters", parameters,
                "recovery_conf", Map.of("standby_mode", "on", "restore_command", "false")))));
        a.mustRun(new Operation.Restart(Duration.ofSeconds(30)));
        assertEquals("0600 1 on it's 1GB", a.ask("SELECT concat_ws(' ', current_setting('log_file_mode'),"
                + " current_setting('checkpoint_completion_target'), current_setting('zero_damaged_pages'), current_setting('app.name'),"
                + " current_setting('max_wal_size'))"));
        assertEquals("0", a.ask("SELECT count(*) FROM pg_file_settings WHERE error IS NOT NULL"));

        a.mustRun(new Operation.Stop(Operation.StopMode.FAST, false, Duration.ofSeconds(30)));
        a.mustRun(new Operation.StartReplica(Optional.empty(), Duration.ofSeconds(30)));
        assertEquals(new RestoreGate(new DataDirectory(a.config.dataDir())).wrap("false"), a.ask("SHOW restore_command"));
    }

    @Test
    void aReloadReachesWhatTheUserHasChangedBesideUs() throws Exception {
        assertTrue(a.postgres.applySettings(Map.of()));
        Files.writeString(a.config.dataDir().resolve("postgresql.base.conf"), "work_mem = 9MB\n", StandardOpenOption.APPEND);
        Files.writeString(a.config.dataDir().resolve("pg_hba.conf"), "local all all reject\n");
        assertTrue(a.postgres.applySettings(Map.of()));
        assertEquals("4MB", a.ask("SHOW work_mem"), "nobody has asked for a reload");
        assertTrue(a.postgres.reconfigure(a.config));
        TestMember.await("read again", () -> "9MB".equals(a.quietly("SHOW work_mem")));
        assertTrue(Files.readString(a.config.dataDir().resolve("pg_hba.conf")).contains("host all all 127.0.0.1/32 scram-sha-256"));
    }

    @Test
    void aServerThatDoesNotLetTheAgentInRunsOn() throws Exception {
        assertFalse(a.awaitStatus("primary", PostgresStatus::isRunningPrimary).refusesAgent());
        String password = "'b:o\\ss word'";
        try (var connection = a.connect(); var statement = connection.createStatement()) {
            statement.execute("ALTER ROLE boss PASSWORD 'another'");
            statement.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'Patroni heartbeat'");
            PostgresStatus status = a.awaitStatus("refuses", PostgresStatus::refusesAgent);
            assertEquals(PostgresState.RUNNING, status.state());
            assertTrue(status.alive() && status.mayWrite() && !status.connectable());
            statement.execute("ALTER ROLE boss PASSWORD " + password);
        }
        assertFalse(a.awaitStatus("lets the agent in again", PostgresStatus::isRunningPrimary).refusesAgent());
    }

    @Test
    void aRunningReplicaTakesOverHowItIsToFollow() throws Exception {
        try (TestMember b = TestMember.of("b", directory)) {
            assertTrue(b.postgres.applySettings(Map.of("postgresql", Map.of("use_slots", false))));
            b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            b.awaitStreamingFrom(a);
            assertEquals("", b.ask("SHOW primary_slot_name"));
            String source = b.ask("SHOW primary_conninfo");

            assertTrue(a.postgres.changeSlots(List.of(new SlotStep.CreatePhysical("b"))));
            assertTrue(b.postgres.applySettings(Map.of("postgresql", Map.of("use_slots", true))));
            a.awaitStatus("the slot is used", status -> status.slotStates().stream().anyMatch(SlotState::active));
            assertEquals(source, b.ask("SHOW primary_conninfo"));
        }
    }

    @Test
    void whatComesWithTheNextRestartIsNamed() throws Exception {
        Map<String, Object> parameters = Map.of("superuser_reserved_connections", 5, "wal_buffers", "2MB", "max_files_per_process", 500,
                "autovacuum_freeze_max_age", 300_000_000, "shared_memory_type", "sysv");
        assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters", parameters))));
        a.mustRun(new Operation.Restart(Duration.ofSeconds(30)));
        assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters", Map.of("max_files_per_process", 600)))));
        assertEquals(Map.of("superuser_reserved_connections", List.of("5", "3"), "wal_buffers", List.of("2MB", "-1"), "max_files_per_process",
                List.of("500", "600"), "autovacuum_freeze_max_age", List.of("300000000", "200000000"), "shared_memory_type", List.of("sysv", "mmap")),
                a.awaitStatus("restart", s -> s.pendingRestart().size() == 5).pendingRestart());
    }

    @Test
    void whoIsPromotedByHandGetsTheSettingsOfAPrimary() throws Exception {
        Map<String, Object> byRole = Map.of("postgresql", Map.of("parameters_primary", Map.of("work_mem", "7MB"), "parameters_replica",
                Map.of("work_mem", "3MB")));
        assertTrue(a.postgres.applySettings(byRole));
        a.mustRun(new Operation.Stop(Operation.StopMode.FAST, false, Duration.ofSeconds(30)));
        a.mustRun(new Operation.StartReplica(Optional.empty(), Duration.ofSeconds(30)));
        assertEquals("3MB", a.ask("SHOW work_mem"));
        a.ask("SELECT pg_promote()");
        assertTrue(a.postgres.applySettings(byRole));
        TestMember.await("settings of a primary", () -> "7MB".equals(a.quietly("SHOW work_mem")));
    }

    @Test
    @Tag(Part.LONG)
    void aReplicaWhoseLimitIsTooLowGoesOnWithTheNewOne() throws Exception {
        try (TestMember b = TestMember.of("b", directory)) {
            b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            b.awaitStreamingFrom(a);
            b.sql("SELECT pg_wal_replay_pause()");
            assertFalse(b.awaitStatus("paused by an operator", PostgresStatus::replayPaused).outgrown());
            b.sql("SELECT pg_wal_replay_resume()");
            assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters", Map.of("max_connections", 130)))));
            a.mustRun(new Operation.Restart(Duration.ofSeconds(30)));
            assertTrue(b.awaitStatus("stands still", PostgresStatus::replayPaused).outgrown());
            b.postgres.resumeReplay(); // the server may end before it has answered
            b.awaitStatus("ended", status -> !status.alive());
            b.mustRun(new Operation.StartReplica(Optional.of(a.asUpstream()), Duration.ofSeconds(30)));
            b.awaitStreamingFrom(a);
            assertEquals("130", b.ask("SHOW max_connections"));
            b.awaitStatus("would start with the limit of its primary again", status -> status.isRunningReplica() && status.pendingRestart().isEmpty());
        }
    }

    @Test
    void aNewAddressWaitsForARestart() {
        PostgresqlConfig c = a.config;
        assertEquals(Map.of(), a.awaitStatus("primary", PostgresStatus::isRunningPrimary).pendingRestart());
        assertTrue(a.postgres.reconfigure(new PostgresqlConfig("127.0.0.1,::1", c.listenPort(), c.connectAddress(), c.dataDir(), c.pgpass(),
                c.authentication(), c.parameters(), c.pgHba(), c.tools())));
        assertEquals(Map.of("listen_addresses", List.of("127.0.0.1", "127.0.0.1,::1")),
                a.awaitStatus("pending restart", s -> !s.pendingRestart().isEmpty()).pendingRestart());
    }
}
