package io.matriarch.process;

import io.matriarch.harness.LoopVolume;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.Replication;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A running cluster under a slow writer. Each node has its data, Raft log and logs on a volume that can be frozen. */
final class ClusterOnVolumes implements AutoCloseable {

    private static final int MEGABYTES = 1024;

    private final Map<LocalAgent, LoopVolume> volumes = new HashMap<>();
    private RunningCluster running;

    private ClusterOnVolumes() {
    }

    static ClusterOnVolumes start(Path temp, Replication replication) throws IOException {
        LoopVolume.assumeAvailable();
        Path dir = temp.toRealPath();
        ClusterOnVolumes cluster = new ClusterOnVolumes();
        try {
            cluster.running = RunningCluster.start(ClusterBuilder.in(dir).replication(replication), cluster::mount);
        } finally {
            if (cluster.running == null) {
                cluster.close();
            }
        }
        cluster.running.writeSlowly();
        return cluster;
    }

    private void mount(LocalAgent agent) throws IOException {
        volumes.put(agent, LoopVolume.under(agent.site().dir(), MEGABYTES));
    }

    RunningCluster running() {
        return running;
    }

    LoopVolume of(LocalAgent agent) {
        return volumes.get(agent);
    }

    @Override
    public void close() throws IOException {
        try {
            if (running != null) {
                running.close();
            }
        } finally {
            for (LoopVolume volume : volumes.values()) {
                volume.close();
            }
        }
    }
}
