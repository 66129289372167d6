package io.matriarch.postgres;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** Directories with a valid control file and one table, on which no server can run. */
final class FakeData {
    static final String TABLE = "base/5/16400";

    private FakeData() {
    }

    /** Writes a cluster of PostgreSQL 15 that is shut down. */
    static Path write(Path place, long systemIdentifier, int timeline, String rows) throws IOException {
        Files.createDirectories(place.resolve("global"));
        Files.createDirectories(place.resolve("pg_tblspc"));
        Files.createDirectories(place.resolve(TABLE).getParent());
        Files.writeString(place.resolve(TABLE), rows);
        Files.writeString(place.resolve("PG_VERSION"), "15\n");
        ByteBuffer control = ByteBuffer.allocate(292).order(ByteOrder.nativeOrder()).putLong(0, systemIdentifier)
                .putInt(8, 1300).putInt(16, 1).putLong(32, 0x1000028).putInt(48, timeline).putInt(228, 16 << 20);
        CRC32C checksum = new CRC32C();
        checksum.update(control.array(), 0, 288);
        Files.write(place.resolve("global/pg_control"), control.putInt(288, (int) checksum.getValue()).array());
        return place;
    }
}
