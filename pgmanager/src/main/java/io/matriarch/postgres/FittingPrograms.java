package io.matriarch.postgres;

import io.matriarch.config.ToolSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server programs for a data directory: of its version, where it has one. */
final class FittingPrograms {

    private static final Logger LOG = LoggerFactory.getLogger(FittingPrograms.class);

    private FittingPrograms() {
    }

    /**
     * A server that runs is looked after although its programs were removed or replaced by others: it needs them at the next start.
     *
     * @throws PostgresSetupException when there are none, and no server runs
     */
    static PostgresBinaries of(DataDirectory dataDirectory, ToolSettings tools) {
        try {
            return installed(dataDirectory, tools);
        } catch (PostgresSetupException e) {
            Optional<PostgresBinaries> running = ofRunning(dataDirectory, tools);
            running.ifPresent(programs -> LOG.error("PostgreSQL runs, and cannot be started again: {}", e.getMessage()));
            return running.orElseThrow(() -> e);
        }
    }

    private static PostgresBinaries installed(DataDirectory dataDirectory, ToolSettings tools) {
        Optional<Integer> version = dataDirectory.majorVersion();
        PostgresBinaries binaries = PostgresBinaries.find(tools.binDir(), tools.binNames(), version);
        if (version.isPresent() && version.get() != binaries.majorVersion()) {
            throw new PostgresSetupException("the data directory " + dataDirectory.path() + " is of PostgreSQL " + version.get()
                    + ", but the server binaries in " + binaries.directory() + " are of " + binaries.version()
                    + "; set postgresql.bin_dir to the binaries of PostgreSQL " + version.get());
        }
        return binaries;
    }

    private static Optional<PostgresBinaries> ofRunning(DataDirectory dataDirectory, ToolSettings tools) {
        Set<String> names = new HashSet<>(List.of("postgres", "postmaster", tools.binNames().getOrDefault("postgres", "postgres")));
        return dataDirectory.pidFilePid().filter(pid -> ProcessTable.isServerOf(pid, dataDirectory.realPath(), names))
                .flatMap(FittingPrograms::place).flatMap(place -> dataDirectory.majorVersion()
                        .map(version -> new PostgresBinaries(place, tools.binNames(), version, version.toString())));
    }

    private static Optional<Path> place(long postmaster) {
        try {
            return Optional.of(Files.readSymbolicLink(ProcessTable.PROC.resolve(Long.toString(postmaster)).resolve("exe")).getParent());
        } catch (IOException e) {
            return Optional.empty(); // it has ended
        }
    }
}
