package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stopped cluster is removed on a replica's node, and all members keep their data. */
@Needs(Program.POSTGRES)
@Tag(Part.CLUSTERS)
class RemovalIT {

    @Test
    void theRemovalComesBeforeTheElection(@TempDir Path dir) throws Exception {
        try (RunningCluster running = RunningCluster.start(ClusterBuilder.in(dir))) {
            running.writeSlowly();
            running.changeConfig(Map.of("loop_wait", 7, "ttl", 120));
            LocalAgent primary = running.primary();
            LocalAgent remover = running.replica();
            List<LocalAgent> agents = running.cluster().agents();
            agents.forEach(LocalAgent::killNode); // the leader key stays, and its holder would renew it at once

            String answers = LocalCluster.SCOPE + "\nYes I am aware\n" + primary.name() + "\n";
            Matriarch.answer(answers, "-c", remover.site().configFile().toString(), "remove", LocalCluster.SCOPE);
            remover.start();
            running.await("the agent listens", () -> remover.rest().get("/patroni").isPresent());
            agents.stream().filter(agent -> agent != remover).forEach(LocalAgent::start);

            running.awaitWhole();
            assertTrue(Files.readString(remover.site().log()).contains("removed the keys"), remover::lastWords);
            assertEquals("10", running.primary().rest().object("/config").orElseThrow().get("loop_wait").toString());
            running.assertNothingLost();
        }
    }
}
