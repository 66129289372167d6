package io.matriarch.postgres;

import io.matriarch.config.OwnThread;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells listeners that the postmaster died: a child at once, an adopted one within a tenth of a second. Also reports the crash of a backend. */
final class ExitWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ExitWatch.class);
    private static final long INTERVAL_MILLIS = 100;

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(new OwnThread("postgres-exit"));
    private ProcessTable.Identity adopted;
    private ScheduledFuture<?> watching;
    private ScheduledFuture<?> checkpointerWatch;

    void add(Runnable listener) {
        listeners.add(listener);
    }

    void watchChild(Process child) {
        endWatch();
        child.onExit().thenRun(this::tell);
    }

    synchronized void watchAdopted(ProcessTable.Identity postmaster) {
        adopted = postmaster;
        if (watching == null) {
            watching = thread.scheduleWithFixedDelay(this::look, INTERVAL_MILLIS, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Tells the listeners if a checkpointer exits before its postmaster. Replaces any earlier watch. */
    synchronized void watchCheckpointer(ProcessTable.Identity postmaster, ProcessTable.Identity checkpointer) {
        if (checkpointerWatch != null) {
            checkpointerWatch.cancel(false);
        }
        if (!thread.isShutdown()) {
            checkpointerWatch = thread.schedule(() -> checkCheckpointer(postmaster, checkpointer), INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void checkCheckpointer(ProcessTable.Identity postmaster, ProcessTable.Identity checkpointer) {
        synchronized (this) {
            if (checkpointer.isAlive()) {
                watchCheckpointer(postmaster, checkpointer);
                return;
            }
        }
        if (postmaster.isAlive()) {
            tell();
        }
    }

    private synchronized void endWatch() {
        adopted = null;
        if (watching != null) {
            watching.cancel(false);
            watching = null;
        }
    }

    /** Calls every listener on the caller's thread. */
    void tell() {
        for (Runnable listener : listeners) {
            try {
                listener.run();
            } catch (RuntimeException e) {
                LOG.error("a listener for the exit of PostgreSQL failed", e);
            }
        }
    }

    private void look() {
        boolean dead;
        synchronized (this) {
            dead = adopted != null && !adopted.isAlive();
        }
        if (dead) {
            endWatch();
            tell();
        }
    }

    @Override
    public synchronized void close() {
        thread.shutdownNow();
    }
}
