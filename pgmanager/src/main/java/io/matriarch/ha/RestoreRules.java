package io.matriarch.ha;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.DrainTime;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.RestoreOperation.Floor;
import io.matriarch.cluster.RestoreOperation.Former;
import io.matriarch.cluster.RestoreOperation.Kept;
import io.matriarch.cluster.RestoreOperation.Step;
import io.matriarch.cluster.SyncState;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.config.BackupSettings;
import io.matriarch.ha.Operation.RestoreStep;
import io.matriarch.ha.RestoreFiles.Copy;
import io.matriarch.ha.RestoreFiles.KeptData;
import io.matriarch.ha.RestoreFiles.Promoted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The steps of a restore that replace the usual rules: stop the primary, promote the copy, commit, and exchange the data directories.
 * Before the commit no live data is touched, except by a member that restores over its own. After it, only the restored data may lead.
 */
final class RestoreRules {

    /** How long after an abort the other members leave the lock to the former primary. */
    private static final Duration FORMER_FIRST = Duration.ofSeconds(10);

    private RestoreRules() {
    }

    static Optional<Decision> decide(Facts f) {
        if (f.holds() && !f.seen().mayWrite() && f.running().isEmpty() && isUninformed(f)) {
            return Optional.of(f.decide(Rule.LOCK_PENDING, "waiting for the store to show that no restore or other operation is under way", Facts.SOON));
        }
        if (f.paused()) {
            return operation(f).filter(restore -> f.running().isEmpty()).flatMap(restore -> afterCommit(f, restore));
        }
        return operation(f).flatMap(restore -> f.running().isPresent() ? cancel(f, restore)
                : afterCommit(f, restore).or(() -> stopping(f, restore)).or(() -> overOwnData(f, restore)).or(() -> withoutData(f, restore)));
    }

    /** Checks whether an operation may have stopped the cluster between the last view and the acquisition of the lock. */
    private static boolean isUninformed(Facts f) {
        boolean lastSeenFree = f.memory().unlockedSince().isPresent();
        boolean possible = lastSeenFree || f.seen().restore().copy().isPresent() || f.memory().upkeep().config().containsKey(BackupSettings.KEY);
        return possible && f.view().filter(view -> view.revision().compareTo(f.seen().lock().lock().orElseThrow().epoch()) >= 0).isEmpty();
    }

    static void remember(Facts f, ClusterView view, HaMemory.Upkeep.Draft upkeep) {
        upkeep.haltedSince = isHalted(view) ? upkeep.haltedSince.or(() -> Optional.of(f.now())) : Optional.empty();
    }

    private static boolean isHalted(ClusterView view) {
        return view.isUnlocked() && view.operation().value().filter(restore -> restore.step() == Step.STOPPING).isPresent();
    }

    /** Checks whether a primary that has lost the lock must not take it again. The restoring member might miss that, and not wait for its end. */
    static boolean endsPrimary(Facts f) {
        boolean forbidden = f.view().filter(ClusterView::isUnlocked).flatMap(view -> view.operations().forbiddingPromotions()).isPresent();
        return forbidden || f.view().filter(RestoreRules::isHalted).isPresent() || RestoreFloor.isSuperseded(f);
    }

    static Optional<RestoreOperation> operation(Facts f) {
        return f.view().flatMap(view -> view.operation().value());
    }

    /** Checks whether this member is the one that makes the copy. */
    static boolean isMine(Facts f, RestoreOperation restore) {
        return restore.isUnderWay() && restore.order().member().equals(f.me());
    }

    /** Checks whether a member is about to give up its data, so that commits must not wait for it. */
    static boolean withdraws(Facts f, MemberName name) {
        return operation(f).filter(restore -> restore.isUnderWay() && restore.order().overOwnData() && restore.order().member().equals(name)).isPresent();
    }

    static Effect write(Facts f, RestoreOperation next) {
        return new Effect.WriteOperation(next, f.view().orElseThrow().operation().modified());
    }

    /** A clone may take hours, during which the cluster would be down, and fills the tablespaces that the copy needs. */
    private static Optional<Decision> cancel(Facts f, RestoreOperation restore) {
        Operation running = f.running().orElseThrow().operation();
        boolean inTheWay = restore.step() == Step.STOPPING || (restore.order().overOwnData() && !f.hasData());
        return isMine(f, restore) && inTheWay && !f.holds() && !(running instanceof RestoreStep || running instanceof Operation.Stop)
                ? Optional.of(f.decide(Rule.RESTORE_WAITS, "Cancelling long running task " + running.label(), Facts.SOON, new Effect.CancelOperation()))
                : Optional.empty();
    }

