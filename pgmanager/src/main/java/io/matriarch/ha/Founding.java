package io.matriarch.ha;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.PostgresState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** How a cluster comes to be, and how a member without data gets some. */
final class Founding {

    /** How long members that come up at the same time have to say that they have data. */
    private static final Duration COURTESY = Duration.ofMillis(300);
    /** How long those that are listed and have said nothing at all are waited for; a witness never does. */
    private static final Duration SILENCE = Duration.ofSeconds(3);

    private Founding() {
    }

    /** A bootstrap that has ended. */
    static Optional<Decision> afterBootstrap(Facts f) {
        Optional<Decision> restoring = whileRestoring(f);
        if (restoring.isPresent()) {
            return restoring;
        }
        // An exit would forget the count of such clones, and the kept claim stops other members from making more.
        if (f.failed(Operation.Bootstrap.class) && !CloneAttempts.isOutlastedBootstrap(f) && !isRepeatable(f)) {
            return Optional.of(f.decide(Rule.BOOTSTRAP_FAILED,
                    "removing initialize key after failed attempt to bootstrap the cluster", Facts.CALM,
                    new Effect.WithdrawInitialize(), new Effect.Exit(1, "Failed to bootstrap cluster")));
        }
        if (!f.memory().founding() || f.running().isPresent() || f.holds()) {
            return Optional.empty();
        }
        if (f.ownLockToAdopt().isPresent()) {
            return Optional.of(f.decide(Rule.ADOPT_LOCK, "renewing the first leader lock", Facts.SOON,
                    f.memory().with(m -> m.adopted = Optional.of(f.ownLockToAdopt().get().lease())),
                    new Effect.AdoptLeaderLock(f.ownLockToAdopt().get())));
        }
        if (f.view().isEmpty() || f.leader().isPresent() || f.systemIdentifier().isEmpty()) {
            return Optional.of(f.decide(Rule.FOUNDATION_WAITS, "waiting to take the first leader lock", Facts.SOON));
        }
        if (f.clusterIdentifier().isPresent() && !f.clusterIdentifier().equals(f.systemIdentifier())) {
            return Optional.empty();
        }
        Decision founded = acquire(f, Rule.FOUNDED, "initialized a new cluster");
        // the store may give the lock and the answer be lost: from now on this primary lives by the rules of all others
        HaMemory memory = founded.memory().with(m -> {
            m.founder = true;
            m.founding = false;
            m.graceUntil = Optional.of(f.now().plus(f.settings().leaderLease()));
        });
        return Optional.of(founded.withMemory(memory));
    }

    /** The agent stays, so that it can tell why it has failed. */
    private static boolean isRepeatable(Facts f) {
        return f.ended().flatMap(LongTaskStatus::outcome).orElseThrow().kind()
                == LongTaskStatus.Outcome.Kind.NOT_RESTORED;
    }

    /**
     * A restore takes long, and the members of a cluster that the store has lost may return meanwhile. So it yields to
     * any member with data, and renews a claim that has expired with its session.
     */
    private static Optional<Decision> whileRestoring(Facts f) {
        boolean restores = f.running().filter(task -> task.operation() instanceof Operation.Bootstrap).isPresent()
                && f.postgres().state() == PostgresState.CUSTOM_BOOTSTRAP && f.settings().options().fromBackup();
        if (!restores || f.view().isEmpty()) {
            return Optional.empty();
        }
        if (f.otherLeader().isPresent() || isDataElsewhere(f, f.view().get())) {
            return Optional.of(f.decide(Rule.WAIT_FOR_DATA, "cancelling the bootstrap: another member has data",
                    Facts.SOON, new Effect.CancelOperation()));
        }
        if (f.view().get().initialize().isEmpty()) {
            return Optional.of(f.decide(Rule.BOOTSTRAP, "claiming the new cluster again", Facts.CALM,
                    new Effect.ClaimInitialize()));
        }
        return Optional.empty();
    }

    /** Takes the lock, after making sure that the store knows the cluster. */
    static Decision acquire(Facts f, Rule rule, String reason) {
        ClusterView view = f.view().orElseThrow();
        List<Effect> effects = new ArrayList<>();
        if (f.clusterIdentifier().isEmpty() && f.systemIdentifier().isPresent()) {
            boolean absent = view.initialize().isEmpty();
            if (absent || f.memory().founder()) {
                effects.add(new Effect.WriteInitialize(f.systemIdentifier().get(), absent));
            }
        }
        restoreConfig(f, view, effects);
        effects.add(new Effect.AcquireLeaderLock(Election.compared(f)));
        return new Decision(rule, reason, effects, asNewHolder(f).with(m -> {
            m.raced = true;
            m.unled = false;
            m.asked = Optional.empty();
        }), Facts.SOON);
    }

