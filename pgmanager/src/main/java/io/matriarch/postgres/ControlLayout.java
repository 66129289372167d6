package io.matriarch.postgres;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.ha.ControlData;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Understands {@code pg_control} as PostgreSQL 13 to 19 write it on 64-bit machines, without starting a program: every failover waits for
 * it. The layout is {@code ControlFileData} in {@code catalog/pg_control.h}; its checksum tells whether a file is of that kind.
 */
final class ControlLayout {

    /** By {@code PG_CONTROL_VERSION}. */
    private static final Map<Integer, Offsets> LAYOUTS = Map.of(
            1300, new Offsets(136, 180, 228, 252, 288),
            1700, new Offsets(136, 180, 228, 252, 288),
            1800, new Offsets(136, 180, 228, 252, 292),
            1905, new Offsets(144, 188, 240, 268, 308));
    private static final int HEADER = 12;
    private static final List<String> STATES = List.of("starting up", "shut down", "shut down in recovery", "shutting down",
            "in crash recovery", "in archive recovery", "in production");

    /**
     * The fields that have moved between versions.
     *
     * @param recovery      {@code minRecoveryPoint}, which its timeline and the start of a backup follow
     * @param limits        {@code MaxConnections}, between {@code wal_log_hints} and the other limits
     * @param dataChecksums the current state; 19 also records the state at initdb
     */
    private record Offsets(int recovery, int limits, int segmentSize, int dataChecksums, int checksum) {
    }

    private ControlLayout() {
    }

    /** Empty for a file of another version or machine, and for one that is being written. */
    static Optional<ControlFile.Contents> read(byte[] file) {
        ByteBuffer b = ByteBuffer.wrap(file).order(ByteOrder.nativeOrder());
        Offsets at = file.length < HEADER ? null : LAYOUTS.get(b.getInt(8));
        boolean whole = at != null && file.length >= at.checksum + Integer.BYTES && isWhole(b, at.checksum);
        if (!whole || b.getInt(16) >= STATES.size()) {
            return Optional.empty();
        }
        ControlData data = new ControlData(Long.toUnsignedString(b.getLong(0)), STATES.get(b.getInt(16)),
                new Timeline(b.getInt(48)), new Lsn(b.getLong(32)), new Lsn(b.getLong(at.recovery)),
                new Timeline(b.getInt(at.recovery + 8)), b.getInt(at.dataChecksums) != 0, b.get(at.limits - 4) != 0);
        Map<String, Integer> limits = Map.of(
                "max_connections", b.getInt(at.limits),
                "max_worker_processes", b.getInt(at.limits + 4),
                "max_wal_senders", b.getInt(at.limits + 8),
                "max_prepared_transactions", b.getInt(at.limits + 12),
                "max_locks_per_transaction", b.getInt(at.limits + 16));
        boolean inBackup = b.getLong(at.recovery + 16) != 0;
        Lsn redo = new Lsn(b.getLong(40));
        return Optional.of(new ControlFile.Contents(data, limits, b.getInt(at.segmentSize), inBackup, redo));
    }

    /** Returns the file with another system identifier, or empty where {@link #read} does. */
    static Optional<byte[]> withIdentifier(byte[] file, long identifier) {
        if (read(file).isEmpty()) {
            return Optional.empty();
        }
        ByteBuffer changed = ByteBuffer.wrap(file.clone()).order(ByteOrder.nativeOrder()).putLong(0, identifier);
        int end = LAYOUTS.get(changed.getInt(8)).checksum;
        return Optional.of(changed.putInt(end, checksum(changed, end)).array());
    }

    private static boolean isWhole(ByteBuffer file, int end) {
        return checksum(file, end) == file.getInt(end);
    }

    private static int checksum(ByteBuffer file, int end) {
        CRC32C checksum = new CRC32C();
        checksum.update(file.array(), 0, end);
        return (int) checksum.getValue();
    }
}
