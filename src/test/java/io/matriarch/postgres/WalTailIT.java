package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import io.matriarch.ha.CrashedWal;
import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A standby gets the WAL that it lacks from a crashed primary, and nothing else. */
class WalTailIT extends TwoMembers {

    private static final Revision EPOCH = new Revision(7);
    private static final int SEGMENT = 16 << 20;

    private void send(CrashedWal wal) {
        a.mustRun(new Operation.SendWalTail(b.asUpstream(), EPOCH, new Timeline(1), wal.end()));
        assertTrue(b.look().handover().tailReceived());
    }

    /** Inverts one byte of the primary's WAL. */
    private void flip(long position) throws IOException {
        WalSegments segments = new WalSegments(a.config.dataDir(), SEGMENT);
        try (FileChannel file = FileChannel.open(segments.wal().resolve(segments.nameAt(new Timeline(1), new Lsn(position))),
                StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer old = ByteBuffer.allocate(1);
            file.read(old, position % SEGMENT);
            file.write(ByteBuffer.wrap(new byte[] {(byte) ~old.get(0)}), position % SEGMENT);
        }
    }

    @Test
    void aTailAcrossSegmentsIsReplayedUnlessItIsCorruptOrOfAnotherLock() throws Exception {
        pair();
        b.mustRun(new Operation.Follow(Optional.empty()));
        b.awaitStatus("no receiver", status -> status.receiver().isEmpty());
        a.sql("INSERT INTO t SELECT generate_series(1, 10000)");
        Lsn inFirstSegment = Lsn.parse(a.ask("SELECT pg_switch_wal()"));
        a.sql("INSERT INTO t SELECT generate_series(1, 10000)");
        assertEquals(Optional.empty(), a.look().handover().crash());
        assertTrue(a.postgres.fence(START));
        CrashedWal wal = a.look().handover().crash().orElseThrow();
        assertEquals(List.of(), wal.logicalSlots());

        flip(inFirstSegment.value() - 1000);
        LongTaskStatus.Outcome corrupt = a.run(new Operation.SendWalTail(b.asUpstream(), EPOCH, new Timeline(1), wal.end()), () -> true);
        assertTrue(!corrupt.success() && corrupt.message().contains("missing or invalid"), corrupt.message());
        flip(inFirstSegment.value() - 1000);

        send(wal);
        assertFalse(b.run(new Operation.AppendWalTail(new Revision(8)), () -> true).success());
        assertFalse(b.look().handover().tailReceived());
        assertEquals("0", b.ask("SELECT count(*) FROM t"));

        send(wal);
        b.mustRun(new Operation.AppendWalTail(EPOCH));
        b.awaitStatus("replayed to the end", status -> status.replayed().equals(wal.end()));
        b.mustRun(new Operation.Promote());
        assertEquals("20000", b.ask("SELECT count(*) FROM t"));
    }

    @Test
    void theLogicalSlotsAndTheWalToRecoverAreReadFromDisk() throws Exception {
        assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters", Map.of("wal_level", "logical")))));
        a.mustRun(new Operation.Bootstrap());
        a.sql("SELECT pg_create_logical_replication_slot('cdc', 'pgoutput'), pg_create_physical_replication_slot('standby')");
        Lsn redo = Lsn.parse(a.ask("SELECT redo_lsn FROM pg_control_checkpoint()"));
        assertEquals(Optional.empty(), a.look().handover().crash());
        assertTrue(a.postgres.fence(START));
        CrashedWal wal = a.look().handover().crash().orElseThrow();
        assertEquals(new CrashedWal(wal.end(), wal.end().value() - redo.value(), List.of("cdc"), ""), wal);
    }
}
