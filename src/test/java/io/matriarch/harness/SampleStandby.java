package io.matriarch.harness;

import io.matriarch.ha.ArchiveUse;

/** The facts about a standby as plain values. */
public record SampleStandby(boolean runs, boolean hasGap, boolean isBareCopy, boolean hasSource,
                            boolean hasReplayedOwnWal) implements ArchiveUse.Standby {
}
