package io.matriarch.postgres;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds where the WAL on disk ends, with pg_waldump. It reads from the last segment, so the cost does not grow with the amount of WAL. */
final class WalEnd {

    private static final Logger LOG = LoggerFactory.getLogger(WalEnd.class);
    /** The exit code with which pg_waldump reports the first invalid record. */
    private static final int AT_END_OF_WAL = 1;
    private static final Pattern RECORD =
            Pattern.compile("len \\(rec/tot\\):\\s*\\d+/\\s*(\\d+),.*?lsn: ([0-9A-F]{1,8}/[0-9A-F]{1,8}),");
    private static final int PAGE = 8192;
    private static final int SHORT_HEADER = 24;
    private static final int LONG_HEADER = 40;

    private WalEnd() {
    }

    /** The position after the last record that can be read, beginning at a checkpoint; empty when it cannot be told. */
    static Optional<Lsn> after(Programs programs, Path dataDir, Timeline timeline, Lsn checkpoint, int segmentBytes) {
        if (!programs.binaries().has("pg_waldump")) {
            return Optional.empty();
        }
        WalSegments segments = new WalSegments(dataDir, segmentBytes);
        try {
            long first = checkpoint.value() / segmentBytes;
            long last = first;
            while (segments.isFilled(timeline, last + 1)) {
                last++;
            }
            // Without an end position pg_waldump would wait seconds for the segment after the last one.
            Lsn limit = new Lsn((last + 1) * segmentBytes);
            for (long segment = last; segment >= first; segment--) { // the last record may begin in an earlier segment
                Lsn start = new Lsn(segment * segmentBytes).max(checkpoint);
                Programs.Result result = programs.run("pg_waldump", List.of("-p", segments.wal().toString(), "-t", timeline.toString(), "-s",
                        start.toString(), "-e", limit.toString()), Map.of(), Programs.UNLIMITED);
                if (result.exitCode() > AT_END_OF_WAL) {
                    throw new OperationFailedException("pg_waldump failed: " + result.complaint());
                }
                Optional<Lsn> end = lastRecordEnd(result.output(), segmentBytes);
                if (end.isPresent()) {
                    return end;
                }
            }
        } catch (IOException | OperationFailedException e) {
            LOG.info("cannot find the end of the WAL: {}", e.getMessage());
        }
        return Optional.empty();
    }

    static Optional<Lsn> lastRecordEnd(String dump, int segmentBytes) {
        String[] lines = dump.strip().split("\n");
        Matcher m = RECORD.matcher(lines[lines.length - 1]);
        return m.find() ? Optional.of(end(Lsn.parse(m.group(2)), Long.parseLong(m.group(1)), segmentBytes)) : Optional.empty();
    }

    /** Where a record ends: aligned to eight bytes, and longer by the page headers that lie in it. */
    static Lsn end(Lsn start, long length, int segmentBytes) {
        long at = start.value();
        long left = (length + 7) / 8 * 8;
        while (left > 0) {
            if (at % PAGE == 0) {
                at += at % segmentBytes == 0 ? LONG_HEADER : SHORT_HEADER;
            }
            long here = Math.min(left, PAGE - at % PAGE);
            at += here;
            left -= here;
        }
        return new Lsn(at);
    }
}