    private static Optional<Decision> afterCommit(Facts f, RestoreOperation restore) {
        if (RestoreFloor.isToInstall(f)) {
            List<Effect> more = f.settings().sync().isOn() ? List.of(new Effect.SetStandbyNames(Election.names(f, Optional.empty()).text())) : List.of();
            return Optional.of(step(f, Rule.RESTORE_INSTALLS, "restore: moving the restored data into place", RestoreStep.Kind.INSTALL,
                    RestoreFloor.of(f).orElseThrow().id(), more));
        }
        boolean superseded = RestoreFloor.isSuperseded(f);
        if (superseded && f.seen().lock().lock().isPresent()) {
            return Optional.of(Recovery.release(f, Rule.RESTORE_SUPERSEDED, "released the leader lock: the local data is from before the last restore", List.of()));
        }
        if (!RestoreFloor.isToKeep(f, restore)) {
            return Optional.empty();
        }
        return Optional.of(superseded && !f.paused()
                ? step(f, Rule.RESTORE_KEEPS, "restore: keeping the previous data", RestoreStep.Kind.KEEP, RestoreFloor.of(f).orElseThrow().id(), List.of())
                : f.decide(Rule.RESTORE_WAITS, "restore: waiting for " + (superseded ? "the end of the pause" : "the local timeline to be known")
                        + " before keeping the previous data", Facts.CALM));
    }

    private static Optional<Decision> stopping(Facts f, RestoreOperation restore) {
        boolean recorded = restore.former().filter(former -> former.member().equals(f.me())).isPresent();
        boolean due = (restore.step() == Step.CONFIRMED && f.member(restore.order().member()).isPresent())
                || (restore.step() == Step.STOPPING && !recorded);
        if (due && f.holds() && f.postgres().isRunningPrimary()) {
            return Optional.of(f.decide(Rule.RESTORE_STOPS, "restore: confirmed, no member may be promoted from now on", Facts.SOON, write(f, restore.with(next -> {
                next.step = Step.STOPPING;
                next.former = Optional.of(new Former(f.me(), f.postgres().timeline(), false));
            }))));
        }
        if (restore.step() != Step.STOPPING) {
            return Optional.empty();
        }
        if (f.seen().lock().lock().isPresent()) {
            return Optional.of(giveUpLock(f));
        }
        return Optional.of(halted(f.note(m -> prepareForAbort(f, restore, recorded, m)), restore, recorded));
    }

    /** After an abort the former primary, which alone is sure to have every commit, starts again in place before others may take the lock. */
    private static void prepareForAbort(Facts f, RestoreOperation restore, boolean recorded, HaMemory.Draft memory) {
        if (recorded && f.leader().isEmpty()) {
            memory.dropped = Optional.empty();
        } else if (!recorded && restore.former().isPresent()) {
            memory.noRaceUntil = Optional.of(f.now().plus(FORMER_FIRST));
        }
    }

    private static Decision halted(Facts f, RestoreOperation restore, boolean recorded) {
        if (recorded && !hasStopped(restore) && !f.seen().mayWrite()) {
            return f.decide(Rule.RESTORE_STOPS, "restore: the primary has stopped", Facts.SOON,
                    write(f, restore.with(next -> next.former = next.former.map(former -> new Former(f.me(), former.timeline(), true)))));
        }
        return isMine(f, restore) && nobodyWrites(f, restore) ? promoteAndCommit(f, restore)
                : f.decide(Rule.RESTORE_WAITS, "restore: waiting for " + (isMine(f, restore) ? "the primary to stop"
                        : restore.order().member() + " to open the restored data"), Facts.SOON);
    }

