package io.matriarch.doctor;

import io.matriarch.cluster.DynamicConfig;
import io.matriarch.cluster.SyncState;
import io.matriarch.ha.StandbyCluster;
import java.util.Map;

/** Whether commits wait for another member, as somebody decided. */
final class SyncChecks {

    private static final String MODE = "synchronous_mode";

    private SyncChecks() {
    }

    /** Whether replication is to be synchronous. */
    static boolean isWanted(ClusterFacts cluster) {
        Map<String, Object> dynamic = cluster.dynamic();
        return StandbyCluster.of(dynamic).isEmpty()
                && (DynamicConfig.isOn(dynamic.get(MODE)) || "quorum".equalsIgnoreCase(String.valueOf(dynamic.get(MODE))));
    }

    static void look(ClusterFacts cluster, Findings found) {
        boolean alone = cluster.view().members().size() < 2;
        if (isWanted(cluster)) {
            missing(cluster, found);
        } else if (!alone && cluster.dynamic().get(MODE) == null && StandbyCluster.of(cluster.dynamic()).isEmpty()) {
            found.add(Check.ASYNC_LOSS, Severity.HINT, "synchronous_mode is not set, so replication is asynchronous, and a failover may lose the most"
                    + " recent commits.", Remedy.run("Set synchronous_mode to off if that is acceptable; otherwise",
                    "matriarch edit-config -s synchronous_mode=quorum"));
        }
    }

    private static void missing(ClusterFacts cluster, Findings found) {
        boolean none = cluster.leader().isPresent() && cluster.view().sync().filter(SyncState::isReadable).map(SyncState::standbys)
                .filter(names -> cluster.leader().map(leader -> !names.stream().allMatch(leader::equals)).orElse(false)).isEmpty();
        if (none) {
            boolean strict = DynamicConfig.isOn(cluster.dynamic().get("synchronous_mode_strict"));
            found.add(Check.SYNC_MISSING, strict ? Severity.CRITICAL : Severity.WARNING, "Synchronous mode is on, but there is no synchronous standby: "
                    + (strict ? "commits wait indefinitely." : "acknowledged commits exist only on the primary."),
                    Remedy.run("Find out why no replica is synchronous", "matriarch explain"));
        }
    }
}
