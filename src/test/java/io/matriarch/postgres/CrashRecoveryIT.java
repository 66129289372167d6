package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.BootstrapConfig;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Operation.StopMode;
import io.matriarch.tls.LogLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a rewind needs of a server that was a primary: a clean end, and its WAL. */
class CrashRecoveryIT {

    /** More than {@code wal_keep_size} spares, and fewer than call for a checkpoint. */
    private static final int SEGMENTS = 28;
    private static final Duration START = Duration.ofSeconds(30);

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;

    private TestMember a;

    /** With segments of 1 MB, so that there are many soon. */
    static BootstrapConfig smallSegments(BootstrapConfig usual) {
        List<String> options = new ArrayList<>(usual.initdbOptions());
        options.add("--wal-segsize=1");
        return new BootstrapConfig(true, Map.of(), usual.method(), options, List.of(), Optional.empty(), List.of());
    }

    @BeforeEach
    void member() throws Exception {
        TestMember.giveToPostgres(directory);
        a = TestMember.with("a", directory, c -> c, CrashRecoveryIT::smallSegments);
        assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters", Map.of("wal_keep_size", "16MB",
                "archive_mode", "on", "archive_command", "true")))));
    }

    @AfterEach
    void end() {
        a.close();
    }

    private Path wal(String name) {
        return a.config.dataDir().resolve("pg_wal").resolve(name);
    }

    @Test
    void theWalThatARewindNeedsIsKeptAndNotArchivedAgain() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        String first = a.ask("SELECT pg_walfile_name(pg_current_wal_insert_lsn())");
        try (Connection connection = a.connect(); Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE t (i int)");
            statement.execute("CHECKPOINT");
            for (int i = 0; i < SEGMENTS; i++) {
                statement.execute("INSERT INTO t VALUES (1)");
                statement.execute("SELECT pg_switch_wal()");
            }
        }
        TestMember.await("the archive has it", () -> Files.exists(wal("archive_status/" + first + ".done")));
        assertTrue(a.postgres.fence(Duration.ofSeconds(5)));

        Programs programs = new Programs(PostgresBinaries.find(a.config.tools().binDir(), a.config.tools().binNames()), TestMember.prefix());
        DataDirectory data = new DataDirectory(a.config.dataDir());
        ControlFile control = new ControlFile(data.path(), programs);
        assertEquals("in production", control.read().orElseThrow().data().clusterState());
        new CrashRecovery(data, control, new ConfigurationFiles(data, a.config.configDir(), p -> p), programs).run(
                new Work(new Operation.StartReplica(Optional.empty(), Duration.ofSeconds(30)), TestMember.now(), () -> true),
                new ServerSettings(a.config, "test", new MemberName("a"), Map.of()));

        assertEquals("shut down", control.read().orElseThrow().data().clusterState());
        assertEquals(control.readWithProgram(), ControlLayout.read(Files.readAllBytes(data.path().resolve("global/pg_control"))));
        assertTrue(Files.exists(wal(first)), "the checkpoint at the end removed nothing");
        assertTrue(Files.exists(wal("archive_status/" + first + ".done")), "what the archive has need not go there again");
    }

    @Test
    void whatOnlyTheArchiveHasIsFetchedWhereAnOldServerHasItsConfigurationElsewhere() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        try (TestMember b = TestMember.of("b", directory)) {
            b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            b.awaitStreamingFrom(a);
            b.mustRun(new Operation.Stop(StopMode.FAST, false, START));
            a.sql("CREATE TABLE mine (i int)");
            String shared = a.ask("SELECT pg_walfile_name(pg_switch_wal())");
            a.sql("CREATE TABLE mine_too (i int)");
            a.mustRun(new Operation.Stop(StopMode.FAST, true, START));
            b.mustRun(new Operation.StartReplica(Optional.empty(), START));
            b.mustRun(new Operation.Promote());
            b.sql("CHECKPOINT");
            Path archive = Files.createDirectory(a.home.resolve("archive"));
            Files.move(a.config.dataDir().resolve("pg_wal").resolve(shared), archive.resolve(shared));

            Path elsewhere = Files.createDirectory(a.home.resolve("etc"));
            for (String file : List.of("postgresql.conf", "postgresql.base.conf")) {
                Files.copy(a.config.dataDir().resolve(file), elsewhere.resolve(file));
            }
            PostgresBinaries known = PostgresBinaries.find(a.config.tools().binDir(), a.config.tools().binNames());
            Programs old = new Programs(new PostgresBinaries(known.directory(), known.names(), 14, "14.1"), TestMember.prefix());
            DataDirectory data = new DataDirectory(a.config.dataDir());
            ServerSettings settings = new ServerSettings(a.config, "test", new MemberName("a"), Map.of("postgresql", Map.of("recovery_conf",
                    Map.of("restore_command", "cp -p \"" + archive + "/%f\" \"%p\""))));
            new Rewind(data, new ControlFile(data.path(), old), new ConfigurationFiles(data, elsewhere, p -> p), old).run(
                    new Work(new Operation.StartReplica(Optional.empty(), START), TestMember.now(), () -> true),
                    new UpstreamServer(b.asUpstream(), settings, new PgPass(a.home.resolve("pgpass"))), settings);

            a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
            a.awaitStreamingFrom(b);
            assertTrue(a.ask("SELECT to_regclass('mine')") == null);
            assertFalse(Files.exists(a.config.dataDir().resolveSibling("data.aside-1")), "nothing had to be cloned");
        }
    }

    @Test
    void whatTheControlFileSaidAfterACrashIsInTheLog() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        try (LogLines log = new LogLines(ControlFile.class.getName())) {
            TestMember.signal("KILL", a.postmasterPid());
            a.awaitStatus("the end", status -> !status.alive());
            a.mustRun(new Operation.StartPrimary(START));
            String told = log.await("pg_control version number:", "Latest checkpoint location:");
            assertTrue(told.contains("in production"), told);
            a.mustRun(new Operation.Stop(StopMode.FAST, true, START));
            a.mustRun(new Operation.StartPrimary(START));
            assertEquals(1, log.all().stream().filter(line -> line.contains("Latest checkpoint location:")).count(), log.all().toString());
        }
    }
}