    private static Decision giveUpLock(Facts f) {
        if (!f.postgres().mayWrite()) {
            return f.decide(Rule.RESTORE_RELEASES, "restore: leader key released", Facts.SOON, f.memory().with(m -> m.drop(f.lease())),
                    new Effect.ReleaseLeaderLock(f.shutdownPosition().map(f::statusAt)));
        }
        Set<MemberName> successors = Candidates.eligible(f, f.me()).stream().map(Member::name).collect(Collectors.toSet());
        return f.decide(Rule.RESTORE_STOPS, "restore: stopping PostgreSQL", Facts.CALM,
                new Effect.Begin(new Operation.Stop(Operation.StopMode.FAST, true, f.primaryStopTimeout(), f.drain(DrainTime.USUAL), successors)));
    }

    /**
     * A primary that has not reported its stop may outlive its lock, and replicas that nobody has cut still confirm its commits. If it has not
     * seen the end of a pause, no guard ends it.
     */
    private static boolean nobodyWrites(Facts f, RestoreOperation restore) {
        boolean unguarded = lastLeader(f, restore).flatMap(f::member).filter(member -> member.record().pause()).isPresent();
        return f.seen().intent().promise().isEmpty() && f.memory().upkeep().haltedSince()
                .filter(since -> hasStopped(restore) || (!unguarded && f.now().since(since).compareTo(f.longestLife()) >= 0)).isPresent();
    }

    private static Optional<MemberName> lastLeader(Facts f, RestoreOperation restore) {
        return restore.former().map(Former::member).or(() -> Election.key(f).flatMap(SyncState::leader)).or(() -> f.memory().formerLeader());
    }

    private static boolean hasStopped(RestoreOperation restore) {
        return restore.former().filter(Former::stopped).isPresent();
    }

    private static Decision promoteAndCommit(Facts f, RestoreOperation restore) {
        Optional<Copy> copy = f.seen().restore().copy().filter(found -> found.id().equals(restore.id()));
        Optional<Promoted> promoted = copy.flatMap(Copy::promoted);
        Timeline highest = highest(f, restore);
        Optional<String> error = f.ended().filter(task -> !task.succeeded() && task.operation() instanceof RestoreStep).flatMap(LongTaskStatus::outcome)
                .map(LongTaskStatus.Outcome::message).or(() -> copy.flatMap(Copy::error))
                .or(() -> promoted.filter(data -> data.timeline().compareTo(highest) <= 0).map(data -> "the copy has taken timeline " + data.timeline()
                        + ", which the cluster may have used"));
        if (error.isPresent()) {
            return f.decide(Rule.RESTORE_ABORTS, "restore: aborted, because the copy cannot be promoted", Facts.SOON, write(f, restore.with(next -> {
                next.step = Step.ABORTED;
                next.error = error;
            })));
        }
        if (promoted.isPresent()) {
            return commit(f, restore, promoted.get());
        }
        return copy.filter(found -> found.state() == RestoreFiles.State.READY).isEmpty()
                ? f.decide(Rule.RESTORE_WAITS, "restore: recovering the copy again", Facts.CALM)
                : f.decide(Rule.RESTORE_PROMOTES, "restore: promoting the copy", Facts.CALM,
                        new Effect.Begin(new RestoreStep(RestoreStep.Kind.PROMOTE, restore.id(), highest)));
    }

    /** Returns the highest timeline that the old data may be on. Without a primary's report, a member may have been promoted unnoticed. */
    private static Timeline highest(Facts f, RestoreOperation restore) {
        ClusterView view = f.view().orElseThrow();
        Timeline known = Stream.of(Stream.of(view.history().current(), f.postgres().timeline(), f.postgres().lineage().highest()),
                TimelineGrants.in(view).map(TimelineGrants::highest).stream(), restore.former().map(Former::timeline).stream(),
                restore.floor().map(Floor::timeline).stream(), view.members().values().stream().flatMap(member -> member.record().timeline().stream()))
                .flatMap(timelines -> timelines).max(Comparator.naturalOrder()).orElseThrow();
        return restore.former().isPresent() || !known.isKnown() ? known : new Timeline(known.value() + 1);
    }

