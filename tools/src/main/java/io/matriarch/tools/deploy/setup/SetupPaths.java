package io.matriarch.tools.deploy.setup;

import io.matriarch.platform.Platform;
import io.matriarch.platform.PostgresLayout;
import io.matriarch.tools.cli.UsageError;
import io.matriarch.tools.deploy.SetupFiles;
import io.matriarch.tools.deploy.hosts.YamlEdit;
import io.matriarch.tools.host.InstalledPostgres;
import io.matriarch.tools.setup.ClusterPlan.Programs;
import io.matriarch.tools.setup.Placement;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Option;

/** The options of {@code setup} for PostgreSQL's directories. Without them, the nodes are like this machine. */
final class SetupPaths {

    @Option(names = "--bin-dir", paramLabel = "DIR", description = {
        "PostgreSQL's binaries on the nodes, such as /usr/pgsql-18/bin.", "Default: the newest on this machine."})
    private Optional<Path> binDir = Optional.empty();

    @Option(names = "--data-dir", paramLabel = "DIR", description = {"The data directory on the nodes.",
        "Default: matriarch[-INSTANCE]/main in the home of postgres; with --force, the earlier one."})
    private Optional<Path> dataDir = Optional.empty();

    boolean isGiven() {
        return binDir.isPresent() || dataDir.isPresent();
    }

    Optional<Programs> programs(String searchPath) {
        if (binDir.isEmpty()) {
            return InstalledPostgres.newest(searchPath)
                    .map(found -> new Programs(found.binDir().toString(), found.version()));
        }
        Path directory = checked("--bin-dir", binDir.get());
        OptionalInt major = PostgresLayout.major(directory);
        String version = major.isPresent() ? String.valueOf(major.getAsInt())
                : InstalledPostgres.at(directory).map(InstalledPostgres::version).orElse("as installed");
        return Optional.of(new Programs(directory.toString(), version));
    }

    /** Returns the major version; empty if the binaries are not on this machine and their path does not show it. */
    static Optional<Integer> major(Programs programs) {
        String digits = programs.version().replaceFirst("\\D.*", "");
        return digits.isEmpty() ? Optional.empty() : Optional.of(Integer.valueOf(digits));
    }

    /** Returns the data directory. That of an earlier run is kept, because a cluster may have its data there. */
    Path dataDirectory(YamlEdit earlier, Platform platform, Placement placement) {
        if (dataDir.isPresent()) {
            return checked("--data-dir", dataDir.get());
        }
        Optional<String> kept = earlier.get(SetupFiles.DATA_DIR);
        if (kept.isPresent()) {
            return Path.of(kept.get());
        }
        Optional<PostgresLayout> layout = binDir.flatMap(PostgresLayout::of);
        return (layout.isPresent() ? layout.get().home() : platform.postgresHome()).resolve(placement.dataDirectory());
    }

    private static Path checked(String option, Path given) {
        Path path = given.normalize();
        if (!path.toString().matches("/\\P{Cntrl}+")) {
            throw new UsageError("Invalid value for option '" + option + "': '" + given
                    + "' is not the absolute path of a directory below /");
        }
        return path;
    }
}
