package io.matriarch.config;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reads the lists of a section, as {@link Section} reads its single values. */
final class SectionLists {

    private final Section section;
    private final YamlTree yaml;

    SectionLists(Section section, YamlTree yaml) {
        this.section = section;
        this.yaml = yaml;
    }

    List<String> texts(String key) {
        return texts(key, Optional::of);
    }

    /** A list of single values, a comma list, or a list in YAML when it comes from the environment. */
    private <T> List<T> texts(String key, Function<String, Optional<T>> convert) {
        Optional<Setting> found = section.find(key);
        if (found.isEmpty()) {
            return List.of();
        }
        Optional<List<String>> list = PlainValue.list(found.get(), yaml);
        if (list.isEmpty()) {
            section.bad(key, "a list of strings, or one comma-separated string");
            return List.of();
        }
        section.show(key, list.get(), found.get().origin());
        return list.get().stream().map(convert).flatMap(Optional::stream).toList();
    }

    List<HostPort> addresses(String key, AddressRule rule) {
        return texts(key, text -> {
            Optional<HostPort> value = rule.parse(text);
            if (value.isEmpty()) {
                section.find(key).ifPresent(s -> section.findings().bad(s.origin(), section.full(key), text, "a list, each " + rule.allowed()));
            }
            return value;
        });
    }

    /** A list of lines: as {@link #texts(String)}, but a comma does not divide. */
    List<String> lines(String key) {
        Optional<Setting> found = section.findTyped(key);
        if (found.isEmpty()) {
            return List.of();
        }
        if (!(found.get() instanceof Setting.Items items) || !items.values().stream().allMatch(Setting.Scalar.class::isInstance)) {
            section.bad(key, "a list of strings, one per line");
            return List.of();
        }
        List<String> lines = PlainValue.texts(items);
        section.show(key, lines, items.origin());
        return lines;
    }
}
