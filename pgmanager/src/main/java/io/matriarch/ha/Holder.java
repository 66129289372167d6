package io.matriarch.ha;

import io.matriarch.cluster.FailoverRequest;
import io.matriarch.cluster.LeaderLock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** This member holds a proven leader lock: be the primary. */
final class Holder {

    private static final int PROMOTIONS_BEFORE_GIVING_UP = 2;

    private Holder() {
    }

    static Decision decide(Facts f) {
        PostgresStatus postgres = f.postgres();
        Optional<StandbyCluster> standby = f.standbyCluster();
        if (standby.isPresent()) {
            return StandbyLeader.decide(f, standby.get());
        }
        if (!postgres.alive()) {
            return f.memory().switchover().isPresent() ? Switchover.finish(f) : StallRules.whileDown(f).orElseGet(() -> Recovery.startAgain(f));
        }
        Optional<Decision> stalled = StallRules.decide(f);
        if (stalled.isPresent()) {
            return stalled.get();
        }
        if (postgres.isRunningPrimary()) {
            return StallRules.paced(f, primary(f));
        }
        if (postgres.closed() == Closed.INCONSISTENT) {
            return Recovery.release(f, Rule.RELEASE_INCONSISTENT, "released the leader lock: this standby lacks WAL that it needs to become consistent",
                    List.of());
        }
        return postgres.canBePromoted() ? promote(f) : Recovery.notWritable(f);
    }

    static Decision primary(Facts seen) {
        Facts f = seen.memory().switchover().isPresent() && seen.running().isEmpty()
                ? seen.note(m -> m.switchover = Optional.empty()) : seen;
        return Switchover.begin(f).or(() -> OperatorRequests.restart(f)).orElseGet(() -> PrimaryDuties.decide(f));
    }

    static Decision promote(Facts f) {
        boolean refused = f.failed(Operation.Promote.class)
                && f.ended().flatMap(LongTaskStatus::outcome).filter(o -> o.kind() == LongTaskStatus.Outcome.Kind.PRE_PROMOTE_FAILED).isPresent();
        if (refused) {
            HaMemory memory = f.memory().with(m -> {
                m.backoff = HaMemory.Backoff.NONE;
                m.raced = false;
                m.drop(f.lease());
                m.noRaceUntil = Optional.of(f.now().plus(f.settings().ttl()));
                m.hooks = m.hooks.withPrePromoteFailed(true);
            });
            return f.decide(Rule.PRE_PROMOTE_FAILED, Operation.Promote.PRE_PROMOTE_FAILED, Facts.SOON, memory,
                    new Effect.ReleaseLeaderLock(Optional.empty()));
        }
        if (f.memory().backoff().failures() >= PROMOTIONS_BEFORE_GIVING_UP && f.memory().backoff().isOver(f.now())) {
            Optional<Decision> released = Recovery.giveUp(f, Rule.GIVE_UP_PROMOTION,
                    "removed leader key after trying and failing to promote");
            if (released.isPresent()) {
                return released.get();
            }
        }
        if (!f.memory().backoff().isOver(f.now())) {
            return f.decide(Rule.PROMOTE_BACKOFF, "waiting before the next try to promote", Facts.SOON);
        }
        LeaderLock lock = f.seen().lock().lock().orElseThrow();
        Optional<Decision> first = StaleData.beforePromotion(f).or(() -> Election.beforePromotion(f, lock));
        if (first.isPresent()) {
            return first.get();
        }
        List<Effect> effects = new ArrayList<>(Election.keyOfPromotion(f));
        effects.add(new Effect.ArmGuard(lock.lease(), lock.epoch()));
        effects.add(new Effect.Begin(new Operation.Promote()));
        f.view().flatMap(view -> view.failover()).map(FailoverRequest::modified)
                .ifPresent(revision -> effects.add(new Effect.ClearFailover(revision)));
        String reason = f.memory().raced() ? "promoted self to leader by acquiring session lock"
                : "promoted self to leader because I had the session lock";
        return new Decision(Rule.PROMOTE, reason, effects, f.memory().with(m -> m.closeRace()),
                Facts.CALM);
    }
}
