package io.matriarch.ha;

import io.matriarch.cluster.Operations;
import io.matriarch.cluster.RestoreOperation.Floor;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.cluster.UpgradeOperation.Commit;
import io.matriarch.cluster.UpgradeOperation.Step;
import io.matriarch.ha.Effect.UpgradeChore.Chore;
import io.matriarch.ha.UpgradeFiles.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The steps of a major upgrade that run next to the usual rules: the checks, the statistics, and the tidying. */
final class UpgradeDuties {
    private UpgradeDuties() {
    }

    static Decision attend(Facts f, Decision decision) {
        boolean busy = f.seen().intent().shutdown() || f.view().isEmpty() || f.seen().upgrade().isSetAside()
                || f.seen().task().filter(task -> task.operation() instanceof Operation.UpgradeStep).isPresent()
                || decision.effects().stream().anyMatch(UpgradeDuties::changesUpgrade);
        Optional<Effect> duty = busy ? Optional.empty() : duty(f);
        if (duty.isEmpty()) {
            return decision;
        }
        List<Effect> effects = new ArrayList<>(decision.effects());
        effects.add(duty.get());
        return decision.withEffects(effects);
    }

    private static boolean changesUpgrade(Effect effect) {
        return effect instanceof Effect.WriteUpgrade || effect instanceof Effect.CommitUpgrade
                || (effect instanceof Effect.Begin begin && begin.operation() instanceof Operation.UpgradeStep);
    }

    private static Optional<Effect> duty(Facts f) {
        Optional<UpgradeOperation> upgrade = f.view().flatMap(UpgradeOperation::in);
        Optional<Effect> work = upgrade
                .flatMap(found -> endAbandoned(f, found).or(() -> check(f, found)).or(() -> afterCommit(f, found)));
        return work.or(() -> tidy(f, upgrade));
    }

    /** A plan whose command was interrupted must not keep other commands out. */
    private static Optional<Effect> endAbandoned(Facts f, UpgradeOperation upgrade) {
        boolean hasCommand = f.view().orElseThrow().operations().open().stream()
                .anyMatch(entry -> entry.source() == Operations.Source.COMMAND);
        if (upgrade.step() != Step.CHECKING || hasCommand || !f.holds()) {
            return Optional.empty();
        }
        UpgradeOperation ended = upgrade.aborted(Optional.of("its command has ended before the confirmation"));
        return Optional.of(UpgradeRules.write(f, ended));
    }

    private static Optional<Effect> check(Facts f, UpgradeOperation upgrade) {
        boolean isAboutToStop = upgrade.step() == Step.CONFIRMED && f.holds() && f.postgres().isRunningPrimary()
                && UpgradeRules.areCaughtUp(f, upgrade.order());
        if (isAboutToStop && f.seen().upgrade().recheck().isEmpty()) {
            return Optional.of(new Effect.UpgradeChore(Chore.RECHECK));
        }
        boolean isAwaited = upgrade.step() == Step.CHECKING && upgrade.order().members().contains(f.me())
                && upgrade.reportOf(f.me()).isEmpty();
        if (!isAwaited || isStillNeeded(f)) {
            return Optional.empty();
        }
        UpgradeFiles files = f.seen().upgrade();
        if (files.id().equals(upgrade.id()) && files.report().isPresent()) {
            return Optional.of(UpgradeRules.write(f, upgrade.with(next -> next.reports.add(files.report().get()))));
        }
        return Optional.of(new Effect.CheckUpgrade(upgrade.id(), upgrade.order(),
                Upstreams.of(f, upgrade.order().primary())));
    }

    /** Whichever member leads does this, so it survives a failover. */
    private static Optional<Effect> afterCommit(Facts f, UpgradeOperation upgrade) {
        boolean hasNewData = f.view().flatMap(UpgradeOperation::floorIn).map(Floor::systemIdentifier)
                .filter(floor -> f.systemIdentifier().equals(Optional.of(floor))).isPresent();
        boolean serves = hasNewData && f.holds() && f.postgres().isRunningPrimary() && !upgrade.forbidsPromotions();
        if (!serves || upgrade.commit().isEmpty()) {
            return Optional.empty();
        }
        Commit commit = upgrade.commit().get();
        if (commit.opened().isEmpty()) {
            return write(f, upgrade,
                    new Commit(commit.at(), commit.checkpoint(), Optional.of(f.seen().wall()), commit.aftercare()));
        }
        if (commit.aftercare().isPresent() || upgrade.isUndone()) {
            return Optional.empty();
        }
        Optional<String> result = f.seen().upgrade().aftercare();
        if (result.isPresent()) {
            return write(f, upgrade, new Commit(commit.at(), commit.checkpoint(), commit.opened(), result));
        }
        return Optional.of(new Effect.UpgradeChore(upgrade.order().updateExtensions()
                ? Chore.ANALYZE_AND_UPDATE_EXTENSIONS : Chore.ANALYZE));
    }

    private static Optional<Effect> write(Facts f, UpgradeOperation upgrade, Commit commit) {
        return Optional.of(UpgradeRules.write(f, upgrade.with(next -> next.commit = Optional.of(commit))));
    }

    private static Optional<Effect> tidy(Facts f, Optional<UpgradeOperation> upgrade) {
        UpgradeFiles files = f.seen().upgrade();
        if (files.phase() == Phase.NONE || isStillNeeded(f)) {
            return Optional.empty();
        }
        boolean isOpen = upgrade.filter(found -> found.isOpen() && found.id().equals(files.id())).isPresent();
        if (!isOpen) {
            return Optional.of(new Effect.UpgradeChore(Chore.CLEAR));
        }
        boolean newDataRuns = files.spent() && f.postgres().connectable();
        return newDataRuns ? Optional.of(new Effect.UpgradeChore(Chore.REMOVE_SPENT)) : Optional.empty();
    }

    /** The marker of superseded data stays until the member has the cluster's data. See also ChangedData. */
    private static boolean isStillNeeded(Facts f) {
        boolean hasClusterData = f.hasData() && f.systemIdentifier().isPresent()
                && f.systemIdentifier().equals(f.clusterIdentifier());
        Phase phase = f.seen().upgrade().phase();
        return phase == Phase.CHANGED || (phase == Phase.RETIRED && !hasClusterData);
    }
}
