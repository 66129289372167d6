package io.matriarch.ha;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.UpgradeOperation.Report;
import io.matriarch.config.Internal;
import java.util.List;
import java.util.Optional;

/**
 * What a major upgrade has put next to the data directory. Except for the results of background work, it is read from
 * the disk, so it survives the agent.
 *
 * @param id        of the upgrade; empty in the phase {@code NONE}
 * @param converted present in the phase {@code CONVERTED}, unless the files cannot be read
 * @param spent     whether an old data directory is still to be removed. It can never be started
 * @param report    the result of this member's check
 * @param recheck   the obstacles that the primary has found after the confirmation
 * @param aftercare present once this member has rebuilt the statistics; says what has failed, or is empty
 */
@Internal
public record UpgradeFiles(String id, Phase phase, Optional<Converted> converted, boolean spent,
                           Optional<Report> report, Optional<List<String>> recheck, Optional<String> aftercare) {
    public static final UpgradeFiles NONE = new UpgradeFiles("", Phase.NONE, Optional.empty(), false, Optional.empty(),
            Optional.empty(), Optional.empty());

    /** What has been done with the data. */
    public enum Phase {
        NONE,
        /** Nothing: the member only checks. */
        JOINED,
        /** The member has seen the commit that replaces its data, and has stopped its server. */
        RETIRED,
        /** The old data may have left the data directory, and the new data is incomplete. */
        CONVERTING,
        /** The new data is complete, but has never run. The old data can still be put back. */
        CONVERTED,
        /** The new data is in the data directory. */
        INSTALLED,
        /** The old data is back, but it was changed while {@code pg_upgrade} ran. */
        CHANGED
    }

    /** The new data, with its shutdown checkpoint. */
    public record Converted(String systemIdentifier, Timeline timeline, Lsn checkpoint) {
    }

    /**
     * Returns the state of a conversion whose marker or new data cannot be read.
     *
     * @param id empty if it is unknown
     */
    public static UpgradeFiles unreadable(String id) {
        return new UpgradeFiles(id, Phase.CONVERTED, Optional.empty(), false, Optional.empty(), Optional.empty(),
                Optional.empty());
    }

    boolean isUnreadable() {
        return phase == Phase.CONVERTED && converted.isEmpty();
    }

    /** Checks whether the data directory must be neither started nor filled. */
    public boolean isSetAside() {
        return phase == Phase.CONVERTING || phase == Phase.CONVERTED;
    }
}
