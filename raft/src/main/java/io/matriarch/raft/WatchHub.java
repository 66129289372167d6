package io.matriarch.raft;

import io.matriarch.dcs.ReplicatedStore;
import io.matriarch.store.Applied;
import io.matriarch.store.Bytes;
import io.matriarch.store.Event;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells watchers what changed.
 *
 * <p>There is no queue of events: a watcher remembers the next revision it needs and fetches from the history of the
 * store whenever something in its range changed. So a slow watcher costs no memory, misses nothing that is retained, and
 * learns when something is not. One that is up to date and whose range was not touched is just moved on.
 */
final class WatchHub implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(WatchHub.class);

    private final Executor executor;
    private final Set<Feed> feeds = ConcurrentHashMap.newKeySet();
    private final Set<Feed> lasting = ConcurrentHashMap.newKeySet();
    private volatile AppliedState state;

    WatchHub(Executor executor) {
        this.executor = executor;
    }

    /** Names the state to read from; once, before the first watch. */
    void attach(AppliedState source) {
        this.state = source;
    }

    ReplicatedStore.Watch watch(Bytes key, Bytes rangeEnd, long start, ReplicatedStore.WatchListener listener) {
        long next = start > 0 ? start : state.revision() + 1;
        Feed feed = new Feed(key, rangeEnd, next, listener);
        lasting.add(feed);
        feeds.add(feed);
        feed.signal();
        return feed;
    }

    /** Returns the open watches of this process, without those that wait {@link #once} for another. */
    Set<Feed> lasting() {
        return Set.copyOf(lasting);
    }

    /**
     * Waits for the next changes of a range.
     *
     * @return the changes of one revision, or none when the time is over; and the revision to go on from
     */
    CompletableFuture<WatchBatch> once(Bytes key, Bytes rangeEnd, long start, Duration wait) {
        CompletableFuture<WatchBatch> batch = new CompletableFuture<>();
        long from = start > 0 ? start : state.revision() + 1;
        Feed feed = new Feed(key, rangeEnd, from, new ReplicatedStore.WatchListener() {
            @Override
            public void changed(long revision, List<Event> events) {
                batch.complete(new WatchBatch(false, revision + 1, events));
            }

            @Override
            public void compacted(long compactRevision) {
                batch.complete(new WatchBatch(true, compactRevision, List.of()));
            }
        });
        feeds.add(feed);
        feed.signal();
        CompletableFuture<Void> patience = new CompletableFuture<Void>().completeOnTimeout(null, wait.toMillis(), TimeUnit.MILLISECONDS);
        // where to go on is read first: a change that is told in between is then the answer, and not lost behind it
        patience.thenRun(() -> batch.complete(new WatchBatch(false, feed.next.get(), List.of())));
        return batch.whenComplete((answer, failure) -> {
            patience.cancel(false);
            feed.close();
        });
    }

    /** Keys changed, all of them perhaps when none is named; by the thread that applies the log, returns at once. */
    void changed(List<Applied> changes) {
        for (Feed feed : feeds) {
            if (changes.isEmpty() || !changes.stream().allMatch(feed::passes)) {
                feed.signal();
            }
        }
    }

    @Override
    public void close() {
        feeds.forEach(Feed::close);
    }

    /** One watch. As a listener, it takes the changes from {@link #rest} on from a second source as well. */
    final class Feed implements ReplicatedStore.Watch, ReplicatedStore.WatchListener, Runnable {

        private final Bytes key;
        private final Bytes rangeEnd;
        private final ReplicatedStore.WatchListener listener;
        private final AtomicInteger signals = new AtomicInteger();
        private final AtomicLong next;
        private volatile boolean closed;

        Feed(Bytes key, Bytes rangeEnd, long next, ReplicatedStore.WatchListener listener) {
            this.key = key;
            this.rangeEnd = rangeEnd;
            this.next = new AtomicLong(next);
            this.listener = listener;
        }

        RemoteWatch.Range rest() {
            return new RemoteWatch.Range(key, rangeEnd, next.get());
        }

        /** Whether nothing need be fetched for this change; one that follows on what is known is noted then. */
        boolean passes(Applied change) {
            long revision = change.events().get(0).kv().modRevision();
            return next.get() > revision
                    || change.events().stream().noneMatch(this::isMine) && next.compareAndSet(revision, revision + 1);
        }

        private boolean isMine(Event event) {
            return event.isWithin(key, rangeEnd);
        }

        void signal() {
            if (!closed && signals.getAndIncrement() == 0) {
                try {
                    executor.execute(this);
                } catch (RejectedExecutionException e) {
                    // the peer is being closed; nobody is told anything any more
                    closed = true;
                }
            }
        }

        @Override
        public void run() {
            int seen = signals.get();
            while (seen != 0) {
                deliver();
                seen = signals.addAndGet(-seen);
            }
        }

        private void deliver() {
            if (closed) {
                return;
            }
            long[] compacted = {0};
            Optional<List<List<Event>>> news = state.read(s -> {
                long from = next.get(); // here, while nothing can be applied or forgotten in between
                compacted[0] = s.compactedRevision();
                return s.revision() < from ? Optional.of(List.of()) : s.eventsSince(from);
            });
            if (news.isEmpty()) {
                compacted(compacted[0]);
                return;
            }
            for (List<Event> revision : news.get()) {
                if (closed) {
                    return;
                }
                if (!revision.isEmpty()) {
                    changed(revision.get(0).kv().modRevision(), revision);
                }
            }
        }

        @Override
        public synchronized void compacted(long compactRevision) {
            if (!closed) {
                close();
                call(() -> listener.compacted(compactRevision));
            }
        }

        /** Neither source leaves a gap, so the first to bring a revision tells it. */
        @Override
        public synchronized void changed(long number, List<Event> revision) {
            List<Event> mine = revision.stream().filter(this::isMine).toList();
            if (!closed && number >= next.get() && !mine.isEmpty()) {
                call(() -> listener.changed(number, mine));
            }
            next.accumulateAndGet(number + 1, Math::max);
        }

        private void call(Runnable listenerCall) {
            try {
                listenerCall.run();
            } catch (RuntimeException e) {
                LOG.warn("A watcher failed: {}", e.toString(), e);
            }
        }

        @Override
        public long seen() {
            return next.get() - 1;
        }

        @Override
        public void close() {
            closed = true;
            feeds.remove(this);
            lasting.remove(this);
        }
    }
}
