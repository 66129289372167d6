package io.matriarch.loop;

import io.matriarch.config.Internal;
import io.matriarch.ha.HaSettings;
import io.matriarch.ha.Stalls;
import io.matriarch.ha.Stalls.Cause;
import io.matriarch.ha.Stalls.Stall;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The lease of the leader lock that fits this machine and its network, as {@link LeaseRule} derives it from the
 * measured {@link Delays}. Threads: any; nothing blocks.
 */
public final class LeaseFit {

    private final Delays delays;
    private volatile Duration held = Duration.ZERO;

    /** @param wall says which hours are the last ones */
    public LeaseFit(InstantSource wall) {
        this.delays = new Delays(wall);
    }

    /**
     * How long the leader lock lasts without a renewal.
     *
     * @param usual   as the settings have it
     * @param worst   the longest gap between renewals that is to be expected
     * @param starved see {@link #isStarved}
     */
    public record Fitted(Duration lease, Duration usual, Optional<Stall> worst, @Internal boolean starved) {

        @Internal
        public Fitted {
        }

        public Fitted(Duration lease, Duration usual, Optional<Stall> worst) {
            this(lease, usual, worst, worst.isPresent() && worst.get().cause() == Cause.STARVED);
        }

        /** What makes it longer than usual; empty when nothing does. */
        public Optional<Stall> because() {
            return lease.equals(usual) ? Optional.empty() : worst;
        }

        /** Checks whether the agent is starved, or its renewals are repeatedly late. */
        public boolean isOverloaded() {
            return isStarved() || (worst.isPresent() && worst.get().cause() == Cause.SLOW_STORE);
        }

        /** Checks whether the agent has lacked CPU in the last minutes, even if the lease may not grow. */
        public boolean isStarved() {
            return starved;
        }
    }

    /**
     * Begins with what an earlier agent of this machine knew.
     *
     * @param onChange gets what is to be remembered, on any thread, and must not block
     */
    public void remember(Stalls known, Consumer<Stalls> onChange) {
        delays.remember(known, onChange);
    }

    /** How long a lock that this member takes, or keeps, is to last without a renewal. */
    public Fitted fitted(HaSettings settings) {
        return delays.lease(settings, held);
    }

    /** Checks whether this agent's threads or the store's answers have recently been slow. */
    @Internal
    public boolean isDelayed() {
        return !delays.patience().isZero();
    }

    /**
     * The agent took so long to start, which a machine without a processor to spare makes long. Counts until it is
     * warm.
     */
    public void started(Duration took) {
        delays.started(took);
    }

    /** Records the lease of the lock that this member holds, or zero. */
    void holds(Duration lease) {
        held = lease;
    }

    Delays delays() {
        return delays;
    }
}
