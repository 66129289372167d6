package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Revision;
import io.matriarch.doctor.ServerFacts;
import io.matriarch.ha.Closed;
import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.Operation;
import io.matriarch.ha.PostgresStatus;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Standbys of real PostgreSQL that accept no connections, and the end of the WAL as read from disk. */
class ClosedStandbyIT extends TwoMembers {

    @Test
    void aConsistentStandbyIsMeasuredAndPromotedAndTheOtherIsRewound() throws Exception {
        pair();
        Lsn received;
        try (Connection batch = a.connect(); Statement statement = batch.createStatement()) {
            batch.setAutoCommit(false);
            statement.execute("DO $$ BEGIN FOR k IN 1..100 LOOP BEGIN INSERT INTO t VALUES (k); EXCEPTION WHEN others THEN NULL; END; END LOOP; END $$");
            a.sql("CHECKPOINT");
            a.sql("INSERT INTO t VALUES (0)");
            received = awaitReplay();
            b.sql("CHECKPOINT");
            TestMember.signal("KILL", Long.parseLong(b.ask("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'")));
            b.awaitStatus("closed after a crash, and streaming", status -> status.closed() == Closed.CONSISTENT && status.receiver().isPresent());
            assertEquals(Optional.of("127.0.0.1:" + a.config.listenPort()), b.look().following());
            assertTrue(b.postgres.setStandbyNames("a"));
            assertTrue(b.postgres.fence(START));
            a.sql("INSERT INTO t VALUES (-1)");
            assertTrue(a.postgres.fence(START));
        }
        startClosed(a);
        startClosed(b);
        PostgresStatus closed = b.look();
        assertEquals(Closed.CONSISTENT, closed.closed());
        assertFalse(closed.connectable());
        assertTrue(closed.position().compareTo(received) >= 0);
        assertTrue(a.look().position().compareTo(closed.position()) > 0, "the former primary has more WAL");
        assertTrue(b.postgres.setStandbyNames(""));
        assertEquals(closed.position(), b.postgres.cut(new Revision(7), START).orElseThrow().position());

        b.mustRun(new Operation.Promote());
        b.awaitStatus("open", PostgresStatus::isRunningPrimary); // the postmaster admits clients only after the startup process has exited
        assertEquals("0", b.ask("SELECT string_agg(i::text, ',') FROM t"));
        a.mustRun(new Operation.Follow(Optional.of(b.asUpstream())));
        a.awaitStreamingFrom(b);
        a.awaitStatus("open", PostgresStatus::isRunningReplica);
        assertEquals("0", a.ask("SELECT string_agg(i::text, ',') FROM t"));
    }

    @Test
    void aStandbyThatLacksWalReportsNoPositionAndVotesOnlyWithWhatItHas() throws Exception {
        pair();
        a.sql("INSERT INTO t SELECT generate_series(1, 2000)");
        Lsn kept = awaitReplay();
        a.sql("INSERT INTO t SELECT generate_series(1, 2000)");
        awaitReplay();
        b.mustRun(new Operation.Stop(Operation.StopMode.FAST, false, START));
        eraseWal(b, kept);

        startClosed(b);
        assertEquals(Closed.INCONSISTENT, b.look().closed());
        assertEquals(Lsn.ZERO, b.look().position());
        String segment = a.ask("SELECT pg_walfile_name('" + kept + "')");
        TestMember.await("the facts tell how far the recovery is",
                () -> segment.equals(b.postgres.facts().server().settings().get(ServerFacts.RECOVERING_SEGMENT)));
        long before = b.postmasterPid();
        assertTrue(b.postgres.begin(new Operation.Restart(Duration.ofMinutes(10), Optional.empty()), TestMember.now(), () -> true));
        b.awaitStatus("closed after a restart", status -> status.closed() != Closed.NO && ProcessTable.look(before).isEmpty());
        b.postgres.cancel(START);
        assertEquals(Optional.of(new LongTaskStatus.Outcome(true, Operation.Restart.STILL_STARTING, LongTaskStatus.Outcome.Kind.STILL_STARTING)),
                b.postgres.task().orElseThrow().outcome());
        b.postgres.acknowledge();
        assertEquals(kept, b.postgres.cut(new Revision(7), START).orElseThrow().position());

        b.mustRun(new Operation.Follow(Optional.of(a.asUpstream())));
        TestMember.await("all rows", () -> "4000".equals(b.quietly("SELECT count(*) FROM t")));
    }

    @Test
    void theEndOfTheWalOfAStoppedPrimaryCoversEveryFlushPosition() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        for (String last : new String[] {"SELECT pg_logical_emit_message(true, 'x', 'y')", "SELECT pg_switch_wal()"}) {
            a.sql("SELECT pg_logical_emit_message(true, 'x', repeat('y', 20000000))");
            a.sql(last);
            Lsn flushed = a.look().flushed();
            assertTrue(a.postgres.fence(START));
            assertTrue(a.look().walEnd().compareTo(flushed) >= 0, last);
            a.mustRun(new Operation.StartPrimary(START));
        }
        a.sql("SELECT pg_logical_emit_message(true, 'x', repeat('y', 100000))");
        Lsn insideRecord = new Lsn((a.look().flushed().value() - 50_000) / 8192 * 8192);
        assertTrue(a.postgres.fence(START));
        eraseWal(a, insideRecord);
        assertEquals(insideRecord, a.look().walEnd(), "an incomplete record");

        a.mustRun(new Operation.StartPrimary(START));
        Lsn flushed = a.look().flushed();
        assertTrue(a.postgres.fence(START));
        assertTrue(a.look().walEnd().compareTo(flushed) >= 0, "after the incomplete record was overwritten");
    }

    /** Starts a standby without a source, and cancels the wait for connections as the rules do. */
    private static void startClosed(TestMember member) {
        assertTrue(member.postgres.begin(new Operation.StartReplica(Optional.empty(), Duration.ofMinutes(10)), TestMember.now(), () -> true));
        member.awaitStatus("closed", status -> status.closed() != Closed.NO);
        member.postgres.cancel(START);
        member.postgres.acknowledge();
    }

    private Lsn awaitReplay() {
        Lsn flushed = a.look().flushed();
        return b.awaitStatus("replay", status -> status.replayed().compareTo(flushed) >= 0).replayed();
    }

    /** Overwrites the segment of a stopped server with zeros from a position on. */
    private static void eraseWal(TestMember member, Lsn from) throws Exception {
        WalSegments segments = new WalSegments(member.config.dataDir(), 16 << 20);
        int offset = (int) (from.value() % segments.bytes());
        try (FileChannel file = FileChannel.open(segments.wal().resolve(segments.nameAt(member.look().timeline(), from)), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(segments.bytes() - offset), offset);
        }
    }
}
