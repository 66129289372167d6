package io.matriarch.config;

import java.util.List;
import java.util.Map;

/** The keys of the dynamic configuration that can list permanent slots. As in Patroni, only one is in effect. */
@Internal
public final class SlotSections {

    /** The first that lists a slot is in effect. */
    public static final List<String> KEYS = List.of("permanent_replication_slots", "permanent_slots", "slots");

    private SlotSections() {
    }

    /** Returns the key that is in effect, under which a slot has to be added. */
    public static String inEffect(Map<String, Object> dynamic) {
        return filled(dynamic).stream().findFirst().orElse("slots");
    }

    /** Returns a warning for each key whose slots are ignored. */
    static List<String> ignored(Map<String, Object> dynamic) {
        return filled(dynamic).stream().skip(1).map(key -> key + ": ignored, because " + inEffect(dynamic)
                + " takes precedence, so the agents drop the slots that only " + key + " lists."
                + " List all permanent slots under one of these keys").toList();
    }

    private static List<String> filled(Map<String, Object> dynamic) {
        return KEYS.stream().filter(key -> dynamic.get(key) instanceof Map<?, ?> slots && !slots.isEmpty()).toList();
    }
}
