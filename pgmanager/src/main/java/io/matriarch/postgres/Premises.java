package io.matriarch.postgres;

import io.matriarch.config.PostgresqlConfig;
import io.matriarch.ha.Operation;
import io.matriarch.ha.PostgresStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks and prepares what a server needs before it can be started: its directory and its port. */
final class Premises {

    private static final Logger LOG = LoggerFactory.getLogger(Premises.class);
    private static final Set<PosixFilePermission> TOO_OPEN = EnumSet.of(PosixFilePermission.GROUP_WRITE,
            PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE, PosixFilePermission.OTHERS_EXECUTE);

    private final DataDirectory dataDirectory;
    private final PortCheck ports;

    Premises(DataDirectory dataDirectory, PortCheck ports) {
        this.dataDirectory = dataDirectory;
        this.ports = ports;
    }

    /** Why the server cannot be run by the present operating system user; empty when it can. */
    static Optional<String> rootComplaint() {
        try {
            return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0)
                    ? Optional.of("PostgreSQL refuses to run as root: start the agent as the operating system user that owns the"
                            + " data directory, for example postgres")
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.of("cannot read /proc, which is needed to watch PostgreSQL: " + e.getMessage());
        }
    }

    /** The first thing found to be in the way, with the way out. */
    Optional<String> obstacle(ServerSettings settings, boolean port) {
        return inDirectory(settings.local()).or(() -> port ? ports.obstacle(settings) : Optional.empty());
    }

    private Optional<String> inDirectory(PostgresqlConfig config) {
        Path directory = dataDirectory.realPath();
        PostgresStatus.DataDirectory kind = dataDirectory.kind();
        try {
            String me = Files.getOwner(Path.of("/proc/self")).getName();
            if (kind == PostgresStatus.DataDirectory.UNREADABLE) {
                return Optional.of("the data directory " + directory + " cannot be read by the user " + me + ": give " + me
                        + " the directory with all its content and mode 0700, or set postgresql.data_dir to another place");
            }
            if (kind == PostgresStatus.DataDirectory.PRESENT && !Files.getOwner(directory).getName().equals(me)) {
                return Optional.of("the data directory " + directory + " belongs to the user " + Files.getOwner(directory)
                        + " and the agent runs as " + me + ": start it as the owner, or give " + me
                        + " the directory with all its content");
            }
            if (kind == PostgresStatus.DataDirectory.EMPTY) {
                return dataDirectory.staging().obstacle();
            }
            if (kind == PostgresStatus.DataDirectory.PRESENT
                    && Files.getPosixFilePermissions(directory).stream().anyMatch(TOO_OPEN::contains)) {
                return Optional.of("the data directory " + directory + " is open to others, and PostgreSQL refuses that: chmod 0700 "
                        + directory + " (or 0750)");
            }
            dataDirectory.asides().obstacle(config.tools().basebackupOptions())
                    .ifPresent(why -> LOG.warn("this data could not be reinitialized: {}", why));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("the data directory " + directory + " cannot be examined: " + e);
        }
    }

    static void refuseRoot() {
        Optional<String> complaint = rootComplaint();
        if (complaint.isPresent()) {
            throw new PostgresSetupException(complaint.get());
        }
    }

    /** Clears away what a killed agent has left. */
    void clearRuins(ServerProcess server, Programs programs, ServerSettings settings) {
        new Ruins(dataDirectory, server, new Orphans(dataDirectory, programs.binaries())).clear();
        new AbandonedDirectories(dataDirectory, settings).recordOwnership();
    }

    /** Does what precedes every operation. */
    void prepare(Operation operation, ServerProcess server, Programs programs, ServerSettings settings)
            throws OperationFailedException {
        WalLocation.noteBefore(operation, dataDirectory);
        if (server.postmaster().isEmpty()) {
            ports.removeStaleLocks(settings);
            programs.refit(dataDirectory, settings.tools());
        }
    }
}
