package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Timeline;
import io.matriarch.ha.ArchiveAdvice;
import io.matriarch.ha.LongTaskStatus.Outcome;
import io.matriarch.ha.Operation;
import io.matriarch.tls.LogLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Replicas and rewinds that need the WAL archive. */
class OpenGateIT extends ArchivingMembers {

    /** Makes the first call take longer than a failover would wait. */
    private void delayFirstFetch() throws Exception {
        beforeEachFetch("if mkdir " + archive + "/slow 2>/dev/null; then sleep 7; fi");
    }

    @Test
    void aReplicaGetsRecycledWalFromTheArchiveAndThenStreams() throws Exception {
        pair();
        stop(b);
        recycle(a);
        delayFirstFetch();
        b.mustRun(new Operation.StartReplica(Optional.of(a.asUpstream()), START));
        assertFalse(b.look().restores());
        assertEquals(Outcome.Kind.WAL_REMOVED, follow(b, a));
        b.awaitStatus("reads", status -> status.replicationState().equals(Optional.of("in archive recovery")));
        follow(b, a); // the rules repeat this, which must not end the slow call
        a.sql("INSERT INTO t VALUES (1)");
        awaitRow(b, 1);
        assertEquals(calls().stream().distinct().toList(), calls());
        b.awaitStatus("the gate is closed", status -> !status.restores());
    }

    /** A source that was restored from the archive has every history file in it, and sends them all. */
    @Test
    void anAbandonedHistoryFileOfTheSourceDoesNotKeepAReplicaFromTheArchive() throws Exception {
        pair();
        stop(b);
        recycle(a);
        stop(a);
        a.mustRun(new Operation.StartReplica(Optional.empty(), START));
        a.mustRun(new Operation.Promote(new Timeline(3)));
        Files.writeString(wal(a, "00000002.history"), "1\t0/1000028\ta trial restore\n");
        a.sql("INSERT INTO t VALUES (1)");
        b.mustRun(new Operation.StartReplica(Optional.of(a.asUpstream()), START));
        TestMember.await("the history files", () -> Files.exists(wal(b, "00000003.history")));

        assertEquals(Outcome.Kind.WAL_REMOVED, follow(b, a));

        awaitRow(b, 1);
    }

    /** The archive has the old timeline's version of the segment with the fork, and not yet the new one's. */
    @Test
    void aReplicaDoesNotReplayAbandonedWalFromTheArchive() throws Exception {
        pair();
        try (TestMember c = TestMember.of("c", directory)) {
            configure(settings(restoreCommand()), c);
            c.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            stop(c);
            for (int row = 1; row <= 4; row++) {
                archiveRow(a, row);
                a.sql("CHECKPOINT");
            }
            a.sql("INSERT INTO t VALUES (5)");
            awaitRow(b, 5);
            b.sql("CHECKPOINT");
            disconnect(b);
            archiveRow(a, 7);
            assertTrue(a.postgres.fence(Duration.ofSeconds(5)));
            b.mustRun(new Operation.Promote());
            b.sql("CHECKPOINT");
            b.sql("INSERT INTO t VALUES (9)");

            c.mustRun(new Operation.StartReplica(Optional.empty(), START));
            assertEquals(Outcome.Kind.WAL_REMOVED, follow(c, b));
            assertTrue(Files.exists(wal(c, "00000002.history")));
            TestMember.await("one of the two timelines", () -> hasRow(c, 7) || hasRow(c, 9));
            assertFalse(hasRow(c, 7));
        }
    }

