package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Part;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalNetwork;
import io.matriarch.tools.drill.RestDoor;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.YamlSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both replicas have a PostgreSQL that cannot be used: the primary keeps its majority, and everybody is told what to do. */
@Tag(Part.TIMING)
class VoteKeptIT {

    private static final String BIN_DIR = "postgresql.bin_dir";

    @Test
    void twoReplicasThatCannotUseTheirPostgresLeaveThePrimaryAlone(@TempDir Path dir) throws Exception {
        try (RunningCluster running = RunningCluster.withProductionLease(dir, LocalNetwork.loopback())) {
            LocalAgent primary = running.primary();
            LocalAgent withoutPrograms = running.replica();
            LocalAgent ofAnotherCluster = running.cluster().agents().stream().filter(a -> a != primary && a != withoutPrograms).findFirst().orElseThrow();
            String binDir = YamlSettings.of(withoutPrograms).get(BIN_DIR);
            YamlSettings.edit(withoutPrograms, settings -> settings.change(BIN_DIR, "/nowhere"));
            long postmaster = withoutPrograms.postmaster().orElseThrow();
            withoutPrograms.kill9();
            withoutPrograms.start();
            running.await("a server that runs is looked after without its programs", () -> withoutPrograms.rest().get("/replica")
                    .filter(reply -> reply.status() == 200).isPresent());
            assertEquals(postmaster, withoutPrograms.postmaster().orElseThrow());

            stop(withoutPrograms);
            stop(ofAnotherCluster);
            Files.move(ofAnotherCluster.site().dataDir(), ofAnotherCluster.site().dir().resolve("former"));
            OtherCluster.in(ofAnotherCluster.site(), ServerAccount.choose());
            withoutPrograms.start();
            ofAnotherCluster.start();

            String programs = "PostgreSQL server programs not found; matriarch explain has the details";
            String foreign = "system ID mismatch, node " + ofAnotherCluster.name() + " belongs to a different cluster: ";
            awaitTold(running, withoutPrograms, programs);
            awaitTold(running, ofAnotherCluster, foreign);
            running.awaitWrites();
            assertEquals(primary, running.primary());
            String list = Matriarch.run("-c", primary.site().configFile().toString(), "list");
            assertTrue(list.contains("\n " + withoutPrograms.name() + ": " + programs), list);
            assertTrue(list.contains("\n " + ofAnotherCluster.name() + ": " + foreign), list);

            YamlSettings.edit(withoutPrograms, settings -> settings.change(BIN_DIR, binDir));
            assertEquals(202, withoutPrograms.rest().post("/reload", Map.of()).orElseThrow().status());
            RestDoor.Reply anew = ofAnotherCluster.rest().post("/reinitialize", Map.of()).orElseThrow();
            assertEquals(200, anew.status(), anew.text());
            running.awaitWhole();
            assertEquals(primary, running.primary());
            running.assertNothingLost();
        }
    }

    private static void stop(LocalAgent agent) {
        agent.terminate();
        assertTrue(agent.awaitExit(TimeUnit.SECONDS.toMillis(TriedAgent.STOP_SECONDS)), agent.lastWords());
    }

    private static void awaitTold(RunningCluster running, LocalAgent agent, String problem) {
        running.await(agent.name() + " says what is wrong", () -> agent.rest().get("/patroni").map(RestDoor.Reply::text)
                .filter(text -> text.contains(problem)).isPresent());
        running.await("the others know", () -> running.primary().rest().get("/cluster").map(RestDoor.Reply::text)
                .filter(text -> text.contains(problem)).isPresent());
    }
}
