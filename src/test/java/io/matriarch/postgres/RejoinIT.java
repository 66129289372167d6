package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Operation.StopMode;
import io.matriarch.ha.RewindAdvice;
import io.matriarch.ha.SlotName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Members that come back to a cluster that went on without them: as they are, rewound, or cloned anew. */
class RejoinIT extends TwoMembers {

    @Test
    void aKilledPrimaryIsRewoundIntoItsSuccessor() throws Exception {
        pair();
        b.postgres.nudge();
        diverge();
        long t = System.nanoTime();
        assertTrue(a.postgres.begin(new Operation.StartReplica(Optional.of(b.asUpstream()), START), TestMember.now(), () -> true));
        a.awaitStatus("rewound", status -> {
            assertFalse(status.mayWrite(), "it would be fenced in the midst of its recovery");
            return a.postgres.task().filter(task -> !task.isRunning()).isPresent();
        });
        a.awaitStreamingFrom(b);
        say("killed and diverged primary rewound until streaming", t);
        TestMember.await("replayed", () -> "9".equals(a.quietly("SELECT max(i) FROM t")));
        assertEquals("0", a.ask("SELECT count(*) FROM t WHERE i = 7"), "what nobody else had is gone");
        assertFalse(Files.exists(a.config.dataDir().resolveSibling("data.aside-1")), "nothing had to be cloned");
    }

    @Test
    void aPostponedRewindKeepsTheDataUntilTheAdviceChanges() throws Exception {
        pair();
        diverge();
        byte[] control = controlFile();
        beginPostponedRewind();
        assertArrayEquals(control, controlFile(), "not even crash recovery has begun");
        a.postgres.advise(RewindAdvice.PROCEED);
        long asked = questionsToB();
        LongTaskStatus.Outcome outcome = awaitOutcome();
        assertTrue(outcome.success(), outcome.message());
        assertTrue(questionsToB() - asked < 10, "it went on waiting until the limit");
        a.awaitStreamingFrom(b);
        assertEquals("0", a.ask("SELECT count(*) FROM t WHERE i = 7"));
    }

    @Test
    void aPostponedRewindEndsWithItsDataWhenThePrimaryIsLost() throws Exception {
        pair();
        diverge();
        byte[] control = controlFile();
        beginPostponedRewind();
        assertTrue(b.postgres.fence(Duration.ofSeconds(5)));
        LongTaskStatus.Outcome outcome = awaitOutcome();
        assertFalse(outcome.success());
        assertTrue(outcome.message().startsWith("cannot ask"), outcome.message());
        assertArrayEquals(control, controlFile());
        a.mustRun(new Operation.StartReplica(Optional.empty(), START));
        TestMember.await("it has its own commit", () -> "7".equals(a.quietly("SELECT max(i) FROM t")));
    }

    /** Returns when {@code a} has asked {@code b} more often than a comparison does, which only the wait explains. */
    private void beginPostponedRewind() throws Exception {
        b.sql("ALTER SYSTEM SET log_replication_commands = on");
        b.ask("SELECT pg_reload_conf()");
        a.postgres.advise(RewindAdvice.POSTPONE);
        Operation start = new Operation.StartReplica(Optional.of(b.asUpstream()), START);
        assertTrue(a.postgres.begin(start, TestMember.now(), () -> true));
        TestMember.await("repeated questions", () -> questionsToB() >= 5 || !isRunning());
        assertTrue(isRunning(), "the rewind was not postponed");
    }

    private long questionsToB() {
        return ThreeMembers.serverLog(b).lines().filter(line -> line.contains("IDENTIFY_SYSTEM")).count();
    }

    private boolean isRunning() {
        return a.postgres.task().orElseThrow().isRunning();
    }

    private LongTaskStatus.Outcome awaitOutcome() {
        TestMember.await("the end of the start", () -> !isRunning());
        LongTaskStatus.Outcome outcome = a.postgres.task().orElseThrow().outcome().orElseThrow();
        a.postgres.acknowledge();
        return outcome;
    }

    private byte[] controlFile() throws Exception {
        return Files.readAllBytes(a.config.dataDir().resolve("global/pg_control"));
    }

