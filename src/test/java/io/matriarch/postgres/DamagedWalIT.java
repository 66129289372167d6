package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.ha.LongTaskStatus.Outcome;
import io.matriarch.ha.Operation;
import io.matriarch.ha.PostgresStatus;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A replica must get the WAL that its source has, and recover if it has got other bytes. */
class DamagedWalIT extends ArchivingMembers {

    private static final int SEGMENT = 16 << 20;
    private static final Map<String, Object> QUORUM = Map.of("synchronous_mode", "quorum");

    @Test
    void aCascadingReplicaGetsTheWalThatAPromotionHasRestored() throws Exception {
        pair();
        try (TestMember c = TestMember.of("c", directory)) {
            c.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            follow(c, b);
            c.awaitStreamingFrom(b);
            a.sql("INSERT INTO t VALUES (1)");
            awaitRow(c, 1);
            disconnect(b);
            archiveRow(a, 2);

            // The WAL sender has the half-filled segment open, and next runs when the promotion is over.
            long sender = Long.parseLong(b.ask("SELECT pid FROM pg_stat_replication WHERE application_name = 'c'"));
            TestMember.signal("STOP", sender);
            try {
                configure(Map.of("standby_cluster", Map.of("restore_command", restoreCommand())), b);
                b.mustRun(new Operation.Promote());
            } finally {
                TestMember.signal("CONT", sender);
            }

            b.sql("INSERT INTO t VALUES (3)");
            awaitRow(c, 2);
            awaitRow(c, 3);
        }
    }

    @Test
    void aReplicaWithDamagedWalFetchesItAgainAfterThePause() throws Exception {
        stopAtDamagedWal();
        long postmaster = b.postmasterPid();
        configure(Map.of("pause", true), b);
        follow(b, a);
        assertEquals(postmaster, b.postmasterPid());

        configure(Map.of(), b);
        follow(b, a);
        awaitRow(b, 1);
    }

    @Test
    void aSynchronousModeDoesNotPromoteAtDamagedWal() throws Exception {
        stopAtDamagedWal();
        configure(QUORUM, b);
        assertPromotionIsRefused();
    }

    @Test
    void aPausedReplayDoesNotHideTheDamage() throws Exception {
        stopAtDamagedWal();
        stop(a);
        b.sql("SELECT pg_wal_replay_pause()");
        configure(QUORUM, b);
        assertPromotionIsRefused();
    }

    @Test
    void damageAnywhereInTheBacklogPreventsThePromotion() throws Exception {
        pair();
        b.sql("SELECT pg_wal_replay_pause()");
        a.sql("INSERT INTO t SELECT generate_series(1000, 20000)");
        a.sql("SELECT pg_switch_wal()");
        long longRecord = emit(100);
        long afterLongRecord = emit(SEGMENT);
        long lastLongRecord = emit(SEGMENT);
        emit(30000);
        receive(b, "INSERT INTO t VALUES (1)");
        stop(a);
        configure(QUORUM, b);

        long header = afterLongRecord / SEGMENT * SEGMENT;
        long flags = header + 3;
        long address = header + 8;
        long segmentSize = header + 32;
        long length = lastLongRecord + 2; // the record then seems to reach beyond the received WAL
        long lastRecord = Lsn.parse(b.ask("SELECT pg_last_wal_receive_lsn()")).value() - 8;
        for (long position : List.of(longRecord + 100, flags, address, segmentSize, length, lastRecord)) {
            invert(b, position);
            assertPromotionIsRefused();
            invert(b, position);
        }
        b.mustRun(new Operation.Promote());
        assertTrue(hasRow(b, 1));
    }

