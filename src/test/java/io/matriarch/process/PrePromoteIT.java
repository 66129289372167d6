package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The primary is lost, and {@code pre_promote} fails or hangs on the standby with the most WAL. */
@Needs(Program.POSTGRES)
@Tag(Part.CLUSTERS)
class PrePromoteIT {

    @TempDir
    private Path dir;
    private LocalAgent ahead;
    private LocalAgent behind;

    @Test
    void theOtherStandbyCatchesUpAndLeadsIfItFails() throws IOException {
        try (RunningCluster running = start(Replication.QUORUM)) {
            losePrimary(running, Replication.QUORUM, "exit 1");

            assertEquals(behind, running.primary());
            running.awaitWrites();
            running.assertNothingLost();
            assertTrue(Files.readString(ahead.site().log()).contains("the pre-promote script failed"));
            running.await("the member may lead again", () -> ahead.rest().get("/patroni")
                    .filter(reply -> reply.text().contains("\"state\"") && !reply.text().contains("nofailover"))
                    .isPresent());
        }
    }

    @ParameterizedTest
    @CsvSource({"QUORUM, false", "SYNC, false", "SYNC, true"})
    void theOtherStandbyLeadsIfItFailsAfterARestartOfTheNode(Replication mode, boolean strict) throws IOException {
        try (RunningCluster running = start(mode)) {
            running.changeConfig(Map.of("synchronous_mode_strict", strict));
            losePrimary(running, mode, "exec sleep 60");
            running.await("the script runs", () -> Files.exists(ahead.site().dir().resolve("called")));

            ahead.killNode();
            Files.writeString(script(ahead), "exit 1");
            ahead.start();

            assertEquals(behind, running.primary());
            running.awaitWrites();
            running.assertNothingLost();
        }
    }

    @Test
    void aManualFailoverEndsAPromotionThatHangs() throws IOException {
        try (RunningCluster running = start(Replication.QUORUM)) {
            losePrimary(running, Replication.QUORUM, "exec sleep 600");
            running.await("the script runs", () -> Files.exists(ahead.site().dir().resolve("called")));

            behind.rest().post("/failover", Map.of("candidate", behind.name()));

            assertEquals(behind, running.primary());
            running.awaitWrites();
        }
    }

    private RunningCluster start(Replication mode) throws IOException {
        return RunningCluster.start(ClusterBuilder.in(dir).replication(mode), PrePromoteIT::configureScript);
    }

    private static void configureScript(LocalAgent agent) throws IOException {
        Files.writeString(script(agent), "exit 0");
        YamlSettings.edit(agent, settings -> settings.add("postgresql.pre_promote", "sh " + script(agent)));
    }

    private static Path script(LocalAgent agent) {
        return agent.site().dir().resolve("pre-promote");
    }

    private void losePrimary(RunningCluster running, Replication mode, String command) throws IOException {
        running.writeSlowly();
        LocalAgent old = running.primary();
        int voters = mode == Replication.QUORUM ? 2 : 1;
        running.await("the voters", () -> running.cluster().synchronousReplicas(old).size() == voters);
        ahead = running.cluster().agent(running.cluster().synchronousReplicas(old).iterator().next());
        behind = running.cluster().agents().stream().filter(agent -> !agent.equals(old) && !agent.equals(ahead))
                .findFirst().orElseThrow();
        Files.writeString(script(ahead), "touch " + ahead.site().dir().resolve("called") + "; " + command);
        String sender = old.sql().ask("select pid from pg_stat_replication where application_name = '"
                + behind.name() + "'").orElseThrow().get(0);
        Freeze.processes(List.of(Long.parseLong(sender)));
        running.awaitRows(5);
        old.killNode();
    }
}
