package io.matriarch.postgres;

import io.matriarch.config.EventNames;
import io.matriarch.ha.SlotState;
import io.matriarch.removal.DataEvents;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Records an event when a slot of the local server is first seen invalidated. */
final class SlotInvalidations {

    private Set<String> reported = Set.of();

    synchronized void report(List<SlotState> slots) {
        Set<String> invalid = slots.stream().filter(SlotState::lost).map(SlotState::name).collect(Collectors.toSet());
        for (String name : invalid) {
            if (!reported.contains(name)) {
                DataEvents.record(EventNames.SLOT_INVALIDATED, "PostgreSQL has invalidated the replication slot " + name
                        + "; the usual cause is max_slot_wal_keep_size", Map.of("slot", name));
            }
        }
        reported = invalid;
    }
}
