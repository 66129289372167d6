package io.matriarch.dcs;

import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.config.Internal;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A server that was a primary before it had an agent.
 *
 * @param position any position that its WAL has reached
 */
@Internal
public record ExistingPrimary(MemberName member, String systemIdentifier, Timeline timeline, Lsn position) {

    /**
     * Records it as the last primary of the cluster, unless there is a leader. Its agent then starts it without a
     * promotion, which would empty the unlogged tables.
     */
    public WriteResult register(StoreDcs store, Map<String, Object> config, Duration timeout) {
        return store.register(TimelineGrants.of(systemIdentifier, timeline, member),
                new ClusterStatus(position, Map.of(), List.of()), config, timeout);
    }
}
