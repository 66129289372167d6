package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Closed;
import io.matriarch.ha.LongTaskStatus.Outcome;
import io.matriarch.ha.Operation;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/**
 * Rewinds to a checkpoint that began several segments before its record, as those of a busy server do. The new primary
 * has recycled the segment in which it began, and there is no archive.
 */
class CommonWalIT extends TwoMembers {

    private static final String REDO_SEGMENT = "SELECT redo_wal_file FROM pg_control_checkpoint()";
    private static final String SPANS_SEGMENTS =
            "SELECT redo_wal_file < pg_walfile_name(checkpoint_lsn) FROM pg_control_checkpoint()";

    private void switchSegment(TestMember primary) throws SQLException {
        primary.sql("INSERT INTO t VALUES (1)");
        primary.sql("SELECT pg_switch_wal()");
    }

    private void checkpointWhileWriting() throws Exception {
        a.sql("INSERT INTO t SELECT 1 FROM generate_series(1, 20000)");
        FutureTask<String> checkpoint = new FutureTask<>(() -> a.ask("SELECT pg_backup_start('spread', false)"));
        new Thread(checkpoint).start();
        for (int i = 0; i < 4 && !checkpoint.isDone(); i++) {
            Thread.sleep(300); // spreads the segments over the checkpoint; the caller checks the result
            switchSegment(a);
        }
        checkpoint.get();
    }

    /** Promotes {@code b} while {@code a} goes on, and returns the segment that only {@code a} still has. */
    private String diverge() throws Exception {
        assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters",
                Map.of("checkpoint_completion_target", "0.01", "wal_keep_size", "1GB")))));
        assertTrue(b.postgres.applySettings(Map.of("postgresql", Map.of("parameters",
                Map.of("wal_keep_size", "16MB")))));
        pair();
        do {
            checkpointWhileWriting();
        } while (!"t".equals(a.ask(SPANS_SEGMENTS)));
        String redo = a.ask(REDO_SEGMENT);
        switchSegment(a);
        switchSegment(a);
        a.sql("INSERT INTO t VALUES (5)");
        ArchivingMembers.awaitRow(b, 5);
        ArchivingMembers.disconnect(b);
        a.sql("INSERT INTO t VALUES (7)");
        b.mustRun(new Operation.Promote());
        b.sql("INSERT INTO t VALUES (9)");
        b.sql("CHECKPOINT");
        assertFalse(Files.exists(ArchivingMembers.wal(b, redo)));
        return redo;
    }

    @Test
    void aRewindKeepsTheWalFromWhichRecoveryBegins() throws Exception {
        String redo = diverge();
        assertTrue(a.postgres.fence(Duration.ofSeconds(5)));
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        ArchivingMembers.awaitRow(a, 9);
        assertFalse(ArchivingMembers.hasRow(a, 7));
        assertFalse(Files.exists(a.home.resolve("data.aside-1")), "nothing had to be cloned");
        assertFalse(Files.exists(ArchivingMembers.wal(a, "archive_status/" + redo + ".ready")));
    }

    @Test
    void aRewoundMemberThatLacksThisWalIsLeftBehind() throws Exception {
        String redo = diverge();
        ArchivingMembers.stop(a);
        Files.delete(ArchivingMembers.wal(a, redo));
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), Duration.ofSeconds(5)));
        assertEquals(Closed.INCONSISTENT,
                a.awaitStatus("waits for WAL", status -> status.closed() != Closed.NO).closed());
        assertEquals(Outcome.Kind.WAL_REMOVED, ArchivingMembers.follow(a, b));
    }

    /** It has no position by which the rules could tell that an archive is helping it. */
    @Test
    void anInconsistentMemberIsNotLeftBehindWhileWalArrives() throws Exception {
        String redo = diverge();
        String next = redo.substring(0, 16) + String.format("%08X", Long.parseLong(redo.substring(16), 16) + 1);
        ArchivingMembers.stop(a);
        Files.move(ArchivingMembers.wal(a, redo), a.home.resolve(redo));
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), Duration.ofSeconds(5)));
        Files.delete(ArchivingMembers.wal(a, next));
        a.awaitStatus("waits for WAL", status -> status.closed() == Closed.INCONSISTENT);
        assertEquals(Outcome.Kind.WAL_REMOVED, ArchivingMembers.follow(a, b));

        Files.move(a.home.resolve(redo), ArchivingMembers.wal(a, redo));
        assertEquals(Outcome.Kind.ORDINARY, ArchivingMembers.follow(a, b));
        assertEquals(Outcome.Kind.WAL_REMOVED, ArchivingMembers.follow(a, b));
    }
}
