package io.matriarch.loop;

import static io.matriarch.loop.LeaseSpans.longer;
import static io.matriarch.loop.LeaseSpans.shorter;

import io.matriarch.ha.HaSettings;
import io.matriarch.ha.Stalls;
import io.matriarch.ha.Stalls.Cause;
import io.matriarch.ha.Stalls.Stall;
import io.matriarch.ha.Tick;
import io.matriarch.loop.DelayHistory.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Derives the two lengths of the leader lock from the {@link DelayHistory}. Pure.
 *
 * <p>The <em>lease</em> is the time on which the holder counts, and which every failover costs. It outlasts the longest
 * gap between renewals that the history lets expect. The <em>life</em> may be longer. The holder does not count on it,
 * and the store grants it only while the holder's machine answers.
 */
final class LeaseRule {

    /** One delay counts for this time, since an overload may begin with it. */
    static final Duration ACUTE = Duration.ofSeconds(3);
    /** An overload is over after this time without a delay. */
    static final Duration CALM = Duration.ofSeconds(15);
    /** A renewal may need two answers, and under overload their times vary widely. */
    private static final int ANSWERS_PER_PATIENCE = 8;
    /** A gap lasts from the sending of one renewal until the answer to the next. */
    private static final int ANSWERS_PER_GAP = 2;
    /** The next gap of an overload may be so many times the longest one. */
    private static final int GAPS_PER_LEASE = 3;
    private static final Duration FIRST_STEP = Duration.ofSeconds(5);
    private static final Duration SHORT_LIFE = Duration.ofSeconds(10);

    private LeaseRule() {
    }

    /**
     * Returns the lease that fits.
     *
     * @param held the lease of the lock that this member holds, or zero
     */
    static LeaseFit.Fitted lease(DelayHistory history, HaSettings settings, Duration held, Tick now, Instant wall) {
        Duration usual = settings.leaderLease();
        Duration most = LeaseSpans.longest(settings);
        boolean starved = !history.longest(Kind.STARVATION, now).isZero();
        List<Stall> gaps = new ArrayList<>(List.of(
                new Stall(wall, history.recurring(Kind.PACKET_LOSS, now), Cause.RECURRING_DELAYS),
                new Stall(wall, history.longest(Kind.ROUND_TRIP, now), Cause.LONG_ROUND_TRIP),
                new Stall(wall, history.longest(Kind.START, now), Cause.SLOW_START)));
        history.stalls().worstAt(wall, usual).ifPresent(gaps::add);
        Optional<Stall> worst = gaps.stream().filter(gap -> !gap.without().isZero())
                .max(Comparator.comparing(Stall::without));
        Duration lease = worst.map(gap -> Stalls.lease(gap.without(), usual, most)).orElse(usual);

        Duration overload = shorter(overloadLease(history, starved, now), settings.ttl());
        if (overload.compareTo(worst.map(Stall::without).orElse(Duration.ZERO)) > 0) {
            worst = Optional.of(new Stall(wall, overload, starved ? Cause.STARVED : Cause.SLOW_STORE));
        }
        boolean mayShrink = patience(history, now).isZero();
        Duration least = mayShrink ? overload : longer(overload, held);
        return new LeaseFit.Fitted(longer(lease, shorter(least, most)), usual, worst, starved);
    }

    /** Returns the life to ask the store for, or zero. It stays after an overload, since the next may come suddenly. */
    static Duration life(DelayHistory history, Duration ttl, Tick now) {
        Duration needed = longer(patience(history, now), patienceFor(history.longest(Kind.OVERLOAD, now)));
        if (needed.isZero()) {
            return Duration.ZERO;
        }
        return needed.compareTo(SHORT_LIFE) <= 0 ? SHORT_LIFE : ttl;
    }

    /** Returns how long a healthy exchange with the store may take at present, or zero if it takes the usual time. */
    static Duration patience(DelayHistory history, Tick now) {
        return longer(patienceFor(history.longest(Kind.ANSWER, ACUTE, now)), lastingPatience(history, now));
    }

    /** Returns the same for the present overload, or zero. */
    static Duration lastingPatience(DelayHistory history, Tick now) {
        return patienceFor(history.longest(Kind.OVERLOAD, CALM, now));
    }

    /** A starved agent takes long to change its lease, so its first step allows for the gaps that are yet to come. */
    private static Duration overloadLease(DelayHistory history, boolean starved, Tick now) {
        if (lastingPatience(history, now).isZero()) {
            return Duration.ZERO;
        }
        Duration expectedGap = history.longest(Kind.ANSWER, now).multipliedBy(starved ? ANSWERS_PER_GAP : 1);
        Duration needed = longer(expectedGap, history.longest(Kind.RENEWAL, now)).multipliedBy(GAPS_PER_LEASE);
        Duration step = FIRST_STEP;
        while (step.compareTo(needed) < 0) {
            step = step.multipliedBy(2);
        }
        return step;
    }

    private static Duration patienceFor(Duration answer) {
        return answer.multipliedBy(ANSWERS_PER_PATIENCE);
    }
}
