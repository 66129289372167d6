package io.matriarch.raft;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;

/**
 * Tells from the terms that a peer sees whether elections need more time. A term begins only after a majority has
 * granted a pre-vote, so terms in quick succession mean that the voters reach each other, but answer too late.
 * If even the pre-votes are late, no term begins, and only the time without a leader shows it.
 *
 * <p>Moments are in nanoseconds. One thread at a time.
 */
final class ElectionPace {

    private static final long MEMORY = Duration.ofSeconds(60).toNanos();
    private static final long ELECTION = Duration.ofSeconds(5).toNanos();
    private static final long LONG_WITHOUT_LEADER = Duration.ofSeconds(10).toNanos();
    private static final long PAUSE_STEP = Duration.ofSeconds(20).toNanos();
    /** By the number of remembered terms. A single new term is an ordinary change of the leader. */
    private static final int[] FACTORS = {1, 1, 3, 5};

    private final Deque<Long> termsBegan = new ArrayDeque<>();
    /** Zero is the term of a peer that has never voted, or is still reading its files. */
    private long term;
    private OptionalLong leaderlessSince = OptionalLong.empty();
    private long leaderless;
    private long reopened;
    private long pause;

    void observe(long currentTerm, long now) {
        if (currentTerm > term && term > 0) {
            termsBegan.addLast(now);
        }
        term = Math.max(term, currentTerm);
        termsBegan.removeIf(began -> now - began > MEMORY);
    }

    void observeLeader(boolean heard, long now) {
        if (heard) {
            leaderlessSince = OptionalLong.empty();
            pause = 0;
        } else if (leaderlessSince.isEmpty()) {
            leaderlessSince = OptionalLong.of(now);
        }
        leaderless = now - leaderlessSince.orElse(now);
    }

    /**
     * Returns whether a peer without a leader may be reopened now, and assumes that it is. A slow peer needs seconds
     * for that and cannot vote meanwhile, so the pauses grow, up to a minute.
     */
    boolean permitsReopening(long now) {
        if (pause > 0 && now - reopened < pause) {
            return false;
        }
        reopened = now;
        pause = Math.min(pause + PAUSE_STEP, MEMORY);
        return true;
    }

    /** Returns how many times longer than usual a candidate and a leader wait for answers. */
    int factor() {
        int last = FACTORS.length - 1;
        return FACTORS[leaderless >= LONG_WITHOUT_LEADER ? last : Math.min(termsBegan.size(), last)];
    }

    /** Checks whether a term began so recently that votes evidently arrive. */
    boolean isElecting(long now) {
        return !termsBegan.isEmpty() && now - termsBegan.getLast() < ELECTION;
    }
}
