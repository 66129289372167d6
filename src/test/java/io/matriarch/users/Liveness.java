package io.matriarch.users;

import java.time.Duration;
import java.util.Optional;

/** Checks that the cluster accepts writes again soon after each event. */
final class Liveness {

    /** The longest time without an acknowledged row, counted from the event or from the last repair that the cluster may have needed. */
    static final Duration BOUND = Duration.ofSeconds(20);

    private final RowWriter writer;
    private volatile long since = System.nanoTime();

    Liveness(RowWriter writer) {
        this.writer = writer;
    }

    /** Restarts the clock: an event begins, or the test has just started or resumed something that the cluster may have been waiting for. */
    void restartClock() {
        since = System.nanoTime();
    }

    /** Describes a violation of the bound since the clock was restarted. */
    Optional<String> violation() {
        Duration gap = writer.longestGapSince(since);
        return gap.compareTo(BOUND) <= 0 ? Optional.empty()
                : Optional.of("no row was acknowledged for " + gap.toSeconds() + " s; the bound is " + BOUND.toSeconds() + " s");
    }
}
