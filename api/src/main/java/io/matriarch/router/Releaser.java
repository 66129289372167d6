package io.matriarch.router;

import io.matriarch.ha.Tick;
import io.matriarch.loop.Ticker;
import java.time.Duration;
import java.util.Optional;

/** Runs the {@link ReleaseQueue} of one port on the thread of one worker. */
final class Releaser {

    private final Worker worker;
    private final Ticker ticker;
    private final ReleaseQueue<Session> queue;
    private Runnable cancelTimer = () -> { };

    Releaser(Worker worker, Ticker ticker, int spare) {
        this.worker = worker;
        this.ticker = ticker;
        this.queue = new ReleaseQueue<>(spare);
    }

    /** Calls {@link Session#route} when it is the session's turn. */
    void add(Session session, Tick arrived) {
        queue.add(session, arrived, ticker.now());
        releaseAfter(Duration.ZERO);
    }

    void remove(Session session) {
        queue.remove(session);
    }

    void countActive(int change) {
        queue.countActive(change);
        if (change < 0) {
            releaseAfter(Duration.ZERO);
        }
    }

    void sample() {
        queue.sample();
    }

    private void release() {
        for (Optional<Session> next = queue.next(ticker.now()); next.isPresent(); next = queue.next(ticker.now())) {
            next.get().route();
        }
        if (!queue.isEmpty()) {
            releaseAfter(queue.due().since(ticker.now()));
        }
    }

    private void releaseAfter(Duration delay) {
        if (!queue.isEmpty()) {
            cancelTimer.run();
            cancelTimer = worker.after(delay, this::release);
        }
    }
}
