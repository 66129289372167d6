package io.matriarch.ha;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the care for replication slots has to remember.
 *
 * @param lastSeen when the member of a slot was last there, as the leader saw it
 * @param at       when slots were last changed
 * @param copied   when a logical slot was last copied from the primary, by its name
 */
public record SlotMemory(Map<String, Tick> lastSeen, Optional<Tick> at, Map<String, Tick> copied,
                         CloneAttempts clones) {

    public static final SlotMemory NONE = new SlotMemory(Map.of(), Optional.empty(), Map.of());

    public SlotMemory {
        lastSeen = Collections.unmodifiableMap(new TreeMap<>(lastSeen));
        copied = Collections.unmodifiableMap(new TreeMap<>(copied));
    }

    public SlotMemory(Map<String, Tick> lastSeen, Optional<Tick> at, Map<String, Tick> copied) {
        this(lastSeen, at, copied, CloneAttempts.NONE);
    }

    SlotMemory withClones(CloneAttempts attempts) {
        return attempts.equals(clones) ? this : new SlotMemory(lastSeen, at, copied, attempts);
    }

    SlotMemory withLastSeen(Map<String, Tick> seen) {
        return new SlotMemory(seen, at, copied, clones);
    }

    SlotMemory withAt(Tick moment) {
        return new SlotMemory(lastSeen, Optional.of(moment), copied, clones);
    }

    SlotMemory withCopied(Set<String> names, Tick moment) {
        Map<String, Tick> all = new TreeMap<>(copied);
        names.forEach(name -> all.put(name, moment));
        return new SlotMemory(lastSeen, at, all, clones);
    }

    SlotMemory withoutCopied(Set<String> names) {
        Map<String, Tick> left = new TreeMap<>(copied);
        left.keySet().removeAll(names);
        return new SlotMemory(lastSeen, at, left, clones);
    }
}
