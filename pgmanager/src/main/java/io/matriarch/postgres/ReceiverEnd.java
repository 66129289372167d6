package io.matriarch.postgres;

import io.matriarch.postgres.ProcessTable.Identity;
import io.matriarch.postgres.ServerChildren.Child;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Ends the WAL receiver of a server whose configuration has just lost its source, and makes sure that none comes after it.
 *
 * <p>A reload alone is not enough: a startup process that pauses, or waits for a conflicting query, reads its
 * configuration only when it goes on, and the receiver works on meanwhile. To end the receiver is not enough either: the
 * startup process may be about to ask for another one. So every process that can have a hand in it must have been seen to
 * get on since it was told, and then a scan must find no receiver.
 *
 * <p>The postmaster is told last and only once, because it makes every session parse the configuration. It has to know
 * before the result counts: after a crash, a new startup process inherits its settings.
 *
 * <p>An instance serves for as long as the configuration has no source. A call continues one that failed.
 */
final class ReceiverEnd {

    private static final Duration POLL = Duration.ofMillis(2);
    private static final int CLEAN_SCANS = 2;

    private final ServerProcess server;
    /** The receivers that were told to end, and still exist. An exiting process has no title. */
    private final Set<Identity> ending = new HashSet<>();
    private Optional<Identity> reloaded = Optional.empty();
    private Proof proof;

    /** Reads what the server has received, when that can no longer change. */
    interface Reading<T> {

        T read() throws OperationFailedException;
    }

    /** What has been established since a startup process was told. */
    private static final class Proof {

        private final Identity startup;
        private final ProcessTable.Progress whenTold;
        private boolean startupWentOn;
        /** The children that may be or become a receiver. Null until the postmaster has served all requests. */
        private Set<Identity> suspects;
        private int cleanScans;

        Proof(Identity startup, ProcessTable.Progress whenTold) {
            this.startup = startup;
            this.whenTold = whenTold;
        }
    }

    ReceiverEnd(ServerProcess server) {
        this.server = server;
    }

    /**
     * Returns when no receiver is left and none can come.
     *
     * @throws OperationFailedException when that could not be made sure in time
     */
    void await(Duration timeout) throws OperationFailedException {
        await(timeout, () -> true);
    }

    /** The same, with a reading that need not compete with the sessions' reload. */
    <T> T await(Duration timeout, Reading<T> reading) throws OperationFailedException {
        server.children(); // the first look at many sessions must not use up the timeout
        long deadline = System.nanoTime() + timeout.toNanos();
        Identity postmaster = server.postmaster().orElseThrow(() -> new OperationFailedException("no server runs"));
        T result;
        try {
            prove(postmaster, deadline);
            result = reading.read();
        } finally {
            if (!reloaded.equals(Optional.of(postmaster))) {
                server.signal(postmaster, "HUP");
                reloaded = Optional.of(postmaster);
            }
        }
        long reloadDeadline = System.nanoTime() + timeout.toNanos(); // the reading may have used up the first
        while (postmaster.isAlive() && !sleeps(postmaster)) {
            pause(reloadDeadline, "the postmaster has not reloaded its configuration");
        }
        Identity startup = proof.startup;
        proof = null;
        if (!postmaster.isAlive()) { // its children can no longer be listed, so the scans prove nothing
            throw new OperationFailedException("the postmaster exited");
        }
        if (!startup.isAlive()) {
            throw new OperationFailedException("the startup process exited");
        }
        return result;
    }

    private void prove(Identity postmaster, long deadline) throws OperationFailedException {
        Identity startup = startup(deadline);
        if (proof == null || !proof.startup.equals(startup)) {
            ProcessTable.Progress before = progress(startup);
            server.signal(startup, "HUP");
            proof = new Proof(startup, before);
        }
        while (!proof.startupWentOn && !proof.whenTold.hasGoneOn(progress(startup))) {
            endReceivers();
            pause(deadline, "the startup process is stalled");
        }
        proof.startupWentOn = true;
        // What the startup process asked for before it was told, it has asked for by now. The postmaster serves it
        // before it sleeps again, unless it has to wait for the previous receiver to exit.
        while (true) {
            boolean isClean = endReceivers();
            proof.cleanScans = isClean && proof.suspects != null ? proof.cleanScans + 1 : 0;
            if (proof.cleanScans >= CLEAN_SCANS) {
                return;
            }
            if (proof.suspects == null && ending.isEmpty() && sleeps(postmaster)) {
                proof.suspects = new HashSet<>();
                server.children().others().forEach(child -> proof.suspects.add(child.process()));
            } else if (proof.suspects == null && ending.isEmpty()) {
                pause(deadline, "the postmaster does not become idle");
            } else {
                pause(deadline, "the WAL receiver does not exit");
            }
        }
    }

    private static boolean sleeps(Identity process) {
        return ProcessTable.progress(process).filter(ProcessTable.Progress::sleeps).isPresent();
    }

    private Identity startup(long deadline) throws OperationFailedException {
        Optional<Identity> found = server.startupProcess();
        while (found.isEmpty()) {
            endReceivers();
            pause(deadline, "there is no startup process");
            found = server.startupProcess();
        }
        return found.get();
    }

    private static ProcessTable.Progress progress(Identity process) throws OperationFailedException {
        return ProcessTable.progress(process).orElseThrow(() -> new OperationFailedException("the startup process exited"));
    }

    /** Tells every receiver to end; true when there was none, and no process that might still become one. */
    private boolean endReceivers() {
        boolean none = true;
        ending.removeIf(receiver -> !receiver.isAlive());
        for (Child child : server.children().others()) {
            if (child.is("walreceiver")) {
                ProcessHandle.of(child.process().pid()).ifPresent(ProcessHandle::destroy);
                ending.add(child.process());
            } else if (child.isUntitled() && isSuspect(child.process()) && !awaitsClient(child.process())) {
                none = false;
            }
        }
        if (!ending.isEmpty() && proof != null) {
            proof.suspects = null; // the postmaster may owe a successor
        }
        return none && ending.isEmpty();
    }

    private boolean isSuspect(Identity process) {
        return proof == null || proof.suspects == null || proof.suspects.contains(process);
    }

    /** A receiver sets its title before it first waits for a socket. A backend waits for its client without one. */
    private static boolean awaitsClient(Identity process) {
        return ProcessState.of(process).filter(state -> state.state() == 'S' && !state.isBlocked()).isPresent()
                && new Child(process, ProcessTable.title(process.pid())).isUntitled();
    }

    private static void pause(long deadline, String why) throws OperationFailedException {
        if (System.nanoTime() - deadline > 0) {
            throw new OperationFailedException(why);
        }
        LockSupport.parkNanos(POLL.toNanos());
    }
}