    @Test
    void aCopyWithoutWalWaitsForASlowArchive() throws Exception {
        pair();
        stop(b);
        Path data = b.config.dataDir();
        TestMember.removeTree(data);
        ServerSettings settings = new ServerSettings(b.config, "test", b.asUpstream().name(), Map.of());
        UpstreamServer source = new UpstreamServer(a.asUpstream(), settings, new PgPass(b.home.resolve("pgpass")));
        Programs programs = new Programs(PostgresBinaries.find(b.config.tools().binDir(), b.config.tools().binNames()),
                TestMember.prefix());
        Programs.Result copy = programs.run("pg_basebackup", List.of("-D", data.toString(), "--wal-method=none",
                "--checkpoint=fast", "-d", source.backupConninfo()), source.environment(), START);
        assertTrue(copy.ok(), copy.complaint());
        recycle(a);
        delayFirstFetch();
        b.mustRun(new Operation.StartReplica(Optional.of(a.asUpstream()), START));
        a.sql("INSERT INTO t VALUES (1)");
        awaitRow(b, 1);
    }

    @Test
    void aMemberThatDoesNotStreamStartsWithoutTheArchiveAndFollowsTheStore() throws Exception {
        pair();
        try (TestMember c = TestMember.of("c", directory)) {
            configure(settings(restoreCommand()), c);
            c.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            stop(c);
            archiveRow(a, 1);
            a.sql("INSERT INTO t VALUES (2)");
            awaitRow(b, 2);
            disconnect(b);
            archiveRow(a, 7);
            b.mustRun(new Operation.Promote());
            b.look();
            c.postgres.advise(
                    new ArchiveAdvice(true, false, false, new Timeline(2), b.postgres.timelineHistory().get()));

            beforeEachFetch("until [ -e " + archive + "/back ]; do sleep 0.1; done");
            c.mustRun(new Operation.StartReplica(Optional.empty(), START));
            assertEquals(Optional.of("in archive recovery"), c.look().replicationState());
            Files.createFile(archive.resolve("back"));
            awaitRow(c, 1);
            TestMember.await("the history", () -> Files.exists(wal(c, "00000002.history")));
            archiveRow(b, 9);
            c.postgres.nudge();
            TestMember.await("one of the two timelines", () -> hasRow(c, 7) || hasRow(c, 9));
            assertFalse(hasRow(c, 7));
        }
    }

    private Map<String, Object> standbyCluster() {
        return Map.of("standby_cluster", Map.of("restore_command", restoreCommand()));
    }

    @Test
    void thePromotionOfAStandbyClusterReplaysASlowArchiveToItsEnd() throws Exception {
        pair();
        disconnect(b);
        archiveRow(a, 1);
        archiveRow(a, 2);
        delayFirstFetch();
        configure(standbyCluster(), b);
        b.mustRun(new Operation.Promote());
        assertTrue(hasRow(b, 2));
    }

    @Test
    void aMemberOfAStandbyClusterLeavesAHangingArchiveForItsSource() throws Exception {
        pair();
        hang();
        configure(standbyCluster(), b);
        disconnect(b);
        hangingCall();
        follow(b, a);
        a.sql("INSERT INTO t VALUES (1)");
        awaitRow(b, 1);
    }

    /** Leaves {@code a} stopped and diverged, without the WAL that pg_rewind reads. */
    private void divergeAndRecycle() throws Exception {
        pair();
        disconnect(b);
        recycle(a);
        stop(a);
        b.mustRun(new Operation.Promote());
        b.sql("INSERT INTO t VALUES (9)");
    }

    private boolean wasCloned() {
        return Files.exists(a.home.resolve("data.aside-1"));
    }

    @Test
    void aRewindFetchesOnlyMissingSegments() throws Exception {
        divergeAndRecycle();
        List<String> present;
        try (Stream<Path> files = Files.list(wal(a, ""))) {
            present = files.map(file -> file.getFileName().toString()).toList();
        }
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        awaitRow(a, 9);
        assertFalse(wasCloned());
        assertFalse(calls().isEmpty());
        assertTrue(calls().stream().noneMatch(name -> present.contains(name) || name.endsWith(".history")));
    }

    @Test
    void aRewindGivesUpAnArchiveThatHangs() throws Exception {
        divergeAndRecycle();
        hang();
        try (LogLines log = new LogLines(RestoreGate.class.getName())) {
            a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
            log.await("WARN", "pg_rewind goes on without the archive");
        }
        awaitRow(a, 9);
        assertTrue(wasCloned());
    }
}
