package io.matriarch.ha;

import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.cluster.UpgradeOperation.Step;
import io.matriarch.ha.Operation.UpgradeStep;
import io.matriarch.ha.Operation.UpgradeStep.Kind;
import io.matriarch.ha.UpgradeFiles.Phase;
import java.util.List;
import java.util.Optional;

/** What the commit of an upgrade or of its undo means for the data of a member. */
final class SupersededData {
    private static final int LINK_ATTEMPTS = 3;

    private SupersededData() {
    }

    /** Checks whether the data directory has the data that the last upgrade or undo has replaced. */
    static boolean isPresent(Facts f) {
        return f.hasData() && f.view().filter(view -> UpgradeOperation.supersedes(view, f.systemIdentifier()))
                .isPresent();
    }

    /**
     * Installs converted data once the store names it, and otherwise puts the old data back. That is safe even if the
     * store has lost the record, because the new data has never run.
     */
    static Optional<Decision> afterConversion(Facts f) {
        UpgradeFiles files = f.seen().upgrade();
        if (!files.isSetAside()) {
            return Optional.empty();
        }
        if (f.view().isEmpty()) {
            return Optional.of(UpgradeRules.waits(f, "waiting for the store to show whether it is committed"));
        }
        Optional<String> converted = files.converted().map(UpgradeFiles.Converted::systemIdentifier);
        if (converted.isPresent() && converted.equals(f.clusterIdentifier())) {
            return Optional.of(step(f, Rule.UPGRADE_INSTALLS, "moving the upgraded data into place", Kind.INSTALL));
        }
        Optional<UpgradeOperation> upgrade = UpgradeOperation.in(f.view().get())
                .filter(found -> found.id().equals(files.id()) || files.id().isEmpty());
        boolean mayBeCommitted = upgrade.isEmpty() || upgrade.get().commit().isPresent();
        if (files.isUnreadable() && mayBeCommitted) {
            return Optional.of(withoutLock(f)
                    .orElseGet(() -> UpgradeRules.waits(f, "the upgraded data cannot be read; see the agent's log")));
        }
        if (upgrade.filter(found -> found.step() == Step.STOPPING).isPresent()) {
            return Optional.empty();
        }
        Optional<String> failure = UpgradeRules.failure(f, Kind.REVERT);
        if (failure.isPresent() && upgrade.filter(found -> found.step() == Step.REVERTING).isPresent()) {
            String error = upgrade.get().error().map(why -> why + ". ").orElse("") + "The old data of " + f.me()
                    + " cannot be put back: " + failure.get();
            return Optional.of(f.decide(Rule.UPGRADE_ABORTS, "upgrade: leaving the lock to the replicas", Facts.SOON,
                    UpgradeRules.write(f, upgrade.get().with(next -> {
                        next.step = Step.ABORTED;
                        next.error = Optional.of(error);
                    }))));
        }
        return Optional.of(withoutLock(f)
                .orElseGet(() -> step(f, Rule.UPGRADE_REVERTS, "putting the old data back", Kind.REVERT)));
    }

    /** Returns empty unless the member has superseded data, or has just given it up. */
    static Optional<Decision> decide(Facts f) {
        boolean isRetired = f.seen().upgrade().phase() == Phase.RETIRED;
        if (isPresent(f)) {
            return Optional.of(withoutLock(f).orElseGet(() -> retire(f, isRetired)));
        }
        if (isRetired && f.hasData() && f.clusterIdentifier().isEmpty()) {
            return Optional.of(withoutLock(f).orElseGet(() -> f.decide(Rule.UPGRADE_SUPERSEDED,
                    "upgrade: waiting for the store to name the cluster's data", Facts.CALM)));
        }
        boolean isEmpty = f.postgres().dataDirectory() == PostgresStatus.DataDirectory.EMPTY;
        if (!isRetired || !isEmpty || f.paused() || f.seen().lock().lock().isPresent()) {
            return Optional.empty();
        }
        if (f.seen().upgrade().spent()) {
            return Optional.of(step(f, Rule.UPGRADE_REPLACES, "removing the old data", Kind.REMOVE));
        }
        Optional<Decision> suspension = CloneAttempts.suspension(f);
        if (suspension.isPresent()) {
            return primary(f).flatMap(source -> orderedBaseBackup(f, source)).or(() -> suspension);
        }
        // Any other method might bring a backup of the replaced data.
        return Optional.of(primary(f).map(source -> UpgradeRules.begin(f, Rule.UPGRADE_REPLACES,
                "taking a base backup from " + source.name(), new Operation.Reinitialize(source, true, true)))
                .orElseGet(() -> UpgradeRules.waits(f, "waiting for a primary to clone")));
    }

