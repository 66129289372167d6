package io.matriarch.harness;

import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.YamlSettings;
import java.time.Duration;

/**
 * The leader lease of agents in tests that are not about deadlines. With the production lease of 2.5 s a stalled test machine makes the
 * cluster fail over, correctly, and the test fails.
 */
public final class LongLease {

    /** Enough for a saturated machine. Every failover in a test takes this long. */
    public static final Duration LENGTH = Duration.ofSeconds(10);

    private LongLease() {
    }

    /** Adds the long lease to the {@code raft} section. */
    public static YamlSettings add(YamlSettings settings) {
        return settings.add("raft.leader_lease", LENGTH.toSeconds());
    }

    /** Writes the configuration files of a cluster whose agents have the long lease. Starts nothing. */
    public static LocalCluster cluster(ClusterBuilder builder) {
        return builder.everyNode(LongLease::add).create();
    }
}
