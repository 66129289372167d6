package io.matriarch.identity;

import io.matriarch.cluster.ForeignAnswer;
import io.matriarch.config.Internal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers the addresses at which another cluster has recently answered, and logs each once. Any thread. */
@Internal
public final class ForeignAnswers {

    private static final Logger LOG = LoggerFactory.getLogger(ForeignAnswers.class);
    private static final Duration RECENT = Duration.ofMinutes(1);

    private final LongSupplier nanos;
    private final Duration kept;
    private final Map<String, Seen> seen = new TreeMap<>();

    private record Seen(ForeignAnswer answer, long at) {
    }

    public ForeignAnswers(LongSupplier nanos) {
        this(nanos, RECENT);
    }

    /** Forgets an answer that has not been repeated for the time {@code kept}. */
    public ForeignAnswers(LongSupplier nanos, Duration kept) {
        this.nanos = nanos;
        this.kept = kept;
    }

    /** Records a foreign answer to a call of {@code target}, which is a member's name or an address. */
    public synchronized void add(String target, ForeignAnswer answer) {
        if (remember(target, answer)) {
            LOG.warn("{}. Its answers do not count; check the address and its DNS record", answer.text());
        }
    }

    /** Records the same without logging it, and returns whether the answer is new. */
    public synchronized boolean remember(String target, ForeignAnswer answer) {
        boolean isNew = !recent().contains(answer);
        seen.put(target, new Seen(answer, nanos.getAsLong()));
        return isNew;
    }

    /** Records that the target itself has answered. */
    public synchronized void clear(String target) {
        seen.remove(target);
    }

    public synchronized void clearAll() {
        seen.clear();
    }

    public synchronized List<ForeignAnswer> recent() {
        long now = nanos.getAsLong();
        seen.values().removeIf(old -> now - old.at >= kept.toNanos());
        return seen.values().stream().map(Seen::answer).toList();
    }
}
