package io.matriarch.process;

import io.matriarch.config.HostPort;
import io.matriarch.harness.ClusterSettings;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalCluster;
import java.util.List;
import java.util.stream.Collectors;

/** Configurations of agents whose store is an external etcd. */
final class OnEtcd {

    private OnEtcd() {
    }

    /** Writes the configurations; starts nothing. */
    static LocalCluster create(ClusterBuilder builder, List<HostPort> etcd) {
        String hosts = etcd.stream().map(HostPort::toString).collect(Collectors.joining(","));
        return builder.everyNode(settings -> ClusterSettings.useEtcd(settings, hosts))
                .everyNode(ClusterSettings::cloneFast).everyNode(settings -> ClusterSettings.tickFast(settings, 9))
                .create();
    }
}
