package io.matriarch.ha;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.RestoreOperation.Floor;
import io.matriarch.cluster.RestoreOperation.Former;
import io.matriarch.cluster.RestoreOperation.Kept;
import io.matriarch.cluster.RestoreOperation.Step;
import io.matriarch.cluster.SyncState;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.ha.Operation.RestoreStep;
import io.matriarch.ha.RestoreFiles.Copy;
import io.matriarch.ha.RestoreFiles.Promoted;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The cutover of a restore: once no member can write, the copy is promoted in private and committed. */
record RestoreCutover(RestoreOperation restore) implements CutoverKind {
    @Override
    public Labels labels() {
        return new Labels(RestoreOperation.KIND, Rule.RESTORE_STOPS, Rule.RESTORE_RELEASES);
    }

    @Override
    public boolean forbidsPromotions() {
        return restore.step() == Step.STOPPING;
    }

    @Override
    public boolean isDue(Facts f) {
        return restore.step() == Step.CONFIRMED && f.member(restore.order().member()).isPresent();
    }

    @Override
    public Optional<Former> former() {
        return restore.former();
    }

    @Override
    public Effect record(Facts f, Former former) {
        return RestoreRules.write(f, restore.with(next -> {
            next.step = Step.STOPPING;
            next.former = Optional.of(former);
        }));
    }

    @Override
    public Decision whileHalted(Facts f) {
        boolean isMine = RestoreRules.isMine(f, restore);
        if (isMine && Cutover.nobodyWrites(f, this)) {
            return promoteAndCommit(f);
        }
        String awaited = isMine ? "the primary to stop" : restore.order().member() + " to open the restored data";
        return f.decide(Rule.RESTORE_WAITS, "restore: waiting for " + awaited, Facts.SOON);
    }

    private Decision promoteAndCommit(Facts f) {
        Optional<Copy> copy = f.seen().restore().copy().filter(found -> found.id().equals(restore.id()));
        Optional<Promoted> promoted = copy.flatMap(Copy::promoted);
        Timeline highest = highest(f);
        Optional<String> error = error(f, copy, highest);
        if (error.isPresent()) {
            return f.decide(Rule.RESTORE_ABORTS, "restore: aborted, because the copy cannot be promoted", Facts.SOON,
                    RestoreRules.write(f, restore.with(next -> {
                        next.step = Step.ABORTED;
                        next.error = error;
                    })));
        }
        if (promoted.isPresent()) {
            return commit(f, promoted.get());
        }
        if (copy.filter(found -> found.state() == RestoreFiles.State.READY).isEmpty()) {
            return f.decide(Rule.RESTORE_WAITS, "restore: recovering the copy again", Facts.CALM);
        }
        return f.decide(Rule.RESTORE_PROMOTES, "restore: promoting the copy", Facts.CALM,
                new Effect.Begin(new RestoreStep(RestoreStep.Kind.PROMOTE, restore.id(), highest)));
    }

    private static Optional<String> error(Facts f, Optional<Copy> copy, Timeline highest) {
        if (f.failed(RestoreStep.class)) {
            return f.ended().flatMap(LongTaskStatus::outcome).map(LongTaskStatus.Outcome::message);
        }
        if (copy.flatMap(Copy::error).isPresent()) {
            return copy.flatMap(Copy::error);
        }
        return copy.flatMap(Copy::promoted).filter(data -> data.timeline().compareTo(highest) <= 0)
                .map(data -> "the copy has taken timeline " + data.timeline() + ", which the cluster may have used");
    }

    /**
     * Returns the highest timeline that the old data may be on. Without a primary's report, a member may have been
     * promoted unnoticed.
     */
    private Timeline highest(Facts f) {
        ClusterView view = f.view().orElseThrow();
        List<Timeline> used = new ArrayList<>(
                List.of(view.history().current(), f.postgres().timeline(), f.postgres().lineage().highest()));
        TimelineGrants.in(view).ifPresent(key -> used.add(key.highest()));
        restore.former().ifPresent(former -> used.add(former.timeline()));
        restore.floor().ifPresent(floor -> used.add(floor.timeline()));
        view.members().values().forEach(member -> member.record().timeline().ifPresent(used::add));
        Timeline known = Collections.max(used);
        return restore.former().isPresent() || !known.isKnown() ? known : new Timeline(known.value() + 1);
    }

    private Decision commit(Facts f, Promoted data) {
        Optional<MemberName> keeper = restore.former().map(Former::member)
                .or(() -> Optional.of(f.me()).filter(me -> f.hasData()));
        boolean undo = restore.order().target().kind() == RestoreOperation.TargetKind.KEPT;
        Optional<String> replaced = f.clusterIdentifier().filter(former -> !former.equals(data.systemIdentifier()))
                .or(() -> RestoreFloor.of(f).flatMap(Floor::replaced));
        RestoreOperation committed = restore.with(next -> {
            next.step = Step.COMMITTED;
            next.former = restore.former()
                    .or(() -> Cutover.lastLeader(f, this).map(member -> new Former(member, Timeline.UNKNOWN, false)));
            next.kept = keeper.map(member -> new Kept(member, restore.id()))
                    .or(() -> restore.kept().filter(earlier -> !undo));
            next.floor = Optional.of(new Floor(restore.id(), data.systemIdentifier(), data.timeline(), replaced));
        });
        Optional<SyncState> sync = Optional.of(new SyncStep.Key(f.me(), 0, Set.of()).state())
                .filter(key -> f.settings().sync().isOn());
        String reason = "restore: the cluster continues with the restored data on timeline " + data.timeline();
        return f.decide(Rule.RESTORE_COMMITS, reason, Facts.SOON, Cutover.committing(f),
                new Effect.CommitRestore(committed, f.view().orElseThrow().operation().modified(), data, sync));
    }
}
