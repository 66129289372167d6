package io.matriarch.agent;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.rest.Measurement;
import io.matriarch.rest.Measurement.Metric;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The metric by which a monitor tells clusters with the same scope apart. Pure. */
final class ClusterInfo {

    private static final int DIGITS = 8;

    private ClusterInfo() {
    }

    /**
     * Returns the metric. Its {@code cluster_id} must not change between releases, or an upgrade would split a cluster.
     *
     * @param store  the identity of the store; empty while it is unknown
     * @param keys   the cluster's place in the store, which other clusters may share
     * @param system PostgreSQL's system identifier; an empty string while it is unknown
     */
    static List<Measurement> of(Optional<String> store, ClusterKeys keys, String system) {
        String id = store.map(identity -> digest(identity + keys.prefix())).orElse("");
        return List.of(new Measurement(Metric.CLUSTER_INFO, Map.of("cluster_id", id, "system_id", system), 1));
    }

    private static String digest(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString().substring(0, DIGITS);
    }
}
