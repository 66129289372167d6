package io.matriarch.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends what takes too long, up to 20 ms late. With a timer for each call the thread of the timer would wake up with every
 * call, though next to none ever takes too long.
 *
 * <p>Threads: any. What is done about a late one is done on the timer and must not block.
 */
final class Timeouts implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Timeouts.class);
    private static final long TICK_NANOS = 20_000_000;
    private static final CompletableFuture<?> NOTHING = new CompletableFuture<>();

    private final ScheduledExecutorService timer;
    private final Queue<Limit> limits = new ConcurrentLinkedQueue<>();
    private volatile Look next;
    private volatile boolean closed;
    /** How many wanted an end of all since somebody began with it. */
    private final AtomicInteger ending = new AtomicInteger();

    private record Limit(long deadline, CompletableFuture<?> awaited, Runnable late) {

        boolean isOver(long now) {
            return now - deadline >= 0;
        }
    }

    /** The next time that all limits are looked at. */
    private record Look(long at, Future<?> task) {
    }

    Timeouts(ScheduledExecutorService timer) {
        this.timer = timer;
    }

    /** @param late run when the future is not complete by then, or when this is closed */
    void limit(Duration time, CompletableFuture<?> awaited, Runnable late) {
        long deadline = System.nanoTime() + time.toNanos();
        limits.add(new Limit(deadline, awaited, late));
        Look planned = next;
        if (closed) {
            endAll();
        } else if (planned == null || deadline - planned.at < 0) {
            plan(deadline);
        }
    }

    /** Runs a task after that time; never when this is closed before. */
    void after(Duration time, Runnable task) {
        limit(time, NOTHING, task);
    }

    /** Nobody waits for what would have been ended later. */
    @Override
    public void close() {
        closed = true;
        endAll();
    }

    /** What is ended may set new limits, as one call makes way for the next; whoever is at work here ends those, too. */
    private void endAll() {
        if (ending.getAndIncrement() > 0) {
            return;
        }
        int seen = 1;
        while (seen > 0) {
            for (Limit limit = limits.poll(); limit != null; limit = limits.poll()) {
                if (limit.awaited != NOTHING && !limit.awaited.isDone()) {
                    end(limit);
                }
            }
            seen = ending.addAndGet(-seen);
        }
    }

    private synchronized void plan(long deadline) {
        if (next != null && deadline - next.at >= 0) {
            return;
        }
        if (next != null) {
            next.task.cancel(false);
        }
        try {
            next = new Look(deadline, timer.schedule(this::look, deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
        } catch (RejectedExecutionException e) {
            // the timer is closed, and this right after it
            LOG.debug("no more limits", e);
            next = null;
        }
    }

    private void look() {
        long now = System.nanoTime();
        List<Limit> over;
        synchronized (this) {
            next = null;
            over = take(now);
            limits.stream().map(Limit::deadline).reduce((a, b) -> a - b < 0 ? a : b)
                    .ifPresent(earliest -> plan(now + Math.max(TICK_NANOS, earliest - now)));
        }
        over.forEach(Timeouts::end);
    }

    /** Takes out what is over by then, and forgets what was in time. */
    private List<Limit> take(long now) {
        List<Limit> over = new ArrayList<>();
        limits.removeIf(limit -> {
            boolean inTime = limit.awaited.isDone();
            if (!inTime && limit.isOver(now)) {
                over.add(limit);
            }
            return inTime || limit.isOver(now);
        });
        return over;
    }

    private static void end(Limit limit) {
        try {
            limit.late.run();
        } catch (RuntimeException e) {
            LOG.error("A call that timed out could not be canceled.", e);
        }
    }
}
