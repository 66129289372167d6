package io.matriarch.raft;

import io.matriarch.dcs.LocalState.Renewal;
import io.matriarch.store.LeaseState;
import io.matriarch.store.LeaseTerms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * When each lease ran last on this peer's own monotonic clock; a side table, neither replicated nor stored.
 *
 * <p>The time is that of the local application of the grant or renewal. It is never before the holder sent it, so a
 * lease that is due here has run out for its holder too. Times are nanoseconds; threads: any.
 */
final class LeaseClock {

    /** A lease that ran out, and the renewals seen until then. */
    record Due(long id, long sequence, long ranOutAt, long ttlNanos, Optional<LeaseTerms> terms) {
    }

    /**
     * A lease whose last renewal has told on what the holder counts.
     *
     * @param until        the end of the counted time
     * @param hasExtraLife whether the lease runs beyond that
     */
    record Counted(long id, long sequence, LeaseTerms terms, long until, boolean hasExtraLife) {
    }

    /** @param countedUntil the latest end of a counted time, which no later renewal takes back */
    private record Noted(long ttlNanos, long sequence, long at, Optional<LeaseTerms> terms, long countedUntil) {

        long left(long now) {
            return ttlNanos - (now - at);
        }
    }

    private final Map<Long, Noted> leases = new HashMap<>();

    /** A lease was granted or renewed; one that is known with the same sequence keeps its time. */
    void note(LeaseState lease, long now) {
        note(lease, Optional.empty(), now);
    }

    /** The same for a renewal, which may have terms. */
    synchronized void note(LeaseState lease, Optional<LeaseTerms> terms, long now) {
        Noted known = leases.get(lease.id());
        if (known == null || known.sequence != lease.sequence()) {
            long told = TimeUnit.MILLISECONDS.toNanos(terms.map(LeaseTerms::countedMillis).orElse(0L));
            long counted = known == null ? told : Math.max(told, known.countedUntil - now);
            long ttl = Math.max(TimeUnit.MILLISECONDS.toNanos(lease.ttlMillis()), counted);
            leases.put(lease.id(), new Noted(ttl, lease.sequence(), now, terms, now + counted));
        }
    }

    /** Brings the table in line with the leases there are; those not known yet start now. */
    synchronized void reconcile(Collection<LeaseState> present, long now) {
        Map<Long, LeaseState> byId = new HashMap<>();
        present.forEach(l -> byId.put(l.id(), l));
        leases.keySet().retainAll(byId.keySet());
        present.forEach(l -> note(l, now));
    }

    /** After a restart nothing is known of the past: every lease starts now. */
    synchronized void restart(Collection<LeaseState> present, long now) {
        leases.clear();
        present.forEach(l -> note(l, now));
    }

    synchronized List<Due> due(long now) {
        List<Due> due = new ArrayList<>();
        leases.forEach((id, noted) -> {
            if (noted.left(now) <= 0) {
                due.add(new Due(id, noted.sequence, noted.at + noted.ttlNanos, noted.ttlNanos, noted.terms));
            }
        });
        return due;
    }

    /** Returns the leases that may end before they run out, because their holders count on less. */
    synchronized List<Counted> counted() {
        List<Counted> counted = new ArrayList<>();
        leases.forEach((id, noted) -> noted.terms.ifPresent(terms -> counted.add(
                new Counted(id, noted.sequence, terms, noted.countedUntil, noted.left(noted.countedUntil) > 0))));
        return counted;
    }

    /** Returns how long ago a lease was renewed, and after which time it ends if its holder's machine is lost. */
    synchronized Optional<Renewal> renewal(long id, long now) {
        return Optional.ofNullable(leases.get(id)).map(noted -> new Renewal(Duration.ofNanos(now - noted.at),
                Duration.ofNanos(noted.terms.isPresent() ? noted.countedUntil - noted.at : noted.ttlNanos)));
    }

    /** Time until a lease is due, not below zero; empty when it is not known. */
    synchronized OptionalLong left(long id, long now) {
        Noted noted = leases.get(id);
        return noted == null ? OptionalLong.empty() : OptionalLong.of(Math.max(0, noted.left(now)));
    }

    /** Time until the first lease is due, not below zero; empty when there is none. */
    synchronized OptionalLong untilDue(long now) {
        return leases.values().stream().mapToLong(n -> Math.max(0, n.left(now))).min();
    }
}
