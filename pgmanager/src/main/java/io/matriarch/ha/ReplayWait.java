package io.matriarch.ha;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.config.Internal;

/**
 * A switchover whose primary keeps running until the candidate has replayed its backlog of WAL.
 *
 * @param requested  revision of the failover key
 * @param candidate  the candidate with the smallest backlog at the last check
 * @param backlog    the smallest backlog seen so far, in bytes
 * @param progressAt when that backlog was first seen
 * @param checkedAt  time of the last check
 */
@Internal
public record ReplayWait(Revision requested, MemberName candidate, long backlog, Tick progressAt, Tick checkedAt) {
}
