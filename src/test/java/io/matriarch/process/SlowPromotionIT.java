package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.LongLease;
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
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A promotion takes longer than the lease, on a member that needs a longer lease because its agent has stalled. */
@Needs(Program.POSTGRES)
@Tag(Part.CLUSTERS)
class SlowPromotionIT {

    /** Shorter than the {@link LongLease}, which is the longest that a stall can cause. */
    private static final long LEASE = 6;
    private static final long LONGER_THAN_THE_LEASE = LEASE + 1;

    @Test
    void theGuardSparesAPromotionWhoseLockIsRenewed(@TempDir Path dir) throws IOException, InterruptedException {
        ClusterBuilder builder = ClusterBuilder.in(dir).replication(Replication.ASYNC);
        try (RunningCluster running = RunningCluster.start(builder, SlowPromotionIT::allowLongerLease)) {
            running.writeSlowly();
            running.changeConfig(Map.of("postgresql", Map.of("pre_promote", "sleep " + LONGER_THAN_THE_LEASE)));
            LocalAgent old = running.primary();
            LocalAgent candidate = running.replica();
            Freeze.processes(List.of(candidate.pid()));
            try {
                TimeUnit.SECONDS.sleep(LONGER_THAN_THE_LEASE);
            } finally {
                Freeze.thaw(List.of(candidate.pid()));
            }
            running.awaitWhole();
            long postmaster = candidate.postmaster().orElseThrow();

            old.rest().post("/switchover", Map.of("leader", old.name(), "candidate", candidate.name()));
            assertEquals(candidate, running.primary());
            assertEquals(postmaster, candidate.postmaster().orElseThrow(), candidate::lastWords);
            assertTrue(Files.readString(candidate.site().log()).contains("the leader lock lasts"));
            running.awaitWrites();
            running.assertNothingLost();
        }
    }

    private static void allowLongerLease(LocalAgent agent) {
        YamlSettings.edit(agent, settings -> settings.change("raft.leader_lease", LEASE)
                .add("raft.max_leader_lease", LongLease.LENGTH.toSeconds()));
    }
}
