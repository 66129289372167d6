package io.matriarch.ha;

import io.matriarch.cluster.Lsn;
import io.matriarch.config.Internal;
import java.time.Duration;

/**
 * The time in which a standby has flushed none of the WAL that the primary has sent it.
 *
 * @param flushed  the position at which it has stalled
 * @param since    the first observation of that
 * @param lastSeen the latest one
 */
@Internal
public record FlushWait(Lsn flushed, Tick since, Tick lastSeen) {

    Duration length() {
        return lastSeen.since(since);
    }
}
