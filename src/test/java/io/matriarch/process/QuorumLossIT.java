package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Part;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.Replication;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows "Recover from quorum loss" in group.md. Then the lost nodes return with their Raft data. */
@Tag(Part.CLUSTERS)
class QuorumLossIT {

    @Test
    void theLostNodesReturnAsReplicasAndNoLossIsRuledOut(@TempDir Path dir) throws Exception {
        try (RunningCluster running = RunningCluster.start(ClusterBuilder.in(dir).replication(Replication.QUORUM))) {
            running.writeSlowly();
            LocalAgent survivor = running.primary();
            List<LocalAgent> lost = running.cluster().agents().stream().filter(agent -> agent != survivor).toList();
            survivor.killNode();
            running.await("the others have a primary", () -> running.primary() != survivor);
            running.awaitRows(3);
            LocalAgent lastPrimary = running.primary();
            lost.forEach(LocalAgent::killNode);

            NodeCommands commands = new NodeCommands(dir);
            String prompt = commands.run(survivor, "raft", "force-new-cluster");
            String confirmation = prompt.replaceFirst("(?s).*Type: ([^\n]*).*", "$1");
            assertTrue(commands.run(survivor, "raft", "force-new-cluster", "--confirm", confirmation).startsWith("0 "));
            survivor.start();
            assertEquals(survivor, running.primary());
            assertTrue(running.lostOn(survivor) > 0);
            String explained = commands.run(survivor, "explain");

            lost.forEach(LocalAgent::start);
            assertEquals(survivor, running.cluster().awaitStreaming(2, RunningCluster.PATIENCE));
            running.awaitWrites();
            assertTrue(Files.readString(lastPrimary.site().log()).contains("force-new-cluster"),
                    lastPrimary::lastWords);
            assertFalse(explained.contains("loses nothing") || explained.contains("commit is lost"), explained);
            assertTrue(explained.contains("may be lost: the nodes that raft force-new-cluster gave up"), explained);

            for (LocalAgent agent : lost) {
                rejoin(running, agent);
            }
            running.awaitWhole();
            assertEquals(survivor, running.primary());
        }
    }

    private static void rejoin(RunningCluster running, LocalAgent agent) throws IOException {
        agent.terminate();
        running.await(agent.name() + " has stopped", () -> !agent.isAlive());
        Path raft = agent.site().dir().resolve("raft");
        Files.move(raft, raft.resolveSibling("raft.old"));
        agent.start();
    }
}
