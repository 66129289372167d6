package io.matriarch.postgres;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The segments of the log in {@code pg_wal}, as their names and first bytes tell. Any thread. */
final class WalSegments {

    private static final Pattern SEGMENT = Pattern.compile("([0-9A-F]{8})([0-9A-F]{8})([0-9A-F]{8})");
    private static final int PAGE_ADDRESS = 8;
    private static final int HEADER = 16;

    private final Path wal;
    private final int bytes;

    /** @param bytes the size of a segment, which a cluster keeps for life */
    WalSegments(Path dataDir, int bytes) {
        this.wal = dataDir.resolve("pg_wal");
        this.bytes = bytes;
    }

    Path wal() {
        return wal;
    }

    int bytes() {
        return bytes;
    }

    /** The newest timeline that has both a history and a segment that is not left over from something else. */
    Timeline newestTimeline(Timeline known) throws IOException {
        TreeSet<Integer> timelines = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(wal)) {
            for (Path file : files) {
                Matcher m = SEGMENT.matcher(file.getFileName().toString());
                if (m.matches() && Integer.parseUnsignedInt(m.group(1), 16) > known.value()) {
                    timelines.add(Integer.parseUnsignedInt(m.group(1), 16));
                }
            }
        }
        for (int timeline : timelines.descendingSet()) {
            Timeline candidate = new Timeline(timeline);
            boolean told = Files.exists(wal.resolve(historyName(timeline)));
            if (told && first(candidate, Lsn.ZERO).isPresent()) {
                return candidate;
            }
        }
        return known;
    }

    /** The first filled segment at or after a position. */
    OptionalLong first(Timeline timeline, Lsn from) throws IOException {
        long least = from.value() / bytes;
        TreeSet<Long> found = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(wal, String.format("%08X*", timeline.value()))) {
            for (Path file : files) {
                Matcher m = SEGMENT.matcher(file.getFileName().toString());
                if (m.matches()) {
                    long number = Long.parseLong(m.group(2), 16) * perFile() + Long.parseLong(m.group(3), 16);
                    if (number >= least) {
                        found.add(number);
                    }
                }
            }
        }
        for (long number : found) {
            if (isFilled(timeline, number)) {
                return OptionalLong.of(number);
            }
        }
        return OptionalLong.empty();
    }

    /** Whether a segment was begun: one that waits to be used again bears the address of its last use. */
    boolean isFilled(Timeline timeline, long segment) throws IOException {
        Path file = wal.resolve(name(timeline, segment));
        if (!Files.exists(file)) {
            return false;
        }
        ByteBuffer header = ByteBuffer.allocate(HEADER).order(ByteOrder.nativeOrder());
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            while (header.hasRemaining() && channel.read(header) >= 0) {
                continue;
            }
        }
        return !header.hasRemaining() && header.getLong(PAGE_ADDRESS) == segment * bytes;
    }

    /** The segment that holds a position. */
    String nameAt(Timeline timeline, Lsn position) {
        return name(timeline, position.value() / bytes);
    }

    private String name(Timeline timeline, long segment) {
        return String.format("%08X%08X%08X", timeline.value(), segment / perFile(), segment % perFile());
    }

    private long perFile() {
        return (1L << 32) / bytes;
    }

    /** Returns the name of a timeline's history file. */
    static String historyName(long timeline) {
        return String.format("%08X.history", timeline);
    }
}
