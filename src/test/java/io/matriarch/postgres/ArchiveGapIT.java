package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.doctor.ArchiveFacts;
import io.matriarch.doctor.Failure;
import io.matriarch.ha.Operation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The WAL archive has no gap after a change of primary during which it was unreachable. */
class ArchiveGapIT extends TwoMembers {

    private Path archive;

    /** Each member reaches the archive while its file {@code open} exists. The command refuses a file that is already there. */
    @BeforeEach
    void cluster() throws Exception {
        archive = Files.createDirectory(directory.resolve("archive"));
        TestMember.giveToPostgres(archive);
        for (TestMember member : List.of(a, b)) {
            assertTrue(member.postgres.applySettings(Map.of("postgresql", Map.of("parameters", Map.of("archive_mode", "on", "wal_keep_size", "16MB",
                    "archive_command", "test -f " + member.home + "/open && test ! -f " + archive + "/%f && install -m 644 %p " + archive + "/%f")))));
        }
        open(a);
        pair();
        TestMember.await("the archiver is idle", () -> "0".equals(a.quietly("SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name ~ 'ready'")));
        Files.delete(a.home.resolve("open"));
    }

    private static void open(TestMember member) throws IOException {
        Files.createFile(member.home.resolve("open"));
    }

    private List<String> writeSegments(int count) throws Exception {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            a.sql("INSERT INTO t VALUES (1)");
            names.add(a.ask("SELECT pg_walfile_name(pg_switch_wal())"));
        }
        a.sql("CHECKPOINT");
        String end = a.ask("SELECT pg_current_wal_flush_lsn()");
        TestMember.await("the replay", () -> "t".equals(b.quietly("SELECT pg_last_wal_replay_lsn() >= '" + end + "'")));
        return names;
    }

    private void awaitArchived(List<String> names) {
        TestMember.await(names + " in the archive", () -> names.stream().allMatch(name -> archive.resolve(name).toFile().length() == 16 << 20));
    }

    private static Path backlog(TestMember member) throws SQLException {
        return member.home.resolve("data.unarchived").resolve(member.ask("SELECT system_identifier FROM pg_control_system()"));
    }

    private static List<String> files(Path directory, String suffix) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(directory)) {
            return all.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(suffix)).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aFormerPrimaryKeepsItsWalThroughARewindAndRetries() throws Exception {
        List<String> names = writeSegments(2);
        b.mustRun(new Operation.Promote());
        a.sql("INSERT INTO t VALUES (2)");
        assertTrue(a.postgres.fence(START));
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        a.awaitStreamingFrom(b);
        TestMember.await("a failed attempt", () -> a.postgres.facts().server().backlog().filter(ArchiveFacts::absent).isPresent());
        assertTrue(a.postgres.facts().server().failure(Failure.BACKLOG).orElseThrow().error().contains("exit code"));

        a.postgres.close();
        a.postgres = a.reopen();
        a.look();
        open(a);
        awaitArchived(names);
        assertEquals(List.of(), files(a.config.dataDir().resolve("pg_wal/archive_status"), ".ready"), "PostgreSQL would fail on duplicates after a promotion");
    }

    @Test
    void aCommandThatReadsOnlyPgWalIsNamedAndOneWithThePathArchivesTheBacklog() throws Exception {
        List<String> names = writeSegments(1);
        assertTrue(a.postgres.fence(START));
        b.mustRun(new Operation.Promote());
        b.sql("SELECT pg_switch_wal(); CHECKPOINT");
        archiveWith("install -m 644 pg_wal/%f " + archive + "/%f");
        a.mustRun(new Operation.Reinitialize(b.asUpstream(), true));
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        TestMember.await("a failed attempt", () -> a.postgres.facts().server().failure(Failure.BACKLOG).isPresent());
        Failure failure = a.postgres.facts().server().failure(Failure.BACKLOG).orElseThrow();
        assertEquals("NO_PATH", failure.cause(), failure::error);

        archiveWith("install -m 644 %p " + archive + "/%f");
        awaitArchived(names);
    }

    private void archiveWith(String command) {
        assertTrue(a.postgres.applySettings(
                Map.of("postgresql", Map.of("parameters", Map.of("archive_mode", "on", "archive_command", command)))));
    }

    @Test
    void aFormerPrimaryThatIsClonedAgainKeepsItsWal() throws Exception {
        List<String> names = writeSegments(1);
        assertTrue(a.postgres.fence(START));
        b.mustRun(new Operation.Promote());
        a.mustRun(new Operation.Reinitialize(b.asUpstream(), true));
        assertEquals(List.of(names.get(0) + ".waiting"), files(backlog(a), ".waiting"));
    }

    @Test
    void theSuccessorArchivesWhatItsPredecessorDidNotAlsoAfterARestartpoint() throws Exception {
        List<String> names = writeSegments(4);
        Path backlog = backlog(b);
        TestMember.await("the copies", () -> files(backlog, ".held").size() == names.size());
        b.sql("CHECKPOINT");
        assertFalse(Files.exists(b.config.dataDir().resolve("pg_wal").resolve(names.get(1))), "recycled");
        Files.copy(a.config.dataDir().resolve("pg_wal").resolve(names.get(0)), archive.resolve(names.get(0)), StandardCopyOption.COPY_ATTRIBUTES);
        assertTrue(a.postgres.fence(START));
        open(b);
        b.mustRun(new Operation.Promote());

        b.sql("INSERT INTO t VALUES (2)");
        awaitArchived(List.of(b.ask("SELECT pg_walfile_name(pg_switch_wal())")));
        awaitArchived(names);
        for (String name : names) {
            assertEquals(-1, Files.mismatch(a.config.dataDir().resolve("pg_wal").resolve(name), archive.resolve(name)), name);
        }
        TestMember.await("the duplicate is dropped, too", () -> files(backlog, ".waiting").isEmpty());
        assertEquals("0", b.ask("SELECT failed_count FROM pg_stat_archiver"));
        assertEquals(Optional.empty(), b.postgres.facts().server().backlog());
    }

    /** A base backup can leave a complete segment without a mark, and a copy of the primary's files has the primary's marks. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anArchivedSegmentThatIsNotMarkedDoneDoesNotBlockTheSuccessorsArchiver(boolean markedReady) throws Exception {
        open(a);
        open(b);
        List<String> names = writeSegments(2);
        awaitArchived(names);
        Path position = backlog(b).resolve("first-unarchived");
        TestMember.await("the replica knows the primary's progress", () -> isKnown(position) && files(position.getParent(), ".held").isEmpty());
        Path done = b.config.dataDir().resolve("pg_wal/archive_status/" + names.get(0) + ".done");
        if (markedReady) {
            Files.move(done, done.resolveSibling(names.get(0) + ".ready"));
        } else {
            Files.delete(done);
        }
        assertTrue(a.postgres.fence(START));
        b.mustRun(new Operation.Promote());
        b.sql("CHECKPOINT");
        TestMember.await("the takeover", () -> !Files.exists(position));
        TestMember.await("the mark", () -> Files.exists(done) || !Files.exists(b.config.dataDir().resolve("pg_wal").resolve(names.get(0))));
        b.sql("INSERT INTO t VALUES (2)");
        awaitArchived(List.of(b.ask("SELECT pg_walfile_name(pg_switch_wal())")));
    }

    @Test
    void aSuccessorThatCouldNotAskItsPredecessorArchivesAllItsWal() throws Exception {
        a.sql("ALTER ROLE rewinder NOLOGIN");
        List<String> names = writeSegments(1);
        Path position = backlog(b).resolve("first-unarchived");
        TestMember.await("the refusal", () -> position.toFile().length() == "unknown\n".length());
        assertTrue(a.postgres.fence(START));
        open(b);
        b.mustRun(new Operation.Promote());
        awaitArchived(names);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void soDoesASuccessorThatStreamedTooBrieflyToAsk(boolean agentRestarts) throws Exception {
        List<String> names = writeSegments(1);
        assertTrue(a.postgres.fence(START));
        TestMember.await("the end of the stream", () -> "0".equals(b.quietly("SELECT count(*) FROM pg_stat_wal_receiver WHERE status = 'streaming'")));
        Path position = backlog(b).resolve("first-unarchived");
        Files.deleteIfExists(position);
        if (agentRestarts) {
            TestMember.await("a record of the source", () -> Files.exists(position));
            b.postgres.close();
            b.postgres = b.reopen();
        }
        open(b);
        b.mustRun(new Operation.Promote());
        awaitArchived(names);
    }

    private static boolean isKnown(Path position) {
        return Files.exists(position) && position.toFile().length() < "unknown".length();
    }

    @Test
    void aGapIsReportedUntilTheArchiveHasTheSegments() throws Exception {
        Path backlog = backlog(b);
        TestMember.await("the position of the archiver", () -> isKnown(backlog.resolve("first-unarchived")));
        b.postgres.close(); // no agent holds copies
        List<String> names = writeSegments(4);
        b.sql("CHECKPOINT");
        assertTrue(a.postgres.fence(START));
        b.postgres = b.reopen();
        open(b);
        b.mustRun(new Operation.Promote());
        TestMember.await("the gap", () -> b.postgres.facts().server().backlog().filter(facts -> facts.lost() > 0).isPresent());
        assertTrue(files(backlog, ".missing").contains(names.get(0) + ".missing"));

        open(a);
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        awaitArchived(names);
        TestMember.await("the end of the gap", () -> b.postgres.facts().server().backlog().isEmpty());
    }
}
