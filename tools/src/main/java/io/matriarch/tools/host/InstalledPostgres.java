package io.matriarch.tools.host;

import io.matriarch.config.Internal;
import io.matriarch.platform.PostgresLayout;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A directory with PostgreSQL's programs.
 *
 * @param version what {@code postgres --version} says, for example {@code 15.4}
 */
@Internal
public record InstalledPostgres(Path binDir, String version) {

    private static final int OLDEST = 13;
    private static final Path ALTERNATIVE = Path.of("/usr/bin/postgres");
    private static final Pattern VERSION = Pattern.compile("\\(PostgreSQL\\) (\\d+)([.\\w]*)");
    private static final List<String> NEEDED = List.of("postgres", "pg_ctl", "initdb", "pg_basebackup", "pg_rewind",
            "pg_controldata");

    /**
     * The newest PostgreSQL of this machine that is new enough: on the search path or where packages put it.
     *
     * @param searchPath the variable PATH
     */
    public static Optional<InstalledPostgres> newest(String searchPath) {
        Set<Path> places = new LinkedHashSet<>();
        List.of(searchPath.split(File.pathSeparator)).stream().filter(d -> !d.isEmpty()).map(Path::of)
                .forEach(places::add);
        try {
            for (Path versioned : PostgresLayout.installed()) {
                // SUSE's /usr/bin/postgres is a link that moves on when a newer major version is installed.
                if (Files.exists(ALTERNATIVE) && ALTERNATIVE.toRealPath().startsWith(versioned)) {
                    places.removeAll(List.of(Path.of("/usr/bin"), Path.of("/bin")));
                }
                places.add(versioned);
            }
        } catch (IOException e) {
            throw new HostException("cannot read " + e.getMessage(), e);
        }
        return places.stream().map(InstalledPostgres::at).flatMap(Optional::stream)
                .max(Comparator.comparingDouble(InstalledPostgres::number));
    }

    /** What is in a directory; empty when a program is missing or too old. */
    public static Optional<InstalledPostgres> at(Path binDir) {
        if (!NEEDED.stream().allMatch(program -> Files.isExecutable(binDir.resolve(program)))) {
            return Optional.empty();
        }
        Matcher m = VERSION.matcher(Subprocess.output(List.of(binDir.resolve("postgres").toString(), "--version")));
        if (!m.find() || Integer.parseInt(m.group(1)) < OLDEST) {
            return Optional.empty();
        }
        return Optional.of(new InstalledPostgres(binDir, m.group(1) + m.group(2)));
    }

    private double number() {
        Matcher m = Pattern.compile("^\\d+(\\.\\d+)?").matcher(version);
        return m.find() ? Double.parseDouble(m.group()) : 0;
    }
}
