package io.matriarch.postgres;

import io.matriarch.config.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Makes a copy another cluster, as pg_createsubscriber does. Agents, standbys and pgBackRest then refuse to mix it with
 * its source or with another copy.
 */
@Internal
public final class NewIdentifier {

    private static final int PROCESS_BITS = 12;

    private NewIdentifier() {
    }

    /**
     * Changes the system identifier of data that was shut down cleanly. The control file forgets the server's settings,
     * until the next start. After a failure, the data is unusable.
     */
    public static void give(Path data, Programs programs, Instant now) throws OperationFailedException, IOException {
        Path file = data.resolve("global/pg_control");
        byte[] changed = ControlLayout.withIdentifier(Files.readAllBytes(file), identifier(now)).orElseThrow(
                () -> new OperationFailedException("cannot change the system identifier in " + file + ", because"
                        + " its format is unknown. Use a supported version of PostgreSQL on a 64-bit machine"));
        DurableFiles.replace(file, changed, new DataDirectory(data).groupMayRead());
        // each segment of WAL has the identifier too
        Programs.Result reset =
                programs.run("pg_resetwal", List.of("-D", data.toString()), Map.of(), Programs.UNLIMITED);
        if (!reset.ok()) {
            throw new OperationFailedException("pg_resetwal failed on " + data + ": " + reset.complaint());
        }
    }

    /** Has the form of initdb's: seconds, microseconds, and a part of the process ID. */
    private static long identifier(Instant now) {
        long microseconds = now.getNano() / 1000;
        long process = ProcessHandle.current().pid() % (1 << PROCESS_BITS);
        return (now.getEpochSecond() << Integer.SIZE) | (microseconds << PROCESS_BITS) | process;
    }
}
