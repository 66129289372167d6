package io.matriarch.harness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The leader lease of agents in tests that are not about deadlines. With the production lease of 2.5 s a stalled test machine makes the
 * cluster fail over, correctly, and the test fails.
 */
public final class LongLease {

    /** Enough for a saturated machine. Every failover in a test takes this long. */
    public static final Duration LENGTH = Duration.ofSeconds(10);

    private static final String SECTION = "(?m)^raft:\n";

    private LongLease() {
    }

    /** Returns a configuration with the long lease added to its {@code raft} section. */
    public static String in(String yaml) {
        String changed = yaml.replaceFirst(SECTION, "$0  leader_lease: " + LENGTH.toSeconds() + "\n");
        assertTrue(changed.length() > yaml.length(), "the configuration has no raft section for the lease");
        return changed;
    }

    /** Adds the long lease to the configuration file of an agent that has not started yet. */
    public static void give(LocalAgent agent) throws IOException {
        Path file = agent.site().configFile();
        Files.writeString(file, in(Files.readString(file)));
    }

    /** Writes the configuration files of a cluster whose agents have the long lease. Starts nothing. */
    public static LocalCluster cluster(LocalCluster.Plan plan) throws IOException {
        LocalCluster cluster = LocalCluster.create(plan);
        for (LocalAgent agent : cluster.agents()) {
            give(agent);
        }
        return cluster;
    }
}
