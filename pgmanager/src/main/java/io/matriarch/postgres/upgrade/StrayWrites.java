package io.matriarch.postgres.upgrade;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.postgres.OperationFailedException;
import io.matriarch.postgres.Programs;
import io.matriarch.postgres.WalSegments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the WAL of {@code pg_upgrade}'s servers shows. The old server only reads, and so does the new one once the
 * tables are linked. Any other record is a change that the follower's files lack.
 *
 * @param changes   the kinds of such records, with their counts
 * @param shutdowns the shutdown checkpoints that were read. The WAL begins with one, and each server ends with one
 * @param end       why the reading has ended
 */
record StrayWrites(List<String> changes, long shutdowns, String end) {
    /** A line of {@code pg_waldump --stats=record}: the kind of record, its count, and a percentage. */
    private static final Pattern COUNT = Pattern.compile("(?m)^(\\w+/.*?) +([1-9]\\d*) \\( *\\d+[.,]\\d+\\)");
    /** What starts, stops and reads write. Reads set hint bits, and prune dead rows of the catalogs. */
    private static final Pattern HOUSEKEEPING = Pattern.compile("XLOG/(?!FPI$).*|(XLOG2|Standby|CommitTs)/.*"
            + "|Heap2/(CLEAN|PRUNE|PRUNE_ON_ACCESS)");
    private static final String SHUTDOWN = "XLOG/CHECKPOINT_SHUTDOWN";

    /** Reads the WAL from a shutdown checkpoint on; with the position zero, all of it. */
    static StrayWrites since(Programs version, WalSegments wal, Timeline timeline, Lsn from)
            throws OperationFailedException, IOException {
        if (!version.has("pg_waldump")) {
            return unknown(version.binaries().program("pg_waldump") + " is missing");
        }
        OptionalLong first = wal.first(timeline, from);
        if (first.isEmpty()) {
            return unknown("there is no WAL in " + wal.wal());
        }
        long last = first.getAsLong();
        while (wal.isFilled(timeline, last + 1)) {
            last++;
        }
        // Without the names of segments, pg_waldump takes their size from any file, and fails on an unused one.
        Lsn start = from.isKnown() ? from : new Lsn(first.getAsLong() * wal.bytes());
        return of(version.run("pg_waldump", List.of("--stats=record", "--path=" + wal.wal(), "--start=" + start,
                wal.nameAt(timeline, start), wal.nameAt(timeline, wal.lastByteOf(last))), Map.of(),
                Programs.UNLIMITED));
    }

    /**
     * Checks whether an unfinished {@code pg_upgrade} has started a server on the linked tables. It renames the old
     * control file before it links, and each start writes {@code postmaster.opts}.
     */
    static boolean hasRunOnLinks(Path old, Path fresh) throws IOException {
        Path disabled = old.resolve("global/pg_control.old");
        Path started = fresh.resolve("postmaster.opts");
        return Files.exists(disabled) && Files.exists(started) && Files.getLastModifiedTime(started)
                .compareTo((FileTime) Files.getAttribute(disabled, "unix:ctime")) > 0;
    }

    /** The exit code says nothing, because pg_waldump fails at the end of the WAL. */
    static StrayWrites of(Programs.Result statistics) {
        List<String> changes = new ArrayList<>();
        long shutdowns = 0;
        Matcher line = COUNT.matcher(statistics.output());
        while (line.find()) {
            if (line.group(1).equals(SHUTDOWN)) {
                shutdowns = Long.parseLong(line.group(2));
            } else if (!HOUSEKEEPING.matcher(line.group(1)).matches()) {
                changes.add(line.group(2) + " " + line.group(1));
            }
        }
        return new StrayWrites(changes, shutdowns, statistics.complaint());
    }

    private static StrayWrites unknown(String why) {
        return new StrayWrites(List.of(), 0, why);
    }

    /** Fails unless the WAL proves that nothing was changed. */
    void requireNone() throws OperationFailedException {
        if (!changes.isEmpty()) {
            throw new OperationFailedException("data was changed while pg_upgrade ran (WAL records: "
                    + String.join(", ", changes) + "). Leave out any preloaded library that writes");
        }
        if (shutdowns < 2) {
            throw new OperationFailedException("it is unknown whether data was changed while pg_upgrade ran: " + end);
        }
    }
}
