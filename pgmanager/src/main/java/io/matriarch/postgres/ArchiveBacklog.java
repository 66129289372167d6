package io.matriarch.postgres;

import io.matriarch.config.AtomicFile;
import io.matriarch.config.Internal;
import io.matriarch.removal.Removals;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Stores WAL files that the archive may lack and that PostgreSQL will not archive. The directory is next to the data directory, so a
 * rewind or a new base backup does not affect it. It holds copies, not hard links, because PostgreSQL overwrites the segments that it
 * recycles. Any thread.
 */
@Internal
public final class ArchiveBacklog {

    static final long MAX_BYTES = 4L << 30;
    /** The backlog may take up to one part in this many of the space that would be free without it. */
    private static final int SHARE_OF_FREE_SPACE = 4;
    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");
    private static final int PAGE_ADDRESS = 8;
    /** A segment begins with a magic number, unless the archive has encrypted it. */
    private static final int MAGIC_BYTES = 2;
    private static final String COPYING = ".copying";

    /** The state of a WAL file, stored as the suffix of its name. */
    public enum State {
        /** This member has to archive the file. */
        WAITING(".waiting"),
        /** The primary has not archived the file yet; this replica will if it is promoted. */
        HELD(".held"),
        /** This member has to archive the file and has no copy. The entry is an empty file. */
        MISSING(".missing"),
        /** The archive has other WAL under this name. The file stays until the user removes it. */
        CONTESTED(".contested");

        private final String suffix;

        State(String suffix) {
            this.suffix = suffix;
        }
    }

    private final Path data;
    private final Path directory;
    private final int segmentBytes;
    private final long maxBytes;

    public ArchiveBacklog(DataDirectory dataDirectory, ControlFile.Contents control) {
        this(dataDirectory, control.data().systemIdentifier(), control.walSegmentBytes(), MAX_BYTES);
    }

    /** @param systemIdentifier names a subdirectory, so that WAL of an earlier cluster never reaches the archive of a later one */
    public ArchiveBacklog(DataDirectory dataDirectory, String systemIdentifier, int segmentBytes, long maxBytes) {
        this.data = dataDirectory.realPath();
        // the name becomes part of %p, which most commands do not quote
        this.directory = data.resolveSibling(data.getFileName().toString().replaceAll("[^\\w.-]", "_") + ".unarchived").resolve(systemIdentifier);
        this.segmentBytes = segmentBytes;
        this.maxBytes = maxBytes;
    }

    /** Checks whether two segments have different records. What follows the last record may be zeroed in only one. */
    public static boolean differ(Path one, Path other) throws IOException {
        long at = Files.mismatch(one, other);
        return Files.size(one) == Files.size(other) && at >= MAGIC_BYTES && goesOn(one, at) && goesOn(other, at);
    }

