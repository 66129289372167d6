package io.matriarch.postgres;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.ha.ControlData;
import io.matriarch.postgres.Divergence.Kind;
import io.matriarch.postgres.Divergence.Local;
import io.matriarch.postgres.Divergence.Verdict;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Compares the local WAL with the history of another server. A standby must pass this before it connects: it reports
 * its own position to the primary, which takes that as the confirmation of all commits before it.
 */
record Comparison(DataDirectory dataDirectory, ControlFile control, LocalSql sql) {

    private static final Duration QUESTION = Duration.ofSeconds(3);
    private static final String POSITIONS = "SELECT concat_ws(' ', coalesce(pg_last_wal_receive_lsn(), '0/0'),"
            + " coalesce(pg_last_wal_replay_lsn(), '0/0'))";
    /** Covers the header of a record, which has its checksum, even if a page header comes in between. */
    private static final int FIRST_RECORD = 48;

    /** The result for a running standby. */
    enum Standing {
        /** The other server has all local WAL in its history, or may yet get it. */
        BEHIND,
        /** The other server is in recovery and lacks local WAL. Its promotion would leave this standby diverged. */
        AHEAD,
        DIVERGED
    }

    /** Judges the running standby. */
    Standing ofRunning(UpstreamServer upstream, UpstreamServer.Identity other) throws SQLException, IOException {
        ControlFile.Contents contents = control.read()
                .orElseThrow(() -> new IOException("the control file cannot be read"));
        if (isOnLaterTimeline(contents, upstream, other)) {
            return Standing.BEHIND;
        }
        Lsn received = Lsn.ZERO;
        Lsn replayed = Lsn.ZERO;
        try {
            String[] positions = sql.ask(POSITIONS, QUESTION).orElseThrow().split(" ", -1);
            received = Lsn.parse(positions[0]);
            replayed = Lsn.parse(positions[1]);
        } catch (SQLException e) {
            if (!ClosedStandby.isCauseOf(e)) {
                throw e;
            }
        }
        Timeline timeline = WalOnDisk.dataTimeline(dataDirectory.path(), contents);
        Local local = standby(timeline, received.max(replayed));
        // WAL that the receiver has not written may lie beyond both positions. And what it has written may end in an
        // incomplete record, which is never replayed. Only the files show either.
        boolean mayHaveMore = !received.isKnown() || replayed.compareTo(received) > 0;
        if (mayHaveMore || standing(local, upstream, other) != Standing.BEHIND) {
            Optional<WalOnDisk.End> end = new WalOnDisk(dataDirectory.path()).find(contents);
            if (end.isPresent()) {
                local = standby(end.get().timeline(), end.get().position().max(replayed));
            } else if (!replayed.isKnown()) {
                local = standby(timeline, contents.data().minRecoveryEnd().max(contents.data().checkpoint()));
            }
        }
        Standing standing = standing(local, upstream, other);
        return standing == Standing.BEHIND && isTwin(local, contents, upstream, other) ? outside(upstream, other)
                : standing;
    }

    /**
     * Checks whether the other server is a standby of another site that has not reached the local timeline. It may yet
     * catch up, so nothing is given up for it. PostgreSQL does not stream from it until then.
     */
    boolean isOnLaterTimeline(ControlFile.Contents contents, UpstreamServer upstream, UpstreamServer.Identity other)
            throws IOException {
        if (!upstream.isRemote() || !other.inRecovery()) {
            return false;
        }
        return WalOnDisk.dataTimeline(dataDirectory.path(), contents).compareTo(other.timeline()) > 0
                || onDisk(contents).filter(local -> local.timeline().compareTo(other.timeline()) > 0).isPresent();
    }

    private static Standing standing(Local local, UpstreamServer upstream, UpstreamServer.Identity other) {
        if (Divergence.judge(local, other.timeline(), other.history()) != Verdict.NOT_NEEDED) {
            return outside(upstream, other);
        }
        boolean hasMore = local.timeline().equals(other.timeline())
                && local.position().compareTo(other.position()) > 0;
        return hasMore && awaitsPromotion(upstream, other) ? Standing.AHEAD : Standing.BEHIND;
    }

    private static Standing outside(UpstreamServer upstream, UpstreamServer.Identity other) {
        return awaitsPromotion(upstream, other) ? Standing.AHEAD : Standing.DIVERGED;
    }

    /** The history of a member in recovery is not final, so nothing is given up for it. */
    private static boolean awaitsPromotion(UpstreamServer upstream, UpstreamServer.Identity other) {
        return other.inRecovery() && !upstream.isRemote();
    }

