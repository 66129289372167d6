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
 * Understands {@code pg_control} as PostgreSQL 13 to 18 write it on 64-bit machines, without starting a program: every failover waits for
 * it. The layout is {@code ControlFileData} in {@code catalog/pg_control.h}; its checksum tells whether a file is of that kind.
 */
final class ControlLayout {

    /** Where the checksum is, by version of the layout: the fields before it that are read here have stayed. */
    private static final Map<Integer, Integer> CHECKSUMS = Map.of(1300, 288, 1700, 288, 1800, 292);
    private static final int HEADER = 12;
    private static final List<String> STATES = List.of("starting up", "shut down", "shut down in recovery", "shutting down",
            "in crash recovery", "in archive recovery", "in production");

    private ControlLayout() {
    }

    /** Empty for a file of another version or machine, and for one that is being written. */
    static Optional<ControlFile.Contents> read(byte[] file) {
        ByteBuffer b = ByteBuffer.wrap(file).order(ByteOrder.nativeOrder());
        Integer checksum = file.length < HEADER ? null : CHECKSUMS.get(b.getInt(8));
        if (checksum == null || file.length < checksum + Integer.BYTES || !isWhole(b, checksum) || b.getInt(16) >= STATES.size()) {
            return Optional.empty();
        }
        ControlData data = new ControlData(Long.toUnsignedString(b.getLong(0)), STATES.get(b.getInt(16)), new Timeline(b.getInt(48)),
                new Lsn(b.getLong(32)), new Lsn(b.getLong(136)), new Timeline(b.getInt(144)), b.getInt(252) != 0, b.get(176) != 0);
        return Optional.of(new ControlFile.Contents(data, Map.of("max_connections", b.getInt(180), "max_worker_processes", b.getInt(184),
                "max_wal_senders", b.getInt(188), "max_prepared_transactions", b.getInt(192), "max_locks_per_transaction", b.getInt(196)),
                b.getInt(228), b.getLong(152) != 0, new Lsn(b.getLong(40))));
    }

    private static boolean isWhole(ByteBuffer file, int end) {
        CRC32C checksum = new CRC32C();
        checksum.update(file.array(), 0, end);
        return (int) checksum.getValue() == file.getInt(end);
    }
}
