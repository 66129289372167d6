package io.matriarch.postgres;

import io.matriarch.config.HumanUnits;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shortens the logs that {@link OwnFiles} keeps, until twice their size is free. A rewind or a clone brings the logs
 * of its source too, so the volume must hold both for a while.
 */
final class LogTrim {

    private static final Logger LOG = LoggerFactory.getLogger(LogTrim.class);
    /** What stays of a file that does not fit. */
    private static final int END_BYTES = 1 << 20;
    /** What stays even on a full volume. */
    private static final int LEAST_BYTES = 4 * END_BYTES;
    /** Of the space that would be free without any log. */
    private static final int SHARE = 3;

    private record LogFile(Path path, long size, long modified) {
    }

    private LogTrim() {
    }

    /** Does nothing to a symbolic link. A failure is only logged. */
    static void apply(Path directory) {
        try {
            if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
                apply(directory, Files.getFileStore(directory).getUsableSpace());
            }
        } catch (IOException e) {
            LOG.warn("cannot shorten the logs in {}: {}", directory, e.toString());
        }
    }

    /** The newest files have precedence. */
    static void apply(Path directory, long free) throws IOException {
        List<LogFile> logs = new ArrayList<>();
        for (Path file : DataDirectory.entries(directory)) {
            if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && Files.isWritable(file)) {
                logs.add(new LogFile(file, Files.size(file), Files.getLastModifiedTime(file).toMillis()));
            }
        }
        logs.sort(Comparator.comparingLong(LogFile::modified).reversed());
        long total = logs.stream().mapToLong(LogFile::size).sum();
        long room = Math.max(LEAST_BYTES, (free + total) / SHARE);
        if (total <= room) {
            return;
        }
        LOG.warn("the logs in {} take {}, and only {} are free; keeping at most {} of them", directory,
                HumanUnits.size(total), HumanUnits.size(free), HumanUnits.size(room));
        for (LogFile log : logs) {
            if (log.size() <= room) {
                room -= log.size();
            } else if (END_BYTES <= room) {
                keepEnd(log);
                room -= END_BYTES;
            } else {
                Files.delete(log.path());
            }
        }
    }

    /** Works in place, so it needs no free space. */
    private static void keepEnd(LogFile log) throws IOException {
        byte[] end = new byte[END_BYTES];
        try (RandomAccessFile file = new RandomAccessFile(log.path().toFile(), "rw")) {
            file.seek(log.size() - END_BYTES);
            file.readFully(end);
            file.seek(0);
            file.write(end);
            file.getFD().sync();
            file.setLength(END_BYTES);
        }
    }
}
