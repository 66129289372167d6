package io.matriarch.ha;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.ha.PostgresStatus.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses {@code synchronized_standby_slots}: the standbys that the consumers of failover slots wait for.
 *
 * <p>The list holds as many of the standbys in {@code synchronous_standby_names} as a commit waits for, and changes in
 * the same reload. A consumer therefore receives only WAL that could have been acknowledged, and whatever the sync key
 * promises for commits holds for it too. Any such choice is safe, so no other rule waits for the list.
 */
final class StandbySlots {

    /** The first {@code server_version_num} with failover slots. */
    static final int FIRST_VERSION = 170_000;
    private static final Duration STALLED = Duration.ofMillis(1500);
    private static final long FAR_BEHIND = 16 << 20;

    private StandbySlots() {
    }

    /** Adds the list to a decision that sets the names, or appends a change of only the list. */
    static Decision attend(Facts f, Decision decision) {
        StandbyNames names = f.postgres().standbyNames();
        if (!isManaged(f) && names.slots().isEmpty()) {
            return decision;
        }
        List<Effect> effects = new ArrayList<>(decision.effects());
        effects.replaceAll(effect -> effect instanceof Effect.SetStandbyNames set
                ? new Effect.SetStandbyNames(set.names(), Optional.of(wanted(f, set.names()))) : effect);
        if (names.managed() && isSteady(f, decision)) {
            List<String> wanted = wanted(f, names.configured());
            if (!wanted.equals(names.slots())) {
                effects.add(new Effect.SetStandbySlots(wanted));
            }
        }
        return decision.withEffects(effects);
    }

    /**
     * Keeps the slots' upkeep from releasing consumers. PostgreSQL takes a slot's position for its standby's
     * confirmation, and a new slot that reserves WAL begins at the last checkpoint, whatever the standby has.
     */
    static List<SlotStep> withoutFalseConfirmations(Facts f, List<SlotStep> steps) {
        if (!isManaged(f) || !f.postgres().isRunningPrimary()
                || f.postgres().slotStates().stream().noneMatch(SlotState::failover)) {
            return steps;
        }
        StandbyNames names = f.postgres().standbyNames();
        List<String> eligible = StandbyRule.parse(names.configured()).members().stream().map(SlotName::of).toList();
        List<SlotStep> safe = new ArrayList<>(steps);
        safe.removeIf(step -> step instanceof SlotStep.Drop drop && names.slots().contains(drop.name())
                && drop.reason() != SlotStep.Reason.INVALIDATED && drop.reason() != SlotStep.Reason.REDEFINED);
        safe.replaceAll(step -> step instanceof SlotStep.CreatePhysical && eligible.contains(step.name())
                ? new SlotStep.CreatePhysical(step.name(), false) : step);
        return safe;
    }

    private static boolean isManaged(Facts f) {
        // a stopped server may not tell its version
        boolean supported = f.postgres().serverVersion() >= FIRST_VERSION
                || (!f.postgres().connectable() && !f.postgres().standbyNames().slots().isEmpty());
        return supported && f.settings().sync().managesSlots() && f.settings().useSlots();
    }

    /** Checks that a reload is in the way of no election, operation or change of the names. */
    private static boolean isSteady(Facts f, Decision decision) {
        boolean leads = f.holds() && f.postgres().isRunningPrimary();
        boolean follows = decision.rule() == Rule.FOLLOWING && f.postgres().isRunningReplica();
        boolean busy = f.running().isPresent() || decision.effects().stream().anyMatch(effect ->
                effect instanceof Effect.SetStandbyNames || effect instanceof Effect.ReleaseStandbyNames
                        || effect instanceof Effect.Begin || effect instanceof Effect.Exit
                        || effect instanceof Effect.Fence);
        return (leads || follows) && !busy && f.view().isPresent();
    }

    /** A name without a slot, such as the placeholder of strict mode, blocks consumers as it blocks commits. */
    private static List<String> wanted(Facts f, String names) {
        if (!isManaged(f)) {
            return List.of();
        }
        StandbyRule rule = StandbyRule.parse(names);
        return rule.names().stream().filter(name -> hasSlot(f, name) || !rejectsMissingSlots(f))
                .sorted(preference(f)).limit(rule.number()).map(SlotName::of).distinct().sorted().toList();
    }

    private static Comparator<MemberName> preference(Facts f) {
        Map<MemberName, Replica> connected = f.postgres().isRunningPrimary() ? SyncCandidates.connected(f) : Map.of();
        Lsn newest = connected.values().stream().map(Replica::flushed).reduce(Lsn.ZERO, Lsn::max);
        return Comparator.comparing((MemberName name) -> !connected.containsKey(name))
                .thenComparing(name -> !hasSlot(f, name))
                .thenComparing(name -> isStalled(f, name))
                .thenComparing(name -> connected.containsKey(name)
                        && newest.value() - connected.get(name).flushed().value() > FAR_BEHIND)
                .thenComparing(name -> f.otherLeader().equals(Optional.of(name))) // gone when this standby is promoted
                .thenComparing(name -> !f.postgres().standbyNames().slots().contains(SlotName.of(name)))
                .thenComparing(Comparator.naturalOrder());
    }

    private static boolean isStalled(Facts f, MemberName name) {
        FlushWait wait = f.memory().sync().waits().get(name);
        return wait != null && wait.length().compareTo(STALLED) >= 0;
    }

    private static boolean hasSlot(Facts f, MemberName name) {
        return f.postgres().slots().contains(SlotName.of(name));
    }

    /** Before 17.7 and 18.1, a missing slot makes the value invalid, and parallel workers then fail to start. */
    private static boolean rejectsMissingSlots(Facts f) {
        int version = f.postgres().serverVersion();
        return f.postgres().connectable() && (version < 170_007 || version == 180_000);
    }
}
