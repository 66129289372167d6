package io.matriarch.platform;

import io.matriarch.config.Internal;
import io.matriarch.platform.Platform.Feature;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the files that describe an operating system. A missing or unreadable file counts as empty.
 *
 * @param root the root of the file system
 */
@Internal
public record SystemFiles(Path root) {

    public Platform platform() {
        Family family = Family.of(List.of((release("ID") + " " + release("ID_LIKE")).split(" ")));
        Set<Feature> features = Stream.of(Feature.values()).filter(feature -> has(feature, family))
                .collect(Collectors.toUnmodifiableSet());
        return new Platform(family, postgresHome(family), features);
    }

    private boolean has(Feature feature, Family family) {
        return switch (feature) {
            case PGDG_REPOSITORY -> names("etc/yum.repos.d").stream().anyMatch(name -> name.matches("pgdg.*\\.repo"));
            case MODULE_STREAMS -> family == Family.RED_HAT && release("VERSION_ID").matches("[89](\\..*)?");
            case FIREWALLD -> exists("usr/bin/firewall-cmd");
            case FIREWALLD_SERVICES -> exists("usr/lib/firewalld/services/matriarch.xml");
            case SELINUX_ENFORCING -> text("sys/fs/selinux/enforce").strip().equals("1");
        };
    }

    /** {@code useradd --system} names a home directory without creating it. */
    private Path postgresHome(Family family) {
        String home = last("^postgres(?::[^:\\n]*){4}:/([^:\\n]+):", text("etc/passwd"));
        if (!home.isEmpty() && exists(home)) {
            return Path.of("/", home);
        }
        boolean usesRpm = family == Family.RED_HAT || family == Family.SUSE;
        return (usesRpm ? PostgresLayout.PGDG_RPM : PostgresLayout.DEBIAN).home();
    }

    private String release(String name) {
        return variable(exists("etc/os-release") ? "etc/os-release" : "usr/lib/os-release", name);
    }

    /** Returns a value from a file of shell assignments. */
    public String variable(String file, String name) {
        return last("^" + name + "=[\"']?([^\"'\\n]*)", text(file));
    }

    /** Returns the first group of the last match in the lines of a text, or an empty string. */
    public static String last(String pattern, String text) {
        return Pattern.compile(pattern, Pattern.MULTILINE).matcher(text).results().map(match -> match.group(1))
                .reduce("", (earlier, later) -> later);
    }

    private boolean exists(String file) {
        return Files.exists(root.resolve(file));
    }

    /** Returns the sorted names in a directory. */
    public List<String> names(String directory) {
        String[] names = root.resolve(directory).toFile().list();
        return names == null ? List.of() : Stream.of(names).sorted().toList();
    }

    public String text(String file) {
        try {
            return new String(Files.readAllBytes(root.resolve(file)), StandardCharsets.UTF_8);
        } catch (IOException unreadable) {
            return "";
        }
    }
}
