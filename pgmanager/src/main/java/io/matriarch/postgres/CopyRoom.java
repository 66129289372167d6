package io.matriarch.postgres;

import io.matriarch.config.HumanUnits;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether the disk of a data directory has room for its successor beside it. A full one would stop everything else that writes there. */
final class CopyRoom {

    private static final Logger LOG = LoggerFactory.getLogger(CopyRoom.class);

    private CopyRoom() {
    }

    /** Removes former data until there is room: what earlier copies have replaced, and at last what this one replaces. */
    static void make(DataDirectory dataDirectory, Path replaced) throws IOException {
        long needed = size(replaced.resolve("base"));
        if (Files.getFileStore(replaced).getUsableSpace() > needed) {
            return;
        }
        dataDirectory.pruneAsides().forEach(removed -> LOG.warn("removed {}: the disk has no space for another base backup", removed));
        if (Files.getFileStore(replaced).getUsableSpace() <= needed) {
            dataDirectory.outer().remove(replaced);
            LOG.warn("removed {}: the disk has no space for two data directories, and the source has all of it", replaced);
        }
    }

    /** What is in the way, with the way out. The tables of the present data stand for those of the copy. */
    static Optional<String> obstacle(DataDirectory dataDirectory) throws IOException {
        Path tables = dataDirectory.realPath().resolve("base");
        if (!Files.isDirectory(tables)) {
            return Optional.empty();
        }
        return obstacle(dataDirectory, size(tables), Files.getFileStore(tables).getUsableSpace());
    }

    static Optional<String> obstacle(DataDirectory dataDirectory, long needed, long free) {
        return free > needed ? Optional.empty() : Optional.of("a base backup next to the current data needs " + HumanUnits.size(needed)
                + ", but only " + HumanUnits.size(free) + " are free: free some space, or stop the agent and remove " + dataDirectory.path()
                + " or an earlier data directory with the suffix .aside-N");
    }

    private static long size(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(Path::toFile).mapToLong(File::length).sum(); // 0 for one that a running server has just removed
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