    /** Judges the data files of the stopped server. See also {@link #hasWalOutside}. */
    Verdict ofStopped(ControlFile.Contents contents, UpstreamServer upstream, UpstreamServer.Identity other)
            throws IOException {
        Optional<Local> local = stopped(contents);
        if (local.isEmpty()) {
            return Verdict.UNDECIDED;
        }
        Verdict verdict = Divergence.judge(local.get(), other.timeline(), other.history(), !other.inRecovery());
        if (dataDirectory.isFreshCopy()) {
            // a base backup that was never started says of itself what its source was
            return verdict == Verdict.TWIN ? Verdict.NOT_NEEDED : verdict;
        }
        return verdict != Verdict.TWIN && isTwin(onDisk(contents).orElse(local.get()), contents, upstream, other)
                ? Verdict.TWIN : verdict;
    }

    /** Checks whether the other server is known to have all WAL of the stopped one. */
    boolean isBehind(ControlFile.Contents contents, UpstreamServer upstream, UpstreamServer.Identity other)
            throws IOException {
        Optional<Local> local = onDisk(contents);
        return local.isPresent() && standing(local.get(), upstream, other) == Standing.BEHIND
                && !isTwin(local.get(), contents, upstream, other);
    }

    /** Checks whether the data is a copy without WAL. It has no position to report, and cannot start by itself. */
    boolean hasNoWal() {
        return dataDirectory.isFreshCopy()
                && control.read().map(new WalOnDisk(dataDirectory.path())::isAbsent).orElse(true);
    }

    /** Checks whether a stopped standby has WAL outside the other's history, even if it has not replayed that WAL. */
    boolean hasWalOutside(ControlFile.Contents contents, UpstreamServer.Identity other) {
        Optional<Local> local = dataDirectory.isFreshCopy() ? Optional.empty() : onDisk(contents);
        return local.isPresent()
                && Divergence.judge(local.get(), other.timeline(), other.history()) != Verdict.NOT_NEEDED;
    }

    private Optional<Local> onDisk(ControlFile.Contents contents) {
        return new WalOnDisk(dataDirectory.path()).find(contents).map(end -> standby(end.timeline(), end.position()));
    }

    private Optional<Local> stopped(ControlFile.Contents contents) {
        ControlData data = contents.data();
        if (Rewind.wasReplica(data)) {
            return Optional.of(standby(data.minRecoveryTimeline(), data.minRecoveryEnd()));
        }
        boolean killed = Rewind.wasKilledPrimary(data);
        List<String> stoppedStates = List.of("shut down", "shut down in recovery", "in archive recovery");
        if (!killed && !stoppedStates.contains(data.clusterState())) {
            return Optional.empty();
        }
        // Until its first checkpoint, only the minimum recovery point names the timeline of a promoted server.
        Timeline timeline = dataDirectory.isFreshCopy() ? data.checkpointTimeline()
                : WalOnDisk.recordedTimeline(contents);
        Optional<Lsn> end = new WalOnDisk(dataDirectory.path()).find(contents)
                .filter(found -> found.timeline().equals(timeline)).map(WalOnDisk.End::position);
        return Optional.of(new Local(killed ? Kind.CRASHED_PRIMARY : Kind.STOPPED_PRIMARY, timeline,
                data.checkpoint(), end, history(timeline)));
    }

    /**
     * Checks whether the last timeline that both histories name comes from two promotions at the same position. Their
     * history files are equal, but the first record of a timeline has the time of its promotion. False if either side
     * has recycled that record.
     */
    private boolean isTwin(Local local, ControlFile.Contents contents, UpstreamServer upstream,
            UpstreamServer.Identity other) throws IOException {
        List<TimelineHistory.Entry> forks = local.history().entries();
        Timeline common = local.timeline();
        Lsn end = local.position();
        int depth = forks.size();
        while (depth > 0 && !other.contains(common, local.history())) {
            depth--;
            common = new Timeline(forks.get(depth).timeline());
            end = forks.get(depth).switchpoint();
        }
        if (depth == 0) {
            return false;
        }
        Lsn fork = forks.get(depth - 1).switchpoint();
        if (end.compareTo(fork) <= 0) {
            return false;
        }
        byte[] mine = segments(contents).read(common, fork, FIRST_RECORD);
        byte[] theirs = mine.length == 0 ? mine : upstream.readWal(common, fork);
        int length = Math.min(mine.length, theirs.length);
        return !Arrays.equals(mine, 0, length, theirs, 0, length);
    }

    private Local standby(Timeline timeline, Lsn position) {
        return new Local(Kind.REPLICA, timeline, position, Optional.empty(), history(timeline));
    }

    private TimelineHistory history(Timeline timeline) {
        return dataDirectory.history(timeline).orElse(TimelineHistory.ABSENT);
    }

    private WalSegments segments(ControlFile.Contents contents) {
        return new WalSegments(dataDirectory.path(), contents.walSegmentBytes());
    }
}
