package io.matriarch.ha;

import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/** The stop of a primary that works: a checkpoint, the drain, and a fast shutdown that waits for a successor. */
final class PlannedStop {
    private PlannedStop() {
    }

    /** Returns a stop that ends only when one of the successors has all WAL, or has stalled. */
    static Effect of(Facts f, Duration drain, Set<MemberName> successors) {
        return new Effect.Begin(
                new Operation.Stop(Operation.StopMode.FAST, true, f.primaryStopTimeout(), f.drain(drain), successors));
    }

    /** Returns the members that may lead after this one. */
    static Set<MemberName> heirs(Facts f) {
        return Candidates.eligible(f, f.me()).stream().map(Member::name).collect(Collectors.toSet());
    }

    /**
     * Returns the stop before this cluster follows another. That one's walsender is known by its slot; without a slot,
     * all walsenders are awaited. If an archive is the link, the archiver is awaited too.
     */
    static Effect towards(Facts f, Duration drain, StandbyCluster other) {
        Set<MemberName> successors = new HashSet<>();
        other.host().ifPresent(host -> successors.add(StandbyCluster.REMOTE));
        for (PostgresStatus.Replica row : f.postgres().replicas()) {
            if (PrivateName.isAbroad(row.applicationName()) && !row.slot().isEmpty()) {
                successors.add(new MemberName(row.slot()));
            }
        }
        return of(f, drain, successors);
    }
}
