package io.matriarch.cluster;

import io.matriarch.config.EventNames;
import io.matriarch.config.Internal;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The time before an agent's start in which its Raft log was not written. Each renewal of the leader lock is an entry
 * of that log, so the gap dates a power failure, which no member can record.
 *
 * @param began the last write
 * @param ended the start of the agent
 */
@Internal
public record LogGap(Instant began, Instant ended) {

    /** A restart of the agent takes less. */
    private static final Duration SHORTEST = Duration.ofSeconds(10);
    private static final String SECONDS = "gap_seconds";

    /** Returns the gap that an event records. Its length, unlike a time, stays right if clocks are aligned. */
    public static Optional<LogGap> in(JournalEvent event) {
        if (event.name().equals(EventNames.STARTED_AFTER_GAP) && event.facts().get(SECONDS) instanceof Number seconds) {
            return Optional.of(new LogGap(event.at().minusSeconds(seconds.intValue()), event.at()));
        }
        return Optional.empty();
    }

    /** Returns the event; empty for a short gap, or if the clock was set back. */
    public Optional<JournalEvent> event(MemberName member) {
        Duration length = Duration.between(began, ended);
        if (length.compareTo(SHORTEST) < 0) {
            return Optional.empty();
        }
        return Optional.of(new JournalEvent(ended, member, EventNames.STARTED_AFTER_GAP, "the agent started "
                + length.toSeconds() + " s after the last write to its Raft log", Map.of(SECONDS, length.toSeconds())));
    }
}
