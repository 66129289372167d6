package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/** A program that was written against the public classes of the released version still compiles. {@code released/list-classes} made the list. */
class ReleasedClassesTest {

    private static final Pattern PUBLIC_TYPE = Pattern.compile("public .*?(?:class|interface) ([\\w.$]+).*\\{");

    @Test
    void everyPublicMemberIsStillThereAndNoInterfaceAsksForMore() throws IOException {
        Map<String, Set<String>> released;
        try (InputStream list = new GZIPInputStream(ReleasedClassesTest.class.getResourceAsStream("/released/1857a3f-classes.gz"))) {
            released = members(new String(list.readAllBytes(), StandardCharsets.UTF_8));
        }
        Set<String> types = Set.copyOf(released.keySet());
        released.keySet().removeIf(type -> !types.contains(type.replaceFirst("\\$.*", ""))); // nested in a type that nobody outside can name
        assertTrue(released.size() > 400, "only " + released.size() + " classes are listed");
        Map<String, Set<String>> today = members(javap(released.keySet()));
        List<String> breaks = new ArrayList<>();
        released.forEach((type, members) -> {
            if (!today.containsKey(type)) {
                breaks.add(type + " is gone, or not public");
                return;
            }
            members.stream().filter(member -> !today.get(type).contains(member)).forEach(member -> breaks.add(type + " lacks " + member));
            today.get(type).stream().filter(member -> member.contains(" abstract ") && !members.contains(member))
                    .forEach(member -> breaks.add(type + " has no default for " + member));
        });
        assertEquals("", String.join("\n", breaks));
    }

    private static String javap(Set<String> types) {
        List<String> arguments = new ArrayList<>(List.of("-protected", "-classpath", System.getProperty("java.class.path")));
        arguments.addAll(types);
        StringWriter listing = new StringWriter();
        try (PrintWriter out = new PrintWriter(listing)) {
            ToolProvider.findFirst("javap").orElseThrow().run(out, out, arguments.toArray(String[]::new)); // a missing class is missing in the listing
        }
        return listing.toString();
    }

    private static Map<String, Set<String>> members(String listing) {
        Map<String, Set<String>> types = new TreeMap<>();
        Set<String> members = new TreeSet<>();
        for (String line : listing.lines().toList()) {
            if (line.endsWith("{")) {
                members = new TreeSet<>();
                Matcher type = PUBLIC_TYPE.matcher(line);
                if (type.matches()) {
                    types.put(type.group(1), members);
                }
            } else if (line.startsWith("  ")) {
                members.add(line.strip());
            }
        }
        return types;
    }
}