    /** Renews a lock that names this member, after a hand-over or a restart of the agent. */
    static Decision adopt(Facts f, LeaderLock lock) {
        return f.decide(Rule.ADOPT_LOCK, "renewing the leader lock", Facts.SOON,
                asNewHolder(f).with(m -> m.adopted = Optional.of(lock.lease())), new Effect.AdoptLeaderLock(lock));
    }

    /** What has failed on a running replica is no failed promotion. */
    private static HaMemory asNewHolder(Facts f) {
        return f.postgres().canBePromoted() ? f.memory().with(m -> m.backoff = HaMemory.Backoff.NONE) : f.memory();
    }

    /**
     * Writes the last value seen of the config key, or what the file gives a new cluster, where there is none to be read. A new
     * cluster gets an empty one, too, which changes can change; of one that was lost another member may remember more.
     */
    static void restoreConfig(Facts f, ClusterView view, List<Effect> effects) {
        Map<String, Object> seen = f.memory().upkeep().config();
        Map<String, Object> document = new LinkedHashMap<>(seen.isEmpty() ? f.settings().initialConfig() : seen);
        if (f.memory().founding() && !seen.isEmpty()) {
            document.remove("pause"); // that of a removed cluster would keep the new one from cloning its replicas
        }
        if (!view.config().isPresent() && (f.memory().founder() || !document.isEmpty())) {
            effects.add(new Effect.RestoreConfig(document, view.config().written()));
        }
    }

    /** There is no data directory, or none that can be used. */
    static Optional<Decision> withoutData(Facts f) {
        if (f.hasData()) {
            return Optional.empty();
        }
        PostgresStatus.DataDirectory directory = f.postgres().dataDirectory();
        if (f.seen().lock().lock().isPresent()) {
            String what = directory == PostgresStatus.DataDirectory.EMPTY ? "empty" : "not accessible";
            return Optional.of(f.decide(Rule.RELEASE_WITHOUT_DATA,
                    "released leader key voluntarily as data dir " + what + " and currently leader", Facts.CALM,
                    f.memory().with(m -> m.drop(f.lease())),
                    new Effect.Fence(), new Effect.ReleaseLeaderLock(Optional.empty())));
        }
        if (f.postgres().mayWrite()) {
            return Optional.of(f.decide(Rule.FENCE_WITHOUT_DATA, "stopping PostgreSQL whose data directory is gone",
                    Facts.SOON, new Effect.Fence()));
        }
        boolean onRequest = directory == PostgresStatus.DataDirectory.DAMAGED || directory == PostgresStatus.DataDirectory.EMPTY && f.paused();
        Optional<Decision> request = onRequest
                ? f.otherLeader().flatMap(leader -> OperatorRequests.reinitialize(f, leader)) : Optional.empty();
        if (request.isPresent()) {
            return request;
        }
        return Optional.of(switch (directory) {
            case UNREADABLE -> f.decide(Rule.DATA_UNREADABLE, "data directory is not accessible", Facts.CALM);
            case DAMAGED -> f.decide(Rule.DATA_DAMAGED, "data dir for the cluster is not empty, but system ID is "
                    + "invalid; consider doing reinitialize", Facts.CALM);
            default -> empty(f);
        });
    }

