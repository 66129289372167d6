package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.PatientSql;
import io.matriarch.tools.drill.Replication;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The volume of a synchronous standby hangs, with its data, its Raft log and its logs. */
@Needs(Program.POSTGRES)
@Tag(Part.CLUSTERS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StalledStandbyIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private ClusterOnVolumes volumes;
    private RunningCluster running;

    @BeforeAll
    void start(@TempDir Path dir) throws IOException {
        volumes = ClusterOnVolumes.start(dir, Replication.SYNC);
        running = volumes.running();
        running.waitForSlowCommits();
    }

    @AfterAll
    void stop() throws IOException {
        if (volumes != null) {
            volumes.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"on, false, 1", "on, true, 1", "quorum, false, 2"})
    void theOtherReplicaReplacesItWithinTheTimeout(String mode, boolean strict, int standbys) throws IOException {
        running.changeConfig(Map.of("synchronous_mode", mode, "synchronous_mode_strict", strict,
                "primary_stall_timeout", TIMEOUT.toSeconds()));
        LocalAgent primary = running.primary();
        running.await(standbys + " synchronous standbys", () -> standbys(primary).size() == standbys);
        LocalAgent stalled = running.cluster().agent(standbys(primary).iterator().next());
        LocalAgent healthy = running.cluster().agents().stream().filter(agent -> agent != primary && agent != stalled)
                .findFirst().orElseThrow();

        volumes.of(stalled).freeze();
        try {
            long began = System.nanoTime();
            running.await("the replacement", () -> standbys(primary).equals(Set.of(healthy.name())));
            running.awaitWrites();
            Duration took = Duration.ofNanos(System.nanoTime() - began);
            assertTrue(took.compareTo(TIMEOUT) < 0, "the replacement took " + took);
            running.await("commits wait for the healthy replica only", () -> !PatientSql
                    .run(primary.sql(), "SHOW synchronous_standby_names").get(0).contains(stalled.name()));
        } finally {
            volumes.of(stalled).thaw();
        }
        running.awaitWhole();
        assertEquals(primary, running.primary());
        running.assertNothingLost();
    }

    private Set<String> standbys(LocalAgent primary) {
        return running.cluster().synchronousReplicas(primary);
    }
}
