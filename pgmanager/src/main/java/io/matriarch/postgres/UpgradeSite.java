package io.matriarch.postgres;

import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.config.Internal;
import io.matriarch.ha.Effect;
import io.matriarch.ha.UpgradeFiles;

/**
 * Port: what a major upgrade does next to the data directory. No method blocks: the work runs in the background, one
 * piece at a time, and its end is announced like the exit of the postmaster. The loop's thread alone.
 */
@Internal
public interface UpgradeSite {
    /** Returns what is there, without I/O after the first call. */
    UpgradeFiles files();

    /** Checks this member, and on the primary rehearses. A check with another id is cancelled. May be repeated. */
    void check(Effect.CheckUpgrade order);

    /** Starts the chore unless other work is running. May be repeated. */
    void perform(Effect.UpgradeChore.Chore chore);

    /** Sets the version with which an empty data directory is to be filled. */
    void expect(UpgradeOperation.Release release);
}
