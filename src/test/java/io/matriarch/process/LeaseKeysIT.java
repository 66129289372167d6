package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.InProcess;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operator changes the leader lease of a running cluster. All leases are long enough for a busy machine. */
@Needs(Program.POSTGRES)
@Tag(Part.CLUSTERS)
class LeaseKeysIT {

    private RunningCluster running;
    private LocalAgent primary;

    @Test
    void theLeaseFollowsTheKeysAndThePrimaryStays(@TempDir Path dir) throws InterruptedException {
        ClusterBuilder builder = ClusterBuilder.in(dir).replication(Replication.ASYNC);
        try (RunningCluster started = RunningCluster.start(builder, LeaseKeysIT::moveLeaseToBootstrap)) {
            running = started;
            running.writeSlowly();
            primary = running.primary();
            long postmaster = primary.postmaster().orElseThrow();
            awaitLease(10);

            assertEquals(0, edit("leader_lease=20", "max_leader_lease=20s").code());
            awaitMove(20);
            InProcess.Result refused = edit("max_leader_lease=15");
            assertNotEquals(0, refused.code());
            assertTrue(refused.output().contains("allowed: at least 20s"), refused::output);

            restartAfter(5); // longer than the default lease
            awaitLease(20);

            assertEquals(0, edit("leader_lease=8", "max_leader_lease=8").code());
            awaitMove(8);

            YamlSettings.edit(primary, settings -> settings.add("raft.leader_lease", 600));
            restartAfter(0);
            awaitMove(30);
            running.await("doctor reports the override",
                    () -> command("doctor").output().contains("raft.leader_lease on " + primary.name()));

            assertEquals(primary, running.primary());
            assertEquals(postmaster, primary.postmaster().orElseThrow(), primary::lastWords);
            running.awaitWrites();
            running.assertNothingLost();
        }
    }

    private static void moveLeaseToBootstrap(LocalAgent agent) {
        YamlSettings.edit(agent, settings -> settings.remove("raft.leader_lease").put("bootstrap.dcs.ttl", 30)
                .add("bootstrap.dcs.leader_lease", 10).add("bootstrap.dcs.max_leader_lease", 10));
    }

    private void restartAfter(int seconds) throws InterruptedException {
        primary.kill9();
        TimeUnit.SECONDS.sleep(seconds);
        primary.start();
    }

    private InProcess.Result edit(String setting) {
        return command("edit-config", "--force", "-s", setting);
    }

    private InProcess.Result edit(String one, String other) {
        return command("edit-config", "--force", "-s", one, "-s", other);
    }

    private InProcess.Result command(String... words) {
        return InProcess.attempt(primary.site().configFile(), words);
    }

    private void awaitLease(double seconds) {
        running.await("a lease of " + seconds + " s", () -> primary.rest().object("/primary")
                .filter(status -> status.get("matriarch") instanceof Map<?, ?> own
                        && own.get("leader_lease") instanceof Number lease && lease.doubleValue() == seconds)
                .isPresent());
    }

    /** The status shows a new lease before the store has it. */
    private void awaitMove(double seconds) {
        awaitLease(seconds);
        running.await("the lock has moved", () -> log().contains("the leader lock lasts " + seconds + " s"));
    }

    private String log() {
        try {
            return Files.readString(primary.site().log());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
