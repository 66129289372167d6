package io.matriarch.postgres;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.postgres.Heartbeat.Replay;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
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

    /** Returns the state of the replay if its next record is known to be damaged. */
    Optional<Replay> find() {
        Optional<Replay> first = sql.replay(QUESTION).filter(this::isDamaged);
        if (first.isEmpty()) {
            return first;
        }
        // The file may have been read while a receiver wrote it.
        return sql.replay(QUESTION).filter(now -> now.replayed().equals(first.get().replayed()) && isDamaged(now));
    }

    /** A restart hides the damage from {@link #find}, so it waits for a source that has the WAL intact. */
    boolean needsRestart(UpstreamServer source) {
        Optional<Replay> damage = find();
        if (damage.isEmpty()) {
            return false;
        }
        Lsn position = damage.get().replayed();
        if (damage.get().isPaused()) {
            LOG.warn("the WAL record at {} is damaged; waiting for pg_wal_replay_resume()", position);
            return false;
        }
        if (!canRepair(source, damage.get())) {
            LOG.warn("the WAL record at {} is damaged; waiting until {} can send it intact", position, source);
            return false;
        }
        LOG.warn("the WAL record at {} is damaged; restarting PostgreSQL to fetch it again", position);
        return true;
    }

    private boolean isDamaged(Replay replay) {
        WalSegments segments = new WalSegments(dataDir, replay.segmentBytes());
        boolean hasBacklog = replay.replayed().compareTo(replay.received()) < 0;
        try {
            return hasBacklog && isDamagedAt(segments, replay.replayed(), replay.received());
        } catch (IOException e) {
            LOG.warn("cannot check the WAL record at {} for damage: {}", replay.replayed(), e.toString());
            return false;
        }
    }

    /** A standby passes on what it has received, damage included. Only its replay proves that its copy is intact. */
    private static boolean canRepair(UpstreamServer source, Replay damage) {
        try {
            UpstreamServer.Identity other = source.identify();
            if (!other.inRecovery()) {
                return true;
            }
            try (Connection connection = source.connect()) {
                Lsn replayed = Lsn.parse(LocalSql.ask(connection, "SELECT pg_last_wal_replay_lsn()").orElse("0/0"));
                return replayed.compareTo(damage.replayed()) > 0 && other.position().compareTo(damage.received()) >= 0;
            }
        } catch (OperationFailedException | SQLException e) {
            LOG.warn("the WAL position of {} is unknown: {}", source, e.getMessage());
            return false;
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
