package io.matriarch.agent;

import java.io.File;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds when the Raft log was last written. Must be asked before the peer opens it. */
final class RaftLogTime {

    private static final int DEPTH = 4;
    /** Ratis begins the name of each segment with this. */
    private static final String SEGMENT = "log_";

    private RaftLogTime() {
    }

    /** Returns the time; empty if there is no log, or it cannot be read. */
    static Optional<Instant> lastWrite(Path raftDirectory) {
        return segments(raftDirectory.toFile(), DEPTH).map(File::lastModified).filter(millis -> millis > 0)
                .max(Long::compare).map(Instant::ofEpochMilli);
    }

    /** Skips what cannot be listed, such as {@code lost+found}. */
    private static Stream<File> segments(File file, int depth) {
        File[] children = depth > 0 ? file.listFiles() : null;
        if (children == null) {
            return Stream.of(file).filter(found -> found.getName().startsWith(SEGMENT));
        }
        return Stream.of(children).flatMap(child -> segments(child, depth - 1));
    }
}
