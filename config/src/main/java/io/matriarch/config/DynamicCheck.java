package io.matriarch.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Judges a change of the dynamic configuration before it is stored. */
public final class DynamicCheck {

    private static final Origin HERE = new Origin("configuration");
    private static final String ABOVE = "bootstrap\\.dcs(\\.|: )";

    private DynamicCheck() {
    }

    /**
     * What a change would break, one sentence for each value that nobody could use. What was wrong before is not the fault
     * of the change, and timings that agents adjust by themselves are not wrong.
     *
     * @param before JSON object as maps, lists, strings, numbers, booleans and null
     * @param after  the same with the change
     */
    public static List<String> broken(Map<String, Object> before, Map<String, Object> after) {
        List<String> found = new ArrayList<>(problems(after));
        found.removeAll(problems(before));
        return List.copyOf(found);
    }

    /** What agents do not take as it is written, one sentence for each value: they use another one in its place. */
    public static List<String> remarks(Map<String, Object> document) {
        Findings findings = new Findings();
        Section read = judge(document, findings);
        MistakenKeys.in(document).forEach(findings::warn);
        SlotSections.ignored(document).forEach(findings::warn);
        MistakenKeys.misplacedParameters(document, read).forEach(findings::warn);
        return Stream.concat(findings.problems().stream(), findings.warnings().stream()).map(DynamicCheck::plain).toList();
    }

    private static List<String> problems(Map<String, Object> document) {
        Findings findings = new Findings();
        judge(document, findings);
        return findings.problems().stream().map(DynamicCheck::plain).toList();
    }

    private static String plain(String finding) {
        return finding.replace(HERE.text() + ": ", "").replaceAll(ABOVE, "");
    }

    /** Adds to the findings, and returns the section that was read. */
    private static Section judge(Map<String, Object> document, Findings findings) {
        Reading reading = new Reading(HERE.text(), Map.of(), findings);
        Setting.Block root = block("bootstrap", block("dcs", setting(document)));
        Section bootstrap = Section.top(reading, root).child("bootstrap");
        DynamicSettings.check(bootstrap);
        return bootstrap.child("dcs");
    }

    /** A section of the dynamic configuration, to be read as one of a file; what is wrong in it counts as absent. */
    static Section section(Map<String, Object> values) {
        return Section.top(new Reading(HERE.text(), Map.of(), new Findings()), (Setting.Block) setting(values));
    }

    private static Setting.Block block(String key, Setting value) {
        return new Setting.Block(Map.of(key, value), HERE);
    }

    private static Setting setting(Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<String, Setting> entries = new LinkedHashMap<>();
            map.forEach((key, inner) -> entries.put(String.valueOf(key), setting(inner)));
            return new Setting.Block(entries, HERE);
        }
        if (value instanceof List<?> list) {
            return new Setting.Items(list.stream().map(DynamicCheck::setting).toList(), HERE);
        }
        return new Setting.Scalar(value, String.valueOf(value), HERE);
    }
}