    /** The log of an idle primary may end with the switch to a new segment; what is replayed then ends before what pg_rewind asks for. */
    @Test
    void aRewoundMemberServesReadersWhileItsSourceIsIdle() throws Exception {
        pair();
        diverge();
        b.sql("CHECKPOINT");
        long writer = Long.parseLong(b.ask("SELECT pid FROM pg_stat_activity WHERE backend_type = 'background writer'"));
        TestMember.signal("STOP", writer); // it would write something within 15 s
        try {
            b.ask("SELECT pg_switch_wal()");
            a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
            TestMember.await("served", () -> "9".equals(a.quietly("SELECT max(i) FROM t")));
        } finally {
            TestMember.signal("CONT", writer);
        }
    }

    @Test
    void aPrimaryIsRewoundWhereReplicasHaveAnArchive() throws Exception {
        Map<String, Object> archive = Map.of("postgresql", Map.of("recovery_conf", Map.of("restore_command", "cp /nowhere/%f %p")));
        assertTrue(a.postgres.applySettings(archive) && b.postgres.applySettings(archive));
        pair();
        diverge();
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        a.awaitStreamingFrom(b);
        assertFalse(Files.exists(a.config.dataDir().resolveSibling("data.aside-1")), "nothing had to be cloned");
    }

    /** PostgreSQL would take the end of the old log for a part of the timeline that the archive has by then, and wait for ever. */
    @Test
    void aKilledPrimaryThatServedReadersFirstIsRewoundThoughTheArchiveHasTheNextTimeline() throws Exception {
        Path archive = Files.createDirectory(directory.resolve("archive"));
        TestMember.giveToPostgres(archive);
        Map<String, Object> archived = Map.of("postgresql", Map.of("recovery_conf", Map.of("restore_command", "cp " + archive + "/%f %p"),
                "parameters", Map.of("archive_mode", "on", "archive_command", "cp %p " + archive + "/%f")));
        assertTrue(a.postgres.applySettings(archived) && b.postgres.applySettings(archived));
        pair();
        diverge();
        TestMember.await("archived", () -> Files.exists(archive.resolve("00000002.history")));
        a.mustRun(new Operation.StartReplica(Optional.empty(), START));
        a.mustRun(new Operation.Follow(Optional.of(b.asUpstream())));
        a.awaitStreamingFrom(b);
        TestMember.await("replayed", () -> "9".equals(a.quietly("SELECT max(i) FROM t")));
        assertEquals("0", a.ask("SELECT count(*) FROM t WHERE i = 7"), "what nobody else had is gone");
    }

    /** A process id that is used again, or a zombie where nobody reaps, counts as the server that it was. */
    @Test
    void theProcessIdOfAKilledPrimaryMayBelongToAnother() throws Exception {
        pair();
        diverge();
        List<String> words = new ArrayList<>(TestMember.prefix().words());
        words.addAll(List.of("sleep", "600"));
        Process other = new ProcessBuilder(words).start();
        try {
            Path file = a.config.dataDir().resolve("postmaster.pid");
            List<String> lines = new ArrayList<>(Files.readAllLines(file));
            lines.set(0, Long.toString(other.pid()));
            Files.write(file, lines);
            a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
            a.awaitStreamingFrom(b);
            assertFalse(Files.exists(a.config.dataDir().resolveSibling("data.aside-1")), "nothing had to be cloned");
        } finally {
            other.destroyForcibly();
        }
    }

    @Test
    void aKilledPrimaryWithoutRecordsOfItsOwnRejoinsAsItIs() throws Exception {
        pair();
        a.sql("INSERT INTO t VALUES (3)");
        String end = a.ask("SELECT pg_current_wal_flush_lsn()");
        TestMember.await("replayed", () -> "t".equals(b.quietly("SELECT pg_last_wal_replay_lsn() >= '" + end + "'")));
        assertTrue(a.postgres.fence(Duration.ofSeconds(5)));
        b.mustRun(new Operation.Promote());
        long t = System.nanoTime();
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        a.awaitStreamingFrom(b);
        say("killed primary without records of its own until streaming", t);
        assertFalse(Files.exists(a.config.dataDir().resolve("backup_label.old")), "pg_rewind leaves this file");
    }

