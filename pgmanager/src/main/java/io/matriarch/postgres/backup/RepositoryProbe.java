package io.matriarch.postgres.backup;

import io.matriarch.cluster.BackupReport;
import io.matriarch.cluster.BackupReport.Fault;
import io.matriarch.cluster.ClusterView;
import io.matriarch.config.AgentConfig;
import io.matriarch.config.BackupSettings;
import io.matriarch.config.Internal;
import io.matriarch.ha.BackupPlanner;
import io.matriarch.postgres.Backups;
import io.matriarch.postgres.CommandPrefix;
import io.matriarch.postgres.DataDirectory;
import io.matriarch.postgres.OperationFailedException;
import io.matriarch.postgres.PgBackRestConfig;
import io.matriarch.postgres.PostgresBinaries;
import io.matriarch.postgres.Programs;
import io.matriarch.removal.Removals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the backup repository as a node's agent would, without an agent. It changes nothing there.
 *
 * @param user   the agent's user; empty if that is the present one
 * @param prefix the words that run a command as that user
 * @param variables those that the agent gets from its service
 */
@Internal
public record RepositoryProbe(Optional<String> user, List<String> prefix, Map<String, String> variables) {

    private static final Duration FOR_A_MOUNT = Duration.ofSeconds(15);
    /** pgBackRest creates the directories that are missing. */
    private static final String WRITABLE =
            "d=$1; until test -e \"$d\"; do d=$(dirname \"$d\"); done; test -d \"$d\" && test -w \"$d\"";

    /** Returns why the repository cannot be used. A missing pgBackRest is left to the check of programs. */
    public Optional<String> problem(AgentConfig node, BackupSettings settings, Optional<ClusterView> cluster) {
        try {
            PostgresBinaries binaries = PostgresBinaries.find(PostgresBinaries.directoryFor(node.postgresql()),
                    node.postgresql().tools().binNames());
            Programs programs = new Programs(binaries, new CommandPrefix(prefix));
            if (settings.isDirectory() && !isWritable(settings.storage().path(), programs)) {
                return Optional.of("the agent's user cannot write there; mount it, and give it to that user");
            }
            Optional<List<String>> labels = read(node, settings, programs);
            return cluster.flatMap(view -> BackupPlanner.compare(view, settings, labels))
                    .map(BackupReport.Problem::detail);
        } catch (Backups.Failure e) {
            return e.problem().fault() == Fault.NOT_INSTALLED ? Optional.empty() : Optional.of(e.getMessage());
        } catch (OperationFailedException e) {
            return Optional.of(e.getMessage());
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
    }

    private boolean isWritable(String directory, Programs programs) throws OperationFailedException {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of("sh", "-c", WRITABLE, "sh", directory));
        try {
            return programs.run(command, Map.of(), FOR_A_MOUNT).ok();
        } catch (OperationFailedException e) {
            throw new OperationFailedException("the directory does not respond (" + e.getMessage() + ")", e);
        }
    }

    /** The user gets only the file, so that root never writes into a directory that another user can change. */
    private Optional<List<String>> read(AgentConfig node, BackupSettings settings, Programs programs)
            throws IOException, Backups.Failure {
        Path home = Files.createTempDirectory("matriarch-check");
        try {
            PgBackRestConfig config = new PgBackRestConfig(new DataDirectory(home.resolve("data")), node.scope(),
                    settings, node.postgresql().backup()).with(variables);
            config.write();
            if (user.isPresent()) {
                Files.setOwner(config.directory().resolve(PgBackRestConfig.FILE),
                        home.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user.get()));
                for (Path directory : List.of(config.directory(), home)) {
                    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
                }
            }
            return new PgBackRest(config, programs).labels();
        } finally {
            Removals.scratch(home);
        }
    }
}