    @Test
    void afterAForkTheNewTimelineDecides() throws Exception {
        pair();
        try (TestMember c = TestMember.of("c", directory)) {
            c.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            c.awaitStreamingFrom(a);
            stop(a);
            b.mustRun(new Operation.Promote());
            follow(c, b);
            b.sql("INSERT INTO t VALUES (1)");
            awaitRow(c, 1);
            c.sql("SELECT pg_wal_replay_pause()");
            b.sql("SELECT pg_logical_emit_message(false, 'test', repeat('x', " + SEGMENT + "))");
            b.sql("INSERT INTO t VALUES (2)");
            stop(b);

            configure(QUORUM, c);
            long lastRecord = Lsn.parse(c.ask("SELECT pg_last_wal_receive_lsn()")).value() - 16;
            invert(c, lastRecord);
            assertPromotionIsRefused(c);
            invert(c, lastRecord);
            c.mustRun(new Operation.Promote());
            assertTrue(hasRow(c, 2));
        }
    }

    @Test
    void theDamageIsNotForgottenWhileTheSourceIsDown() throws Exception {
        stopAtDamagedWal();
        stop(a);
        follow(b, a);
        configure(QUORUM, b);
        assertPromotionIsRefused();
    }

    @Test
    void theRestartWaitsUntilAStandbySourceHasReplayedTheRecord() throws Exception {
        pair();
        try (TestMember c = TestMember.of("c", directory)) {
            c.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            c.awaitStreamingFrom(a);
            c.sql("SELECT pg_wal_replay_pause()");
            damageWal();
            configure(Map.of("standby_cluster", Map.of("host", a.asUpstream().host(),
                    "port", a.asUpstream().port())), b);
            long postmaster = b.postmasterPid();

            // Until the source has replayed the record, its copy may have the same damage.
            receive(c, "INSERT INTO t VALUES (2)");
            assertEquals(Outcome.Kind.ORDINARY, follow(b, c));
            assertEquals(postmaster, b.postmasterPid());

            c.sql("SELECT pg_wal_replay_resume()");
            awaitRow(c, 2);
            follow(b, c);
            awaitRow(b, 1);
        }
    }

    @Test
    void aQueryThatHangsDoesNotHideTheDamage() throws Throwable {
        stopAtDamagedWal();
        configure(QUORUM, b);
        withFrozenHeartbeat(this::assertPromotionIsRefused);
    }

    @Test
    void aQueryThatHangsDoesNotPreventThePromotionOfAnIntactReplica() throws Throwable {
        pair();
        b.sql("SELECT pg_wal_replay_pause()");
        receive(b, "INSERT INTO t VALUES (1)");
        configure(QUORUM, b);
        withFrozenHeartbeat(() -> b.mustRun(new Operation.Promote()));
        assertTrue(hasRow(b, 1));
    }

