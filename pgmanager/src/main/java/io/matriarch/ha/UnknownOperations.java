package io.matriarch.ha;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.FailoverRequest;
import io.matriarch.cluster.Operations;
import java.util.List;
import java.util.Optional;

/**
 * Obeys the header of an operation that this version cannot carry out. While it forbids promotions, a primary that
 * runs keeps running, but no server becomes one. Data below its floor does not lead, and is not changed while the
 * operation is open, since it may be the way back.
 */
final class UnknownOperations {

    private UnknownOperations() {
    }

    static Optional<Decision> decide(Facts f) {
        Operations operations = f.view().map(ClusterView::operations).orElse(Operations.NONE);
        boolean hasLock = f.seen().lock().lock().isPresent();
        boolean isWorkingPrimary = f.postgres().mayWrite() && !f.isBecomingPrimary();
        if (operations.entries().isEmpty() || isWorkingPrimary) {
            return Optional.empty();
        }
        boolean wouldWrite = f.isBecomingPrimary() || f.standbyCluster().isEmpty();
        boolean mayTakeOver = f.otherLeader().isEmpty();
        if (operations.forbiddingPromotions().isPresent() && wouldWrite && mayTakeOver) {
            return refrain(f, hasLock, operations.obstacleToPromotion().orElseThrow());
        }
        if (isSuperseded(f) && (mayTakeOver || !operations.unknown().isEmpty())) {
            return refrain(f, hasLock, "the local data is from before an operation that this version does not know");
        }
        return Optional.empty();
    }

    private static boolean isSuperseded(Facts f) {
        ClusterView view = f.view().orElseThrow();
        boolean hasOwnFloor = !Operations.floor(view).equals(Operations.restoreFloor(view));
        return hasOwnFloor && RestoreFloor.isSuperseded(f);
    }

    private static Optional<Decision> refrain(Facts f, boolean hasLock, String why) {
        String released = "released the leader lock: " + why;
        if (f.isBecomingPrimary() && hasLock) {
            return Optional.of(Recovery.release(f, Rule.OPERATION_RELEASES, released, List.of()));
        }
        if (f.running().isPresent()) {
            return Optional.empty();
        }
        if (hasLock) {
            return Optional.of(f.decide(Rule.OPERATION_RELEASES, released, Facts.SOON,
                    f.memory().with(m -> m.drop(f.lease())), new Effect.ReleaseLeaderLock(Optional.empty())));
        }
        // An order that stayed in the store would promote its candidate at some unforeseen time.
        Optional<FailoverRequest> order = f.view().orElseThrow().failover().filter(Switchover::isNamed);
        boolean isInVain = f.view().orElseThrow().operations().obstacleToPromotion().isPresent();
        if (order.isPresent() && order.get().scheduledAt().isEmpty() && isInVain) {
            Effect clear = new Effect.ClearFailover(order.get().modified());
            return Optional.of(Facts.noting(f.decide(Rule.OPERATION_WAITS, why, Facts.CALM, clear),
                    List.of(Switchover.CLEANING)));
        }
        return Optional.of(f.decide(Rule.OPERATION_WAITS, why, Facts.CALM));
    }
}
