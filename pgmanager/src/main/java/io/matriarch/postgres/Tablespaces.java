package io.matriarch.postgres;

import io.matriarch.config.Internal;
import io.matriarch.doctor.Words;
import io.matriarch.ha.PostgresStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds tablespaces without their files. PostgreSQL starts and replays WAL without them, and could be promoted. */
@Internal
public final class Tablespaces {

    /** The offset of the catalog version in the control file, in all versions. */
    private static final int CATALOG_VERSION = 12;

    private Tablespaces() {
    }

    /** Returns the directories for this version that the targets of the links in {@code pg_tblspc} lack. */
    public static List<Path> missing(Path data) throws IOException {
        List<Path> missing = new ArrayList<>();
        if (new DataDirectory(data).kind() != PostgresStatus.DataDirectory.PRESENT) {
            return missing;
        }
        for (Path link : DataDirectory.entries(data.resolve("pg_tblspc"), "\\d+")) {
            String version = new DataDirectory(data).majorVersion().map(String::valueOf).orElse("\\d+");
            if (Files.isSymbolicLink(link) && DataDirectory.entries(link, "PG_" + version + "_\\d+").isEmpty()) {
                missing.add(OuterDirectories.end(link).resolve("PG_" + version + "_" + catalogVersion(data)));
            }
        }
        return missing;
    }

    private static int catalogVersion(Path data) throws IOException {
        byte[] control = Files.readAllBytes(data.resolve("global/pg_control"));
        if (control.length < CATALOG_VERSION + Integer.BYTES) {
            throw new IOException("the control file of " + data + " is truncated");
        }
        return ByteBuffer.wrap(control).order(ByteOrder.nativeOrder()).getInt(CATALOG_VERSION);
    }

    /** Refuses a start if a tablespace is missing. */
    static void require(DataDirectory data) throws OperationFailedException {
        try {
            List<Path> missing = missing(data.path());
            if (!missing.isEmpty()) {
                throw new OperationFailedException("the tablespace directory " + missing.get(0) + " is missing: mount"
                        + " its volume, or run matriarch reinit if its files are lost. If it held only temporary files"
                        + " or was being dropped, run mkdir -p -m 700 " + Words.shell(missing.get(0).toString())
                        + " as the owner of the data");
            }
        } catch (IOException e) {
            throw new OperationFailedException("cannot read the tablespaces of " + data.path() + ": " + e, e);
        }
    }
}
