package io.matriarch.ha;

import io.matriarch.cluster.SiteChange;
import java.util.Optional;

/** A long operation is under way: hold still, unless it stands in the way of something that matters more. */
final class RunningTask {

    private RunningTask() {
    }

    static Optional<Decision> decide(Facts f) {
        if (f.running().isEmpty()) {
            return Optional.empty();
        }
        boolean forced = f.seen().intent().reinitialize().filter(OperatorIntent.Reinitialize::force)
                .filter(r -> r.id() != f.memory().upkeep().reinitializeTried()).isPresent();
        Operation operation = f.running().get().operation();
        String label = label(f, operation);
        if (forced && !(operation instanceof Operation.Bootstrap) && !f.holds() && f.otherLeader().isPresent()) {
            return Optional.of(f.decide(Rule.CANCEL_FOR_REINITIALIZE, "Cancelling long running task " + label,
                    Facts.SOON, new Effect.CancelOperation()));
        }
        if (awaitsClosedStandbyInVain(f, operation)) {
            return Optional.of(f.decide(Rule.CANCEL_WAIT_FOR_STANDBY, "the standby waits for WAL and accepts no connections: no longer waiting for it to open",
                    Facts.SOON, new Effect.CancelOperation()));
        }
        if (SiteRules.isObsolete(f, operation)) {
            return Optional.of(f.decide(Rule.SITE_CANCELS_START, "Cancelling long running task " + label, Facts.SOON, new Effect.CancelOperation()));
        }
        Optional<Decision> overtaken = f.paused() ? Optional.empty() : overtaken(f, operation);
        if (overtaken.isPresent()) {
            return overtaken;
        }
        String reason = f.holds() ? "updated leader lock during " + label : label + " in progress";
        return Optional.of(f.decide(Rule.TASK_RUNS, reason, Facts.CALM));
    }

    /** Decides for an operation that is to end with a running primary; empty if it may go on. */
    private static Optional<Decision> overtaken(Facts f, Operation operation) {
        if (operation instanceof Operation.StartPrimary) {
            return Switchover.whileStarting(f).or(() -> Recovery.overtaken(f)).or(() -> StallRules.whileDown(f));
        }
        boolean toPrimary = operation instanceof Operation.Promote || (operation instanceof Operation.Restart && f.standbyCluster().isEmpty());
        return toPrimary ? Switchover.whilePromoting(f).or(() -> StallRules.whileDown(f)) : Optional.empty();
    }

    /** A start ends by waiting for connections. Cancelling that wait leaves the standby running, free to vote, to follow or to be promoted. */
    private static boolean awaitsClosedStandbyInVain(Facts f, Operation operation) {
        if (f.postgres().closed() == Closed.NO || operation instanceof Operation.Bootstrap) {
            return false;
        }
        boolean fedByLeader = f.otherLeader().filter(leader -> Upstreams.isFollowed(f, Following.wanted(f, leader))).isPresent();
        return !fedByLeader || f.seen().intent().cut().isPresent();
    }

    private static String label(Facts f, Operation operation) {
        boolean demoting = operation instanceof Operation.Stop && f.holds() && (f.standbyCluster().isPresent()
                || f.view().flatMap(SiteChange::in).filter(SiteChange::isOpen).isPresent());
        if (demoting) {
            return "demoting to a standby cluster";
        }
        boolean moving = operation instanceof Operation.Stop && f.memory().switchover().isPresent();
        return moving ? f.memory().switchover().get().label() + ": demote" : operation.label();
    }
}
