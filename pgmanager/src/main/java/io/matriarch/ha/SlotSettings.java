package io.matriarch.ha;

import io.matriarch.cluster.DynamicConfig;
import io.matriarch.config.DynamicNumber;
import io.matriarch.config.SlotSections;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the config key wants of replication slots.
 *
 * @param permanent slots that are to be there for ever, by name; logical where it says so
 * @param ignored   slots to leave alone: each one says what the name, the database, the plugin or the type is
 * @param memberTtl how long the slot of a member that is away is kept; zero: not at all
 * @param failover  the permanent logical slots that are to be failover slots
 */
public record SlotSettings(Map<String, Optional<LogicalSlot>> permanent, List<Map<String, String>> ignored,
                           Duration memberTtl, Set<String> failover) {

    public static final SlotSettings NONE = new SlotSettings(Map.of(), List.of(), DynamicNumber.MEMBER_SLOTS_TTL.secondsIn(Map.of()));

    private static final Pattern NAME = Pattern.compile("[a-z0-9_]{1,63}");

    public SlotSettings {
        permanent = Collections.unmodifiableMap(new TreeMap<>(permanent));
        ignored = List.copyOf(ignored);
        failover = Set.copyOf(failover);
    }

    /** Settings without failover slots. */
    public SlotSettings(Map<String, Optional<LogicalSlot>> permanent, List<Map<String, String>> ignored,
                        Duration memberTtl) {
        this(permanent, ignored, memberTtl, Set.of());
    }

    public static SlotSettings of(Map<String, Object> dynamic) {
        Map<?, ?> section = dynamic.get(SlotSections.inEffect(dynamic)) instanceof Map<?, ?> map ? map : Map.of();
        String here = StandbyCluster.of(dynamic).isPresent() ? "standby" : "primary";
        Map<String, Optional<LogicalSlot>> permanent = new TreeMap<>();
        section.forEach((name, value) -> slot(value, here).filter(s -> NAME.matcher(String.valueOf(name)).matches())
                .ifPresent(s -> permanent.put(String.valueOf(name), s.logical)));
        List<Map<String, String>> ignored = dynamic.get("ignore_slots") instanceof List<?> list
                ? list.stream().filter(m -> m instanceof Map<?, ?>).map(m -> texts((Map<?, ?>) m)).toList() : List.of();
        Set<String> failover = new TreeSet<>();
        permanent.forEach((name, logical) -> {
            if (logical.isPresent() && section.get(name) instanceof Map<?, ?> entry
                    && DynamicConfig.isOn(entry.get("failover"))) {
                failover.add(name);
            }
        });
        return new SlotSettings(permanent, ignored, DynamicNumber.MEMBER_SLOTS_TTL.secondsIn(dynamic), failover);
    }

    private record Wish(Optional<LogicalSlot> logical) {
    }

    /** Empty for a value that describes no slot, or one for the other kind of cluster than this is. */
    private static Optional<Wish> slot(Object value, String here) {
        boolean plain = value == null || Boolean.FALSE.equals(value) || value instanceof Number n && n.doubleValue() == 0
                || "".equals(value);
        if (plain) {
            return Optional.of(new Wish(Optional.empty()));
        }
        if (!(value instanceof Map<?, ?> map)) {
            return Optional.empty();
        }
        Map<String, String> texts = texts(map);
        if (!texts.getOrDefault("cluster_type", here).equalsIgnoreCase(here)) {
            return Optional.empty();
        }
        boolean described = texts.containsKey("database") && texts.containsKey("plugin");
        String type = texts.getOrDefault("type", described ? "logical" : "physical").toLowerCase(Locale.ROOT);
        if (type.equals("logical") && described) {
            return Optional.of(new Wish(Optional.of(new LogicalSlot(texts.get("database"), texts.get("plugin")))));
        }
        return type.equals("physical") ? Optional.of(new Wish(Optional.empty())) : Optional.empty();
    }

    private static Map<String, String> texts(Map<?, ?> map) {
        Map<String, String> texts = new TreeMap<>();
        map.forEach((key, value) -> {
            if (value != null) {
                texts.put(String.valueOf(key), String.valueOf(value));
            }
        });
        return texts;
    }

    /** Whether the slot is none of the agent's business. */
    boolean isIgnored(SlotState slot) {
        return ignored.stream().anyMatch(matcher -> matches(matcher, slot));
    }

    boolean isIgnoredInSomeDatabase(SlotState slot) {
        return ignored.stream().anyMatch(matcher -> matchesInAnyDatabase(matcher, slot));
    }

    /**
     * Returns the databases of the entries that describe this logical slot, but in another database. On a replica, an
     * entry without a name would also match the copies of a removed slot, which nothing advances.
     */
    List<String> otherDatabases(SlotState slot, boolean onPrimary) {
        if (slot.logical().isEmpty()) {
            return List.of();
        }
        Stream<String> configured = permanent.containsKey(slot.name())
                ? permanent.get(slot.name()).map(LogicalSlot::database).stream()
                : ignored.stream().filter(entry -> matchesInAnyDatabase(entry, slot))
                        .filter(entry -> onPrimary || entry.containsKey("name"))
                        .flatMap(entry -> Stream.ofNullable(entry.get("database")));
        return configured.filter(database -> !database.equals(slot.logical().get().database())).toList();
    }

    private static boolean matches(Map<String, String> matcher, SlotState slot) {
        return matchesInAnyDatabase(matcher, slot)
                && is(matcher.get("database"), slot.logical().map(LogicalSlot::database).orElse(""));
    }

    private static boolean matchesInAnyDatabase(Map<String, String> matcher, SlotState slot) {
        String type = slot.logical().isPresent() ? "logical" : "physical";
        return is(matcher.get("name"), slot.name()) && is(matcher.get("type"), type)
                && is(matcher.get("plugin"), slot.logical().map(LogicalSlot::plugin).orElse(""));
    }

    private static boolean is(String wanted, String found) {
        return wanted == null || wanted.equals(found);
    }
}
