package io.matriarch.ha;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.RestoreOperation.Floor;
import io.matriarch.cluster.RestoreOperation.Former;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.cluster.UpgradeOperation.Commit;
import io.matriarch.cluster.UpgradeOperation.Release;
import io.matriarch.cluster.UpgradeOperation.Shutdown;
import io.matriarch.cluster.UpgradeOperation.Step;
import io.matriarch.cluster.UpgradeState.Undo;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The cutover back to the old version. Once no member can write, the replica with the old data takes the lock, and is
 * promoted by the usual rules.
 */
record UpgradeUndo(UpgradeOperation upgrade, Undo step) implements CutoverKind {
    /** A store that was away has dropped the keys of living members, too. They write them again within this time. */
    private static final Duration KEY_RETURNS = Duration.ofSeconds(5);

    @Override
    public Labels labels() {
        return new Labels("upgrade undo", Rule.UPGRADE_STOPS, Rule.UPGRADE_RELEASES);
    }

    @Override
    public boolean forbidsPromotions() {
        return upgrade.forbidsPromotions();
    }

    @Override
    public boolean isDue(Facts f) {
        return false; // promotions are forbidden by the member with the old data, in agree
    }

    @Override
    public Optional<Former> former() {
        return upgrade.former();
    }

    @Override
    public Effect record(Facts f, Former former) {
        return UpgradeRules.write(f, upgrade.with(next -> next.former = Optional.of(former)));
    }

    /** The primary stops only after the member with the old data has shown that it is alive and still has it. */
    Optional<Decision> agree(Facts f) {
        if (!isMine(f)) {
            boolean isGone = f.holds() && f.member(step.returnsTo()).isEmpty();
            return isGone ? Optional.of(abortWithoutMember(f)) : Optional.empty();
        }
        Optional<String> obstacle = obstacle(f);
        if (obstacle.isPresent()) {
            return Optional.of(UpgradeRules.abort(f, upgrade, obstacle.get()));
        }
        return Optional.of(f.decide(Rule.UPGRADE_STOPS, "upgrade undo: no member may be promoted from now on",
                Facts.SOON, UpgradeRules.write(f, upgrade.with(next -> next.step = Step.UNDOING))));
    }

    private boolean isMine(Facts f) {
        return step.returnsTo().equals(f.me());
    }

    /** After the undo only this member has the data, so it must be able to take the lock again if it loses it. */
    private Optional<String> obstacle(Facts f) {
        if (!SupersededData.isPresent(f) || !step.proven().contains(f.me())) {
            return Optional.of(f.me() + " no longer has the old data");
        }
        if (f.settings().nofailover()) {
            return Optional.of(f.me() + " has the tag nofailover. Remove the tag, and reload its agent");
        }
        return f.postgres().guard().trouble().map(why -> f.me() + " may not be promoted: " + why);
    }

    private Decision abortWithoutMember(Facts f) {
        return UpgradeRules.abort(f, upgrade, step.returnsTo() + " is not running");
    }

    @Override
    public Decision whileHalted(Facts f) {
        MemberName target = step.returnsTo();
        if (!isMine(f)) {
            boolean isGone = f.member(target).isEmpty() && Cutover.isHaltedFor(f, KEY_RETURNS);
            return isGone ? abortWithoutMember(f) : UpgradeRules.waits(f, "waiting for " + target + " to take over");
        }
        Optional<String> obstacle = obstacle(f);
        if (obstacle.isPresent()) {
            return UpgradeRules.abort(f, upgrade, obstacle.get());
        }
        if (!Cutover.nobodyWrites(f, this)) {
            return f.decide(Rule.UPGRADE_WAITS, "upgrade undo: waiting for the primary to stop", Facts.SOON);
        }
        return commit(f, f.systemIdentifier().orElseThrow(), step.end(), step.commit());
    }

    /** The timeline key returns to what it said of the old data, so that the promotion takes an unused number. */
    private Decision commit(Facts f, String old, Shutdown end, Commit made) {
        UpgradeOperation undone = upgrade.with(next -> {
            next.step = Step.FINISHED;
            next.commit = Optional.of(new Commit(made.at(), made.checkpoint(), Optional.empty(), made.aftercare()));
            next.floor = Optional.of(new Floor(upgrade.id(), old, end.timeline(), f.clusterIdentifier()));
            next.release = Optional.of(new Release(upgrade.order().from(), Optional.empty()));
        });
        TimelineGrants timelines =
                TimelineGrants.of(old, end.timeline(), upgrade.order().primary()).reserving(end.highest());
        return f.decide(Rule.UPGRADE_UNDOES, "upgrade undo: the cluster continues with PostgreSQL "
                + upgrade.order().from(), Facts.SOON, Cutover.committing(f),
                UpgradeCutover.committing(f, undone, end.checkpoint(), timelines, Set.of()));
    }
}
