package io.matriarch.config;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Turns settings into plain values. */
final class PlainValue {

    private PlainValue() {
    }

    /** Maps, lists, strings, numbers, booleans; null only for null itself and inside lists, a map goes without it. */
    static Object of(Setting setting) {
        return of(setting, false);
    }

    /** The same where a value that another program gets stays as it is written: 0640 and 12:30 would become other numbers. */
    static Object asWritten(Setting setting) {
        return of(setting, true);
    }

    private static Object of(Setting setting, boolean asWritten) {
        if (setting instanceof Setting.Block block) {
            Map<String, Object> map = new LinkedHashMap<>();
            block.entries().forEach((k, v) -> {
                Object plain = of(v, asWritten || WrittenValue.isUsedIn(k));
                if (plain != null) {
                    map.put(k, plain);
                }
            });
            return map;
        }
        if (setting instanceof Setting.Items items) {
            List<Object> list = new ArrayList<>();
            items.values().forEach(v -> list.add(of(v, asWritten)));
            return list;
        }
        Setting.Scalar scalar = (Setting.Scalar) setting;
        return asWritten ? WrittenValue.of(scalar.value(), scalar.text()) : scalar.value();
    }

    static OptionalLong whole(Setting.Scalar scalar) {
        if (scalar.value() instanceof Integer || scalar.value() instanceof Long) {
            return OptionalLong.of(((Number) scalar.value()).longValue());
        }
        return scalar.value() instanceof String s && s.trim().matches("[+-]?\\d{1,18}")
            ? OptionalLong.of(Long.parseLong(s.trim())) : OptionalLong.empty();
    }

    /** Patroni's reading of a boolean, in any case: on, true, yes, 1 and off, false, no, 0. */
    static Optional<Boolean> flag(Setting.Scalar scalar) {
        if (scalar.value() instanceof Boolean b) {
            return Optional.of(b);
        }
        return switch (scalar.text().trim().toLowerCase(Locale.ROOT)) {
            case "on", "true", "yes", "1" -> Optional.of(true);
            case "off", "false", "no", "0" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /** The form a server parameter has in a configuration file. */
    static String parameterText(Setting.Scalar scalar) {
        return WrittenValue.text(scalar.value(), scalar.text());
    }

    /** A list of single values; a text is divided at commas, or read as YAML when it looks like a YAML list. */
    static Optional<List<String>> list(Setting setting, YamlTree yaml) {
        if (setting instanceof Setting.Scalar scalar) {
            String text = scalar.text().trim();
            Optional<List<String>> addresses = BracketedAddresses.of(text);
            if (addresses.isPresent()) {
                return addresses;
            }
            if (text.startsWith("[") || text.startsWith("-")) {
                return yaml.readValue(text, scalar.origin()).filter(Setting.Items.class::isInstance).flatMap(s -> list(s, yaml));
            }
            return Optional.of(Arrays.stream(text.split(",")).map(String::trim).map(PlainValue::unquoted)
                .filter(s -> !s.isEmpty()).toList());
        }
        if (setting instanceof Setting.Items items && items.values().stream().allMatch(Setting.Scalar.class::isInstance)) {
            return Optional.of(texts(items));
        }
        return Optional.empty();
    }

    /** The single values of a list; a place in it that holds none is left out. */
    static List<String> texts(Setting.Items items) {
        return items.values().stream().map(Setting.Scalar.class::cast).filter(s -> s.value() != null).map(Setting.Scalar::text).toList();
    }

    /** A mapping; a text is read as YAML, with or without the braces around it. */
    static Optional<Setting.Block> block(Setting setting, YamlTree yaml) {
        if (setting instanceof Setting.Block block) {
            return Optional.of(block);
        }
        if (!(setting instanceof Setting.Scalar scalar)) {
            return Optional.empty();
        }
        String text = scalar.text().trim();
        String braced = text.startsWith("{") || text.contains("\n") ? text : "{" + text + "}";
        return yaml.readValue(braced, scalar.origin()).filter(Setting.Block.class::isInstance).map(Setting.Block.class::cast);
    }

    private static String unquoted(String text) {
        boolean quoted = text.length() >= 2 && (text.startsWith("'") && text.endsWith("'") || text.startsWith("\"") && text.endsWith("\""));
        return quoted ? text.substring(1, text.length() - 1) : text;
    }
}
