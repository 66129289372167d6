package io.matriarch.postgres;

import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.ha.ControlData;
import io.matriarch.ha.RewindAdvice;
import io.matriarch.removal.Proof;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has a server follow an upstream whose history its data has left: by a rewind, or by a clone where that is impossible. */
final class Rejoin {

    private static final Logger LOG = LoggerFactory.getLogger(Rejoin.class);
    private static final Duration TO_CHECKPOINT = Duration.ofSeconds(10);
    private static final Duration TO_LEAVE_SYNC = Duration.ofSeconds(10);
    private static final Duration TO_SETTLE = Duration.ofSeconds(2);
    private static final Duration PROMOTION_POLL = Duration.ofMillis(25);
    /** Every question needs a new connection. */
    private static final Duration POLL = Duration.ofMillis(100);

    private final Operations.Parts parts;
    private final Supplier<ServerSettings> settings;
    private final Comparison comparison;
    private final DivergedWal diverged;
    /** The timeline of the primary with which the stopped data was last compared. */
    private volatile Timeline startedTowards = Timeline.UNKNOWN;
    private volatile RewindAdvice advice = RewindAdvice.PROCEED;

    Rejoin(Operations.Parts parts, Supplier<ServerSettings> settings, DivergedWal diverged) {
        this.diverged = diverged;
        this.parts = parts;
        this.settings = settings;
        this.comparison = new Comparison(parts.dataDirectory(), parts.control(), parts.sql());
    }

    void advise(RewindAdvice now) {
        advice = now;
    }

    /**
     * Brings the stopped data directory into a server's history.
     *
     * @param upstream whose history counts
     * @param source   the server to clone from where the data is of no use
     * @return whether the data may be started with that source; if not, it is to be started without one and compared later
     */
    boolean settle(Work work, UpstreamServer upstream, UpstreamServer source) throws OperationFailedException {
        try (UpstreamServer.Session session = upstream.session()) {
            boolean mayConnect = bringInto(work, upstream, source, session);
            if (parts.dataDirectory().isFreshCopy()) {
                upstream.writeRecord();
            }
            return mayConnect || comparison.hasNoWal();
        } catch (IOException e) {
            throw new OperationFailedException("cannot compare the local WAL with that of " + upstream + ": " + e.getMessage(), e);
        }
    }

    private boolean bringInto(Work work, UpstreamServer upstream, UpstreamServer source, UpstreamServer.Session session)
            throws OperationFailedException, IOException {
        ControlFile.Contents contents = parts.control().read().orElseThrow(() -> new OperationFailedException(
                "the control file of " + parts.dataDirectory().path() + " cannot be read"));
        ControlData data = contents.data();
        if (parts.dataDirectory().marks().isHalfRewound()) {
            LOG.warn("an earlier rewind was interrupted; reinitializing");
            session.close();
            replaceData(work, source, settings.get());
            return true;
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
            return !mayConfirmCommits(source);
        }
        if (!other.systemIdentifier().equals(data.systemIdentifier())) {
            throw new OperationFailedException("system identifier " + data.systemIdentifier() + " of " + parts.dataDirectory().path()
                    + " differs from " + other.systemIdentifier() + " of " + upstream + ": the data of another cluster");
        }
        if (other.inRecovery() && !upstream.isRemote()) {
            if (!replica && !data.isShutDownCleanly()) {
                throw new OperationFailedException(upstream + " is still in recovery; cannot determine yet whether the local data has diverged");
            }
            // If the promotion never ends, this member may be the only successor. It is judged later, as a running replica.
            boolean behind = comparison.isBehind(contents, upstream, other);
            LOG.info("{} is still in recovery; starting as a secondary{}", upstream, behind ? "" : " without a source");
            return behind;
        }
        if (comparison.isOnLaterTimeline(contents, upstream, other)) {
            LOG.info("{} is a standby that is still on timeline {}; keeping the local data", upstream, other.timeline());
            return true;
        }
        startedTowards = other.timeline();
        Divergence.Verdict verdict = comparison.ofStopped(contents, upstream, other);
        session.close(); // a rewind or a clone takes long, and may need the walsender
        LOG.info("local data: {} on timeline {} at {}; {} is on timeline {}: rewind {}", data.clusterState(), data.checkpointTimeline(),
                data.checkpoint(), upstream.name(), other.timeline(), verdict);
        if (verdict == Divergence.Verdict.NEED || verdict == Divergence.Verdict.TWIN) {
            awaitSubstitute(work, upstream);
            boolean twin = verdict == Divergence.Verdict.TWIN;
            boolean clones = twin || parts.rewind().obstacle(settings.get(), data).isPresent();
            diverged.keep(work, contents, other, occasion(twin, clones));
        }
        if (verdict == Divergence.Verdict.NEED) {
            bringBack(work, upstream, source, data);
        } else if (verdict == Divergence.Verdict.TWIN) {
            LOG.warn("timeline {} of {} differs from the local timeline with the same number; reinitializing",
                    other.timeline(), upstream.name());
            replaceData(work, source, settings.get());
        } else if (replica && comparison.hasWalOutside(contents, other)) {
            diverged.keep(work, contents, other, occasion(false, false));
            new AbandonedWal(parts.dataDirectory(), contents).removeOutside(other);
        }
        return verdict != Divergence.Verdict.UNDECIDED || !mayConfirmCommits(source);
    }

