package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Part;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.FreePorts;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.YamlSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows "Change all addresses" in group.md. New ports of the Raft peers stand for a new network. */
@Tag(Part.CLUSTERS)
class NewAddressesClusterIT {

    private static final Pattern END = Pattern.compile("(?s)term (\\d+), entry (\\d+).*Type: ([^\n]*)");

    private record LogEnd(LocalAgent agent, long term, long entry, String confirmation) {
    }

    @Test
    void theStoreAndEveryRowSurviveNewAddressesOfAllPeers(@TempDir Path dir) throws Exception {
        try (RunningCluster running = RunningCluster.start(ClusterBuilder.in(dir))) {
            running.writeSlowly();
            running.awaitWrites();
            LocalAgent primary = running.primary();
            LocalAgent behind = running.replica();
            stop(running, behind);
            running.changeConfig(Map.of("maximum_lag_on_failover", 424_242));
            running.awaitWrites();
            List<LocalAgent> agents = running.cluster().agents();
            agents.forEach(LocalAgent::killNode);

            renumber(agents, primary);
            primary.start();
            running.await("the agent exits", () -> !primary.isAlive());
            assertTrue(Files.readString(primary.site().log()).contains("Change all addresses"), primary::lastWords);

            NodeCommands commands = new NodeCommands(dir);
            List<LogEnd> ends = new ArrayList<>();
            for (LocalAgent agent : agents) {
                Matcher end = END.matcher(commands.run(agent, "raft", "force-new-cluster"));
                assertTrue(end.find());
                ends.add(new LogEnd(agent, Long.parseLong(end.group(1)), Long.parseLong(end.group(2)), end.group(3)));
            }
            ends.sort(Comparator.comparingLong(LogEnd::term).thenComparingLong(LogEnd::entry));
            assertEquals(behind, ends.get(0).agent());
            LogEnd newest = ends.remove(ends.size() - 1);
            assertTrue(commands.run(newest.agent(), "raft", "force-new-cluster", "--confirm", newest.confirmation())
                    .startsWith("0 "));
            for (LogEnd other : ends) {
                Path raft = other.agent().site().dir().resolve("raft");
                Files.move(raft, raft.resolveSibling("raft.old"));
            }
            agents.forEach(LocalAgent::start);

            running.cluster().awaitStreaming(2, RunningCluster.PATIENCE);
            assertEquals(primary, running.primary());
            running.awaitWrites();
            running.assertNothingLost();
            assertTrue(behind.rest().get("/config").orElseThrow().text().contains("424242"));
        }
    }

    private static void stop(RunningCluster running, LocalAgent agent) {
        agent.terminate();
        running.await(agent.name() + " has stopped", () -> !agent.isAlive());
    }

    private static void renumber(List<LocalAgent> agents, LocalAgent primary) {
        List<Integer> ports = FreePorts.find(agents.size());
        Map<LocalAgent, String> addresses = new HashMap<>();
        agents.forEach(agent -> addresses.put(agent, agent.site().host() + ":" + ports.get(agents.indexOf(agent))));
        for (LocalAgent agent : agents) {
            List<String> partners = agents.stream().filter(other -> other != agent).map(addresses::get).toList();
            YamlSettings.edit(agent, settings -> settings.change("raft.self_addr", addresses.get(agent))
                    .change("raft.partner_addrs", partners).put("tags", Map.of("nofailover", agent != primary)));
        }
    }
}