    private static Decision commit(Facts f, RestoreOperation restore, Promoted data) {
        Optional<MemberName> keeper = restore.former().map(Former::member).or(() -> Optional.of(f.me()).filter(me -> f.hasData()));
        boolean undo = restore.order().target().kind() == RestoreOperation.TargetKind.KEPT;
        RestoreOperation committed = restore.with(next -> {
            next.step = Step.COMMITTED;
            next.former = restore.former().or(() -> lastLeader(f, restore).map(member -> new Former(member, Timeline.UNKNOWN, false)));
            next.kept = keeper.map(member -> new Kept(member, restore.id())).or(() -> restore.kept().filter(earlier -> !undo));
            next.floor = Optional.of(new Floor(restore.id(), data.systemIdentifier(), data.timeline(),
                    f.clusterIdentifier().filter(former -> !former.equals(data.systemIdentifier())).or(() -> RestoreFloor.of(f).flatMap(Floor::replaced))));
        });
        Optional<SyncState> sync = Optional.of(new SyncStep.Key(f.me(), 0, Set.of()).state()).filter(key -> f.settings().sync().isOn());
        return f.decide(Rule.RESTORE_COMMITS, "restore: the cluster continues with the restored data on timeline " + data.timeline(), Facts.SOON,
                f.memory().with(m -> {
                    m.backoff = HaMemory.Backoff.NONE;
                    m.noRaceUntil = Optional.empty();
                }), new Effect.CommitRestore(committed, f.view().orElseThrow().operation().modified(), data, sync));
    }

    /** The data is given up only next to a running primary whose commits do not rest on it. Until then this member works as usual. */
    private static Optional<Decision> overOwnData(Facts f, RestoreOperation restore) {
        boolean occupied = f.hasData() || f.postgres().dataDirectory() == PostgresStatus.DataDirectory.DAMAGED;
        boolean dispensable = f.otherLeader().flatMap(f::member).filter(RestoreRules::isRunningPrimary).isPresent()
                && Election.key(f).filter(key -> Election.isNamed(key, f.me())).isEmpty();
        return withdraws(f, f.me()) && restore.error().isEmpty() && occupied && dispensable ? Optional.of(step(f, Rule.RESTORE_OVER_OWN_DATA,
                "restore: stopping the replica to restore over its data", RestoreStep.Kind.GIVE_UP, restore.id(), List.of())) : Optional.empty();
    }

    static boolean isRunningPrimary(Member member) {
        return member.record().role() == PostgresRole.PRIMARY && member.record().state().equals("running");
    }

    /**
     * Keeps a member without data from cloning into the place of a copy or of kept data. Kept data is not taken back for a rewind: an aborted undo
     * may have promoted it to a timeline above the floor, and it could then win a leader race.
     */
    private static Optional<Decision> withoutData(Facts f, RestoreOperation restore) {
        if (f.postgres().dataDirectory() != PostgresStatus.DataDirectory.EMPTY || f.seen().lock().lock().isPresent()) {
            return Optional.empty();
        }
        if (withdraws(f, f.me()) || f.seen().restore().copy().filter(Copy::overOwnData).isPresent()) {
            return Optional.of(f.decide(Rule.RESTORE_WAITS, "restore: this member restores over its own data", Facts.CALM));
        }
        if (f.seen().restore().kept().stream().anyMatch(KeptData::blocksClone)) {
            return Optional.of(f.decide(Rule.RESTORE_WAITS, mayRemoveKept(f, restore) ? "restore: removing the previous data before the clone"
                    : "restore: keeping the previous data until 'matriarch restore finish'", Facts.CALM));
        }
        boolean early = restore.step() == Step.COMMITTED && f.otherLeader().isPresent() && !RestoreFloor.isServed(f);
        return early ? Optional.of(f.decide(Rule.RESTORE_WAITS, "restore: waiting for the new primary before the clone", Facts.CALM)) : Optional.empty();
    }

    /** A member that was away at the finish may find a later restore in the key. */
    static boolean mayRemoveKept(Facts f, RestoreOperation restore) {
        return !restore.isOpen() && RestoreFloor.isServed(f);
    }

    private static Decision step(Facts f, Rule rule, String reason, RestoreStep.Kind kind, String id, List<Effect> more) {
        if (f.ended().filter(task -> !task.succeeded()).isPresent() || (!f.memory().backoff().isOver(f.now()) && kind != RestoreStep.Kind.INSTALL)) {
            return f.decide(Rule.RESTORE_WAITS, reason, Facts.CALM);
        }
        List<Effect> effects = new ArrayList<>(List.of(new Effect.Begin(new RestoreStep(kind, id, Timeline.UNKNOWN))));
        effects.addAll(more);
        return new Decision(rule, reason, effects, f.memory(), Facts.CALM);
    }
}
