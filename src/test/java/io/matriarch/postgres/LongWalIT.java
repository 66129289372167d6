package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.ha.ControlData;
import io.matriarch.ha.Operation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The end of a killed primary's WAL is found however much WAL follows the last checkpoint. */
class LongWalIT extends TwoMembers {

    private static final int SEGMENT = 16 << 20;

    /** Kills the primary, and finds the end of its WAL with a pg_waldump that first runs a shell command. */
    private Optional<Lsn> endOfWal(String before) throws Exception {
        assertTrue(a.postgres.fence(START));
        PostgresBinaries real = PostgresBinaries.find(a.config.tools().binDir(), a.config.tools().binNames());
        Path script = Files.writeString(a.home.resolve("pg_waldump"), "#!/bin/sh\n" + before + "\nexec " + real.program("pg_waldump") + " \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        ControlData control = a.look().control().orElseThrow();
        Programs programs = new Programs(new PostgresBinaries(a.home, Map.of(), real.majorVersion(), real.version()), TestMember.prefix());
        return WalEnd.after(programs, a.config.dataDir(), control.checkpointTimeline(), control.checkpoint(), SEGMENT);
    }

    @Test
    void onlyTheLastSegmentIsReadHoweverLongThatTakes() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        for (int i = 0; i < 3; i++) {
            a.sql("SELECT pg_switch_wal(); CREATE TABLE t" + i + " ()");
        }
        Lsn flushed = Lsn.parse(a.ask("SELECT pg_current_wal_flush_lsn()"));
        Path starts = a.home.resolve("starts");
        Lsn end = endOfWal("echo \"$6\" >> " + starts + "; sleep 6").orElseThrow();
        assertTrue(end.compareTo(flushed) >= 0 && end.value() / SEGMENT == flushed.value() / SEGMENT, end + " and " + flushed);
        assertEquals(List.of(new Lsn(flushed.value() / SEGMENT * SEGMENT).toString()), Files.readAllLines(starts));
    }

    @Test
    void aLastRecordThatSpansSegmentsIsFound() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        long first = Lsn.parse(a.ask("SELECT pg_current_wal_insert_lsn()")).value() / SEGMENT;
        Lsn written = Lsn.parse(a.ask("SELECT max(pg_logical_emit_message(false, 'x', repeat('x', 100000))) FROM generate_series(1, 1000)"
                + " WHERE pg_current_wal_insert_lsn() < '" + new Lsn((first + 1) * SEGMENT) + "'"));
        assertEquals(first + 1, written.value() / SEGMENT);
        TestMember.await("the flush", () -> "t".equals(a.quietly("SELECT pg_current_wal_flush_lsn() >= '" + written + "'")));
        Lsn end = endOfWal("").orElseThrow();
        assertTrue(end.compareTo(written) >= 0, end + " is before " + written);
    }

    /** An end that is too early would let diverged data rejoin without a rewind. */
    @Test
    void theEndIsUnknownIfPgWaldumpIsKilled() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        assertEquals(Optional.empty(), endOfWal("echo 'rmgr: XLOG len (rec/tot): 114/ 114, tx: 0, lsn: 0/01000028, prev 0/0'; kill -KILL $$"));
    }
}
