package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Operation;
import io.matriarch.harness.Part;
import io.matriarch.tls.LogLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A primary stops while its archive takes no WAL, and goes on as a replica. */
@Tag(Part.CLUSTERS)
@Tag(Part.NEWEST)
class SlowArchiveIT {

    private static final Duration LONG = Duration.ofMinutes(5);

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;

    private TestMember a;
    private Path archive;

    @BeforeEach
    void found() throws Exception {
        TestMember.giveToPostgres(directory);
        a = TestMember.of("a", directory);
        archive = Files.createDirectory(a.home.resolve("archive"));
        TestMember.giveToPostgres(archive);
        String command = "while [ ! -f \"" + archive + "/open\" ]; do sleep 0.1; done; test ! -f \"" + archive + "/%f\" && cp %p \"" + archive + "/%f\"";
        assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters", Map.of("archive_mode", "on", "archive_command", command)))));
        a.mustRun(new Operation.Bootstrap());
    }

    @AfterEach
    void end() {
        a.close();
    }

    private List<String> marks(String kind) throws Exception {
        try (Stream<Path> files = Files.list(a.config.dataDir().resolve("pg_wal/archive_status"))) {
            return files.map(f -> f.getFileName().toString()).filter(name -> name.endsWith(kind)).sorted().toList();
        }
    }

    /** PostgreSQL does not run the command then. */
    @Test
    void whereALibraryArchivesTheCommandOfBeforeIsNotRun() throws Exception {
        assumeTrue(Integer.parseInt(a.ask("SHOW server_version_num")) >= 150000, "no libraries yet");
        Files.createFile(archive.resolve("open"));
        assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters", Map.of("archive_mode", "on", "archive_command",
                "cp %p \"" + archive + "/%f\"", "archive_library", "not_there")))));
        TestMember.await("the library", () -> "not_there".equals(a.quietly("SHOW archive_library")));
        String segment = a.ask("SELECT pg_walfile_name(pg_switch_wal())");
        a.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, LONG));
        assertTrue(marks(".ready").contains(segment + ".ready"));
        a.mustRun(new Operation.StartReplica(Optional.empty(), Duration.ofSeconds(30)));
        assertFalse(Files.exists(archive.resolve(segment)));
    }

    @Test
    void aSuccessorDoesNotWaitForPgBackRest() throws Exception {
        String command = "sh -c 'sleep 300; :' pgbackrest --stanza=test archive-push %p";
        assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters", Map.of("archive_mode", "on", "archive_command", command)))));
        a.mustRun(new Operation.Restart(LONG));
        String segment = a.ask("SELECT pg_walfile_name(pg_switch_wal())");
        try (LogLines log = new LogLines(SlowArchive.class.getName())) {
            a.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, LONG, Optional.empty(), Set.of(new MemberName("b"))));
            log.await("the successor does not wait");
        }
        assertEquals("shut down", a.look().control().orElseThrow().clusterState());
        assertTrue(marks(".ready").contains(segment + ".ready"));
    }

    @Test
    void nobodyWaitsForItAndNothingIsMissingInIt() throws Exception {
        String first = a.ask("SELECT pg_walfile_name(pg_switch_wal())");
        a.ask("SELECT pg_create_restore_point('x')");
        String second = a.ask("SELECT pg_walfile_name(pg_switch_wal())");
        a.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, LONG));
        assertEquals("shut down", a.look().control().orElseThrow().clusterState());
        assertTrue(marks(".ready").containsAll(List.of(first + ".ready", second + ".ready")), () -> "not archived");

        a.mustRun(new Operation.StartReplica(Optional.empty(), Duration.ofSeconds(30)));
        assertEquals(List.of(), marks(".ready"));
        Files.createFile(archive.resolve("open"));
        TestMember.await("both in the archive", () -> Files.exists(archive.resolve(first)) && Files.exists(archive.resolve(second)));
        assertFalse(marks(".done").isEmpty());
    }
}
