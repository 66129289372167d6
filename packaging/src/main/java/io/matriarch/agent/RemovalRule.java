package io.matriarch.agent;

import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.ha.Rule;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a {@link LateRemoval} still applies. It needs no timer: a leader lock either expires, or shows by a
 * renewal that the cluster is in use.
 */
final class RemovalRule {

    private static final Set<String> BEGINS_TO_LEAD = Set.of(Rule.LEADING.name(), Rule.LEADING_STANDBY.name());

    /** @param renewals how often the lease of the lock has been renewed */
    record Held(LeaderLock lock, long renewals) {
    }

    /**
     * The cluster at one moment.
     *
     * @param identifier its system identifier in the store
     * @param keptHere   whether this agent renews the lock for a running primary
     * @param events     the shared journals of all members
     */
    record Sight(Instant at, Optional<String> identifier, Optional<Held> held, boolean keptHere,
            List<JournalEvent> events) {
    }

    enum Verdict { REMOVE, AWAIT_EXPIRY, IN_USE, OTHER_CLUSTER }

    private final String identifier;
    private final Instant noted;
    private Optional<Held> first = Optional.empty();

    /** @param noted when the removal of the cluster with this system identifier was requested */
    RemovalRule(String identifier, Instant noted) {
        this.identifier = identifier;
        this.noted = noted;
    }

    Verdict next(Sight sight) {
        if (sight.keptHere() || wasLedSinceTheRequest(sight)) {
            return Verdict.IN_USE;
        }
        if (sight.held().isEmpty()) {
            return Verdict.REMOVE; // the write compares the identifier, and recognizes its own repetition
        }
        if (!sight.identifier().equals(Optional.of(identifier))) {
            return Verdict.OTHER_CLUSTER;
        }
        if (first.isEmpty()) {
            first = sight.held();
        }
        return first.equals(sight.held()) ? Verdict.AWAIT_EXPIRY : Verdict.IN_USE;
    }

    /** A cluster in use has no renewals during a failover. An event of the future comes from a wrong clock. */
    private boolean wasLedSinceTheRequest(Sight sight) {
        return sight.events().stream().filter(event -> BEGINS_TO_LEAD.contains(event.name()))
                .anyMatch(event -> event.at().isAfter(noted) && !event.at().isAfter(sight.at()));
    }
}
