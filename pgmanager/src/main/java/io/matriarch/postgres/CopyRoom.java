package io.matriarch.postgres;

import io.matriarch.config.HumanUnits;
import io.matriarch.config.Internal;
import io.matriarch.config.ReplicaMethods;
import io.matriarch.doctor.CloneRoom;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.lost.KeptWal;
import io.matriarch.removal.MountTable;
import io.matriarch.removal.Proof;
import io.matriarch.removal.Removals;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Whether the disk of a data directory has room for its successor beside it. A full one would stop everything else that writes there. */
@Internal
public final class CopyRoom {

    /** Three segments of the usual size: even the clone of an idle server needs some WAL. */
    private static final long FIRST_WAL = 48L << 20;

    private CopyRoom() {
    }

    /**
     * Moves the data aside, and removes former data until there is room: the oldest first, and at last this.
     *
     * @param contained fails unless the source of the copy supersedes the data in a directory
     */
    static Path make(DataDirectory dataDirectory, Function<Path, Proof.Premise> contained) throws IOException {
        MountTable mounts = MountTable.read();
        Function<Path, Proof> ordered = data -> new Proof(Proof.Kind.ORDERED,
                "a reinitialization was ordered, and its base backup needs the space", mounts, contained.apply(data));
        for (Path aside : dispensable(dataDirectory)) {
            if (obstacle(dataDirectory).isPresent()) {
                dataDirectory.outer().remove(aside, ordered.apply(aside));
            }
        }
        if (obstacle(dataDirectory).isEmpty()) {
            return dataDirectory.asides().moveAside();
        }
        Removals.requireRemovable(dataDirectory.realPath()); // once it is renamed, a clone would begin without room
        new OldData(dataDirectory, dataDirectory.realPath()).requireUnlinked(Proof.Kind.ORDERED);
        contained.apply(dataDirectory.realPath()).verify();
        Path replaced = dataDirectory.asides().moveAside();
        dataDirectory.outer().remove(replaced, ordered.apply(replaced));
        return replaced;
    }

    /** Returns the directories moved aside that the present data supersedes, the oldest first. */
    static List<Path> dispensable(DataDirectory dataDirectory) throws IOException {
        List<Path> older = new ArrayList<>(dataDirectory.asides().list());
        older.removeIf(aside -> !new OldData(dataDirectory, aside).isSuperseded());
        Collections.reverse(older);
        return older;
    }

    static Optional<CloneRoom> report(DataDirectory data, ServerSettings settings, PostgresBinaries binaries)
            throws IOException {
        if (data.kind() != PostgresStatus.DataDirectory.PRESENT) {
            return Optional.empty();
        }
        Path tables = data.realPath().resolve("base");
        long bytes = size(tables);
        boolean hasSpace = !Files.isDirectory(tables)
                || obstacle(data, bytes + FIRST_WAL, Files.getFileStore(tables).getUsableSpace()).isEmpty();
        return Optional.of(new CloneRoom(data.asides().obstacle(settings.tools().basebackupOptions()).orElse(""),
                hasSpace, dispensable(data).stream().map(aside -> aside.getFileName().toString()).toList(),
                bytes + sizeOfTablespaces(data),
                ClonePrograms.obstacle(binaries, settings.replicaMethods(false), ClonePrograms.variables(settings))
                        .orElse(""),
                ClonePrograms.obstacle(binaries, ReplicaMethods.NONE, Map.of()).orElse("")));
    }

    /** A tablespace's directory may also hold the data of other versions, and lost+found. */
    private static long sizeOfTablespaces(DataDirectory data) throws IOException {
        Path home = data.realPath().resolve("pg_tblspc");
        if (!Files.isDirectory(home) || data.majorVersion().isEmpty()) {
            return 0;
        }
        String ofThisVersion = "PG_" + data.majorVersion().get() + "_*";
        long bytes = 0;
        try (DirectoryStream<Path> links = Files.newDirectoryStream(home, Files::isDirectory)) {
            for (Path link : links) {
                try (DirectoryStream<Path> own = Files.newDirectoryStream(link, ofThisVersion)) {
                    for (Path directory : own) {
                        bytes += size(directory);
                    }
                }
            }
        }
        return bytes;
    }

    /** What is in the way, with the way out. The tables of the present data stand for those of the copy. */
    public static Optional<String> obstacle(DataDirectory dataDirectory) throws IOException {
        Path tables = dataDirectory.realPath().resolve("base");
        if (!Files.isDirectory(tables)) {
            return Optional.empty();
        }
        return obstacle(dataDirectory, size(tables) + FIRST_WAL, Files.getFileStore(tables).getUsableSpace());
    }

    static Optional<String> obstacle(DataDirectory dataDirectory, long needed, long free) {
        return free > needed ? Optional.empty() : Optional.of("a base backup next to the current data needs " + HumanUnits.size(needed)
                + ", but only " + HumanUnits.size(free) + " are free: free some space, or stop the agent and remove " + dataDirectory.path()
                + " or an earlier data directory with the suffix .aside-N" + keptWal(dataDirectory));
    }

    private static String keptWal(DataDirectory dataDirectory) {
        Path home = KeptWal.home(dataDirectory.realPath());
        return Files.exists(home) ? ". The WAL of lost commits in " + home + " can be moved to another volume" : "";
    }

    static long size(Path directory) throws IOException {
        long bytes = directory.toFile().length(); // 0 for a file that a running server has just removed
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
                for (Path entry : entries) {
                    bytes += size(entry);
                }
            } catch (DirectoryIteratorException e) {
                throw e.getCause();
            }
        }
        return bytes;
    }
}
