package io.matriarch.postgres;

import io.matriarch.cluster.PostgresState;
import io.matriarch.config.CustomMethod;
import io.matriarch.config.ReplicaMethods;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.removal.MountTable;
import io.matriarch.removal.Proof;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fills an empty data directory by the first of the configured ways that succeeds. */
final class ReplicaCreation {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaCreation.class);

    private final DataDirectory dataDirectory;
    private final Programs programs;
    private final BaseBackup baseBackup;
    private final PortCheck ports;
    private final Shortcut shortcut;

    /** A way to fill the data directory that is tried before a base backup, unless the user has named methods. */
    @FunctionalInterface
    interface Shortcut {
        /** Returns false, with the data directory still empty, if it does not apply or fails. */
        boolean run(Work work, UpstreamServer source, ServerSettings settings) throws OperationFailedException;
    }

    ReplicaCreation(DataDirectory dataDirectory, Programs programs, BaseBackup baseBackup, PortCheck ports,
            Shortcut shortcut) {
        this.shortcut = shortcut;
        this.ports = ports;
        this.dataDirectory = dataDirectory;
        this.programs = programs;
        this.baseBackup = baseBackup;
    }

    /** Fails where another server has the port: a copy may take hours, and could not be started afterwards. */
    void requirePort(ServerSettings settings) throws OperationFailedException {
        ports.requireFree(settings);
    }

    /** Fails if no method could be started for a clone of this source. */
    void requirePrograms(UpstreamServer source, ServerSettings settings) throws OperationFailedException {
        new ClonePrograms(dataDirectory, programs, settings).require(settings.replicaMethods(source.isRemote()));
    }

    /** @param source empty when there is none; then only ways that need none are tried */
    void run(Work work, Optional<UpstreamServer> source, ServerSettings settings) throws OperationFailedException {
        requireEmpty();
        programs.refit(dataDirectory, settings.tools());
        fill(work, source, settings);
        programs.refit(dataDirectory, settings.tools());
    }

    private void requireEmpty() throws OperationFailedException {
        if (dataDirectory.kind() != PostgresStatus.DataDirectory.EMPTY) {
            throw new OperationFailedException("the data directory " + dataDirectory.path() + " is not empty");
        }
    }

    private void fill(Work work, Optional<UpstreamServer> source, ServerSettings settings) throws OperationFailedException {
        requirePort(settings);
        work.show(PostgresState.CREATING_REPLICA);
        new AbandonedDirectories(dataDirectory, settings)
                .setAsideLinkedWal(source, settings.tools().basebackupOptions());
        ReplicaMethods methods = settings.replicaMethods(source.isEmpty() || source.get().isRemote());
        if (methods.names().isEmpty() && source.isPresent() && shortcut.run(work, source.get(), settings)) {
            return;
        }
        OperationFailedException last = new OperationFailedException("no method of create_replica_methods can do without a source");
        for (String name : methods.order()) {
            CustomMethod custom = methods.custom().get(name);
            if (source.isEmpty() && (custom == null || !custom.noLeader())) {
                continue;
            }
            try {
                if (custom == null) {
                    baseBackup.take(work, source.orElseThrow(), settings);
                } else {
                    run(work, custom, source, settings);
                }
                LOG.info("replica has been created using {}", name);
                return;
            } catch (OperationFailedException e) {
                work.goOn();
                LOG.error("Error creating replica using method {}: {}", name, e.getMessage());
                last = e;
            }
        }
        throw last;
    }

    private void run(Work work, CustomMethod method, Optional<UpstreamServer> source, ServerSettings settings)
            throws OperationFailedException {
        List<String> arguments = method.replicaArguments(settings.scope(), dataDirectory.path().toString(),
                source.map(UpstreamServer::scriptConninfo).orElse(""));
        Map<String, String> environment = source.isPresent() ? source.get().environment() : Map.of();
        Proof remains = prepare(method, source);
        boolean made = false;
        try {
            work.goOn();
            work.preparing(true); // until the start, which kills what the command has left running
            Programs.Result result = programs.runUsers(method.command(), arguments, environment, Programs.UNLIMITED);
            if (!result.ok()) {
                throw new OperationFailedException(method.command() + " exited with code=" + result.codeAndComplaint());
            }
            if (dataDirectory.kind() != PostgresStatus.DataDirectory.PRESENT) {
                throw new OperationFailedException(method.command() + " left no cluster in " + dataDirectory.path());
            }
            made = true;
        } finally {
            end(made, remains);
        }
    }

    /** Returns the proof for the removal of what the method leaves if it fails. */
    private Proof prepare(CustomMethod method, Optional<UpstreamServer> source) throws OperationFailedException {
        try {
            List<Path> tablespaces = source.isPresent() ? source.get().tablespaces() : List.of();
            MountTable mounts = MountTable.read();
            dataDirectory.staging().prepare();
            dataDirectory.outer().expect(tablespaces);
            requireEmpty(); // a volume may have arrived during an earlier method
            // what a killed agent leaves half-made is never taken for a whole copy
            dataDirectory.marks().markFounding();
            return Proof.ownCopy("it was empty before the method " + method.name() + ", which has failed", mounts)
                    .and(dataDirectory.marks()::requireUnfinished);
        } catch (IOException e) {
            throw new OperationFailedException("cannot prepare " + dataDirectory.path() + ": " + e.getMessage(), e);
        }
    }

    /** Remains that cannot be removed are renamed, or they would be taken for a whole copy. */
    private void clear(Proof remains) throws IOException {
        try {
            new OldData(dataDirectory, dataDirectory.realPath()).remove(List.of(), remains);
        } catch (IOException e) {
            LOG.warn("{}", e.getMessage());
            LOG.warn("the unfinished copy is now in {}", dataDirectory.asides().moveToFailed());
        }
        dataDirectory.staging().clear();
    }

    private void end(boolean made, Proof remains) throws OperationFailedException {
        try {
            if (made) {
                dataDirectory.staging().acceptFilled();
            } else {
                clear(remains);
            }
            dataDirectory.marks().unmarkFounding();
        } catch (IOException e) {
            throw new OperationFailedException("cannot clear " + dataDirectory.path() + " after a failed try: " + e.getMessage(), e);
        }
    }
}
