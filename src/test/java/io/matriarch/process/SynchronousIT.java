package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.matriarch.harness.Part;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalNetwork;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole clusters whose commits are synchronous: whatever happens to one node, no acknowledged row is lost. */
@Tag(Part.TIMING)
class SynchronousIT {

    @TempDir
    Path dir;

    /** The one synchronous standby takes over, the lost node comes back; then commits wait for two of them. */
    @Test
    void oneStandbyThenTwo() {
        try (RunningCluster running = RunningCluster.withProductionLease(dir, LocalNetwork.loopback(), Replication.SYNC)) {
            loseTheStandbyWhoseNameAStrangerHas(running);
            failOverByKill(running);
            running.changeConfig(Map.of("synchronous_node_count", 2));
            running.await("both replicas are synchronous", () -> running.primary().sql()
                    .ask("SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'")
                    .filter(List.of("2")::equals).isPresent());
            running.await("both may be promoted", () -> synchronous(running) == 2);
            failOverByKill(running);
        }
    }

    /** Commits go on, and the standby that lacks them may not be promoted although somebody confirms them under its name. */
    private void loseTheStandbyWhoseNameAStrangerHas(RunningCluster running) {
        LocalAgent primary = running.primary();
        LocalAgent standby = running.cluster().agents().stream().filter(SynchronousIT::isSynchronous).findFirst().orElseThrow();
        try (ForeignStandby stranger = ForeignStandby.start(primary, standby.name(),
                ClusterBuilder.in(dir).binDir(), dir)) {
            running.await("a stranger streams under the name of " + standby.name(), () -> primary.sql().ask("SELECT count(*)"
                    + " FROM pg_stat_replication WHERE application_name = '" + standby.name() + "' AND state = 'streaming' AND pid NOT IN"
                    + " (SELECT active_pid FROM pg_replication_slots WHERE active) AND backend_start < now() - interval '3 s'")
                    .filter(List.of("1")::equals).isPresent());
            running.await("a standby may be promoted", () -> synchronous(running) == 1);
            standby.killNode();
            running.awaitWrites();
            running.await("a standby is named again", () -> primary.rest().get("/cluster").filter(r -> r.text().contains("sync_standby")).isPresent());
            running.awaitWrites();
            primary.killNode();
        }
        standby.start();
        running.await("another member is primary", () -> running.cluster().primary().filter(p -> p != primary).isPresent());
        running.assertNothingLost();
        primary.start();
        running.awaitWhole();
        running.assertNothingLost();
    }

    private static boolean isSynchronous(LocalAgent agent) {
        return agent.rest().get("/sync").filter(r -> r.status() == 200).isPresent();
    }

    private static long synchronous(RunningCluster running) {
        return running.cluster().agents().stream().filter(SynchronousIT::isSynchronous).count();
    }

    @Test
    void anyOfTheReplicas() throws IOException {
        try (RunningCluster running = RunningCluster.withProductionLease(dir, LocalNetwork.loopback(), Replication.QUORUM)) {
            for (LocalAgent agent : running.cluster().agents()) {
                letNobodyWrite(running, agent);
            }
            failOverByKill(running);
            loseAReplica(running);
            failOverByKill(running);
        }
    }

    private static void failOverByKill(RunningCluster running) {
        LocalAgent lost = running.primary();
        lost.killNode();
        running.await("another member is primary", () -> running.cluster().primary().filter(p -> p != lost).isPresent());
        running.awaitWrites();
        running.assertNothingLost();
        lost.start();
        running.awaitWhole();
        assertNotEquals(lost, running.primary());
        running.assertNothingLost();
    }

    /** An allowlist without the members: they vote all the same. */
    private static void letNobodyWrite(RunningCluster running, LocalAgent agent) throws IOException {
        YamlSettings.edit(agent, settings -> settings.add("restapi.allowlist", List.of("203.0.113.1")));
        running.await("the API of " + agent.name() + " is closed", () -> agent.rest().post("/reload", Map.of()).filter(r -> r.status() == 403).isPresent());
    }

    private static void loseAReplica(RunningCluster running) {
        LocalAgent primary = running.primary();
        LocalAgent replica = running.replica();
        replica.killNode();
        running.awaitWrites();
        assertEquals(primary, running.primary());
        replica.start();
        running.awaitWhole();
    }
}
