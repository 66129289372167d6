package io.matriarch.postgres.origin;

import io.matriarch.config.BackupOrigin;
import io.matriarch.postgres.NewTablespaces;
import io.matriarch.postgres.OperationFailedException;
import io.matriarch.postgres.OuterDirectories;
import io.matriarch.postgres.PgBackRestConfig;
import io.matriarch.postgres.StagingDirectory;
import io.matriarch.removal.Removals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Lets a copy fill only tablespace directories that were empty. Replay creates a tablespace at its real location, and
 * on a machine of the source it would overwrite live tables. So each segment waits here until it has been read.
 */
final class TablespaceGate {

    private final StagingDirectory staging;
    /** Exists while {@code restore_command} holds a segment back. */
    private final Path waiting;
    private final NewTablespaces wal;
    private final Set<Path> claimed = new HashSet<>();

    TablespaceGate(StagingDirectory staging, Path home) {
        this.staging = staging;
        this.waiting = home.resolve("segment-waits");
        this.wal = new NewTablespaces(home);
    }

    /** Empties the staging directory and its tablespaces, and claims those of the backup that is restored next. */
    void begin(List<Path> ofBackup) throws OperationFailedException, IOException {
        staging.prepare();
        claimed.clear();
        claim(ofBackup);
    }

    /** Returns the {@code restore_command} of a server that is about to start. Without an agent, it waits forever. */
    String around(String fetch) throws IOException {
        Removals.scratch(waiting);
        String file = PgBackRestConfig.shell(List.of(waiting.toString()));
        return fetch + "; touch " + file + " || exit 126; while [ -e " + file + " ]; do sleep 0.01; done";
    }

    /** Releases the file that waits, if there is one, or throws if it must not be replayed. */
    void pass() throws OperationFailedException, IOException {
        if (!Files.exists(waiting)) {
            return;
        }
        Path segment = staging.path().resolve("pg_wal/RECOVERYXLOG");
        if (Files.exists(segment)) { // otherwise it is a history file
            claim(wal.createdBy(segment));
        }
        Removals.scratch(waiting);
    }

    private void claim(List<Path> places) throws OperationFailedException, IOException {
        for (Path place : places) {
            if (claimed.contains(place)) {
                continue;
            }
            if (!OuterDirectories.isVacant(place)) {
                throw new OperationFailedException("the data of " + BackupOrigin.KEY + " has a tablespace in " + place
                        + ", which is not empty here. Use a machine on which it is");
            }
            staging.expect(place);
            claimed.add(place);
        }
    }
}