    @Test
    void withoutRewindTheDivergedDataIsMovedAsideAndClonedAnew() throws Exception {
        a.close();
        a = TestMember.of("c", directory, false, Optional.empty());
        pair();
        diverge();
        long t = System.nanoTime();
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        a.awaitStreamingFrom(b);
        say("diverged primary cloned anew until streaming", t);
        TestMember.await("replayed", () -> "9".equals(a.quietly("SELECT max(i) FROM t")));
        assertTrue(Files.exists(a.config.dataDir().resolveSibling("data.aside-1/global/pg_control")));
        a.mustRun(new Operation.Reinitialize(b.asUpstream(), true));
        a.awaitStreamingFrom(b);
        assertFalse(Files.exists(a.config.dataDir().resolveSibling("data.aside-1")), "one old directory is kept, the newest");
        assertTrue(Files.exists(a.config.dataDir().resolveSibling("data.aside-2/global/pg_control")));
    }

    @Test
    void onADiskForOneCopyTheOldDataGoesFirstWhereAnOperatorWantsItReplaced() throws Exception {
        List<String> mount = List.of("mount", "-t", "tmpfs", "-o", "mode=755,size=200m,uid=" + Files.getAttribute(b.home, "unix:uid"), "tmpfs", b.home.toString());
        assumeTrue(run(mount) == 0, "only root can mount a small disk");
        try {
            a.mustRun(new Operation.Bootstrap());
            a.sql("CREATE TABLE t AS SELECT repeat('x', 7000) FROM generate_series(1, 10000)");
            a.sql("ALTER TABLE t ALTER COLUMN repeat SET STORAGE EXTERNAL; INSERT INTO t SELECT repeat('x', 7000) FROM generate_series(1, 10000)");
            b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            b.awaitStreamingFrom(a);
            String refused = b.run(new Operation.Reinitialize(a.asUpstream(), true), () -> true).message();
            assertTrue(refused.startsWith("this member cannot be reinitialized: a base backup next to the current data needs "), refused);
            assertTrue(b.look().isRunningReplica(), "nothing was given up for it");
            b.mustRun(new Operation.Reinitialize(a.asUpstream(), true, false, true));
            b.awaitStreamingFrom(a);
            assertEquals("20000", b.ask("SELECT count(*) FROM t"));
            assertFalse(Files.exists(b.config.dataDir().resolveSibling("data.aside-1")));
        } finally {
            b.close();
            assertEquals(0, run(List.of("umount", b.home.toString())));
            b = TestMember.of("c", directory);
        }
    }

    private static int run(List<String> command) throws Exception {
        return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor();
    }

    /** The login of its own that every member here has for this is no superuser. */
    @Test
    void whatOnlyASuperuserMaySetIsNoObstacleForARewind() throws Exception {
        a.close();
        b.close();
        Map<String, String> settings = Map.of("shared_preload_libraries", "pg_stat_statements,auto_explain,pg_prewarm,passwordcheck",
                "pg_stat_statements.track", "all", "pg_stat_statements.track_utility", "on", "session_preload_libraries", "auto_explain",
                "auto_explain.log_min_duration", "0", "log_statement", "all", "log_min_duration_statement", "0", "track_functions", "all",
                "log_replication_commands", "on", "temp_file_limit", "1GB");
        a = TestMember.with("c", directory, c -> with(c, settings), c -> c);
        b = TestMember.with("d", directory, c -> with(c, settings), c -> c);
        pair();
        diverge();
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        a.awaitStreamingFrom(b);
        assertFalse(Files.exists(a.config.dataDir().resolveSibling("data.aside-1")), "nothing had to be cloned");
        assertTrue(Files.exists(a.config.dataDir().resolve("backup_label.old")), "pg_rewind leaves this file");
    }

    private static PostgresqlConfig with(PostgresqlConfig c, Map<String, String> more) {
        Map<String, String> parameters = new TreeMap<>(c.parameters());
        parameters.putAll(more);
        return new PostgresqlConfig(c.listenAddresses(), c.listenPort(), c.connectAddress(), c.dataDir(), c.pgpass(), c.authentication(),
                parameters, c.pgHba(), c.tools());
    }

