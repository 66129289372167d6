package io.matriarch.etcdapi;

import io.matriarch.dcs.ReplicatedStore.Outcome;
import io.matriarch.store.Command;
import io.matriarch.store.Result;
import io.matriarch.store.Store;
import io.matriarch.store.StoreError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the history at intervals, while this member leads. A thread of its own runs it; {@link #due} holds the rule and can be
 * called without one.
 */
public final class AutoCompaction implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AutoCompaction.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /** That of an empty store: nothing is before it. */
    private static final long FIRST = 1;

    private record Seen(long at, long revision) {
    }

    private final Retention retention;
    /** The first is the youngest that is old enough, once there is one. */
    private final List<Seen> seen = new ArrayList<>();
    private long compacted = FIRST;
    private long compactedAt;
    private volatile Thread thread;

    AutoCompaction(Retention retention) {
        this.retention = retention;
    }

    /** Begins at once; the first compaction comes when there is more history than shall be kept. */
    public static AutoCompaction start(Retention retention, EtcdPorts ports) {
        AutoCompaction compaction = new AutoCompaction(retention);
        compaction.thread = new Thread(() -> compaction.run(ports), "etcd-compaction");
        compaction.thread.setDaemon(true);
        compaction.thread.start();
        return compaction;
    }

    /**
     * Which revision the history shall begin with now; called at every interval.
     *
     * @param now      monotonic, in nanoseconds
     * @param revision the newest
     */
    OptionalLong due(long now, long revision) {
        if (retention instanceof Retention.Revisions revisions) {
            long first = revision - revisions.count();
            return first > compacted ? OptionalLong.of(first) : OptionalLong.empty();
        }
        Retention.Period period = (Retention.Period) retention;
        seen.add(new Seen(now, revision));
        while (seen.size() > 1 && isOld(seen.get(1), now, period.length())) {
            seen.remove(0);
        }
        Seen oldest = seen.get(0);
        boolean rested = compacted == FIRST || now - compactedAt >= period.pause().toNanos();
        return rested && isOld(oldest, now, period.length()) && oldest.revision() > compacted ? OptionalLong.of(oldest.revision())
                : OptionalLong.empty();
    }

    private static boolean isOld(Seen one, long now, Duration length) {
        return now - one.at() >= length.toNanos();
    }

    /** The history begins with a revision now. */
    void done(long now, long revision) {
        compacted = revision;
        compactedAt = now;
    }

    private void run(EtcdPorts ports) {
        try {
            while (true) {
                long now = System.nanoTime();
                OptionalLong first = due(now, ports.local().read(Store::revision));
                StoreGroup.Facts facts = ports.group().facts();
                if (first.isPresent() && facts.leaderId() == facts.memberId() && compact(ports, first.getAsLong())) {
                    done(now, first.getAsLong());
                }
                TimeUnit.NANOSECONDS.sleep(retention.interval().toNanos());
            }
        } catch (InterruptedException e) {
            // closed
            Thread.currentThread().interrupt();
        }
    }

    /** A revision that is compacted already is as good. */
    private static boolean compact(EtcdPorts ports, long first) {
        boolean answered = ports.store().propose(new Command.Compact(first), TIMEOUT).join() instanceof Outcome.Done done
                && !(done.applied().result() instanceof Result.ErrorResult refused
                && refused.error() != StoreError.COMPACTED);
        if (answered) {
            LOG.info("Auto-compaction: the history now begins at revision {}", first);
        }
        return answered;
    }

    @Override
    public void close() {
        if (thread != null) {
            thread.interrupt();
        }
    }
}
