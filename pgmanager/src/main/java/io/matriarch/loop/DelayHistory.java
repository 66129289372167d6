package io.matriarch.loop;

import io.matriarch.ha.Stalls;
import io.matriarch.ha.Tick;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The delays that this agent has measured, and the stalls of its machine. Only work that was late but got done is a
 * delay. Silence is none, so a dead or unreachable peer lengthens nothing. Pure, and not thread-safe.
 */
final class DelayHistory {

    /** What was measured, and for how long it counts. */
    enum Kind {
        /** The time of an answer of the store, as measured or as expected from a late thread. */
        ANSWER(Duration.ofSeconds(15)),
        /** A thread ran late. */
        WAKE_UP(Duration.ofSeconds(15)),
        /** A thread ran late, but too briefly for a stall of the machine. */
        CPU_WAIT(Duration.ofSeconds(15)),
        /** The time from when a renewal of the leader lock was due until one succeeded. */
        RENEWAL(Duration.ofSeconds(15)),
        /** The time of an answer that has recurred. */
        OVERLOAD(Duration.ofMinutes(2)),
        /** An overload in which this agent's own threads keep waiting for a CPU. */
        STARVATION(Duration.ofMinutes(2)),
        /** The gap between renewals that a lost packet has caused. */
        PACKET_LOSS(Duration.ofHours(1)),
        /** The gap between renewals if a connection has to be replaced over a long round trip. */
        ROUND_TRIP(Duration.ofMinutes(10)),
        /** The gap between renewals while the agent's code is not yet compiled. */
        START(Duration.ofMinutes(1));

        private final Duration kept;

        Kind(Duration kept) {
            this.kept = kept;
        }
    }

    /** A delay that is recurring has occurred so many times. */
    static final int RECURRING = 3;

    /** One event, which may have been measured several times. */
    private record Delay(Kind kind, Duration length, Tick first, Tick last) {
    }

    private final List<Delay> delays = new ArrayList<>();
    private Stalls stalls = Stalls.NONE;

    /**
     * Records a delay.
     *
     * @param sameEvent a delay of this kind that was first recorded within this time belongs to the same event
     */
    void add(Kind kind, Duration length, Duration sameEvent, Tick now) {
        delays.removeIf(delay -> !isWithin(delay.last, delay.kind.kept, now));
        for (int i = delays.size() - 1; i >= 0; i--) {
            Delay known = delays.get(i);
            if (known.kind == kind && isWithin(known.first, sameEvent, now)) {
                delays.set(i, new Delay(kind, LeaseSpans.longer(known.length, length), known.first, now));
                return;
            }
        }
        delays.add(new Delay(kind, length, now, now));
    }

    /** Removes the recent delays of a kind. */
    void forget(Kind kind, Duration recent, Tick now) {
        delays.removeIf(delay -> delay.kind == kind && isWithin(delay.last, recent, now));
    }

    /** Returns the longest delay that still counts, or zero. */
    Duration longest(Kind kind, Tick now) {
        return longest(kind, kind.kept, now);
    }

    /** Returns the longest delay of the given time, or zero. */
    Duration longest(Kind kind, Duration recent, Tick now) {
        return reachedBy(1, kind, recent, now);
    }

    /** Returns the length that {@link #RECURRING} events have reached, or zero. */
    Duration recurring(Kind kind, Tick now) {
        return reachedBy(RECURRING, kind, kind.kept, now);
    }

    Stalls stalls() {
        return stalls;
    }

    void stalls(Stalls known) {
        stalls = known;
    }

    private Duration reachedBy(int events, Kind kind, Duration recent, Tick now) {
        List<Duration> lengths = new ArrayList<>();
        for (Delay delay : delays) {
            if (delay.kind == kind && isWithin(delay.last, recent, now)) {
                lengths.add(delay.length);
            }
        }
        lengths.sort(Comparator.reverseOrder());
        return lengths.size() < events ? Duration.ZERO : lengths.get(events - 1);
    }

    private static boolean isWithin(Tick moment, Duration span, Tick now) {
        return now.nanos() - moment.nanos() < span.toNanos();
    }
}
