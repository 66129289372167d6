package io.matriarch.ha;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.PostgresState;
import io.matriarch.cluster.Tags;
import io.matriarch.config.Internal;
import java.util.Optional;

/**
 * Whether diverged data may be rewound or replaced at once.
 *
 * <p>A member has no vote from then until it is consistent again. If the sync key still names it and the new primary
 * is lost in that time, nobody can be elected.
 */
@Internal
public enum RewindAdvice {
    PROCEED,
    /** No other standby is known to have every commit yet, but one is about to. */
    POSTPONE;

    /** Returns empty while the store cannot be read. The last advice holds then. */
    public static Optional<RewindAdvice> of(Observation seen) {
        Facts f = new Facts(seen, seen.memory());
        return seen.cluster().map(view -> isNeeded(f, view) && hasSubstitute(f, view) ? POSTPONE : PROCEED);
    }

    private static boolean isNeeded(Facts f, ClusterView view) {
        return view.sync().filter(key -> Election.isNamed(key, f.me()) || key.standbys().isEmpty()).isPresent();
    }

    private static boolean hasSubstitute(Facts f, ClusterView view) {
        return view.members().values().stream()
                .filter(member -> !member.name().equals(f.me()) && !f.otherLeader().equals(Optional.of(member.name())))
                .anyMatch(RewindAdvice::canBecomeSynchronous);
    }

    private static boolean canBecomeSynchronous(Member member) {
        boolean isRunningStandby = member.record().role() == PostgresRole.REPLICA
                && member.record().state().equals(PostgresState.RUNNING.wire());
        return isRunningStandby && !Tags.nosync(member.record().tags()) && !Tags.nostream(member.record().tags());
    }
}
