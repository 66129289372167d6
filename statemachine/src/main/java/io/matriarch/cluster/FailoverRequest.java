package io.matriarch.cluster;

import java.time.Duration;
import java.util.Optional;

/**
 * The failover key: an operator wants the lock to move.
 *
 * @param leader      the member to move it from; given for a switchover, absent for a failover
 * @param candidate   the member to move it to
 * @param scheduledAt ISO-8601 time with offset, as written
 * @param drain       how long running transactions may take before the primary stops
 * @param site        the site to move it to, if no candidate is named
 */
public record FailoverRequest(Optional<MemberName> leader, Optional<MemberName> candidate,
                              Optional<String> scheduledAt, Revision modified, Duration drain, Optional<String> site) {
    public FailoverRequest(Optional<MemberName> leader, Optional<MemberName> candidate, Optional<String> scheduledAt, Revision modified, Duration drain) {
        this(leader, candidate, scheduledAt, modified, drain, Optional.empty());
    }


    public FailoverRequest(Optional<MemberName> leader, Optional<MemberName> candidate, Optional<String> scheduledAt, Revision modified) {
        this(leader, candidate, scheduledAt, modified, DrainTime.USUAL);
    }

    public boolean isSwitchover() {
        return leader.isPresent();
    }
}
