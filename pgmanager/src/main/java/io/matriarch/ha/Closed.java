package io.matriarch.ha;

import io.matriarch.config.Internal;

/** Whether a server is a closed standby: one that has replayed its WAL, waits for more, and accepts no connections. */
@Internal
public enum Closed {
    /** It accepts connections, is still replaying its own WAL, or is not a running standby. */
    NO,
    /** It can be promoted. Hot standby waits for a list of running transactions that only a primary writes. */
    CONSISTENT,
    /** It lacks WAL that it needs to become consistent, as after a rewind or a restore. It reports no position. */
    INCONSISTENT
}
