package io.matriarch.ha;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LogicalSlots;
import io.matriarch.cluster.LogicalSlots.Primary;
import io.matriarch.cluster.LogicalSlots.Slot;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.MemberSlots;
import io.matriarch.cluster.Operations;
import io.matriarch.cluster.SlotFork;
import io.matriarch.cluster.SyncState;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.cluster.UpgradeOperation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the logical consumers that may be ahead of a new primary. PostgreSQL sends them WAL that no standby has yet,
 * and the new primary accepts any start position without an error.
 */
final class SlotForks {

    private final Facts f;
    private final Optional<Primary> former;
    private final Optional<SlotFork> fork;

    SlotForks(Facts f, Optional<Primary> former, Instant now) {
        this.f = f;
        this.former = former;
        this.fork = former.isPresent() && isKnownPrimary(f) ? since(f, former.get(), now) : Optional.empty();
    }

    private static boolean isKnownPrimary(Facts f) {
        return f.postgres().isRunningPrimary() && f.systemIdentifier().isPresent()
                && f.postgres().lineage().timeline().equals(f.postgres().timeline());
    }

    /** Returns empty if this server has all the WAL that the former one can have sent. */
    private static Optional<SlotFork> since(Facts f, Primary former, Instant now) {
        ClusterView view = f.view().orElseThrow();
        List<TimelineHistory.Entry> forks = f.postgres().lineage().forks();
        boolean isSameData = f.systemIdentifier().orElseThrow().equals(former.systemIdentifier());
        if (forks.isEmpty() || (isSameData && former.timeline().equals(f.postgres().timeline()))) {
            return Optional.empty();
        }
        TimelineHistory.Entry last = forks.get(forks.size() - 1);
        SlotFork undo = new SlotFork(now, f.me(), last.switchpoint(), true, Optional.empty());
        if (!isSameData) {
            boolean isUpgrade = UpgradeOperation.supersedes(view, Optional.of(former.systemIdentifier()))
                    && !UpgradeOperation.in(view).orElseThrow().isUndone();
            return isUpgrade ? Optional.empty() : Optional.of(undo);
        }
        int timeline = former.timeline().value();
        // A restore keeps no slots, so any that outlast a new floor have come back with its undo.
        if (Operations.restoreFloor(view).filter(floor -> floor.timeline().value() > timeline).isPresent()) {
            return Optional.of(undo);
        }
        boolean hasShutdown = former.shutdown().filter(end -> last.switchpoint().compareTo(end) > 0).isPresent();
        if (last.timeline() == timeline && (hasShutdown || former.member().equals(f.me()))) {
            return Optional.empty();
        }
        TimelineHistory.Entry left = forks.stream().filter(entry -> entry.timeline() <= timeline)
                .reduce(forks.get(0), (earlier, later) -> later);
        return Optional.of(new SlotFork(now, f.me(), left.switchpoint(), false, Optional.empty()));
    }

    /** Returns the record of a slot that was not lost. Its finding is only what is new in this check. */
    Slot judge(Slot known, SlotState state) {
        Optional<SlotFork> watched = toWatch(known, state);
        if (watched.isEmpty()) {
            return known.withForks(Optional.empty(), watched);
        }
        Optional<SlotFork> found = fork.filter(last -> last.undone() || !wasProtected(state.name()));
        Optional<Lsn> start = state.reader().start();
        Lsn position = watched.get().position();
        // The history key has the fork already if an older agent ran this primary first.
        boolean isLate = fork.isPresent() && state.position().compareTo(position) > 0 && f.view().orElseThrow()
                .history().entries().stream().anyMatch(entry -> entry.switchpoint().equals(position));
        if (!isLate && start.isPresent() && start.get().compareTo(position) > 0) {
            found = Optional.of(watched.get().resumedAt(start.get()));
        }
        // Once a consumer has read from this server, it rightly asks for positions beyond the fork.
        boolean hasResumed = start.isPresent() || state.position().compareTo(position) > 0;
        return known.withForks(found, hasResumed ? Optional.empty() : watched);
    }

