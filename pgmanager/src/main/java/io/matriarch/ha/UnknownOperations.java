package io.matriarch.ha;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.OperationHeader;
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
        Optional<OperationHeader> forbidding = operations.forbiddingPromotions();
        boolean wouldWrite = f.isBecomingPrimary() || f.standbyCluster().isEmpty();
        if (forbidding.isPresent() && wouldWrite && f.otherLeader().isEmpty()) {
            return refrain(f, hasLock, why(forbidding.get()));
        }
        if (!operations.unknown().isEmpty() && RestoreFloor.isSuperseded(f)) {
            return refrain(f, hasLock, "the local data is from before the operation '"
                    + operations.unknown().get(0).kind() + "', which this version does not know");
        }
        return Optional.empty();
    }

    /** Returns why no member may become primary, if that is so. */
    static Optional<String> prohibition(Facts f) {
        return f.view().flatMap(view -> view.operations().forbiddingPromotions()).map(UnknownOperations::why);
    }

    private static String why(OperationHeader header) {
        return "the operation '" + header.kind() + "', which this version does not know, forbids promotions";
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
        return Optional.of(f.decide(Rule.OPERATION_WAITS, why, Facts.CALM));
    }
}
