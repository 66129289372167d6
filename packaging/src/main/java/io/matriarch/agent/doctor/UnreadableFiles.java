package io.matriarch.agent.doctor;

import io.matriarch.ha.Tick;
import io.matriarch.loop.Ticker;
import io.matriarch.postgres.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds what the agent's user, and thus PostgreSQL, cannot read in a data directory. It opens no file. */
final class UnreadableFiles {

    /** The number of entries that the look of every minute examines. */
    static final int ROUTINE = 5_000;
    /** The same for {@code matriarch doctor}. */
    static final int THOROUGH = 100_000;
    private static final Logger LOG = LoggerFactory.getLogger(UnreadableFiles.class);
    /** The doctor must get what has been found before it stops waiting. */
    private static final Duration LONGEST = Duration.ofSeconds(2);
    private static final int MOST_NAMES = 5;
    /** Base backups and pg_rewind leave out these. */
    private static final String TEMPORARY = "pgsql_tmp";

    private UnreadableFiles() {
    }

    /** Examines the upper levels first, where such files usually are. It follows links, as pg_rewind does. */
    static List<String> in(Path data, int mostEntries, Ticker ticker) {
        List<String> found = new ArrayList<>();
        Deque<Path> waiting = new ArrayDeque<>(entries(data));
        Tick end = ticker.now().plus(LONGEST);
        for (int examined = 0; examined < mostEntries && !waiting.isEmpty() && ticker.now().isBefore(end); examined++) {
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
                waiting.addAll(entries(entry));
            }
        }
        return found.stream().limit(MOST_NAMES).sorted().toList();
    }

    private static List<Path> entries(Path directory) {
        try {
            return DataDirectory.entries(directory);
        } catch (IOException e) {
            LOG.debug("cannot list {}, which may just have been removed", directory, e);
            return List.of();
        }
    }
}
