package io.matriarch.raft;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tells from the terms that a peer sees whether elections need more time. A term begins only after a majority has
 * granted a pre-vote, so terms in quick succession mean that the voters reach each other, but answer too late.
 *
 * <p>Moments are in nanoseconds. One thread at a time.
 */
final class ElectionPace {

    private static final long MEMORY = Duration.ofSeconds(60).toNanos();
    private static final long ELECTION = Duration.ofSeconds(5).toNanos();
    /** By the number of remembered terms. A single new term is an ordinary change of the leader. */
    private static final int[] FACTORS = {1, 1, 3, 5};

    private final Deque<Long> termsBegan = new ArrayDeque<>();
    /** Zero is the term of a peer that has never voted, or is still reading its files. */
    private long term;

    void observe(long currentTerm, long now) {
        if (currentTerm > term && term > 0) {
            termsBegan.addLast(now);
        }
        term = Math.max(term, currentTerm);
        termsBegan.removeIf(began -> now - began > MEMORY);
    }

    /** Returns how many times longer than usual a candidate and a leader wait for answers. */
    int factor() {
        return FACTORS[Math.min(termsBegan.size(), FACTORS.length - 1)];
    }

    /** Checks whether a term began so recently that votes evidently arrive. */
    boolean isElecting(long now) {
        return !termsBegan.isEmpty() && now - termsBegan.getLast() < ELECTION;
    }
}