    /** Returns the earliest fork since which the consumer is known not to have read. */
    private Optional<SlotFork> toWatch(Slot known, SlotState state) {
        if (fork.isEmpty()) {
            return known.watched();
        }
        List<TimelineHistory.Entry> forks = f.postgres().lineage().forks();
        TimelineHistory.Entry last = forks.get(forks.size() - 1);
        boolean missedPrimary = last.timeline() != former.orElseThrow().timeline().value();
        if (missedPrimary) {
            return Optional.of(
                    new SlotFork(fork.get().at(), f.me(), last.switchpoint(), fork.get().undone(), Optional.empty()));
        }
        return known.watched().filter(earlier -> state.position().compareTo(earlier.position()) <= 0).or(() -> fork);
    }

    private boolean wasProtected(String slot) {
        return former.orElseThrow().safeSuccessors().getOrDefault(slot, List.of()).contains(f.me());
    }

    /** Returns what the next primary is to compare itself with. */
    Optional<Primary> primary() {
        if (!isKnownPrimary(f)) {
            return former;
        }
        Map<String, List<MemberName>> safe = new TreeMap<>();
        for (SlotState slot : f.postgres().slotStates()) {
            if (slot.failover() || !slot.reader().awaited().isEmpty()) {
                safe.put(slot.name(), safeSuccessors(slot.reader().awaited()));
            }
        }
        return Optional.of(new Primary(f.me(), f.systemIdentifier().orElseThrow(), f.postgres().timeline(),
                Optional.empty(), safe));
    }

    /** An election hears quorum + 1 voters. If one of them must be awaited, the winner has what that one had. */
    private List<MemberName> safeSuccessors(List<String> awaited) {
        ClusterView view = f.view().orElseThrow();
        Optional<SyncState> key = Election.key(f);
        Set<MemberName> voters = key.map(SyncState::standbys).orElse(Set.of());
        boolean coversElections = key.isPresent() && MemberSlots.coverElections(awaited, key.get());
        return view.members().keySet().stream()
                .filter(name -> awaited.contains(SlotName.of(name)) || (coversElections && voters.contains(name)))
                .toList();
    }

    /** Adds what the next primary must know about the way in which the role passes. */
    static Decision attend(Facts f, Decision decision) {
        return decision.rule() == Rule.FORCED_PROMOTION ? recordForce(f, decision) : recordShutdown(f, decision);
    }

    /** A forced promotion lacks votes or WAL, so it is safe for no slot. */
    private static Decision recordForce(Facts f, Decision decision) {
        Optional<Primary> last = f.view().map(LogicalSlots::in).flatMap(LogicalSlots::primary);
        if (last.isEmpty() || last.get().safeSuccessors().isEmpty()) {
            return decision;
        }
        return writing(f, decision, decision.effects().size(), new Primary(last.get().member(),
                last.get().systemIdentifier(), last.get().timeline(), last.get().shutdown(), Map.of()));
    }

    /** Records a clean shutdown before the primary gives up its role. A failed write costs only a warning. */
    private static Decision recordShutdown(Facts f, Decision decision) {
        boolean givesUp = decision.effects().stream().anyMatch(effect -> effect instanceof Effect.HandOverLeaderLock
                || effect instanceof Effect.ReleaseLeaderLock || effect instanceof Effect.WriteSiteChange);
        if (!givesUp || f.view().isEmpty() || !f.holds() || f.postgres().alive() || f.shutdownPosition().isEmpty()) {
            return decision;
        }
        LogicalSlots stored = LogicalSlots.in(f.view().get());
        Timeline timeline = f.postgres().control().orElseThrow().checkpointTimeline();
        Optional<Primary> own = stored.primary()
                .filter(last -> last.member().equals(f.me()) && last.timeline().equals(timeline));
        if (own.isEmpty() || own.get().shutdown().equals(f.shutdownPosition())) {
            return decision;
        }
        return writing(f, decision, 0, own.get().stoppedAt(f.shutdownPosition().get()));
    }

    private static Decision writing(Facts f, Decision decision, int index, Primary primary) {
        LogicalSlots stored = LogicalSlots.in(f.view().orElseThrow());
        List<Effect> effects = new ArrayList<>(decision.effects());
        effects.add(index, new Effect.WriteLogicalSlots(new LogicalSlots(stored.slots(), Optional.of(primary)),
                f.view().get().logicalSlots().modified(), List.of()));
        return decision.withEffects(effects);
    }
}
