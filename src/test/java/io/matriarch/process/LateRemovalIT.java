package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Part;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.users.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A removal that was requested while no agent ran. */
@Tag(Part.CLUSTERS)
class LateRemovalIT {

    /** As long as the lease becomes on an overloaded machine. */
    private static final int LEASE_SECONDS = 20;

    @Test
    void theRemovalOutwaitsTheLongLeaseOfADeadPrimary(@TempDir Path dir) throws Exception {
        try (LocalCluster cluster = ClusterBuilder.in(dir).size(1)
                .everyNode(settings -> settings.add("raft.leader_lease", LEASE_SECONDS)).create()) {
            cluster.startAll();
            LocalAgent agent = cluster.awaitPrimary(RunningCluster.PATIENCE);
            assertTrue(Await.until(() -> leads(agent), RunningCluster.PATIENCE), agent::lastWords);
            agent.killNode();
            String noted = new NodeCommands(dir).answer("demo\nYes I am aware\n" + agent.name() + "\n", agent,
                    "remove", "demo");
            assertTrue(noted.startsWith("0 "), noted);
            agent.start();
            cluster.awaitPrimary(RunningCluster.PATIENCE);
            assertTrue(Files.readString(agent.site().log()).contains("removed the keys of cluster"), agent::lastWords);
        }
    }

    /** The server accepts writes before the bootstrap has put the cluster into the store. */
    private static boolean leads(LocalAgent agent) {
        return agent.rest().get("/primary").filter(reply -> reply.status() == 200).isPresent();
    }
}
