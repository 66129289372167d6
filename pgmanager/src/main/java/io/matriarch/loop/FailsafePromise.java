package io.matriarch.loop;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.ha.FailsafeList;
import io.matriarch.ha.HaSettings;
import io.matriarch.ha.OperatorIntent;
import io.matriarch.ha.Tick;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The promise of this agent to one that leads without the store: not to take the leader lock for a while. A promise and a
 * try to take the lock exclude each other, so that whoever was promised something can rely on it. Any thread.
 */
final class FailsafePromise {

    private final Ticker ticker;
    private final Tick begun;
    private MemberName to;
    private Map<String, Lsn> slots = Map.of();
    private Tick until;
    private Tick triedUntil;
    private boolean closed;

    FailsafePromise(Ticker ticker) {
        this.ticker = ticker;
        this.begun = ticker.now();
    }

    /**
     * Gives or prolongs a promise.
     *
     * @param positions how far the asker's slots are
     * @param holding whether this agent has the lock, asked while nothing else can happen here
     * @return false when this agent has the lock, may still get it, or has given its word to another one
     */
    synchronized boolean give(MemberName asker, Map<String, Lsn> positions, Duration lasting, BooleanSupplier holding) {
        Tick now = ticker.now();
        boolean trying = triedUntil != null && now.isBefore(triedUntil);
        boolean another = isGiven(now) && !to.equals(asker);
        if (closed || trying || another || holding.getAsBoolean()) {
            return false;
        }
        to = asker;
        slots = positions;
        // Requests may overtake each other, and the asker may count on the longer promise.
        until = isGiven(now.plus(lasting)) ? until : now.plus(lasting);
        return true;
    }

    /** Has to be asked before the lock is. @param lasting how long a request that was lost may still come into effect */
    synchronized boolean mayTry(Duration lasting) {
        Tick now = ticker.now();
        if (isGiven(now)) {
            return false;
        }
        triedUntil = now.plus(lasting);
        return true;
    }

    /** The outcome of the try is known. */
    synchronized void tried() {
        triedUntil = null;
    }

    /** Gives no more promises, and returns when the last one ends. */
    synchronized Optional<Tick> close() {
        closed = true;
        return lasting();
    }

    private boolean isGiven(Tick now) {
        return until != null && now.isBefore(until);
    }

    /** Until when the last promise lasts, or lasted. */
    synchronized Optional<Tick> lasting() {
        return Optional.ofNullable(until);
    }

    /** The promise in force, or the one that an earlier agent may have given to a member that still counts on it. */
    Optional<OperatorIntent.Promise> given(HaSettings settings, Optional<ClusterView> view) {
        if (!FailsafeList.isEmbedded(settings)) {
            return settings.failsafe() ? given(settings.ttl()) : Optional.empty();
        }
        Duration lease = view.map(known -> FailsafeList.leaseOfOthers(known, settings.me())).orElse(Duration.ZERO);
        return given(withMargin(lease));
    }

    /** Returns how long a promise lasts with the embedded store, if the asker counts on it for a lease; zero for none. */
    static Duration withMargin(Duration lease) {
        return lease.isZero() ? lease : lease.plus(LeaseSpans.margin(lease));
    }

    /** The promise in force; an agent that began less than {@code ttl} ago may have given one before it began. */
    synchronized Optional<OperatorIntent.Promise> given(Duration ttl) {
        Tick now = ticker.now();
        if (isGiven(now)) {
            return Optional.of(new OperatorIntent.Promise(Optional.of(to), slots));
        }
        return now.since(begun).compareTo(ttl) < 0 ? Optional.of(new OperatorIntent.Promise(Optional.empty())) : Optional.empty();
    }
}
