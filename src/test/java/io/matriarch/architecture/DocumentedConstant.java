package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.architecture.Sources.SourceFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A constant with its doc comment as Markdown.
 *
 * @param section the last line comment before it
 * @param name    the value of a string constant, or the name of an enum constant
 */
record DocumentedConstant(String section, String name, String text) {

    private static final Pattern PART = Pattern.compile("(?m)^ +// (?<section>.*)|/\\*\\*(?<doc>(?s:.*?))\\*/\\s*"
            + "(?:@Internal\\s+)?"
            + "(?:public static final String \\w+ = \"(?<value>.*)\"|(?<name>[A-Z][A-Z0-9_]+)\\b)?");

    /** Reads the constants of a top-level class, given as {@code ha/Rule}. */
    static List<DocumentedConstant> in(List<SourceFile> sources, String type) {
        Matcher part = PART.matcher(sources.stream().filter(file -> file.path().endsWith("/" + type + ".java"))
                .findFirst().orElseThrow().text());
        List<DocumentedConstant> all = new ArrayList<>();
        String section = "";
        while (part.find()) {
            String name = part.group("value") != null ? part.group("value") : part.group("name");
            if (part.group("section") != null) {
                section = part.group("section");
            } else if (name != null) {
                String text = part.group("doc").replaceAll("\n *\\* ?", " ").replaceAll("\\{@code ([^}]*)}", "`$1`");
                all.add(new DocumentedConstant(section, name, text.strip()));
            }
        }
        return all;
    }

    /** Reads the constants of an enum, and fails if one has no comment. */
    static List<DocumentedConstant> ofEach(List<SourceFile> sources, String type, Enum<?>[] values) {
        List<DocumentedConstant> all = in(sources, type);
        Set<String> documented = all.stream().map(DocumentedConstant::name).collect(Collectors.toSet());
        for (Enum<?> value : values) {
            assertTrue(documented.contains(value.name()), type + "." + value.name() + " needs a doc comment");
        }
        return all;
    }
}
