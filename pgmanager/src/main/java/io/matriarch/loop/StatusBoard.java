package io.matriarch.loop;

import io.matriarch.ha.LockHold;
import io.matriarch.ha.Tick;
import java.util.Optional;
import java.util.function.Supplier;

/** Where the loop leaves its status for everyone else: one volatile field, read without a lock. */
public final class StatusBoard {

    private final Supplier<LockHold> lock;
    private volatile NodeStatus status;
    private volatile boolean removalPending;
    private volatile Runnable listener = () -> { };

    /** @param lock the current hold, newer than the status between two ticks */
    public StatusBoard(Supplier<LockHold> lock) {
        this.lock = lock;
    }

    public synchronized void publish(NodeStatus newStatus) {
        status = newStatus;
        notifyAll();
        listener.run();
    }

    /** Shows a new promise at once. The one that the last tick saw may end before the next tick. */
    synchronized void promised(Optional<Tick> until) {
        status = status.withPromise(until);
        listener.run();
    }

    /** Notes that this agent removes the keys of its cluster from the store before its first tick. */
    public void announceRemoval() {
        removalPending = true;
    }

    /** Checks whether a removal was announced and the first tick has not come yet. */
    public boolean isRemovalPending() {
        return removalPending && status == null;
    }

    /** Has the one listener, which must return at once, called after each status. */
    public void onPublish(Runnable called) {
        listener = called;
    }

    /** The status once it was taken at {@code since} or later, or the one there is when {@code end} comes first. */
    public synchronized Optional<NodeStatus> await(Tick since, Ticker ticker, Tick end) {
        try {
            for (long left = end.since(ticker.now()).toMillis(); left > 0 && !isSince(since); left = end.since(ticker.now()).toMillis()) {
                wait(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return read();
    }

    private boolean isSince(Tick since) {
        return status != null && !status.taken().isBefore(since);
    }

    /** Empty before the first tick has ended. The hold in it is the one of this moment. */
    public Optional<NodeStatus> read() {
        return Optional.ofNullable(status).map(last -> last.with(lock.get()));
    }

    /** Returns the system identifier of the local data; an empty string while it is unknown. */
    public String systemIdentifier() {
        NodeStatus last = status;
        return last == null ? "" : last.postgres().systemIdentifier().orElse("");
    }
}
