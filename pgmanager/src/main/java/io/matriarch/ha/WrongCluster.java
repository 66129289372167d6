package io.matriarch.ha;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The data directory belongs to another cluster. */
final class WrongCluster {

    private static final Duration STOP = Duration.ofSeconds(10);

    private WrongCluster() {
    }

    /** The identifier in the store and that of the data, where both are known and differ. */
    static Optional<String> mismatch(Facts f) {
        return f.clusterIdentifier().filter(cluster -> f.hasData() && f.systemIdentifier().isPresent()
                && !f.systemIdentifier().get().equals(cluster)).map(cluster -> cluster + " != " + f.systemIdentifier().get());
    }

    static Optional<Decision> decide(Facts f) {
        Optional<String> difference = mismatch(f);
        if (difference.isEmpty()) {
            return Optional.empty();
        }
        Optional<LeaderLock> lock = f.seen().lock().lock();
        if (f.paused()) {
            return lock.isEmpty() ? Optional.empty() : Optional.of(f.decide(Rule.RELEASE_WRONG_CLUSTER,
                    "released leader key voluntarily due to the system ID mismatch", Facts.CALM,
                    f.memory().with(m -> m.drop(f.lease())),
                    new Effect.ReleaseLeaderLock(Optional.empty())));
        }
        if (f.memory().unled()) {
            return Optional.of(makeWay(f));
        }
        String message = "system ID mismatch, node " + f.me() + " belongs to a different cluster: " + difference.get();
        if (f.postgres().alive()) {
            return Optional.of(f.decide(Rule.WRONG_CLUSTER, message, Facts.CALM,
                    new Effect.Begin(new Operation.Stop(Operation.StopMode.FAST, false, STOP))));
        }
        if (f.settings().options().votes() && lock.isEmpty() && !f.postgres().mayWrite()) {
            return Optional.of(stay(f, message));
        }
        List<Effect> effects = new ArrayList<>();
        effects.add(new Effect.Fence());
        lock.ifPresent(l -> effects.add(new Effect.ReleaseLeaderLock(Optional.empty())));
        if (!f.settings().options().votes()) {
            effects.add(new Effect.Exit(1, message));
        }
        return Optional.of(new Decision(Rule.WRONG_CLUSTER, message, effects, f.memory(), Facts.CALM));
    }

    /** The group goes on with the vote of this agent, and an operator says which data is the right one. */
    private static Decision stay(Facts f, String message) {
        return f.otherLeader().flatMap(leader -> OperatorRequests.reinitialize(f, leader)).orElseGet(() -> f.decide(Rule.WRONG_CLUSTER,
                message + "; consider doing reinitialize, which keeps the present data aside", Facts.CALM));
    }

    /** Two members founded the cluster, since the first was cut off before it could lead. Nobody was ever sent to its data. */
    private static Decision makeWay(Facts f) {
        Optional<Member> source = f.otherLeader().flatMap(leader -> Upstreams.cloneSource(f, leader, false));
        if (source.isPresent() && !f.isCutFrom(f.leader()) && f.memory().backoff().isOver(f.now())) {
            return f.decide(Rule.REPLACE_UNLED, "another member bootstrapped the cluster meanwhile; replacing the data bootstrapped here, which never had a"
                    + " leader", Facts.CALM, new Effect.Begin(new Operation.Reinitialize(Upstreams.of(source.get()).orElseThrow(),
                    f.otherLeader().equals(Optional.of(source.get().name())))));
        }
        String reason = "another member bootstrapped the cluster meanwhile; waiting for its leader";
        return f.postgres().alive() ? f.decide(Rule.REPLACE_UNLED, reason, Facts.CALM,
                new Effect.Begin(new Operation.Stop(Operation.StopMode.FAST, false, STOP))) : f.decide(Rule.REPLACE_UNLED, reason, Facts.CALM);
    }
}
