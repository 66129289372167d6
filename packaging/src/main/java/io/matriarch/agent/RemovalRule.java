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
    /** A shared journal drops events at 8 KiB, and is then rarely left with less than half of that. */
    private static final int FULL_JOURNAL_BYTES = 4096;

    /** @param renewals how often the lease of the lock has been renewed */
    record Held(LeaderLock lock, long renewals) {
    }

    /**
     * The cluster at one moment.
     *
     * @param identifier its system identifier in the store
     * @param journals   the shared events of each member
     */
    record Sight(Optional<String> identifier, Optional<Held> held, List<List<JournalEvent>> journals) {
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
        if (sight.journals().stream().anyMatch(this::showsUse)) {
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

    /** A cluster in use has no renewals during a failover, so its journals must tell. */
    private boolean showsUse(List<JournalEvent> journal) {
        List<JournalEvent> later = journal.stream().filter(event -> event.at().isAfter(noted)).toList();
        boolean beganToLead = later.stream().anyMatch(event -> BEGINS_TO_LEAD.contains(event.name()));
        boolean mayHaveDroppedThat = later.size() == journal.size()
                && later.stream().mapToInt(event -> event.line().length()).sum() > FULL_JOURNAL_BYTES;
        return beganToLead || mayHaveDroppedThat;
    }
}