    private static Decision empty(Facts f) {
        if (f.view().isEmpty()) {
            return f.decide(Rule.STORE_UNREACHABLE, "DCS is not accessible", Facts.CALM);
        }
        if (f.paused()) {
            return f.decide(Rule.PAUSED_EMPTY, "running with empty data directory", Facts.CALM);
        }
        ClusterView view = f.view().get();
        boolean hasFailed = f.settings().options().fromBackup() && f.standbyCluster().isEmpty()
                && f.memory().backoff().failures() > 0;
        boolean pauses = hasFailed && !f.memory().backoff().isOver(f.now());
        boolean yields = f.otherLeader().isPresent() || isDataElsewhere(f, view);
        if (hasFailed && (pauses || yields) && f.memory().founder()
                && view.initialize().filter(String::isEmpty).isPresent()) {
            // the fault may be this member's alone. A claim that outlives the withdrawal is used after the pause
            return f.decide(Rule.WAIT_FOR_FOUNDER, "leaving the failed bootstrap to other members", Facts.CALM,
                    f.memory().with(m -> {
                        m.founder = false;
                        m.claimed &= !yields;
                        m.unled = false;
                    }), new Effect.WithdrawInitialize());
        }
        if (pauses && !yields) {
            return f.decide(Rule.WAIT_FOR_FOUNDER, "waiting to repeat the failed bootstrap", Facts.CALM);
        }
        if (f.otherLeader().isPresent()) {
            return cloneOrWait(f, f.otherLeader().get());
        }
        boolean claimable = view.initialize().isEmpty()
                || f.memory().claimed() && view.initialize().filter(String::isEmpty).isPresent();
        if (f.postgres().guard().trouble().isPresent()) {
            return Facts.noting(f.decide(Rule.WAIT_FOR_FOUNDER, "waiting for leader to bootstrap", Facts.CALM),
                    List.of(Decision.Note.warning(f.postgres().guard().trouble().get())));
        }
        if (view.isUnlocked() && claimable && f.settings().mayBootstrap() && !f.settings().nofailover()
                && !isDataElsewhere(f, view)) {
            Duration patience = view.members().size() < f.settings().options().limits().founders() ? SILENCE : COURTESY;
            if (f.memory().unlockedSince().filter(t -> f.now().since(t).compareTo(patience) >= 0).isEmpty()) {
                return f.decide(Rule.WAIT_FOR_DATA, "waiting for members that may have data", Facts.SOON);
            }
            boolean standby = f.standbyCluster().isPresent();
            Optional<Decision> suspension = CloneAttempts.suspension(f);
            if (standby && suspension.isPresent()) {
                return suspension.get();
            }
            return f.decide(standby ? Rule.BOOTSTRAP_STANDBY_LEADER : Rule.BOOTSTRAP,
                    "trying to bootstrap a new " + (standby ? "standby leader" : "cluster"), Facts.SOON,
                    f.memory().with(m -> {
                        m.claimed = true;
                        m.unled = true;
                    }), new Effect.ClaimInitialize(), new Effect.Begin(new Operation.Bootstrap(f.standbyCluster())));
        }
        boolean founded = view.initialize().map(id -> !id.isEmpty()).orElseGet(() -> isForgotten(f, view));
        // who is named by the sync key counts as one that has every commit; a backup need not
        boolean voter = Election.key(f).filter(key -> Election.isNamed(key, f.me())).isPresent();
        if (view.isUnlocked() && founded && !voter && f.settings().options().leaderless() && f.memory().backoff().isOver(f.now())) {
            return f.decide(Rule.CLONE_WITHOUT_LEADER, "trying to bootstrap (without leader)", Facts.CALM,
                    new Effect.Begin(new Operation.CloneWithoutLeader()));
        }
        return waiting(f);
    }

    /** The store has lost the cluster, and nobody who has data or may found another one has come for so long. */
    private static boolean isForgotten(Facts f, ClusterView view) {
        return !isDataElsewhere(f, view)
                && f.memory().unlockedSince().filter(t -> f.now().since(t).compareTo(f.settings().ttl()) >= 0).isPresent();
    }

    private static Decision waiting(Facts f) {
        String whom = f.standbyCluster().isPresent() ? "standby_leader" : "leader";
        return f.decide(Rule.WAIT_FOR_FOUNDER, "waiting for " + whom + " to bootstrap", Facts.CALM);
    }

    /** A member that has data makes the cluster exist, even before it has said so in the store. */
    private static boolean isDataElsewhere(Facts f, ClusterView view) {
        return view.members().values().stream().anyMatch(member -> !member.name().equals(f.me())
                && member.record().role() != PostgresRole.UNINITIALIZED);
    }

    private static Decision cloneOrWait(Facts f, MemberName leader) {
        Optional<Decision> suspension = CloneAttempts.suspension(f);
        if (suspension.isPresent()) {
            return OperatorRequests.reinitialize(f, leader).orElse(suspension.get());
        }
        Optional<Member> source = Upstreams.cloneSource(f, leader, false);
        if (source.isEmpty() || f.isCutFrom(f.leader()) || !f.memory().backoff().isOver(f.now())) {
            return waiting(f);
        }
        boolean fromLeader = source.get().name().equals(leader);
        return f.decide(Rule.CLONE, "trying to bootstrap from " + (fromLeader ? "leader" : "replica") + " '"
                + source.get().name() + "'", Facts.CALM,
                new Effect.Begin(new Operation.CloneFrom(Upstreams.of(source.get()).orElseThrow(), fromLeader)));
    }
}
