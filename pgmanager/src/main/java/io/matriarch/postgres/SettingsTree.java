package io.matriarch.postgres;

import io.matriarch.config.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a configuration file of PostgreSQL with the files that it includes. */
@Internal
public final class SettingsTree {

    private static final int DEEPEST = 10;
    private static final Pattern LINE =
            Pattern.compile("(?m)^[ \\t]*([\\w.]++)[ \\t]*=?[ \\t]*('(?:[^'\\\\\\n]++|''|\\\\.)*+'|[^\\s#']+)");

    private SettingsTree() {
    }

    /** Returns the values by their names in lower case. A missing file has none. */
    public static Map<String, String> read(Path file) throws IOException {
        Map<String, String> values = new TreeMap<>();
        read(file, values, new HashSet<>(), 0);
        return values;
    }

    /** Returns those of the files that exist, with all that they include. */
    public static Set<Path> files(List<Path> roots) throws IOException {
        Set<Path> files = new LinkedHashSet<>();
        for (Path root : roots) {
            read(root, new TreeMap<>(), files, 0);
        }
        return files;
    }

    /** Returns the values in the text of one file, without those of the files that it includes. */
    static Map<String, String> own(String text) {
        Map<String, String> values = new TreeMap<>();
        LINE.matcher(text).results().forEach(line ->
                values.put(line.group(1).toLowerCase(Locale.ROOT), SettingsFile.unquoted(line.group(2))));
        values.keySet().removeAll(List.of("include", "include_if_exists", "include_dir"));
        return values;
    }

    private static void read(Path file, Map<String, String> values, Set<Path> files, int depth) throws IOException {
        if (depth > DEEPEST || !Files.isRegularFile(file) || !Files.isReadable(file)) {
            return;
        }
        files.add(file);
        Matcher line = LINE.matcher(DurableFiles.read(file));
        while (line.find()) {
            String name = line.group(1).toLowerCase(Locale.ROOT);
            String value = SettingsFile.unquoted(line.group(2));
            List<Path> included = List.of();
            switch (name) {
                case "include", "include_if_exists" -> included = List.of(file.resolveSibling(value));
                case "include_dir" -> included = DataDirectory.entries(file.resolveSibling(value), "[^.].*\\.conf");
                default -> values.put(name, value);
            }
            for (Path next : included) {
                read(next, values, files, depth + 1);
            }
        }
    }
}
