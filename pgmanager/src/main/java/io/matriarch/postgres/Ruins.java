package io.matriarch.postgres;

import io.matriarch.ha.PostgresStatus;
import io.matriarch.removal.MountTable;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What an agent that was killed has left half-made. */
final class Ruins {

    private static final Logger LOG = LoggerFactory.getLogger(Ruins.class);
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final DataDirectory dataDirectory;
    private final ServerProcess server;
    private final Orphans orphans;

    Ruins(DataDirectory dataDirectory, ServerProcess server, Orphans orphans) {
        this.dataDirectory = dataDirectory;
        this.server = server;
        this.orphans = orphans;
    }

    /** @throws PostgresSetupException when something is left */
    void clear() {
        try {
            if (!orphans.end(PATIENCE)) {
                throw new PostgresSetupException("processes of an earlier agent still work on " + dataDirectory.path()
                        + " and cannot be killed");
            }
            if (dataDirectory.kind() != PostgresStatus.DataDirectory.EMPTY) {
                dataDirectory.outer().accept(); // whoever put the data there has filled its tablespaces, too
            }
            if (!dataDirectory.marks().isHalfFounded()) {
                return;
            }
            boolean wasMountedSince = MountTable.read().isMountPoint(dataDirectory.realPath());
            if (dataDirectory.kind() == PostgresStatus.DataDirectory.EMPTY || wasMountedSince) {
                dataDirectory.marks().unmarkFounding();
                return;
            }
            if (!server.killAll(PATIENCE)) {
                throw new PostgresSetupException("some processes of " + dataDirectory.path() + " cannot be killed");
            }
            LOG.warn("the bootstrap of the cluster was interrupted; its incomplete data is now in {}",
                    dataDirectory.asides().moveToFailed());
        } catch (IOException e) {
            throw new PostgresSetupException("cannot remove the incomplete cluster in " + dataDirectory.path() + ": " + e);
        }
    }
}