    private DivergedWal.Occasion occasion(boolean twin, boolean clones) {
        return new DivergedWal.Occasion(twin, clones, settings.get().standbyCluster().isPresent());
    }

    /** Keeps what the stopped data has beyond the history of the server from which it is to be reinitialized. */
    void keepDivergedWal(Work work, UpstreamServer source) throws OperationFailedException {
        UpstreamServer.Identity other = source.identify();
        Optional<ControlFile.Contents> contents = parts.control().read();
        if (contents.isEmpty() || !contents.get().data().systemIdentifier().equals(other.systemIdentifier())) {
            return;
        }
        try {
            Timeline own = WalOnDisk.dataTimeline(parts.dataDirectory().path(), contents.get());
            if (other.inRecovery() && own.compareTo(other.timeline()) > 0) {
                return; // the source may only lag
            }
            Divergence.Verdict verdict = comparison.ofStopped(contents.get(), source, other);
            boolean twin = verdict == Divergence.Verdict.TWIN;
            if (twin || verdict == Divergence.Verdict.NEED || comparison.hasWalOutside(contents.get(), other)) {
                diverged.keep(work, contents.get(), other, occasion(twin, true));
            }
        } catch (IOException e) {
            diverged.notKept(contents.get(), e); // damaged data is a reason to reinitialize
        }
    }

    /** Checks whether the source would take the position that this member reports for a confirmation of commits. */
    boolean mayConfirmCommits(UpstreamServer source) {
        return settings.get().isSynchronous() && settings.get().standbyCluster().isEmpty() && source.leader().isEmpty();
    }

    /** A server that is about to be promoted tells its new timeline only afterwards. */
    private UpstreamServer.Identity awaitPromotion(Work work, UpstreamServer upstream) throws OperationFailedException {
        long deadline = System.nanoTime() + TO_SETTLE.toNanos();
        while (upstream.isInRecovery() && System.nanoTime() - deadline < 0) {
            work.pause(PROMOTION_POLL);
        }
        return upstream.identify();
    }

    /** Keeps the data while an election would need it. The wait has a limit, because commits may be waiting for this member. */
    private void awaitSubstitute(Work work, UpstreamServer upstream) throws OperationFailedException {
        if (advice == RewindAdvice.POSTPONE) {
            LOG.info("waiting up to {} s for another standby to replace this member in the sync key", TO_LEAVE_SYNC.toSeconds());
        }
        long deadline = System.nanoTime() + TO_LEAVE_SYNC.toNanos();
        while (advice == RewindAdvice.POSTPONE && System.nanoTime() - deadline < 0) {
            work.pause(POLL);
            upstream.identify(); // fails if the primary is lost, which frees this member to vote
        }
    }

