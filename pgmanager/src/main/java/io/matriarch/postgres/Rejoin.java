package io.matriarch.postgres;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.ha.ControlData;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has a server follow an upstream whose history its data has left: by a rewind, or by a clone where that is impossible. */
final class Rejoin {

    private static final Logger LOG = LoggerFactory.getLogger(Rejoin.class);
    private static final Duration QUESTION = Duration.ofSeconds(3);
    private static final Duration TO_CHECKPOINT = Duration.ofSeconds(10);
    private static final Duration TO_SETTLE = Duration.ofSeconds(2);
    /** Every question needs a new connection, and is put while the server is busy with its promotion. */
    private static final Duration POLL = Duration.ofMillis(100);

    private final Operations.Parts parts;
    private final Supplier<ServerSettings> settings;

    Rejoin(Operations.Parts parts, Supplier<ServerSettings> settings) {
        this.parts = parts;
        this.settings = settings;
    }

    /**
     * Brings the stopped data directory into a server's history.
     *
     * @param upstream whose history counts
     * @param source   the server to clone from where the data is of no use
     */
    void settle(Work work, UpstreamServer upstream, UpstreamServer source) throws OperationFailedException {
        bringInto(work, upstream, source);
        if (parts.dataDirectory().isFreshCopy()) {
            upstream.writeRecord();
        }
    }

    private void bringInto(Work work, UpstreamServer upstream, UpstreamServer source) throws OperationFailedException {
        ControlFile.Contents contents = parts.control().read().orElseThrow(() -> new OperationFailedException(
                "the control file of " + parts.dataDirectory().path() + " cannot be read"));
        ControlData data = contents.data();
        if (parts.dataDirectory().isHalfRewound()) {
            LOG.warn("an earlier rewind was interrupted; reinitializing");
            replaceData(work, source, settings.get());
            return;
        }
        boolean replica = Rewind.wasReplica(data);
        UpstreamServer.Identity other;
        try {
            other = replica || upstream.isRemote() ? upstream.identify() : awaitPromotion(work, upstream);
        } catch (OperationFailedException e) {
            if (!replica) {
                throw e;
            }
            work.goOn();
            LOG.info("{}; starting as the replica it was", e.getMessage());
            return;
        }
        if (!other.systemIdentifier().equals(data.systemIdentifier())) {
            throw new OperationFailedException("system identifier " + data.systemIdentifier() + " of " + parts.dataDirectory().path()
                    + " differs from " + other.systemIdentifier() + " of " + upstream + ": the data of another cluster");
        }
        if (other.inRecovery() && !replica && !upstream.isRemote()) {
            if (!data.isShutDownCleanly()) {
                throw new OperationFailedException(upstream + " is still in recovery; cannot determine yet whether the local data has diverged");
            }
            // If the promotion never ends, this member may be the only successor. It is judged later, as a running replica.
            LOG.info("{} is still in recovery; starting as a secondary without a comparison", upstream);
            return;
        }
        Divergence.Verdict verdict = parts.rewind().judge(contents, other);
        LOG.info("local data: {} on timeline {} at {}; {} is on timeline {}: rewind {}", data.clusterState(), data.checkpointTimeline(),
                data.checkpoint(), upstream.name(), other.timeline(), verdict);
        if (verdict == Divergence.Verdict.NEED) {
            bringBack(work, upstream, source, data);
        } else if (verdict == Divergence.Verdict.TWIN) {
            LOG.warn("timeline {} of {} differs from the local timeline with the same number; reinitializing",
                    other.timeline(), upstream.name());
            replaceData(work, source, settings.get());
        }
    }

    /** A server that is about to be promoted tells its new timeline only afterwards. */
    private UpstreamServer.Identity awaitPromotion(Work work, UpstreamServer upstream) throws OperationFailedException {
        long deadline = System.nanoTime() + TO_SETTLE.toNanos();
        UpstreamServer.Identity identity = upstream.identify();
        while (identity.inRecovery() && System.nanoTime() - deadline < 0) {
            work.pause(POLL);
            identity = upstream.identify();
        }
        return identity;
    }

    /** Rewinds, or where that is impossible moves the data directory aside and clones. */
    private void bringBack(Work work, UpstreamServer upstream, UpstreamServer source, ControlData data) throws OperationFailedException {
        String obstacle = parts.rewind().obstacle(settings.get(), data).orElse("");
        if (obstacle.isEmpty()) {
            parts.rewind().recover(work, settings.get());
            upstream.awaitCheckpointOnTimeline(work, TO_CHECKPOINT); // late is no reason to give the data up: tried again
            try {
                parts.rewind().run(work, upstream, settings.get());
                return;
            } catch (OperationFailedException e) {
                work.goOn();
                upstream.identify(); // unreachable: nothing is wrong with the data, try again later
                obstacle = e.getMessage();
            }
        }
        LOG.warn("reinitializing due to diverged timelines: {}", obstacle);
        replaceData(work, source, settings.get());
    }