    private static boolean goesOn(Path segment, long offset) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(segment))) {
            in.skipNBytes(offset);
            int next = in.read();
            while (next == 0) {
                next = in.read();
            }
            return next > 0;
        }
    }

    public static boolean isSegment(String name) {
        return SEGMENT.matcher(name).matches();
    }

    /** Returns the number of the segment that a file name begins with, counted from WAL position zero. */
    public long number(String name) {
        return Long.parseLong(name.substring(8, 16), 16) * ((1L << 32) / segmentBytes) + Long.parseLong(name.substring(16, 24), 16);
    }

    public Path directory() {
        return directory;
    }

    public Path file(String name, State state) {
        return directory.resolve(name + state.suffix);
    }

    /** Lists the WAL files in a state, oldest first. */
    public List<String> names(State state) throws IOException {
        return DataDirectory.entries(directory).stream().map(file -> file.getFileName().toString())
                .filter(name -> name.endsWith(state.suffix))
                .map(name -> name.substring(0, name.length() - state.suffix.length())).sorted().toList();
    }

    public boolean isInPgWal(String name) {
        return Files.exists(data.resolve("pg_wal").resolve(name));
    }

    /** Checks whether the file is marked for PostgreSQL's own archiver. */
    public boolean isMarkedReady(String name) {
        return Files.exists(mark(name, ".ready"));
    }

    /** Lists the segments of {@code pg_wal} below a number that are not marked as archived. A primary gives them to its archiver. */
    public List<String> notMarkedDone(long end) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("pg_wal"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> isSegment(name) && number(name) < end && !Files.exists(mark(name, ".done"))).sorted().toList();
        }
    }

    /** Keeps PostgreSQL from archiving a complete segment that was {@linkplain #add added}, even if it had no mark. */
    public void markDone(String name) throws IOException {
        DurableFiles.write(mark(name, ".done"), "", false);
        Files.deleteIfExists(mark(name, ".ready"));
    }

    /**
     * Makes this member responsible for archiving a file of {@code pg_wal}, and takes the file away from PostgreSQL's archiver.
     *
     * @return false if the file is gone or does not fit; it is then recorded as missing
     */
    public boolean add(String name) throws IOException {
        create(directory);
        Path waiting = file(name, State.WAITING);
        if (Files.exists(file(name, State.HELD))) {
            Files.move(file(name, State.HELD), waiting, StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.sync(directory);
        } else if (!copy(name, waiting)) {
            DurableFiles.write(file(name, State.MISSING), "", false);
            return false;
        }
        Files.deleteIfExists(file(name, State.MISSING));
        if (isMarkedReady(name)) {
            Files.move(mark(name, ".ready"), mark(name, ".done"), StandardCopyOption.ATOMIC_MOVE);
        }
        return true;
    }

    /** Copies a segment that the primary has not archived, if it is in {@code pg_wal} and fits. */
    public void hold(String name) throws IOException {
        if (!Files.exists(file(name, State.WAITING))) {
            copy(name, file(name, State.HELD));
        }
    }

    /** Gives up archiving a waiting file, and keeps it. */
    public void setAside(String name) throws IOException {
        Files.move(file(name, State.WAITING), file(name, State.CONTESTED), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Removes a file, unless it has been set aside. */
    public void remove(String name) throws IOException {
        for (State state : List.of(State.WAITING, State.HELD, State.MISSING)) {
            Files.deleteIfExists(file(name, state));
        }
    }

    /** Returns the path, not yet in use, under which a command gets or delivers a file. Archive tools need its original name. */
    public Path scratch(String name) throws IOException {
        Path scratch = directory.resolve("scratch");
        Removals.scratch(scratch);
        return create(scratch).resolve(name);
    }

    /** Returns a path as {@code %p}: relative to the data directory, where the commands run. */
    public String placeholder(Path file) {
        return data.relativize(file).toString();
    }

    public void create() throws IOException {
        create(directory);
    }

    public static Path create(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            create(directory.getParent());
            Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(
                    PosixFilePermissions.fromString("rwx------")));
            DurableFiles.giveToOwnerOfDirectory(directory);
            AtomicFile.sync(directory.getParent());
        }
        return directory;
    }

    private boolean copy(String name, Path target) throws IOException {
        if (Files.exists(target)) {
            return true;
        }
        if (!isInPgWal(name)) {
            return false;
        }
        create(directory);
        Path source = data.resolve("pg_wal").resolve(name);
        Path temporary = directory.resolve(name + COPYING);
        synchronized (ArchiveBacklog.class) {
            try {
                if (!fits(Files.size(source))) {
                    return false;
                }
                Files.copy(source, temporary, StandardCopyOption.REPLACE_EXISTING);
                // A recycled segment is renamed before it is overwritten, so the copy is intact if the name still exists.
                if (!isInPgWal(name) || (isSegment(name) && !isSegmentAt(temporary, number(name)))) {
                    return false;
                }
                DurableFiles.giveToOwnerOfDirectory(temporary);
                AtomicFile.sync(temporary);
                Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
                AtomicFile.sync(directory);
                return true;
            } catch (NoSuchFileException e) {
                return false; // recycled meanwhile
            } finally {
                Files.deleteIfExists(temporary);
            }
        }
    }

    /** A file that is waiting to be reused has the name of a future segment and the content of an old one. */
    private boolean isSegmentAt(Path file, long number) throws IOException {
        try (var in = Files.newInputStream(file)) {
            return Files.size(file) == segmentBytes
                    && ByteBuffer.wrap(in.readNBytes(PAGE_ADDRESS + Long.BYTES)).order(ByteOrder.nativeOrder()).getLong(PAGE_ADDRESS) == number * segmentBytes;
        }
    }

    private boolean fits(long bytes) throws IOException {
        long used = 0;
        for (Path entry : DataDirectory.entries(directory)) {
            if (entry.toString().endsWith(COPYING)) {
                Files.delete(entry); // left by an agent that was killed
            } else if (entry.toString().endsWith(State.WAITING.suffix) || entry.toString().endsWith(State.HELD.suffix)) {
                used += entry.toFile().length();
            }
        }
        return used + bytes <= Math.min(maxBytes, (used + Files.getFileStore(directory).getUsableSpace()) / SHARE_OF_FREE_SPACE);
    }

    private Path mark(String name, String suffix) {
        return data.resolve("pg_wal/archive_status").resolve(name + suffix);
    }
}
