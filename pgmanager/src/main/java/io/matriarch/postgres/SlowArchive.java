package io.matriarch.postgres;

import io.matriarch.postgres.ServerChildren.Child;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a slow archive from holding up the end of a server that has nothing else left to do, and with it the next primary. What the
 * archive has not got by then it gets when the data is started again: as a primary by the server itself, as a replica
 * by {@code BacklogArchiver}.
 * For one stop of a server; one thread.
 */
final class SlowArchive {

    private static final Logger LOG = LoggerFactory.getLogger(SlowArchive.class);
    private static final Duration GRACE = Duration.ofSeconds(1);
    private static final Duration TO_FINISH = Duration.ofSeconds(2);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(200);
    private static final Duration BEFORE_SUCCESSOR = Duration.ofMillis(400);
    private static final String PGBACKREST = ".*--stanza.* archive-push .*";

    private final ServerProcess server;
    private final ControlFile control;
    private long nextLook = System.nanoTime() + GRACE.toNanos();
    private long nextEarlyLook = System.nanoTime() + BEFORE_SUCCESSOR.toNanos();
    private long told;

    SlowArchive(ServerProcess server, ControlFile control) {
        this.server = server;
        this.control = control;
    }

    /** Whether the server need not be waited for any longer. To be asked again and again while it ends. */
    boolean isAllThatIsLeft() {
        long now = System.nanoTime();
        if (now - nextLook < 0) {
            return false;
        }
        nextLook = now + BETWEEN_LOOKS.toNanos();
        ServerChildren.Listing children = server.children();
        Optional<ProcessTable.Identity> archiver = children.find("archiver");
        if (archiver.isEmpty() || control.read().filter(c -> c.data().clusterState().startsWith("shut down")).isEmpty()) {
            return false;
        }
        if (told == 0) {
            LOG.info("the archive is slow; the remaining WAL is archived after the next start");
            told = now;
            endAfterSegment(archiver.get());
        }
        return now - told > TO_FINISH.toNanos() && children.others().stream().noneMatch(Child::isWalSender);
    }

    /**
     * The same, sooner, for a stop that a successor waits for. Only a command that may leave a partial file in the archive needs the time
     * to finish, and pgBackRest leaves none.
     */
    boolean onlyDelaysSuccessor() {
        long now = System.nanoTime();
        if (now - nextEarlyLook < 0) {
            return false;
        }
        nextEarlyLook = now + BETWEEN_LOOKS.toNanos() / 2;
        if (control.read().filter(c -> c.data().clusterState().equals("shut down")).isEmpty()) {
            return false;
        }
        boolean mayEnd = false;
        for (Child child : server.children().others()) {
            if (child.isWalSender()) {
                return false;
            }
            if (child.is("archiver")) {
                Set<Long> commands = ProcessTable.children(child.process());
                mayEnd = commands.isEmpty() ? isBetweenAttempts(child.process())
                        : commands.stream().allMatch(pid -> ProcessTable.commandLine(pid).matches(PGBACKREST));
            }
        }
        if (mayEnd) {
            LOG.info("the successor does not wait for the archive; the remaining WAL is archived in the background");
        }
        return mayEnd;
    }

    /** The archiver sleeps for a second after a failure. */
    private static boolean isBetweenAttempts(ProcessTable.Identity archiver) {
        return ProcessTable.commandLine(archiver.pid()).contains("failed on");
    }

    private void endAfterSegment(ProcessTable.Identity archiver) {
        try {
            server.signal(archiver, "TERM");
        } catch (OperationFailedException e) {
            LOG.warn("the archiver keeps running: {}", e.getMessage());
        }
    }
}
