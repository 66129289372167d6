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
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Enters this agent's measurements into its {@link DelayHistory}, and derives its timeouts from that. Without delays
 * each timeout keeps its usual value. Threads: any; nothing blocks.
 */
final class Delays {
    /** The default lease has room for faster answers, such as those of a cold start or a failover. */
    private static final Duration SLOW_ANSWER = Duration.ofMillis(500);
    /** An answer passes through several threads, and each may wait as long as the one that was measured. */
    private static final int WAKE_UPS_PER_ANSWER = 5;
    private static final Duration LATE_WAKE_UP = Duration.ofMillis(50);
    /** A longer delay may be a stall of the machine. Starvation also shows in many shorter ones. */
    private static final Duration LONGEST_CPU_WAIT = Duration.ofMillis(700);
    /** Some thread runs once a second. */
    private static final Duration STALL = Duration.ofMillis(1700);
    /** What a renewal takes beyond the time for which the machine stalled. */
    private static final Duration AFTER_STALL = Duration.ofMillis(400);
    /** Starvation is recognized within this time, and explains the delays in it. */
    private static final Duration ONSET = Duration.ofSeconds(30);
    /** An overload gets one entry in this time, which bounds the history. */
    private static final Duration OVERLOAD_ENTRY = Duration.ofSeconds(2);

    private static final Duration LATE_RENEWAL = Duration.ofSeconds(1);
    /** One interruption delays several renewals. */
    private static final Duration INTERRUPTION = Duration.ofSeconds(15);
    /** The renewal interval plus one more retransmission. */
    private static final Duration RETRANSMISSION = Duration.ofMillis(1500);
    /** The fastest of this many renewals shows the network's share, without that of a busy CPU. */
    private static final int SAMPLES = 40;
    /** The default lease has room for renewals that are faster than this. */
    private static final Duration DISTANT = Duration.ofMillis(100);
    /** The renewal interval plus the time after which a stuck connection is replaced. */
    private static final Duration UNTIL_RECONNECT = Duration.ofMillis(1700);
    /** A new connection with TLS and a renewal take about six round trips, and a renewal alone takes two. */
    private static final int RENEWALS_PER_RECONNECT = 3;

    private static final int ANSWERS_PER_PATIENCE = 6;
    private static final int TICKS_PER_PATIENCE = 16;

    private final InstantSource wall;
    private final DelayHistory history = new DelayHistory();
    private final List<Duration> samples = new ArrayList<>();
    private Ticker ticker;
    private Consumer<Stalls> onStalls = stalls -> { };
    private Tick ranAt;
    private Instant stalledAt = Instant.MIN;
    private volatile Duration ttl = Duration.ofSeconds(30);
    private volatile Duration longestLease = Duration.ZERO;

    /** Creates one that uses the wall clock for everything, until {@link #timeBy} gives it a monotonic one. */
    Delays(InstantSource wall) {
        this.wall = wall;
        this.ticker = () -> new Tick(Duration.ofMillis(wall.millis()).toNanos());
    }

    synchronized void timeBy(Ticker monotonic) {
        ticker = monotonic;
    }

    void limitBy(HaSettings settings) {
        ttl = settings.ttl();
        longestLease = LeaseSpans.longest(settings);
    }

    synchronized void remember(Stalls known, Consumer<Stalls> onChange) {
        history.stalls(known);
        onStalls = onChange;
    }

    /** Records that a thread ran so much later than it should have. */
    synchronized void wokeLate(Duration delay) {
        if (delay.compareTo(LATE_WAKE_UP) < 0) {
            return;
        }
        history.add(Kind.WAKE_UP, delay, delay, ticker.now());
        if (delay.compareTo(LONGEST_CPU_WAIT) < 0) {
            history.add(Kind.CPU_WAIT, delay, delay, ticker.now());
        }
        addAnswer(delay.multipliedBy(WAKE_UPS_PER_ANSWER), delay);
    }

    /** Records that a successful call to the store took so long. */
    synchronized void answered(Duration took) {
        addAnswer(took, took);
    }

    /** One interruption delays everything that is under way, and counts once. What began after it is another. */
    private void addAnswer(Duration answer, Duration lasted) {
        if (answer.compareTo(SLOW_ANSWER) <= 0) {
            return;
        }
        Tick now = ticker.now();
        history.add(Kind.ANSWER, answer, lasted, now);
        Duration recurring = history.recurring(Kind.ANSWER, now);
        if (recurring.isZero()) {
            return;
        }
        history.add(Kind.OVERLOAD, recurring, OVERLOAD_ENTRY, now);
        if (!history.recurring(Kind.CPU_WAIT, now).isZero()) {
            history.add(Kind.STARVATION, recurring, OVERLOAD_ENTRY, now);
            history.forget(Kind.PACKET_LOSS, ONSET, now);
            history.forget(Kind.ROUND_TRIP, ONSET, now);
            keep(history.stalls().before(wall.instant().minus(ONSET)));
        }
    }

