package io.matriarch.ha;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.config.Internal;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * What this agent knows of its own leader lock: the lease it renews and until when that is proven. The value of the
 * leader key alone is never a hold.
 *
 * @param lock       the lock being renewed; empty when this agent does not try to hold one
 * @param validUntil end of the proven time; empty while no renewal or acquisition has succeeded yet
 * @param proof      the last lock that was proven to be held. It stays when the proven time ends and when the store says
 *                   that the lock is gone; it goes when the lock is forgotten, given away, or the machine was suspended
 * @param promised   until when every other member has promised not to take the lock; stays when the store says that the
 *                   lock is gone
 * @param followers  how far those members were that have promised it
 * @param expiry     when the store ends the lock
 */
public record LockHold(Optional<LeaderLock> lock, Optional<Tick> validUntil, Optional<Proof> proof, Optional<Tick> promised,
                       Map<MemberName, Lsn> followers, @Internal Expiry expiry) {

    public static final LockHold NONE = new LockHold(Optional.empty(), Optional.empty());

    @Internal
    public LockHold {
    }

    public LockHold(Optional<LeaderLock> lock, Optional<Tick> validUntil, Optional<Proof> proof,
                    Optional<Tick> promised, Map<MemberName, Lsn> followers) {
        this(lock, validUntil, proof, promised, followers, Expiry.UNKNOWN);
    }

    public LockHold(Optional<LeaderLock> lock, Optional<Tick> validUntil) {
        this(lock, validUntil, Optional.empty());
    }

    public LockHold(Optional<LeaderLock> lock, Optional<Tick> validUntil, Optional<Proof> proof) {
        this(lock, validUntil, proof, Optional.empty());
    }

    public LockHold(Optional<LeaderLock> lock, Optional<Tick> validUntil, Optional<Proof> proof, Optional<Tick> promised) {
        this(lock, validUntil, proof, promised, Map.of());
    }

    /** Whether nobody else takes the lock at this moment, whatever the store says. */
    public boolean isPromisedAt(Tick now) {
        return promised.filter(until -> now.isBefore(until)).isPresent();
    }

    /** @param sent the moment before the request left that proved it */
    public record Proof(LeaderLock lock, Tick sent) {
    }

    /**
     * The time from the last renewal until the store ends the lock, and a failover begins.
     *
     * @param ifSilent if the holder's machine is lost
     * @param atMost   if that machine still answers, as with a dead or frozen agent
     */
    @Internal
    public record Expiry(Duration ifSilent, Duration atMost) {

        public static final Expiry UNKNOWN = new Expiry(Duration.ZERO, Duration.ZERO);
    }

    public boolean isValidAt(Tick now) {
        return lock.isPresent() && validUntil.isPresent() && now.isBefore(validUntil.get());
    }
}
