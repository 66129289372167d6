package io.matriarch.agent.doctor;

import io.matriarch.postgres.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Finds what the agent's user, and thus PostgreSQL, cannot read in a data directory. It opens no file. */
final class UnreadableFiles {

    /** The number of entries that the look of every minute examines. */
    static final int ROUTINE = 5_000;
    /** The same for {@code matriarch doctor}. */
    static final int THOROUGH = 100_000;
    private static final int MOST_NAMES = 5;
    /** Base backups and pg_rewind leave out these. */
    private static final String TEMPORARY = "pgsql_tmp";

    private UnreadableFiles() {
    }

    /** Examines the upper levels first, where such files usually are. It follows links, as pg_rewind does. */
    static List<String> in(Path data, int mostEntries) throws IOException {
        List<String> found = new ArrayList<>();
        Deque<Path> waiting = new ArrayDeque<>(DataDirectory.entries(data));
        for (int examined = 0; examined < mostEntries && !waiting.isEmpty(); examined++) {
            Path entry = waiting.remove();
            if (entry.getFileName().toString().startsWith(TEMPORARY)) {
                continue;
            }
            boolean hasEnough = examined + waiting.size() >= mostEntries;
            if (!Files.isReadable(entry)) {
                // A file that has just been removed is unreadable too, and a socket is not copied.
                if (Files.isRegularFile(entry) || Files.isDirectory(entry)) {
                    found.add(entry.toString());
                }
            } else if (!hasEnough && Files.isDirectory(entry)) {
                waiting.addAll(DataDirectory.entries(entry));
            }
        }
        return found.stream().limit(MOST_NAMES).sorted().toList();
    }
}
