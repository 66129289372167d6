package io.matriarch.postgres;

import io.matriarch.config.Internal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Fits the user's configuration files to a major version. One line that the server rejects would keep it from starting,
 * so such a line becomes a comment. A return to a version that takes it makes it a setting again.
 */
@Internal
public final class VersionSettings {
    private static final String DISABLED = "# rejected after a change of major version: ";

    private VersionSettings() {
    }

    /**
     * Returns the names of the settings in one file that the server does not take as they are.
     *
     * @param accepted as {@link KnownParameters#accepted}
     */
    public static Set<String> rejected(Path file, UnaryOperator<SortedMap<String, String>> accepted)
            throws IOException {
        return rejected(SettingsTree.own(DurableFiles.read(file)), accepted);
    }

    public static Set<String> rejected(Map<String, String> values, UnaryOperator<SortedMap<String, String>> accepted) {
        SortedMap<String, String> judged = new TreeMap<>(values);
        // A trial would follow these to other places, and the agent removes or overrides recovery settings.
        judged.keySet().removeIf(name -> name.equals("data_directory") || Parameters.endsRecovery(name));
        Map<String, String> taken = accepted.apply(judged);
        judged.entrySet().removeIf(setting -> setting.getValue().equals(taken.get(setting.getKey())));
        return judged.keySet();
    }

    /** Rewrites these files, and those that they include, where necessary. */
    public static void fit(List<Path> roots, UnaryOperator<SortedMap<String, String>> accepted) throws IOException {
        for (Path file : SettingsTree.files(roots)) {
            String before = Files.readString(file, StandardCharsets.ISO_8859_1);
            String enabled = before.replaceAll("(?m)^" + Pattern.quote(DISABLED), "");
            String after = enabled;
            String readable = new String(enabled.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
            for (String name : rejected(SettingsTree.own(readable), accepted)) {
                after = after.replaceAll("(?im)^[ \\t]*" + Pattern.quote(name) + "(?![\\w.])", DISABLED + "$0");
            }
            if (!after.equals(before)) {
                boolean groupMayRead = Files.getPosixFilePermissions(file).contains(PosixFilePermission.GROUP_READ);
                DurableFiles.replace(file.toRealPath(), after.getBytes(StandardCharsets.ISO_8859_1), groupMayRead);
            }
        }
    }
}
