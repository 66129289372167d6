package io.matriarch.ha;

import io.matriarch.config.Internal;
import java.time.Duration;

/**
 * Evidence of failures in which no process dies. A duration is zero if nothing is stalled.
 *
 * @param lastWrite        the result of the last test write that has returned
 * @param writePending     for how long the current test write has been waiting for the volume
 * @param postmasterFrozen for how long the postmaster has neither run nor answered a connection
 * @param withoutProgress  the part of {@code writePending} in which the WAL position has not advanced either
 * @param stalledRecently  whether a stall here was recently long enough for a failover
 * @param slow             whether the status query is late, but makes progress
 */
@Internal
public record Vitals(VolumeState lastWrite, Duration writePending, Duration postmasterFrozen, Duration withoutProgress,
                     boolean stalledRecently, boolean slow) {

    public static final Vitals UNKNOWN = measured(VolumeState.UNKNOWN, Duration.ZERO, Duration.ZERO);

    /** After this time the result of the previous write no longer counts. */
    static final Duration SLOW_AFTER = Duration.ofSeconds(2);
    static final Duration HANGS_AFTER = Duration.ofSeconds(5);
    /** Observations are at most about four seconds apart while the agent runs. */
    static final Duration LONGEST_GAP = Duration.ofSeconds(6);

    public Vitals(VolumeState lastWrite, Duration writePending, Duration postmasterFrozen, Duration withoutProgress,
                  boolean stalledRecently) {
        this(lastWrite, writePending, postmasterFrozen, withoutProgress, stalledRecently, false);
    }

    public Vitals withSlow(boolean isSlow) {
        return new Vitals(lastWrite, writePending, postmasterFrozen, withoutProgress, stalledRecently, isSlow);
    }

    /** Returns the measurements of the probes. {@link StallClock} adds the rest. */
    public static Vitals measured(VolumeState lastWrite, Duration writePending, Duration postmasterFrozen) {
        return new Vitals(lastWrite, writePending, postmasterFrozen, Duration.ZERO, false);
    }

    public VolumeState volume() {
        if (writePending.compareTo(HANGS_AFTER) >= 0) {
            return VolumeState.HANGING;
        }
        return isWaitingForVolume() && lastWrite == VolumeState.WRITABLE ? VolumeState.UNKNOWN : lastWrite;
    }

    /** Checks whether the volume or the postmaster has made no progress for several seconds. */
    public boolean isStalled() {
        return withoutProgress.compareTo(HANGS_AFTER) >= 0 || postmasterFrozen.compareTo(HANGS_AFTER) >= 0;
    }

    /** Returns what the member tells the others. */
    public StallReport report() {
        return new StallReport(volume(), stalledRecently);
    }

    boolean isWaitingForVolume() {
        return writePending.compareTo(SLOW_AFTER) >= 0;
    }
}