    /** Records a renewal of the lock that succeeded {@code delay} after it was due, and {@code took} after it left. */
    synchronized void renewed(Duration delay, Duration took) {
        Tick now = ticker.now();
        history.add(Kind.RENEWAL, delay, OVERLOAD_ENTRY, now);
        if (goesOn(Kind.OVERLOAD) || has(Kind.START)) {
            samples.clear();
            return;
        }
        Duration gap = delay.plus(RETRANSMISSION);
        if (delay.compareTo(LATE_RENEWAL) >= 0 && gap.compareTo(Stalls.LONGEST_OUTLASTED) <= 0) {
            history.add(Kind.PACKET_LOSS, gap, INTERRUPTION, now);
        }
        samples.add(took);
        if (samples.size() == SAMPLES) {
            Duration fastest = Collections.min(samples);
            samples.clear();
            if (fastest.compareTo(DISTANT) >= 0) {
                Duration reconnect = UNTIL_RECONNECT.plus(fastest.multipliedBy(RENEWALS_PER_RECONNECT));
                history.add(Kind.ROUND_TRIP, reconnect, Duration.ZERO, now);
            }
        }
    }

    /** Records that a thread runs. If none has for long, the machine has stalled. */
    synchronized void runs(Tick now) {
        Duration since = ranAt == null ? Duration.ZERO : now.since(ranAt);
        ranAt = now;
        if (since.compareTo(STALL) > 0) {
            stalledAt = wall.instant();
            addStall(since.plus(AFTER_STALL), Cause.STOOD_STILL);
        }
    }

    /** Records the time of the agent's start. Its first renewals are about half as slow. */
    synchronized void started(Duration took) {
        history.forget(Kind.PACKET_LOSS, took, ticker.now());
        history.add(Kind.START, took.dividedBy(2), Duration.ZERO, ticker.now());
    }

    /** Records that the lock was lost because it could not be renewed for so long. */
    synchronized void expired(Duration gap) {
        if (!has(Kind.START)) {
            boolean stalled = stalledAt.isAfter(wall.instant().minus(gap));
            addStall(gap, stalled ? Cause.STOOD_STILL : Cause.LATE_RENEWAL);
        } else if (gap.compareTo(Stalls.LONGEST_OUTLASTED) <= 0) {
            history.add(Kind.START, gap, Duration.ZERO, ticker.now());
        }
    }

    /** Records that a lease has ended although, by this machine's clock, it was renewed only {@code since} ago. */
    synchronized void ended(Duration since, Duration lease) {
        if (since.compareTo(lease.dividedBy(2)) < 0) {
            Duration guess = shorter(lease.multipliedBy(2), ttl.minus(AFTER_STALL));
            addStall(shorter(guess, Stalls.LONGEST_OUTLASTED), Cause.STOPPED_CLOCK);
            addStall(guess, Cause.STOPPED_CLOCK); // a longer one counts only if it recurs
        }
    }

    private void addStall(Duration gap, Cause cause) {
        boolean explained = goesOn(Kind.STARVATION) || (goesOn(Kind.OVERLOAD) && cause.isNetwork());
        if (!explained) {
            keep(history.stalls().with(new Stall(wall.instant(), gap, cause), ttl));
        }
    }

    private void keep(Stalls stalls) {
        if (!stalls.equals(history.stalls())) {
            history.stalls(stalls);
            onStalls.accept(stalls);
        }
    }

    private boolean has(Kind kind) {
        return !history.longest(kind, ticker.now()).isZero();
    }

    /** Checks whether an overload still lengthens the lease, so that nothing else has to. */
    private boolean goesOn(Kind overload) {
        return !history.longest(overload, LeaseRule.CALM, ticker.now()).isZero();
    }

    /** See {@link LeaseRule#lease}. */
    synchronized LeaseFit.Fitted lease(HaSettings settings, Duration held) {
        return LeaseRule.lease(history, settings, held, ticker.now(), wall.instant());
    }

    /** Returns the life to ask the store for. The holder never relies on more than {@code counted}. */
    Duration life(Duration counted) {
        return longer(counted, shorter(neededLife(), longestLease));
    }

    /** Returns how long the lock may have to last without a renewal, whatever the limit of the lease, or zero. */
    synchronized Duration neededLife() {
        return shorter(LeaseRule.life(history, ttl, ticker.now()), ttl);
    }

    /** Returns the limit of the lease and the life; zero if it is not known yet. */
    Duration limit() {
        return longestLease;
    }

    /** See {@link LeaseRule#patience}. */
    synchronized Duration patience() {
        return shorter(LeaseRule.patience(history, ticker.now()), ttl);
    }

    /** See {@link LeaseRule#lastingPatience}. */
    synchronized Duration lasting() {
        return shorter(LeaseRule.lastingPatience(history, ticker.now()), ttl);
    }

    /** Checks whether a thread of this agent has just run late. A slow store does not count. */
    synchronized boolean runsLate() {
        return has(Kind.STARVATION) || !history.longest(Kind.WAKE_UP, LeaseRule.ACUTE, ticker.now()).isZero();
    }

    /** Returns for how long a renewal stays open. */
    Duration callTimeout() {
        return ttl;
    }

    /** Returns how long to wait for an answer before another call is sent. */
    Duration expectedAnswer(Duration usual) {
        return longer(usual, patience().dividedBy(ANSWERS_PER_PATIENCE));
    }

    /** Returns the least pause between two ticks that no event has caused. */
    Duration tickPause() {
        return lasting().dividedBy(TICKS_PER_PATIENCE);
    }
}