    private static Optional<Decision> orderedBaseBackup(Facts f, Upstream source) {
        return OperatorRequests.reinitialize(f, source.name()).map(order -> f.decide(order.rule(), order.reason(),
                order.next(), order.memory(), new Effect.Begin(new Operation.Reinitialize(source, true, true))));
    }

    private static Optional<Decision> withoutLock(Facts f) {
        if (f.seen().lock().lock().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Recovery.release(f, Rule.UPGRADE_SUPERSEDED,
                "released the leader lock: the local data may not lead", List.of()));
    }

    private static Decision retire(Facts f, boolean isRetired) {
        UpgradeOperation upgrade = f.view().flatMap(UpgradeOperation::in).orElseThrow();
        String id = upgrade.floor().orElseThrow().id();
        if (f.paused()) {
            return UpgradeRules.waits(f, "waiting for the end of the pause");
        }
        if (!isRetired || f.postgres().alive()) {
            return UpgradeRules.begin(f, Rule.UPGRADE_SUPERSEDED, "stopping: the cluster runs another version",
                    new UpgradeStep(Kind.RETIRE, id));
        }
        boolean isOfThisRecord = upgrade.id().equals(id);
        boolean isUndoing = upgrade.step() == Step.UNDO_ORDERED || upgrade.step() == Step.UNDOING;
        if (upgrade.holdsBack(f.me()) || isUndoing) {
            return f.decide(Rule.UPGRADE_SUPERSEDED,
                    "upgrade: keeping the old data until 'matriarch upgrade finish'", Facts.CALM);
        }
        Optional<Upstream> source = primary(f);
        if (source.isEmpty()) {
            return f.decide(Rule.UPGRADE_SUPERSEDED, "upgrade: waiting for a primary; the local data may not lead",
                    Facts.CALM);
        }
        boolean mayLink = upgrade.step() == Step.COMMITTED && upgrade.order().follower().equals(Optional.of(f.me()))
                && f.memory().backoff().failures() < LINK_ATTEMPTS;
        if (mayLink) {
            return UpgradeRules.begin(f, Rule.UPGRADE_LINKS, "linking the tables to the catalogs of "
                    + source.get().name(), new UpgradeStep(Kind.LINK, id, source));
        }
        if (isOfThisRecord && !upgrade.isUndone()) {
            return UpgradeRules.begin(f, Rule.UPGRADE_REPLACES, "removing the old data",
                    new UpgradeStep(Kind.REMOVE, f.seen().upgrade().id(), source));
        }
        return setAside(f, "moving the data of the other version aside");
    }

    /** Keeps data that no other member may have. If it then blocks the clone, only an operator's order removes it. */
    static Decision setAside(Facts f, String reason) {
        Optional<OperatorIntent.Reinitialize> order = OperatorRequests.reinitialization(f);
        Optional<Upstream> source = primary(f);
        if (order.isPresent() && source.isPresent()) {
            return f.decide(Rule.REINITIALIZE, "reinitialize in progress", Facts.CALM,
                    f.memory().with(memory -> memory.upkeep.reinitializeTried = order.get().id()),
                    new Effect.Begin(new UpgradeStep(Kind.REPLACE, f.seen().upgrade().id(), source)));
        }
        Decision attempt = step(f, Rule.UPGRADE_REPLACES, reason + ", if a clone fits next to it", Kind.SET_ASIDE);
        if (f.memory().backoff().failures() == 0) {
            return attempt;
        }
        return new Decision(Rule.UPGRADE_KEEPS_IN_PLACE, "the data that the cluster has given up could not be moved"
                + " aside; see the agent's log. If a clone does not fit next to it, 'matriarch reinit' removes it",
                attempt.effects(), attempt.memory(), Facts.CALM);
    }

    /** Checks whether an upgrade still decides what happens to the local data. */
    static boolean forbidsReinitialization(Facts f) {
        boolean isOpen = f.view().flatMap(UpgradeOperation::in).filter(UpgradeOperation::isOpen).isPresent();
        return f.seen().upgrade().isSetAside() || (isPresent(f) && (isOpen || f.paused()));
    }

    /** Returns the primary, once it is known to run with the data of the last commit. */
    private static Optional<Upstream> primary(Facts f) {
        boolean isUnopened = f.view().flatMap(UpgradeOperation::in).flatMap(UpgradeOperation::commit)
                .filter(commit -> commit.opened().isEmpty()).isPresent();
        return f.otherLeader().filter(leader -> !isUnopened).flatMap(f::member).filter(RestoreRules::isRunningPrimary)
                .flatMap(Upstreams::of);
    }

    private static Decision step(Facts f, Rule rule, String reason, Kind kind) {
        return UpgradeRules.begin(f, rule, reason, new UpgradeStep(kind, f.seen().upgrade().id()));
    }
}