    @Test
    void dataOfACutOffRewindIsNeverStartedButClonedAnew() throws Exception {
        pair();
        a.mustRun(new Operation.Stop(StopMode.FAST, true, START));
        b.mustRun(new Operation.Promote());
        new DataDirectory(a.config.dataDir()).marks().markRewind();
        assertFalse(a.run(new Operation.StartPrimary(START), () -> true).success());
        assertEquals(PostgresRole.REPLICA, a.look().role());
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        a.awaitStreamingFrom(b);
        assertTrue(Files.exists(a.config.dataDir().resolveSibling("data.aside-1")));
    }

    @Test
    void dataOfAnotherClusterIsRefused() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        b.mustRun(new Operation.Bootstrap());
        b.mustRun(new Operation.Stop(StopMode.FAST, false, START));
        var outcome = b.run(new Operation.StartReplica(Optional.of(a.asUpstream()), START), () -> true);
        assertFalse(outcome.success());
        assertTrue(outcome.message().contains("the data of another cluster"), outcome.message());
        assertFalse(b.look().alive());
    }

    @Test
    void aRunningReplicaThatWentAstrayIsBroughtBack() throws Exception {
        pair();
        TestMember c = TestMember.of("c", directory);
        try (c) {
            c.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            c.awaitStreamingFrom(a);
            diverge(c); // c gets the commit that b does not have
            assertEquals("1", c.ask("SELECT count(*) FROM t WHERE i = 7"));
            long t = System.nanoTime();
            c.mustRun(new Operation.Follow(Optional.of(b.asUpstream())));
            c.awaitStreamingFrom(b);
            say("replica that went astray until streaming", t);
            assertEquals("0", c.ask("SELECT count(*) FROM t WHERE i = 7"));
            assertFalse(Files.exists(c.config.dataDir().resolveSibling("data.aside-1")), "nothing had to be cloned");
        }
    }

    @Test
    void aStoppedPrimaryStartsBeforeItsSuccessorIsPromotedAndIsRewoundAfterwards() throws Exception {
        pair();
        b.mustRun(new Operation.Follow(Optional.empty()));
        TestMember.await("no receiver", () -> b.look().receiver().isEmpty());
        a.sql("INSERT INTO t VALUES (7)");
        a.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, START));
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        TestMember.await("it has its own commit", () -> "7".equals(a.quietly("SELECT max(i) FROM t")));
        assertEquals("t", a.ask("SELECT pg_is_in_recovery()"));
        b.mustRun(new Operation.Promote());
        b.sql("INSERT INTO t VALUES (9)");
        a.mustRun(new Operation.Follow(Optional.of(b.asUpstream())));
        a.awaitStreamingFrom(b);
        TestMember.await("replayed", () -> "9".equals(a.quietly("SELECT max(i) FROM t")));
        assertEquals("0", a.ask("SELECT count(*) FROM t WHERE i = 7"));
        assertFalse(Files.exists(a.config.dataDir().resolveSibling("data.aside-1")), "nothing had to be cloned");
    }

    /** Leaves a commit on {@code a} that {@code b}, promoted meanwhile, does not have; {@code a} is killed. */
    private void diverge(TestMember... witnesses) throws Exception {
        b.mustRun(new Operation.Follow(Optional.empty()));
        TestMember.await("no receiver", () -> b.look().receiver().isEmpty());
        a.sql("INSERT INTO t VALUES (7)");
        for (TestMember witness : witnesses) {
            TestMember.await("replayed", () -> "7".equals(witness.quietly("SELECT max(i) FROM t")));
        }
        b.mustRun(new Operation.Promote());
        b.sql("INSERT INTO t VALUES (9)");
        assertTrue(a.postgres.fence(Duration.ofSeconds(5)));
        assertTrue(b.postgres.changeSlots(List.of(new io.matriarch.ha.SlotStep.CreatePhysical(SlotName.of(new MemberName(a.name))))));
    }
}
