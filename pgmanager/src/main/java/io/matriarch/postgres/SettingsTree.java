package io.matriarch.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a configuration file of PostgreSQL with the files that it includes. */
final class SettingsTree {

    private static final int DEEPEST = 10;
    private static final Pattern LINE =
            Pattern.compile("(?m)^[ \\t]*([\\w.]++)[ \\t]*=?[ \\t]*('(?:[^'\\\\\\n]++|''|\\\\.)*+'|[^\\s#']+)");

    private SettingsTree() {
    }

    /** Returns the values by their names in lower case. A missing file has none. */
    static Map<String, String> read(Path file) throws IOException {
        Map<String, String> values = new TreeMap<>();
        read(file, values, 0);
        return values;
    }

    private static void read(Path file, Map<String, String> values, int depth) throws IOException {
        if (depth > DEEPEST || !Files.isRegularFile(file) || !Files.isReadable(file)) {
            return;
        }
        Matcher line = LINE.matcher(DurableFiles.read(file));
        while (line.find()) {
            String name = line.group(1).toLowerCase(Locale.ROOT);
            String value = SettingsFile.unquoted(line.group(2));
            List<Path> included = List.of();
            switch (name) {
                case "include", "include_if_exists" -> included = List.of(file.resolveSibling(value));
                case "include_dir" -> included = CopyDirectory.entries(file.resolveSibling(value), "[^.].*\\.conf");
                default -> values.put(name, value);
            }
            for (Path next : included) {
                read(next, values, depth + 1);
            }
        }
    }
}