    /** Rewinds, or where that is impossible moves the data directory aside and clones. */
    private void bringBack(Work work, UpstreamServer upstream, UpstreamServer source, ControlData data) throws OperationFailedException {
        String obstacle = parts.rewind().obstacle(settings.get(), data).orElse("");
        if (obstacle.isEmpty()) {
            parts.rewind().recover(work, settings.get());
            upstream.awaitCheckpointOnTimeline(work, TO_CHECKPOINT); // late is no reason to give the data up: tried again
            parts.rewind().saveBeforeRewind(work, upstream);
            parts.rewind().recover(work, settings.get()); // it may have lacked the space that is free now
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
        return new OldData(parts.dataDirectory(), parts.dataDirectory().realPath()).mayBeSupersededBy(other);
    }

    private Proof.Premise isContained(Path data, UpstreamServer source) {
        return () -> {
            try {
                Proof.require(new OldData(parts.dataDirectory(), data).isSupersededBy(source.identify()),
                        source + " is behind the data in " + data + "; repeat the command, with --from-leader");
            } catch (OperationFailedException e) {
                throw new IOException(e.getMessage(), e);
            }
        };
    }

    /**
     * Fails where the data directory cannot be moved aside, with the way out.
     *
     * @param beside whether there has to be room for both
     */
    void checkPlace(boolean beside) throws OperationFailedException {
        try {
            Optional<String> place =
                    parts.dataDirectory().asides().obstacle(settings.get().tools().basebackupOptions());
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
        parts.creation().requirePrograms(source, copying);
        parts.creation().requirePort(copying);
        parts.rewind().saveUnarchivedWal(work); // first, because archiving it may make the room
        checkPlace(!mayRemove);
        try {
            Path aside = mayRemove ? CopyRoom.make(parts.dataDirectory(), data -> isContained(data, source))
                    : parts.dataDirectory().asides().moveAside();
            if (Files.exists(aside)) {
                LOG.warn("moved the data directory to {}", aside);
            }
        } catch (IOException e) {
            throw new OperationFailedException("cannot move the data directory aside: " + e, e);
        }
        parts.creation().run(work, Optional.of(source), copying);
    }

    /** What a running standby has to do to follow a source. */
    enum Step {
        CONNECT,
        /** Stay without a source, and compare again later. */
        WAIT,
        /** Stop, settle and start. */
        RESTART
    }

    /**
     * Compares the running standby with the server whose history counts.
     *
     * @param source the server that it is to stream from
     */
    Step compare(Work work, UpstreamServer upstream, UpstreamServer source) throws OperationFailedException {
        try (UpstreamServer.Session session = upstream.session()) {
            UpstreamServer.Identity other = upstream.identify();
            return switch (comparison.ofRunning(upstream, other)) {
                case BEHIND -> prepareHistory(upstream, other);
                case AHEAD -> Step.WAIT;
                case DIVERGED -> Step.RESTART;
            };
        } catch (OperationFailedException | SQLException | IOException e) {
            work.goOn();
            boolean waits = mayConfirmCommits(source);
            LOG.info("{}; {}", e.getMessage(), waits ? "not following it without a comparison" : "following it without a comparison");
            return waits ? Step.WAIT : Step.CONNECT;
        }
    }

    /** A standby that has the history file of an abandoned timeline keeps that as its recovery target until it is restarted. */
    private Step prepareHistory(UpstreamServer upstream, UpstreamServer.Identity other) throws IOException {
        ControlFile.Contents contents = parts.control().read().orElseThrow(() -> new IOException("the control file cannot be read"));
        HistoryFiles files = new HistoryFiles(parts.dataDirectory());
        boolean mayLagArchive = upstream.isRemote() && other.inRecovery();
        List<Timeline> unreached = files.above(WalOnDisk.dataTimeline(parts.dataDirectory().path(), contents));
        // The source sends all its history files, abandoned ones too, and would do so again after each restart. Only the newest counts then.
        boolean cameFromSource = other.timeline().equals(startedTowards) && unreached.contains(other.timeline());
        for (Timeline known : unreached) {
            if (cameFromSource && known.compareTo(other.timeline()) < 0) {
                continue;
            }
            TimelineHistory history = parts.dataDirectory().history(known).orElse(TimelineHistory.ABSENT);
            if (!other.contains(known, history) && !mayLagArchive) {
                return Step.RESTART;
            }
        }
        List<Timeline> wanted = new ArrayList<>(List.of(other.timeline()));
        other.history().entries().forEach(entry -> wanted.add(new Timeline(entry.timeline())));
        files.release(wanted);
        return Step.CONNECT;
    }
}