    @Test
    void aRecordThatWasReceivedInPartIsNotDamaged() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        String message = "SELECT pg_logical_emit_message(false, 'test', repeat('x', 30000))";
        a.sql("SELECT pg_switch_wal()");
        String[] ends = a.ask("SELECT concat_ws(' ', (" + message + "), (" + message + "))").split(" ", -1);
        stop(a);
        Lsn start = Lsn.parse(ends[0]);
        Lsn end = Lsn.parse(ends[1]);
        WalSegments segments = new WalSegments(a.config.dataDir(), SEGMENT);
        for (long received = end.value() - 100; received > start.value(); received = (received - 1) / 4096 * 4096) {
            erase(a, received, (int) (end.value() - received));
            assertEquals(Optional.empty(), DamagedWal.between(segments, start, new Lsn(received), () -> true));
            assertEquals(Optional.of(start), DamagedWal.between(segments, start, end, () -> true));
        }
    }

    @Test
    void aDamagedHeaderAfterASwitchIsFound() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        a.sql("SELECT pg_create_physical_replication_slot('keeps_wal', true)");
        a.sql("SELECT pg_switch_wal()");
        Lsn start = new Lsn(emit(100) / SEGMENT * SEGMENT);
        Lsn end = new Lsn(emit(SEGMENT));
        stop(a);
        WalSegments segments = new WalSegments(a.config.dataDir(), SEGMENT);
        assertEquals(Optional.empty(), DamagedWal.between(segments, start, end, () -> true));

        erase(a, start.value(), 32);
        assertEquals(Optional.of(start), DamagedWal.between(segments, start, end, () -> false));
    }

    @Test
    void aDelayedReplicaThatDoesNotStreamIsNotRestarted() throws Exception {
        configure(Map.of("postgresql", Map.of("recovery_conf", Map.of("recovery_min_apply_delay", "1h"))), b);
        pair();
        receive(b, "INSERT INTO t VALUES (1)");
        TestMember.signal("TERM", Long.parseLong(b.ask("SELECT pid FROM pg_stat_wal_receiver")));
        b.awaitStatus("no receiver", status -> status.receiver().isEmpty());
        long postmaster = b.postmasterPid();
        follow(b, a);
        assertEquals(postmaster, b.postmasterPid());
    }

    private void assertPromotionIsRefused() throws SQLException {
        assertPromotionIsRefused(b);
    }

    private static void assertPromotionIsRefused(TestMember replica) throws SQLException {
        String outcome = replica.run(new Operation.Promote(), () -> true).message();
        assertTrue(outcome.contains("is damaged"), outcome);
        assertEquals("t", replica.ask("SELECT pg_is_in_recovery()"));
    }

    private void withFrozenHeartbeat(Executable test) throws Throwable {
        b.awaitStatus("an answer, as before an election", PostgresStatus::isRunningReplica);
        long backend = Long.parseLong(b.ask("SELECT pid FROM pg_stat_activity"
                + " WHERE application_name = 'Patroni heartbeat' ORDER BY backend_start DESC"));
        TestMember.signal("STOP", backend);
        try {
            test.execute();
        } finally {
            TestMember.signal("CONT", backend);
        }
    }

    private void stopAtDamagedWal() throws Exception {
        pair();
        damageWal();
    }

    private void damageWal() throws Exception {
        b.sql("SELECT pg_wal_replay_pause()");
        receive(b, "INSERT INTO t SELECT generate_series(1000, 20000)"); // more than the replay reads ahead
        Lsn damage = Lsn.parse(a.ask("SELECT pg_current_wal_lsn()"));
        receive(b, "INSERT INTO t VALUES (1)");
        erase(b, damage.value(), 32);
        b.sql("SELECT pg_wal_replay_resume()");
        b.awaitStatus("the receiver is ended", status -> status.receiver().isEmpty());
        assertFalse(hasRow(b, 1));
    }

    /** Writes a record, and returns its end. */
    private long emit(int bytes) throws SQLException {
        return Lsn.parse(a.ask("SELECT pg_logical_emit_message(false, 'test', repeat('x', " + bytes + "))")).value();
    }

    private static void erase(TestMember member, long position, int length) throws IOException {
        try (RandomAccessFile segment = openAt(member, position)) {
            segment.write(new byte[length]);
        }
    }

    private static void invert(TestMember member, long position) throws IOException {
        try (RandomAccessFile segment = openAt(member, position)) {
            int value = segment.read();
            segment.seek(position % SEGMENT);
            segment.write(~value);
        }
    }

    private static RandomAccessFile openAt(TestMember member, long position) throws IOException {
        WalSegments segments = new WalSegments(member.config.dataDir(), SEGMENT);
        String name = segments.nameAt(segments.newestTimeline(new Timeline(1)), new Lsn(position));
        RandomAccessFile segment = new RandomAccessFile(wal(member, name).toFile(), "rw");
        segment.seek(position % SEGMENT);
        return segment;
    }

    private void receive(TestMember replica, String statement) throws SQLException {
        a.sql(statement);
        String hasAll = "SELECT pg_last_wal_receive_lsn() >= '" + a.ask("SELECT pg_current_wal_lsn()") + "'";
        TestMember.await("the WAL on " + replica.name, () -> "t".equals(replica.quietly(hasAll)));
    }
}
