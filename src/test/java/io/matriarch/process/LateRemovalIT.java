package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.JournalEvent;
import io.matriarch.ha.Rule;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.users.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A removal that was requested while no agent ran. */
@Needs(Program.POSTGRES)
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

    @Test
    void aClusterThatWasUsedSinceKeepsItsKeysDuringAFailover(@TempDir Path dir) throws Exception {
        try (RunningCluster running = RunningCluster.start(ClusterBuilder.in(dir))) {
            running.writeSlowly();
            running.changeConfig(Map.of("loop_wait", 7));
            LocalAgent remover = running.replica();
            String answers = LocalCluster.SCOPE + "\nYes I am aware\n" + running.primary().name() + "\n";
            List<LocalAgent> others = running.cluster().agents().stream().filter(agent -> agent != remover).toList();
            running.cluster().agents().forEach(LocalAgent::killNode);
            String noted = new NodeCommands(dir).answer(answers, remover, "remove", LocalCluster.SCOPE);
            assertTrue(noted.startsWith("0 "), noted);

            Instant requested = Instant.now();
            others.forEach(LocalAgent::start);
            running.awaitWrites();
            LocalAgent standby = running.replica();
            running.await("the standby sees the primary's journal", () -> seesLeading(standby, requested));
            others.forEach(LocalAgent::killNode);
            remover.start();
            running.await("the agent listens", () -> remover.rest().get("/patroni").isPresent());
            standby.start();

            running.awaitWrites();
            String log = Files.readString(remover.site().log());
            assertFalse(log.contains("removed the keys of cluster"), remover::lastWords);
            assertTrue(log.contains("stays: it has been in use since the request"), remover::lastWords);
            assertEquals("7", running.primary().rest().object("/config").orElseThrow().get("loop_wait").toString());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPrimaryWithoutItsAgentStaysProtectedByThePause(boolean standbyRuns, @TempDir Path dir) throws Exception {
        try (RunningCluster running = RunningCluster.start(ClusterBuilder.in(dir))) {
            running.writeSlowly();
            LocalAgent primary = running.primary();
            LocalAgent remover = running.replica();
            List<LocalAgent> agents = running.cluster().agents();
            running.changeConfig(Map.of("pause", true, "loop_wait", 7));
            running.await("all are paused", () -> agents.stream().allMatch(LateRemovalIT::isPaused));
            agents.forEach(LocalAgent::terminate);
            running.await("the agents have exited", () -> agents.stream().noneMatch(LocalAgent::isAlive));
            if (!standbyRuns) {
                remover.killNode();
            }
            String answers = LocalCluster.SCOPE + "\nYes I am aware\n" + primary.name() + "\n";
            String noted = new NodeCommands(dir).answer(answers, remover, "remove", LocalCluster.SCOPE);
            assertTrue(noted.startsWith("0 "), noted);

            agents.stream().filter(agent -> agent != primary).forEach(LocalAgent::start);
            running.await("the configuration is reset", () -> remover.rest().object("/config")
                    .filter(config -> "10".equals(String.valueOf(config.get("loop_wait")))).isPresent());
            assertEquals(true, remover.rest().object("/config").orElseThrow().get("pause"), remover::lastWords);

            primary.start();
            running.await("the primary has the lock again", () -> holdsLock(primary));
            running.changeConfig(Map.of("pause", false));
            running.awaitWhole();
            assertEquals(primary, running.primary());
            running.assertNothingLost();
        }
    }

    private static boolean isPaused(LocalAgent agent) {
        return agent.rest().object("/patroni").filter(status -> status.containsKey("pause")).isPresent();
    }

    private static boolean holdsLock(LocalAgent agent) {
        return agent.rest().get("/leader").filter(reply -> reply.status() == 200).isPresent();
    }

    private static boolean seesLeading(LocalAgent agent, Instant since) {
        return agent.rest().get("/events").stream().flatMap(reply -> JournalEvent.parseAll(reply.text()).stream())
                .anyMatch(event -> event.name().equals(Rule.LEADING.name()) && event.at().isAfter(since));
    }

    /** The server accepts writes before the bootstrap has put the cluster into the store. */
    private static boolean leads(LocalAgent agent) {
        return agent.rest().get("/primary").filter(reply -> reply.status() == 200).isPresent();
    }
}
