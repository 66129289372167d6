package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The page that says of everything Patroni has what it is here. The working directory of a test is the root of the repository. */
public final class CompatibilityPage {

    private static final Path PAGE = Path.of("packaging/docs/compatibility.md");
    private static final String UNCHANGED = "Unchanged: ";

    private final Map<String, Set<String>> sections = new LinkedHashMap<>();

    /** Reads the names from the rows of the tables, and from the paragraphs that list what is unchanged. */
    public CompatibilityPage() {
        Set<String> listed = new TreeSet<>();
        try {
            for (String line : Files.readString(PAGE).replace(",\n", ", ").lines().toList()) {
                if (line.startsWith("## ")) {
                    listed = new TreeSet<>();
                    sections.put(line.substring(3), listed);
                } else if (line.startsWith(UNCHANGED)) {
                    add(listed, line.substring(UNCHANGED.length(), line.length() - 1));
                } else if (line.startsWith("| `")) {
                    String[] cells = line.split("\\|", -1);
                    assertTrue(cells[2].strip().length() > 10, "not explained: " + line);
                    add(listed, cells[1].strip());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void add(Set<String> listed, String cell) {
        names(cell).forEach(name -> assertTrue(listed.add(name), name + " is listed twice"));
    }

    /** Names of which the same is said share a row; one with a dot in front belongs to the section of the name before it. */
    private static List<String> names(String cell) {
        List<String> names = new ArrayList<>();
        String section = "";
        for (String written : cell.replace("`", "").split(", ", -1)) {
            String name = written.startsWith(".") ? section + written : written;
            section = name.substring(0, Math.max(0, name.lastIndexOf('.')));
            names.add(name);
        }
        return names;
    }

    /** Checks that each name is explained or listed as unchanged. A listed key also accounts for its parents. */
    public void assertCovers(String section, Collection<String> names) {
        Set<String> listed = sections.get(section);
        Set<String> missing = new TreeSet<>(names);
        missing.removeAll(listed);
        missing.removeIf(name -> listed.stream().anyMatch(key -> key.startsWith(name + ".")));
        assertEquals(Set.of(), missing, PAGE + ", section " + section + ", lacks these");
    }

    /** Checks that the section lists only these names. */
    public void assertNothingInvented(String section, Collection<String> names) {
        Set<String> claimed = new TreeSet<>(sections.get(section));
        claimed.removeAll(names);
        assertEquals(Set.of(), claimed, PAGE + ", section " + section + ", claims what the code does not have");
    }
}
