package io.matriarch.tools.gate;

import io.matriarch.cluster.RunningCommand;
import io.matriarch.tools.cli.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Describes this process as a running command, and recognizes a killed one, so that it can be repeated at once. */
final class ThisProcess {

    private static final Logger LOG = LoggerFactory.getLogger(ThisProcess.class);

    private ThisProcess() {
    }

    static RunningCommand running(LongCommand command, Operator operator, Instant now) {
        String by = operator.user() + " on " + operator.host();
        return new RunningCommand(command.words(), UUID.randomUUID().toString(), by,
                now.truncatedTo(ChronoUnit.SECONDS), RunningCommand.STEP, processTable(),
                ProcessHandle.current().pid());
    }

    /** Checks whether the process of a command is known to have ended. */
    static boolean hasOutlived(RunningCommand other) {
        boolean wouldBeVisible = !other.processTable().isEmpty() && other.processTable().equals(processTable());
        return wouldBeVisible && ProcessHandle.of(other.process()).isEmpty();
    }

    /** Containers share a boot id, and with {@code hidepid} a user sees only that user's processes. */
    private static String processTable() {
        try {
            return Files.readAllLines(Path.of("/proc/sys/kernel/random/boot_id")).get(0) + " "
                    + Files.readSymbolicLink(Path.of("/proc/self/ns/pid")) + " " + System.getProperty("user.name");
        } catch (IOException e) {
            LOG.debug("Without the process table, a killed command counts as running until its lease expires", e);
            return "";
        }
    }
}
