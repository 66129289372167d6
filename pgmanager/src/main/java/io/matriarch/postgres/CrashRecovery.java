package io.matriarch.postgres;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the data of a primary that was killed to a clean end, in PostgreSQL's single-user mode. A rewind begins there.
 * pg_rewind would do it by itself, but then the checkpoint at the end may remove WAL that the rewind needs, and older
 * versions do not find configuration files outside of the data directory.
 */
record CrashRecovery(DataDirectory dataDirectory, ControlFile control, ConfigurationFiles files, Programs programs) {

    private static final Logger LOG = LoggerFactory.getLogger(CrashRecovery.class);

    /**
     * Does nothing to what a replica left, or a server that was shut down in order. A base backup that no server has recovered
     * is left to pg_rewind.
     */
    void run(Work work, ServerSettings settings) throws OperationFailedException {
        ControlFile.Contents contents = control.read().orElseThrow(() -> new OperationFailedException(
                "the control file of " + dataDirectory.path() + " cannot be read"));
        if (Rewind.wasKilledPrimary(contents.data())) {
            writeCheckpoint(work, settings, contents);
        }
    }

    /** Replays all local WAL and ends it with a checkpoint. The data of a standby is then of no use without a rewind. */
    void writeCheckpoint(Work work, ServerSettings settings, ControlFile.Contents contents) throws OperationFailedException {
        if (dataDirectory.isFreshCopy()) {
            LOG.info("Skipping single-user crash recovery because backup_label exists");
            return;
        }
        Tablespaces.require(dataDirectory);
        DataAccess.repairMode(dataDirectory.path());
        LOG.info("doing crash recovery in a single user mode");
        work.goOn();
        boolean marked = dataDirectory.isMarkedStandby();
        try {
            dataDirectory.unmarkStandby(); // single-user mode refuses to run with it
            try {
                keepingWal(settings, contents);
            } finally {
                if (marked) {
                    dataDirectory.markStandby();
                }
            }
        } catch (IOException e) {
            throw new OperationFailedException("cannot prepare the crash recovery: " + e, e);
        }
    }

    /** With an archive that takes nothing, and has nothing yet. */
    private void keepingWal(ServerSettings settings, ControlFile.Contents contents) throws OperationFailedException {
        ReadyWal wal = new ReadyWal(dataDirectory.path(), files, programs);
        List<Path> archived = wal.hold();
        try {
            recover(settings, contents);
        } finally {
            wal.release(archived);
        }
    }

    private void recover(ServerSettings settings, ControlFile.Contents contents) throws OperationFailedException {
        List<String> arguments = new ArrayList<>(List.of("--single", "-D", dataDirectory.path().toString(),
                "--config-file=" + files.main()));
        settings.parameters().controlledFor(contents.limits()).forEach((name, value) -> arguments.add("--" + name + "=" + value));
        arguments.addAll(List.of("--archive_mode=on", "--archive_command=false", "template1"));
        Programs.Result result = programs.run("postgres", arguments, dataDirectory.pidFile().stalePid(),
                Programs.UNLIMITED);
        if (!result.ok()) {
            throw new OperationFailedException("Crash recovery finished with code=" + result.exitCode() + ": " + result.complaint());
        }
    }
}
