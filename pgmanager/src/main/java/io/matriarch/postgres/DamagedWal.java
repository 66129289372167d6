package io.matriarch.postgres;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a standby whose replay has stopped at a damaged record. PostgreSQL remembers that it has received that WAL,
 * so it reads the same bytes again and ends each new WAL receiver before that can replace them. Only a restart makes it
 * forget. Until then it reports a position that a promotion would not reach.
 */
record DamagedWal(LocalSql sql, Path dataDir) {

    private static final Logger LOG = LoggerFactory.getLogger(DamagedWal.class);
    private static final Duration QUESTION = Duration.ofSeconds(1);
    private static final int TIMELINE_DIGITS = 8;
    private static final String UNREPLAYED = """
            SELECT concat_ws(' ', replayed, received, pg_size_bytes(current_setting('wal_segment_size')))
            FROM pg_last_wal_replay_lsn() replayed, pg_last_wal_receive_lsn() received
            WHERE replayed < received AND pg_is_in_recovery() AND NOT pg_is_wal_replay_paused()""";

    /** Returns the position of the next record to replay if that is known to be damaged. Empty while replay pauses. */
    Optional<Lsn> find() {
        try {
            Optional<String> row = sql.ask(UNREPLAYED, QUESTION);
            if (row.isEmpty()) {
                return Optional.empty();
            }
            String[] values = row.get().split(" ", -1);
            Lsn replayed = Lsn.parse(values[0]);
            WalSegments segments = new WalSegments(dataDir, Integer.parseInt(values[2]));
            // If a position has moved meanwhile, a file may have been read while a receiver wrote it.
            boolean isDamaged = isDamagedAt(segments, replayed, Lsn.parse(values[1]))
                    && row.equals(sql.ask(UNREPLAYED, QUESTION));
            return isDamaged ? Optional.of(replayed) : Optional.empty();
        } catch (SQLException | IOException e) {
            LOG.debug("cannot examine the WAL that is to be replayed next", e);
            return Optional.empty();
        }
    }

    /** Several timelines can have a file of the segment, and PostgreSQL does not say which one it reads. */
    static boolean isDamagedAt(WalSegments segments, Lsn replayed, Lsn received) throws IOException {
        String number = segments.nameAt(new Timeline(1), replayed).substring(TIMELINE_DIGITS);
        String glob = "[0-9A-F]".repeat(TIMELINE_DIGITS) + number;
        boolean hasFile = false;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(segments.wal(), glob)) {
            for (Path file : files) {
                int timeline = Integer.parseUnsignedInt(file.getFileName().toString(), 0, TIMELINE_DIGITS, 16);
                try (WalScan scan = new WalScan(segments, new Timeline(timeline))) {
                    if (!scan.seek(replayed)) {
                        continue;
                    }
                    if (!scan.isNextDamaged(received)) {
                        return false;
                    }
                }
                hasFile = true;
            }
        }
        return hasFile;
    }
}
