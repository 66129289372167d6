package io.matriarch.loop;

import io.matriarch.cluster.JournalEvent;
import io.matriarch.ha.Chronicle;
import io.matriarch.ha.Decision;
import io.matriarch.ha.Drained;
import io.matriarch.ha.Effect;
import io.matriarch.ha.Observation;
import io.matriarch.ha.Rule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The last decisions, oldest first; one that repeats the decision before it only counts up. And how long ticks take. Any thread. */
public final class DecisionJournal {

    private static final int CAPACITY = 256;

    private final Deque<Entry> entries = new ArrayDeque<>();
    private final Map<Rule, Long> counts = new EnumMap<>(Rule.class);
    private final Chronicle chronicle = new Chronicle();
    private final EventJournal events = new EventJournal();
    private Ticks ticks = new Ticks(0, Duration.ZERO);

    /** Ticks since the start, and the time they took together, with all that they waited for. */
    public record Ticks(long count, Duration time) {
    }

    /**
     * Takes note of a decision.
     *
     * @param failed  the effect that did not succeed, which ended the round
     * @param renewed when another member last renewed the leader lock, as far as that is known
     */
    void add(Observation seen, Decision decision, Optional<Effect> failed, Optional<Instant> renewed) {
        add(seen.wall(), decision, failed);
        chronicle.tell(seen, decision, failed, renewed).ifPresent(events::add);
    }

    void add(Observation seen, Drained drained) {
        events.add(new JournalEvent(seen.wall().minus(seen.now().since(drained.at())), seen.settings().me(), Drained.EVENT, drained.text(), drained.facts()));
    }

    /** What is worth being kept for longer. */
    public EventJournal events() {
        return events;
    }

    private synchronized void add(Instant at, Decision decision, Optional<Effect> failed) {
        counts.merge(decision.rule(), 1L, Long::sum);
        Entry last = entries.peekLast();
        Entry entry = new Entry(at, at, 1, decision.rule(), decision.reason(), decision.effects(), failed);
        if (last != null && last.repeats(entry)) {
            entries.removeLast();
            entry = new Entry(last.first, at, last.times + 1, entry.rule, entry.reason, entry.effects, failed);
        } else if (entries.size() == CAPACITY) {
            entries.removeFirst();
        }
        entries.addLast(entry);
    }

    synchronized void ticked(Duration took) {
        ticks = new Ticks(ticks.count + 1, ticks.time.plus(took));
    }

    public synchronized Ticks ticks() {
        return ticks;
    }

    /** How often each rule has decided since the start; rules that never did are absent. */
    public synchronized Map<Rule, Long> counts() {
        return new EnumMap<>(counts);
    }

    public synchronized List<Entry> entries() {
        return List.copyOf(entries);
    }

    /** One decision, or a run of equal ones. */
    public record Entry(Instant first, Instant last, int times, Rule rule, String reason, List<Effect> effects,
                        Optional<Effect> failed) {

        private boolean repeats(Entry next) {
            return rule == next.rule && reason.equals(next.reason) && effects.equals(next.effects)
                    && failed.equals(next.failed);
        }
    }
}
