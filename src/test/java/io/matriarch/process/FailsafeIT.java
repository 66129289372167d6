package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tls.TestCertificates;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.NamespaceNetwork;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.YamlSettings;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Failsafe mode with the embedded store and the default lease, with each agent in a network namespace. */
@Needs({Program.IP, Program.NFT})
@Tag(Part.TIMING)
class FailsafeIT {

    private static final Duration OUTAGE = Duration.ofSeconds(15);
    private static final int ROUTER_PORT = 5000;

    @Test
    void thePrimaryOutlastsABlockedRaftPort(@TempDir Path temp) throws Exception {
        assumeTrue(ServerAccount.isRoot(), "network namespaces need root");
        try (NamespaceNetwork network = NamespaceNetwork.create(3);
             RunningCluster running = RunningCluster.launch(ClusterBuilder.in(temp.toRealPath()).network(network)
                     .replication(Replication.QUORUM).create(), FailsafeIT::addRouter)) {
            running.changeConfig(Map.of("failsafe_mode", true));
            LocalAgent primary = running.primary();
            running.await("every member has the list", () -> running.cluster().agents().stream()
                    .allMatch(agent -> agent.rest().object("/failsafe").filter(list -> list.size() == 3).isPresent()));
            long postmaster = primary.postmaster().orElseThrow();
            try (UnbrokenWriter writer = UnbrokenWriter.start(running.cluster(), primary)) {
                // With a majority elsewhere the lock ends in the store; without one it does not.
                for (List<LocalAgent> blocked : List.of(List.of(primary), running.cluster().agents())) {
                    for (LocalAgent agent : blocked) {
                        nft(network, running, agent, dropRaftTraffic(running));
                    }
                    Thread.sleep(OUTAGE.toMillis());
                    long before = writer.acknowledged();
                    running.await("a commit without the store",
                            () -> writer.acknowledged() > before || writer.failure().isPresent());
                    assertEquals(Optional.empty(), writer.failure());
                    assertTrue(isFailsafe(primary));
                    assertEquals(200, primary.rest().get("/primary").orElseThrow().status());
                    for (LocalAgent agent : running.cluster().agents()) {
                        assertRoutesToPrimary(running, agent);
                    }

                    for (LocalAgent agent : blocked) {
                        nft(network, running, agent, "delete table inet raft");
                    }
                    running.await("the lock is renewed again", () -> !isFailsafe(primary));
                    running.awaitWhole();
                    assertEquals(primary, running.primary());
                    assertEquals(postmaster, primary.postmaster().orElseThrow());
                }
                assertEquals(Optional.empty(), writer.failure());
                assertEquals(0, writer.lostOn(primary));
                System.out.println("longest commit without the store: " + writer.longestMillis() + " ms");
            }
            running.cluster().cut(primary);
            running.await("a lost primary is still replaced",
                    () -> running.cluster().primary().filter(next -> next != primary).isPresent());
            running.awaitWrites();
            assertNotEquals(primary, running.primary());
            running.assertNothingLost();
        }
    }

    private static void addRouter(LocalAgent agent) {
        YamlSettings.edit(agent, settings -> settings.add("router",
                Map.of("listen", agent.site().host() + ":" + ROUTER_PORT, "allow", List.of("198.18.0.0/15"))));
    }

    private static void assertRoutesToPrimary(RunningCluster running, LocalAgent router) throws SQLException {
        String url = "jdbc:postgresql://" + router.site().host() + ":" + ROUTER_PORT
                + "/postgres?targetServerType=primary&loginTimeout=10";
        try (Connection connection = DriverManager.getConnection(url, running.cluster().login())) {
            assertTrue(connection.isValid(10));
        }
    }

    private static boolean isFailsafe(LocalAgent agent) {
        return agent.rest().object("/patroni").orElseThrow().containsKey("failsafe_mode_is_active");
    }

    private static String dropRaftTraffic(RunningCluster running) {
        StringBuilder rules = new StringBuilder("add table inet raft;"
                + " add chain inet raft incoming { type filter hook input priority 0; }");
        for (LocalAgent peer : running.cluster().agents()) {
            for (String end : List.of("sport", "dport")) {
                rules.append("; add rule inet raft incoming iifname != lo tcp ").append(end).append(' ')
                        .append(peer.site().raftPort()).append(" drop");
            }
        }
        return rules.toString();
    }

    private static void nft(NamespaceNetwork network, RunningCluster running, LocalAgent agent, String rules)
            throws Exception {
        List<String> command = new ArrayList<>(network.prefix(running.cluster().agents().indexOf(agent)));
        command.addAll(List.of("nft", rules));
        assertEquals("", TestCertificates.run(command.toArray(String[]::new)));
    }
}
