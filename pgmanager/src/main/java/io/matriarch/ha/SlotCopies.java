package io.matriarch.ha;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Decision.Note;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that a candidate has copies of the primary's logical slots, so that their consumers can resume on it. */
final class SlotCopies {

    private SlotCopies() {
    }

    /** Returns the permanent and failover slots of this primary that a member lacks. A member that does not report its slots lacks none. */
    static List<String> missingOn(Facts f, PeerReport member) {
        return required(f).filter(name -> member.slotCopies().filter(copies -> !copies.containsKey(name)).isPresent()).toList();
    }

    /** Returns the warnings for a change of primary that proceeds although a copy is missing or not yet known to be safe. */
    static List<Note> warnings(Facts f, MemberName name, PeerReport member) {
        return required(f).filter(slot -> member.slotCopies().filter(copies -> !copies.getOrDefault(slot, false)).isPresent())
                .map(slot -> Note.warning(name + " has no copy of logical slot " + slot + " that is known to be usable")).toList();
    }

    private static Stream<String> required(Facts f) {
        Map<String, Optional<LogicalSlot>> permanent = f.settings().useSlots() ? f.settings().options().slots().permanent() : Map.of();
        return f.postgres().slotStates().stream().filter(slot -> f.postgres().isRunningPrimary() && slot.logical().isPresent() && !slot.lost())
                .filter(slot -> slot.failover() || slot.logical().equals(permanent.get(slot.name()))).map(SlotState::name);
    }
}
