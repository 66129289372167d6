package io.matriarch.ha;

import io.matriarch.cluster.FailoverRequest;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.ha.Decision.Note;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Cluster management is paused: nothing is promoted, started or stopped unless an operator asked for it. */
final class Paused {

    /** How long a postmaster that was started by hand may take to write its pid file. */
    private static final Duration TO_APPEAR = Duration.ofSeconds(10);

    private Paused() {
    }

    static void remember(Facts f, HaMemory.Upkeep.Draft upkeep) {
        boolean hasOrphans = !f.postgres().alive() && f.postgres().mayWrite() && f.shutdownPosition().isPresent();
        upkeep.orphansSince = hasOrphans ? Optional.of(upkeep.orphansSince.orElse(f.now())) : Optional.empty();
    }

    static Optional<Decision> decide(Facts f) {
        if (!f.paused()) {
            return Optional.empty();
        }
        if (f.isHoldContradicted()) {
            return Optional.of(f.decide(Rule.LOCK_LOST, "lost the leader lock", Facts.SOON,
                    f.memory().with(m -> m.drop(f.lease())),
                    new Effect.ForgetLeaderLock()));
        }
        if (f.view().isEmpty()) {
            return Optional.of(f.decide(Rule.STORE_UNREACHABLE, "DCS is not accessible", Facts.CALM));
        }
        Decision decision = f.seen().lock().lock().isPresent() ? holder(f) : other(f);
        return Optional.of(WrongCluster.mismatch(f).map(difference -> Facts.noting(decision, List.of(Note.warning("system ID has changed"
                + " while in paused mode. The agent will exit when resuming unless system ID is reset: " + difference)))).orElse(decision));
    }

    private static Decision holder(Facts f) {
        PostgresStatus postgres = f.postgres();
        if (postgres.canFollow() && f.holds() && f.standbyCluster().isPresent()) {
            return StandbyLeader.decide(f, f.standbyCluster().get());
        }
        // No backend outlives a clean shutdown, so these processes are the start of an operator's "pg_ctl restart".
        // If they stay, they are a walsender or an archiver that hangs.
        boolean startsByHand = f.memory().upkeep().orphansSince()
                .filter(since -> f.now().since(since).compareTo(TO_APPEAR) < 0).isPresent();
        if (startsByHand && f.memory().switchover().isEmpty()) {
            return f.decide(Rule.PAUSED_WAITS, "PostgreSQL does not answer", Facts.SOON);
        }
        if (!postgres.alive()) {
            return f.memory().switchover().isPresent() && f.holds() ? Switchover.finish(f)
                    : OperatorRequests.start(f).orElseGet(() -> release(f, "removed leader lock because postgres is not running"));
        }
        if (postgres.isRunningPrimary()) {
            return f.holds() ? Holder.primary(f) : f.decide(Rule.PAUSED_PRIMARY,
                    "continue to run as primary after failing to update leader lock in DCS", Facts.CALM);
        }
        if (!postgres.connectable() && !postgres.canBePromoted()) {
            return f.decide(Rule.PAUSED_WAITS, "PostgreSQL does not answer", Facts.CALM);
        }
        if (f.standbyCluster().isPresent()) {
            return f.decide(Rule.LOCK_PENDING, "waiting for proof of the leader lock", Facts.SOON);
        }
        LeaderLock lock = f.seen().lock().lock().orElseThrow();
        boolean meant = f.memory().raced() || f.memory().adopted().equals(Optional.of(lock.lease())) || isCandidate(f);
        if (!meant) {
            return release(f, "removed leader lock because postgres is not running as primary");
        }
        return f.holds() ? Holder.promote(f)
                : f.decide(Rule.LOCK_PENDING, "waiting to become primary after promote...", Facts.SOON);
    }

    /** Only what a dead postmaster has left behind is ended: it may write, and nobody wants it any more. */
    private static Decision release(Facts f, String reason) {
        List<Effect> effects = new ArrayList<>();
        if (f.postgres().mayWrite()) {
            effects.add(new Effect.Fence());
        }
        effects.add(new Effect.ReleaseLeaderLock(Optional.empty()));
        return new Decision(Rule.PAUSED_RELEASES, reason, effects, f.memory().with(m -> m.drop(f.lease())),
                Facts.CALM);
    }

    private static boolean isCandidate(Facts f) {
        return f.view().flatMap(view -> view.failover()).flatMap(FailoverRequest::candidate)
                .equals(Optional.of(f.me()));
    }

    /** The cluster has gone on to a later timeline: what this primary has is not the cluster's data any more. */
    private static boolean isOfThePast(Facts f) {
        return f.view().map(RestoreFloor::clusterTimeline).filter(cluster -> cluster.isKnown()
                && f.postgres().timeline().compareTo(cluster) < 0).isPresent();
    }

    private static Decision other(Facts f) {
        PostgresStatus postgres = f.postgres();
        boolean sameCluster = WrongCluster.mismatch(f).isEmpty();
        boolean unlocked = f.leader().isEmpty();
        if (!postgres.alive()) {
            boolean startsAsPrimary = postgres.role() == PostgresRole.PRIMARY && unlocked && sameCluster && !isOfThePast(f)
                    && Election.isLeader(f);
            return f.otherLeader().flatMap(leader -> OperatorRequests.reinitialize(f, leader)).or(() -> OperatorRequests.start(f)
                    .filter(start -> startsAsPrimary || postgres.role() == PostgresRole.REPLICA)
                    .map(start -> startsAsPrimary ? Founding.acquire(f, Rule.ACQUIRE, "acquiring the leader lock to start the primary") : start))
                    .orElseGet(() -> f.decide(Rule.PAUSED_STOPPED, "postgres is not running", Facts.CALM));
        }
        if (f.ownLockToAdopt().isPresent()) {
            return Founding.adopt(f, f.ownLockToAdopt().get());
        }
        if (postgres.isRunningPrimary()) {
            return unlocked && sameCluster && !isOfThePast(f)
                    ? Founding.acquire(f, Rule.ACQUIRE_IN_PLACE, "acquiring the leader lock for the running primary") : withoutLock(f);
        }
        boolean mayTry = Election.mayTry(f, f.me()) && f.memory().noRaceUntil().filter(until -> f.now().isBefore(until)).isEmpty();
        if (unlocked && isCandidate(f) && mayTry && postgres.canBePromoted() && sameCluster
                && Liveness.foreignPrimary(f).isEmpty() && !LeaderRace.isBoundByFailsafe(f)) {
            return Founding.acquire(f, Rule.ACQUIRE, "trying to acquire the leader lock");
        }
        Optional<MemberName> leader = f.otherLeader();
        if (leader.isPresent() && postgres.canFollow()) {
            return OperatorRequests.ofReplica(f, leader.get())
                    .orElseGet(() -> Following.follow(f, leader.get(), Following.noAction(f, leader.get())));
        }
        return OperatorRequests.restartUnled(f).orElseGet(() ->
                f.decide(Rule.PAUSED_WAITS, "no action. I am (" + f.me() + ")", Facts.CALM));
    }

    /** An operator has promoted it: it gets the settings of a primary, and nothing else is done to it. */
    private static Decision withoutLock(Facts f) {
        List<Effect> effects = new ArrayList<>();
        HaMemory memory = PrimaryDuties.settings(f, f.memory(), effects);
        return new Decision(Rule.PAUSED_PRIMARY, "continue to run as primary without lock", effects, memory, Facts.CALM);
    }
}
