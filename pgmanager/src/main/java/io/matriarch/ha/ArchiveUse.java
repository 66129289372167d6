package io.matriarch.ha;

import io.matriarch.config.Internal;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides when a standby reads the WAL archive. PostgreSQL asks the archive before any other source and waits for the
 * answer without a limit, so the gate before it is closed unless the standby cannot do without the archive:
 *
 * <ul>
 * <li>its source has removed WAL that it needs;
 * <li>it has no source to stream from ({@link ArchiveAdvice#feeds}, a standby cluster), and has replayed its own WAL;
 * <li>it is a copy without WAL and without a source;
 * <li>it is being promoted, and the archive may have more than it has.
 * </ul>
 *
 * @param open        whether the gate is open
 * @param fed         whether it has been open since the standby last streamed
 * @param closedUntil the end of an attempt to stream
 */
@Internal
public record ArchiveUse(boolean open, boolean fed, Optional<Tick> closedUntil) {
    public static final ArchiveUse NONE = new ArchiveUse(false, false, Optional.empty());
    private static final Duration FAILOVER_LIMIT = Duration.ofSeconds(5);
    private static final Duration TO_STREAM = Duration.ofSeconds(3);

    /**
     * What the settings say about the archive.
     *
     * @param exists      there is a {@code restore_command}
     * @param ofOtherSite it is only for the promotion of this standby cluster
     */
    public record Archive(boolean exists, boolean standbyCluster, boolean ofOtherSite) {
    }

    /** The facts about the local server. Some are costly or can fail, so each is asked only if it matters. */
    public interface Standby {
        /** Checks whether a standby runs, or is being started. */
        boolean runs();

        /** Checks whether its source has removed WAL that it needs. */
        boolean hasGap();

        /** Checks whether it was started on a copy that came without any WAL. */
        boolean isBareCopy();

        boolean hasSource() throws IOException;

        boolean hasReplayedOwnWal();
    }

    /** What the gate lets pass: nothing, the WAL that the source has removed, or all WAL of the cluster. */
    public enum Supply { NOTHING, GAP, ALL }

    /** Decides for a standby that is not being promoted. */
    public Supply supply(Archive archive, ArchiveAdvice advice, Standby standby, Tick now) throws IOException {
        if (!standby.runs() || !archive.exists() || archive.ofOtherSite()) {
            return Supply.NOTHING;
        }
        if (standby.hasGap()) {
            return Supply.GAP;
        }
        boolean triesSource = closedUntil.filter(now::isBefore).isPresent();
        boolean withoutSource = !triesSource && (advice.feeds() || archive.standbyCluster());
        boolean needsWal = standby.isBareCopy() ? withoutSource || !standby.hasSource()
                : withoutSource && standby.hasReplayedOwnWal();
        return needsWal ? Supply.ALL : Supply.NOTHING;
    }

    /** The managed repository costs a failover no time, unless the standby has just depended on it. */
    public boolean replaysBeforePromotion(Archive archive, boolean managed, ArchiveAdvice advice) {
        boolean readsOwnArchive = archive.standbyCluster() && !managed;
        boolean mayGainCommits = advice.mayHaveMore() && (fed || !managed);
        return archive.exists() && (advice.replacesLostSite() || readsOwnArchive || mayGainCommits);
    }

    /** Returns how long a promotion waits for the archive. */
    public static Duration patience(Archive archive, ArchiveAdvice advice, Duration longest) {
        boolean isFailover = !archive.standbyCluster() && !advice.replacesLostSite();
        return isFailover && FAILOVER_LIMIT.compareTo(longest) < 0 ? FAILOVER_LIMIT : longest;
    }

    public ArchiveUse observed(PostgresStatus status) {
        boolean streams = status.connectable()
                && status.receiver().filter(receiver -> receiver.status().equals("streaming")).isPresent();
        return new ArchiveUse(open, fed && !streams, closedUntil);
    }

    /** Returns the state once the gate is set. */
    public ArchiveUse supplied(Supply supply) {
        boolean opened = supply != Supply.NOTHING;
        return new ArchiveUse(opened, fed || opened, closedUntil);
    }

    /** Returns the state in which the standby gets a moment to stream from a source that has answered. */
    public ArchiveUse tryingSource(Tick now) {
        return new ArchiveUse(open, fed, Optional.of(now.plus(TO_STREAM)));
    }
}
