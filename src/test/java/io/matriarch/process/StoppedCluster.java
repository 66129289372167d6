package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.RestDoor;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** What playbooks do for a major upgrade or a recovery to a point in time: all agents are stopped, and then the cluster is removed. */
final class StoppedCluster {

    private StoppedCluster() {
    }

    static void play(RunningCluster running) throws Exception {
        running.changeConfig(Map.of("loop_wait", 7));
        LocalAgent primary = running.primary();
        List<LocalAgent> agents = running.cluster().agents();
        agents.forEach(LocalAgent::terminate);
        for (LocalAgent agent : agents) {
            assertTrue(agent.awaitExit(TimeUnit.SECONDS.toMillis(TriedAgent.STOP_SECONDS)), agent.lastWords());
        }
        String file = primary.site().configFile().toString();
        String list = Matriarch.run("-c", file, "list");
        assertTrue(list.contains("| " + primary.name() + " ") && list.contains("No agent answers. This is the last state of the store on this node"), list);
        assertTrue(Matriarch.run("-c", file, "show-config").contains("loop_wait: 7\n"));
        String scope = list.replaceFirst("(?s).*Cluster: (\\S+) .*", "$1");
        String removed = Matriarch.answer(scope + "\nYes I am aware\n" + primary.name() + "\n", "-c", file, "remove", scope);
        assertTrue(removed.contains("the agent of this node removes it when it starts"), removed);

        for (LocalAgent agent : agents) {
            if (agent != primary) {
                Files.move(agent.site().dataDir(), agent.site().dir().resolve("former"));
            }
        }
        agents.forEach(LocalAgent::start);
        running.awaitWhole();
        assertEquals(primary, running.primary());
        String config = primary.rest().get("/config").map(RestDoor.Reply::text).orElse("");
        assertTrue(config.contains("\"loop_wait\": 10"), "as in the file of a new cluster: " + config);
        running.assertNothingLost();
    }
}
