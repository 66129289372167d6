package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import io.matriarch.ha.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The end of a killed primary's WAL is found however much WAL follows the last checkpoint. */
class LongWalIT extends TwoMembers {

    private static final int SEGMENT = 16 << 20;

    /** Kills the primary, and finds the end of its WAL. */
    private Optional<Lsn> endOfWal() throws IOException {
        assertTrue(a.postgres.fence(START));
        return ControlLayout.read(Files.readAllBytes(a.config.dataDir().resolve("global/pg_control")))
                .flatMap(new WalOnDisk(a.config.dataDir())::find).map(WalOnDisk.End::position);
    }

    /** Makes all pages look as if another build of PostgreSQL had written them. */
    static void giveUnknownMagic(Path dataDir) throws IOException {
        ByteBuffer magic = ByteBuffer.allocate(2).order(ByteOrder.nativeOrder()).putShort((short) 0xD11F);
        Path wal = dataDir.resolve("pg_wal");
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(wal, "[0-9A-F]".repeat(24))) {
            for (Path segment : segments) {
                try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                    for (long page = 0; page < SEGMENT; page += 8192) {
                        file.write(magic.clear(), page);
                    }
                }
            }
        }
    }

    @Test
    void afterAShutdownTheScanFromTheCheckpointFindsWhatAWholeScanFinds() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        a.sql("CREATE TABLE t AS SELECT generate_series(1, 5000)");
        a.mustRun(new Operation.Stop(Operation.StopMode.FAST, false, START));
        Lsn end = endOfWal().orElseThrow();
        WalSegments segments = new WalSegments(a.config.dataDir(), SEGMENT);
        try (WalScan whole = new WalScan(segments, new Timeline(1))) {
            assertEquals(end, whole.from(end.value() / SEGMENT).orElseThrow().position());
        }
        for (int pages = 1; pages < 10; pages++) {
            try (WalScan part = new WalScan(segments, new Timeline(1))) {
                assertEquals(end, part.fromPageOf(new Lsn(end.value() - pages * 8192L)).orElseThrow().position());
            }
        }
    }

    @Test
    void theEndIsFoundSegmentsAfterTheCheckpoint() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        for (int i = 0; i < 3; i++) {
            a.sql("SELECT pg_switch_wal(); CREATE TABLE t" + i + " ()");
        }
        Lsn flushed = Lsn.parse(a.ask("SELECT pg_current_wal_flush_lsn()"));
        Lsn end = endOfWal().orElseThrow();
        assertTrue(end.compareTo(flushed) >= 0 && end.value() / SEGMENT == flushed.value() / SEGMENT, end + " and " + flushed);
    }

    /** A promotion after a recovery to a time renames the parent's later segments. Their addresses and checksums stay valid. */
    @Test
    void laterSegmentsOfTheParentTimelineAreNotTakenForWal() throws Exception {
        pair();
        assertTrue(b.postgres.cut(new Revision(1), START).isPresent());
        a.sql("INSERT INTO t VALUES (0)"); // a switch at the start of a segment does nothing
        a.sql("SELECT pg_switch_wal(); INSERT INTO t VALUES (1)");
        String later = a.ask("SELECT pg_walfile_name(pg_current_wal_flush_lsn())");
        b.mustRun(new Operation.Promote());
        assertTrue(b.postgres.fence(START));
        Lsn end = b.look().walEnd();
        WalSegments segments = new WalSegments(b.config.dataDir(), SEGMENT);
        for (long at = end.value() + SEGMENT; segments.nameAt(new Timeline(1), new Lsn(at)).compareTo(later) <= 0; at += SEGMENT) {
            Files.copy(a.config.dataDir().resolve("pg_wal").resolve(segments.nameAt(new Timeline(1), new Lsn(at))),
                    segments.wal().resolve(segments.nameAt(new Timeline(2), new Lsn(at))), StandardCopyOption.REPLACE_EXISTING);
        }

        assertTrue(end.isKnown() && segments.isFilled(new Timeline(2), end.value() / SEGMENT + 1),
                "the WAL ends at " + end + ", and the parent's in " + later);
        assertEquals(end, b.look().walEnd());
    }

    @Test
    void theEndOfWalInAnUnknownFormatIsUnknown() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        assertTrue(a.postgres.fence(START));
        Lsn end = a.look().walEnd();
        WalSegments segments = new WalSegments(a.config.dataDir(), SEGMENT);
        try (FileChannel file = FileChannel.open(segments.wal().resolve(segments.nameAt(new Timeline(1), end)), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(2).order(ByteOrder.nativeOrder()).putShort(0, (short) 0xD11F), 0);
        }

        assertEquals(Lsn.ZERO, a.look().walEnd());
    }

    @Test
    void walInAnUnknownFormatIsNeitherAbsentNorDamaged() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        a.sql("CREATE TABLE t (); SELECT pg_switch_wal(); DROP TABLE t");
        Lsn end = endOfWal().orElseThrow();
        Path data = a.config.dataDir();
        ControlFile.Contents control = ControlLayout.read(Files.readAllBytes(data.resolve("global/pg_control")))
                .orElseThrow();
        WalOnDisk wal = new WalOnDisk(data);
        WalSegments segments = new WalSegments(data, SEGMENT);
        Path last = segments.wal().resolve(segments.nameAt(new Timeline(1), end));
        try (FileChannel file = FileChannel.open(last, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {1, 2}), 0);
        }
        assertEquals(Optional.empty(), wal.unknownMagic(), "one damaged segment is no other format");

        giveUnknownMagic(data);
        assertEquals(Optional.of("0xD11F"), wal.unknownMagic());
        assertEquals(Optional.empty(), wal.find(control));
        assertFalse(wal.isAbsent(control));
        assertThrows(IOException.class,
                () -> DamagedWal.between(segments, control.data().checkpoint(), end, () -> true));

        for (long segment : segments.filled().keySet()) {
            Files.write(segments.wal().resolve(segments.nameAt(new Timeline(1), segments.lastByteOf(segment))),
                    new byte[0]);
        }
        assertTrue(wal.isAbsent(control));
    }

    @Test
    void aLastRecordThatSpansSegmentsIsFound() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        long first = Lsn.parse(a.ask("SELECT pg_current_wal_insert_lsn()")).value() / SEGMENT;
        Lsn written = Lsn.parse(a.ask("SELECT max(pg_logical_emit_message(false, 'x', repeat('x', 100000))) FROM generate_series(1, 1000)"
                + " WHERE pg_current_wal_insert_lsn() < '" + new Lsn((first + 1) * SEGMENT) + "'"));
        assertEquals(first + 1, written.value() / SEGMENT);
        TestMember.await("the flush", () -> "t".equals(a.quietly("SELECT pg_current_wal_flush_lsn() >= '" + written + "'")));
        Lsn end = endOfWal().orElseThrow();
        assertTrue(end.compareTo(written) >= 0, end + " is before " + written);
    }
}
