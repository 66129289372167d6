package io.matriarch.ha;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.config.Internal;
import io.matriarch.ha.LongTaskStatus.Outcome.Kind;
import java.util.List;
import java.util.Optional;

/**
 * Counts the clones after which this replica has not caught up. If the source writes more WAL during a clone and its
 * replay than it retains, the next clone fares no better, and only adds load.
 *
 * @param config the revision of the dynamic configuration under which they were made
 */
@Internal
public record CloneAttempts(int count, Revision config, Optional<MemberName> leader) {

    static final CloneAttempts NONE = new CloneAttempts(0, Revision.ABSENT, Optional.empty());
    private static final int MOST = 3;

    /** Returns the count after an observation. */
    CloneAttempts after(Facts f) {
        Revision configNow = f.view().map(view -> view.config().modified()).orElse(config);
        Optional<MemberName> leaderNow = f.otherLeader().or(() -> leader);
        boolean hasChanged = !configNow.equals(config) || !leaderNow.equals(leader);
        int next = hasChanged || hasCaughtUp(f) ? 0 : count;
        if (f.ended(Operation.CloneFrom.class) || f.ended(Operation.Reinitialize.class) || isOutlastedBootstrap(f)) {
            Kind kind = f.ended().flatMap(LongTaskStatus::outcome).orElseThrow().kind();
            if (kind == Kind.CLONED || kind == Kind.WAL_REMOVED) {
                next++;
            }
        }
        return next == 0 ? NONE : new CloneAttempts(next, configNow, leaderNow);
    }

    /** Checks whether the first clone of a standby cluster has just outlasted the WAL of the other site. */
    static boolean isOutlastedBootstrap(Facts f) {
        return f.failed(Operation.Bootstrap.class)
                && f.ended().flatMap(LongTaskStatus::outcome).orElseThrow().kind() == Kind.WAL_REMOVED;
    }

    /** A WAL receiver says that it streams before its source has refused, so the position must agree. */
    private static boolean hasCaughtUp(Facts f) {
        boolean streams = f.postgres().receiver().filter(receiver -> receiver.status().equals("streaming")).isPresent();
        return streams && f.view().isPresent()
                && f.postgres().position().compareTo(f.view().get().status().optime()) >= 0;
    }

    /** Returns the decision that takes the place of another automatic clone. */
    static Optional<Decision> suspension(Facts f) {
        int count = f.memory().slots().clones().count();
        if (count < MOST || commitsWait(f)) {
            return Optional.empty();
        }
        String reason = "automatic clones are suspended: " + count + " in a row have outlasted the WAL that the source"
                + " retains. Raise max_slot_wal_keep_size " + (f.leader().isEmpty() ? "there, and restart this agent"
                : "with 'matriarch edit-config', or run 'matriarch reinit' when there are fewer writes");
        return Optional.of(Facts.noting(f.decide(Rule.CLONES_SUSPENDED, reason, Facts.CALM),
                List.of(Decision.Note.warning(reason))));
    }

    /** Only a clone can end that outage, and little WAL is written during it. */
    private static boolean commitsWait(Facts f) {
        boolean hasStandby = f.view().flatMap(ClusterView::sync).stream().flatMap(key -> key.standbys().stream())
                .filter(name -> !name.equals(f.me())).flatMap(name -> f.member(name).stream())
                .anyMatch(member -> member.record().replicationState().equals(Optional.of("streaming")));
        return f.settings().sync().isOn() && f.settings().sync().strict() && !hasStandby
                && f.standbyCluster().isEmpty();
    }
}
