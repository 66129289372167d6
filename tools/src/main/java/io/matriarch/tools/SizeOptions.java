package io.matriarch.tools;

import io.matriarch.tools.bench.size.SizeBench;
import io.matriarch.tools.cli.UsageError;
import io.matriarch.tools.drill.PostgresPrograms;
import io.matriarch.tools.drill.Replication;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code bench size}. */
final class SizeOptions {

    @Option(names = "--dimension", paramLabel = "NAME[=SIZE]", split = ",", description = {
        "size: what to raise, each in a cluster of its own. Default: primary-sessions=2000, standby-sessions=2000,",
        "databases=200, files=1000000, timeline=500, backups=9000 and members=9."})
    private List<String> dimensions = List.of();

    @Option(names = "--bin-dir", paramLabel = "DIR",
            description = "size: the binaries of PostgreSQL. Default: the newest installed version.")
    private Optional<Path> binDir = Optional.empty();

    @Option(names = "--new-bin-dir", paramLabel = "DIR",
            description = "size: the binaries of a later major version. Without them, no upgrade is tried.")
    private Optional<Path> newBinDir = Optional.empty();

    /** Refuses options that would have no effect. */
    void checkFor(String benchmark) {
        boolean given = !dimensions.isEmpty() || binDir.isPresent() || newBinDir.isPresent();
        if (given && !benchmark.equals("size")) {
            throw new UsageError("--dimension, --bin-dir and --new-bin-dir work only with bench size.");
        }
    }

    Optional<Path> binDir() {
        return binDir;
    }

    SizeBench bench(int rounds, Duration idle, Replication mode) {
        Optional<PostgresPrograms> newVersion = newBinDir.map(dir -> PostgresPrograms.at(dir.toAbsolutePath())
                .orElseThrow(() -> new UsageError("--new-bin-dir: PostgreSQL was not found in " + dir + ".")));
        try {
            return new SizeBench(dimensions, new SizeBench.Plan(rounds, idle, mode, newVersion));
        } catch (IllegalArgumentException e) {
            throw new UsageError("--dimension: " + e.getMessage() + ".");
        }
    }
}
