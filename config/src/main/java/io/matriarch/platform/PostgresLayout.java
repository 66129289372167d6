package io.matriarch.platform;

import io.matriarch.config.Internal;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Where packages put each major version of PostgreSQL. Red Hat's own package uses {@code /usr/bin} instead. */
@Internal
public enum PostgresLayout {
    DEBIAN("usr/lib/postgresql", "*", "/var/lib/postgresql"),
    PGDG_RPM("usr", "pgsql-*", "/var/lib/pgsql"),
    SUSE("usr/lib", "postgresql[0-9]*", "/var/lib/pgsql");

    private static final Pattern MAJOR = Pattern.compile("\\D+(\\d{2})/bin");

    private final String parent;
    private final String versions;
    private final String home;

    PostgresLayout(String parent, String versions, String home) {
        this.parent = parent;
        this.versions = versions;
        this.home = home;
    }

    /** Returns the layout to which a directory of binaries belongs. It need not exist. */
    public static Optional<PostgresLayout> of(Path binDir) {
        return Stream.of(values())
                .filter(layout -> binDir.getFileSystem().getPathMatcher("glob:" + layout.glob()).matches(binDir))
                .findFirst();
    }

    /** Returns the major version in the name of a package's directory of binaries. */
    public static OptionalInt major(Path binDir) {
        Matcher name = MAJOR.matcher(binDir.toString());
        boolean versioned = of(binDir).isPresent() && name.matches();
        return versioned ? OptionalInt.of(Integer.parseInt(name.group(1))) : OptionalInt.empty();
    }

    /** Returns the existing directories of binaries, in all layouts. */
    public static List<Path> installed() throws IOException {
        List<Path> found = new ArrayList<>();
        for (PostgresLayout layout : values()) {
            Path parent = Path.of("/", layout.parent);
            if (Files.isDirectory(parent)) {
                try (DirectoryStream<Path> versions = Files.newDirectoryStream(parent, layout.versions)) {
                    versions.forEach(version -> found.add(version.resolve("bin")));
                }
            }
        }
        return found.stream().filter(Files::isDirectory).toList();
    }

    /** Returns the pattern of the directories of binaries. */
    public String glob() {
        return "/" + parent + "/" + versions + "/bin";
    }

    /** Returns the home directory that the packages give to the user postgres. */
    public Path home() {
        return Path.of(home);
    }
}
