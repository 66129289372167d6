package io.matriarch.ha;

import io.matriarch.cluster.Lsn;
import io.matriarch.config.Internal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a member reports about the copying of logical slots.
 *
 * @param required of a primary: the slots that its successor must have, and whether each is a failover slot
 * @param unset    of a replica: the settings that PostgreSQL lacks to synchronize failover slots; empty if unknown
 */
@Internal
public record SlotReport(Map<String, Boolean> required, Optional<List<String>> unset) {

    public static final SlotReport UNKNOWN = new SlotReport(Map.of(), Optional.empty());

    public static SlotReport of(PostgresStatus server, HaSettings settings) {
        Map<String, Optional<LogicalSlot>> permanent =
                settings.useSlots() ? settings.options().slots().permanent() : Map.of();
        Map<String, Boolean> required = new TreeMap<>();
        for (SlotState slot : server.slotStates()) {
            boolean usable = server.isRunningPrimary() && slot.logical().isPresent() && !slot.lost();
            if (usable && (slot.failover() || slot.logical().equals(permanent.get(slot.name())))) {
                required.put(slot.name(), slot.failover());
            }
        }
        return new SlotReport(required, server.handover().slotSyncUnset());
    }

    /** Returns slots from which {@link #of} finds the same required ones. */
    List<SlotState> asStates(SlotSettings settings) {
        Optional<LogicalSlot> unknown = Optional.of(new LogicalSlot("", ""));
        return required.entrySet().stream().map(slot -> new SlotState(slot.getKey(),
                settings.permanent().getOrDefault(slot.getKey(), unknown), false, false, Lsn.ZERO, false,
                slot.getValue())).toList();
    }
}
