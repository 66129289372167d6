package io.matriarch.ha;

import io.matriarch.cluster.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Moves idle replication slots on while the store is away and a primary leads without it. They would keep WAL for as long as that
 * lasts, and the disks of all members would fill.
 */
public final class FailsafeSlots {

    private FailsafeSlots() {
    }

    /** What the primary tells those that it asks for their promise: how far its slots are, and itself. */
    public static Map<String, Lsn> told(Observation seen) {
        Map<String, Lsn> positions = new TreeMap<>();
        seen.postgres().slotStates().stream().filter(slot -> !slot.failover() && slot.position().isKnown())
                .forEach(slot -> positions.put(slot.name(), slot.position()));
        positions.put(SlotName.of(seen.settings().me()), seen.postgres().flushed());
        return positions;
    }

    /** Of a primary: slots of members that stream from another one are moved to where these members say they are. */
    static Decision ofPrimary(Facts f, Decision decision) {
        Map<String, Lsn> positions = new TreeMap<>();
        f.seen().lock().followers().forEach((name, position) -> positions.put(SlotName.of(name), position));
        return advance(f, decision, positions);
    }

    /** Of a member that has promised not to lead: its slots are moved to where the same ones of the primary are. */
    static Decision ofReplica(Facts f, Decision decision) {
        return f.seen().intent().promise().filter(promise -> f.postgres().isRunningReplica())
                .map(promise -> advance(f, decision, promise.slots())).orElse(decision);
    }

    private static Decision advance(Facts f, Decision decision, Map<String, Lsn> positions) {
        boolean due = f.memory().slots().at().filter(at -> f.now().since(at).compareTo(f.settings().loopWait()) < 0).isEmpty();
        List<SlotStep> steps = new ArrayList<>();
        f.postgres().slotStates().stream().filter(slot -> !slot.active() && !slot.lost() && !slot.failover() && positions.containsKey(slot.name()))
                .forEach(slot -> SlotDuty.advance(f, slot, Optional.of(positions.get(slot.name()))).ifPresent(steps::add));
        if (steps.isEmpty() || !due) {
            return decision;
        }
        List<Effect> effects = new ArrayList<>(decision.effects());
        effects.add(new Effect.SyncSlots(steps));
        HaMemory memory = decision.memory().with(m -> m.slots = m.slots.withAt(f.now()));
        return decision.withEffects(effects).withMemory(memory);
    }
}
