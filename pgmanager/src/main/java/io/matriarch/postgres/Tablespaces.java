package io.matriarch.postgres;

import io.matriarch.config.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds tablespaces without their files. PostgreSQL starts and replays WAL without them, and could be promoted. */
@Internal
public final class Tablespaces {

    private Tablespaces() {
    }

    /** Returns the links in {@code pg_tblspc} whose target has no directory for the version of the data. */
    public static List<Path> missing(Path data) throws IOException {
        List<Path> missing = new ArrayList<>();
        for (Path link : CopyDirectory.entries(data.resolve("pg_tblspc"), "\\d+")) {
            String version = new DataDirectory(data).majorVersion().map(String::valueOf).orElse("\\d+");
            if (Files.isSymbolicLink(link) && CopyDirectory.entries(link, "PG_" + version + "_\\d+").isEmpty()) {
                missing.add(link);
            }
        }
        return missing;
    }

    /** Refuses a start if a tablespace is missing. */
    static void require(DataDirectory data) throws OperationFailedException {
        try {
            List<Path> missing = missing(data.path());
            if (!missing.isEmpty()) {
                throw new OperationFailedException("the tablespace " + Files.readSymbolicLink(missing.get(0))
                        + " has no directory PG_" + data.majorVersion().map(String::valueOf).orElse("*")
                        + "_*: mount its volume, or run matriarch reinit if its files are lost. If the tablespace was"
                        + " being dropped, delete the link " + missing.get(0));
            }
        } catch (IOException e) {
            throw new OperationFailedException("cannot read the tablespaces of " + data.path() + ": " + e, e);
        }
    }
}
