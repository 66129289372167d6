package io.matriarch.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the section {@code tags}. */
final class TagsReader {

    private static final List<String> FLAGS = List.of("nofailover", "noloadbalance", "clonefrom", "nosync", "nostream");
    /** Beside them the flag is told even when it is off: it is what counts. */
    private static final Map<String, String> PRIORITIES = Map.of("nofailover", "failover_priority", "nosync", "sync_priority");
    private static final int MOST = Integer.MAX_VALUE;

    private TagsReader() {
    }

    /** @param outer the section that {@code tags} is in */
    static TagsConfig read(Section outer) {
        Section tags = outer.child("tags", "TAGS_");
        Map<String, Boolean> flags = new LinkedHashMap<>();
        FLAGS.forEach(key -> tags.flag(key).ifPresent(value -> flags.put(key, value)));
        Optional<Integer> failoverPriority = priority(tags, "failover_priority");
        Optional<Integer> syncPriority = priority(tags, "sync_priority");
        contradiction(tags, flags, "nofailover", "failover_priority", failoverPriority);
        contradiction(tags, flags, "nosync", "sync_priority", syncPriority);
        Optional<String> source = tags.text("replicatefrom");

        boolean nofailover = flags.getOrDefault("nofailover", failoverPriority.filter(p -> p <= 0).isPresent());
        boolean nosync = flags.getOrDefault("nosync", syncPriority.filter(p -> p <= 0).isPresent());
        return new TagsConfig(all(tags, flags), nofailover, nofailover ? 0 : failoverPriority.filter(p -> p > 0).orElse(1),
            flags.getOrDefault("noloadbalance", false), flags.getOrDefault("clonefrom", false), nosync,
            flags.getOrDefault("nostream", false), source);
    }

    private static Optional<Integer> priority(Section tags, String key) {
        return tags.has(key) ? Optional.of((int) tags.number(key, 1, -MOST, MOST)) : Optional.empty();
    }

    private static void contradiction(Section tags, Map<String, Boolean> flags, String flag, String key, Optional<Integer> priority) {
        if (flags.containsKey(flag) && priority.isPresent() && flags.get(flag) != (priority.get() <= 0)) {
            String given = flag + ": " + (flags.get(flag) ? "True" : "False");
            // Patroni's message, with nothing added: alerts match it
            tags.findings().warn("Conflicting configuration between " + given + " and " + key + ": " + priority.get() + ". Defaulting to " + given);
        }
    }

    /** Every tag that says something, also those that only the operator's own tools know: a flag that is off says nothing but against a priority. */
    private static Map<String, Object> all(Section tags, Map<String, Boolean> flags) {
        Map<String, Object> all = new LinkedHashMap<>();
        names(tags).forEach(key -> {
            boolean custom = !tags.isKnown(key);
            Optional<Setting> value = tags.findTyped(key);
            boolean isNested = value.isPresent() && !(value.get() instanceof Setting.Scalar);
            if (isNested && custom) {
                tags.known(List.of(key));
                all.put(key, PlainValue.of(value.get()));
                tags.show(key, Redaction.value(key, all.get(key)), value.get().origin());
            } else if (isNested) {
                tags.bad(key, "a single value");
            } else if (value.isPresent() && value.get() instanceof Setting.Scalar scalar && scalar.value() != null) {
                if (flags.getOrDefault(key, true) || Optional.ofNullable(PRIORITIES.get(key)).filter(tags::has).isPresent()) {
                    all.put(key, flags.containsKey(key) ? flags.get(key) : scalar.value());
                }
                if (custom) {
                    tags.show(key, scalar.value(), scalar.origin());
                }
            }
        });
        return all;
    }

    /** Those of the file, and behind them those that only the environment has. */
    private static List<String> names(Section tags) {
        List<String> names = new ArrayList<>(tags.block().map(block -> block.entries().keySet()).orElse(Set.of()));
        tags.keysInEnvironment().stream().filter(key -> names.stream().noneMatch(key::equalsIgnoreCase)).toList().forEach(names::add);
        return names;
    }
}
