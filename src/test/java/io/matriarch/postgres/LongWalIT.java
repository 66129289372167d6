package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.ha.Operation;
import java.io.IOException;
import java.nio.file.Files;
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