    /** Whether the present data is a copy of what that server has. */
    boolean isCopyOf(UpstreamServer.Identity other) {
        return parts.control().read().filter(contents -> contents.data().systemIdentifier().equals(other.systemIdentifier())).isPresent();
    }

    /**
     * Fails where the data directory cannot be moved aside, with the way out.
     *
     * @param beside whether there has to be room for both
     */
    void checkPlace(boolean beside) throws OperationFailedException {
        try {
            Optional<String> place = parts.dataDirectory().asideObstacle(settings.get().tools().basebackupOptions());
            Optional<String> obstacle = place.isPresent() || !beside ? place : CopyRoom.obstacle(parts.dataDirectory());
            if (obstacle.isPresent()) {
                throw new OperationFailedException("this member cannot be reinitialized: " + obstacle.get());
            }
        } catch (IOException e) {
            throw new OperationFailedException("cannot examine " + parts.dataDirectory().path() + ": " + e, e);
        }
    }

    private void replaceData(Work work, UpstreamServer source, ServerSettings copying) throws OperationFailedException {
        replaceData(work, source, copying, false);
    }

    /**
     * Moves the data directory aside and clones, from a server that answers.
     *
     * @param mayRemove whether the old data may go first where there is no room for both
     */
    void replaceData(Work work, UpstreamServer source, ServerSettings copying, boolean mayRemove) throws OperationFailedException {
        source.identify();
        checkPlace(!mayRemove);
        parts.creation().requirePort(copying);
        parts.rewind().saveUnarchivedWal(work);
        try {
            Path aside = parts.dataDirectory().moveAside();
            LOG.warn("moved the data directory to {}", aside);
            if (mayRemove) {
                CopyRoom.make(parts.dataDirectory(), aside);
            }
        } catch (IOException e) {
            throw new OperationFailedException("cannot move the data directory aside: " + e, e);
        }
        parts.creation().run(work, Optional.of(source), copying);
    }

    /** Judges the running replica; an upstream that does not answer proves nothing, PostgreSQL will retry by itself. */
    boolean hasDiverged(Work work, UpstreamServer upstream) throws OperationFailedException {
        UpstreamServer.Identity other;
        try {
            other = upstream.identify();
        } catch (OperationFailedException e) {
            work.goOn();
            LOG.info("{}; following it without a comparison", e.getMessage());
            return false;
        }
        try {
            Divergence.Verdict verdict = Divergence.judge(runningReplica(), other.timeline(), other.history());
            boolean diverged = verdict == Divergence.Verdict.NEED || verdict == Divergence.Verdict.TWIN;
            return diverged && (!other.inRecovery() || upstream.isRemote());
        } catch (SQLException | IOException e) {
            LOG.info("the local data cannot be judged: {}; following without a comparison", e.getMessage());
            return false;
        }
    }

    private Divergence.Local runningReplica() throws SQLException, IOException {
        try {
            return openReplica();
        } catch (SQLException e) {
            ControlFile.Contents contents = parts.control().read().filter(read -> ClosedStandby.isCauseOf(e)).orElseThrow(() -> e);
            ClosedStandby.State closed = ClosedStandby.State.of(parts.dataDirectory().path(), contents);
            return replica(closed.timeline(), closed.position());
        }
    }

    private Divergence.Local openReplica() throws SQLException, IOException {
        String[] mine = parts.sql().ask("SELECT concat_ws(' ', greatest(c.timeline_id, r.min_recovery_end_timeline, w.received_tli),"
                + " coalesce(pg_last_wal_replay_lsn(), '0/0'), pg_size_bytes(current_setting('wal_segment_size')))"
                + " FROM pg_control_checkpoint() c CROSS JOIN pg_control_recovery() r"
                + " LEFT JOIN pg_stat_wal_receiver w ON true", QUESTION).orElseThrow().split(" ");
        return replica(new WalSegments(parts.dataDirectory().path(), Integer.parseInt(mine[2]))
                .newestTimeline(new Timeline(Integer.parseInt(mine[0]))), Lsn.parse(mine[1]));
    }

    private Divergence.Local replica(Timeline timeline, Lsn replayed) {
        return new Divergence.Local(Divergence.Kind.REPLICA, timeline, replayed, Optional.empty(),
                parts.dataDirectory().history(timeline).orElse(TimelineHistory.ABSENT));
    }
}
