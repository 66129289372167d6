package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Part;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.RestDoor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Timeline grants between real agents, in quorum mode and under a writer. */
@Tag(Part.CLUSTERS)
class TimelineGrantsIT {

    private static final String LAST_RELEASE_WITHOUT_GRANTS = "763e0d02";

    @Test
    void aReplicaPromotedByHandLosesTheElection(@TempDir Path dir) throws Exception {
        try (RunningCluster running = RunningCluster.start(ClusterBuilder.in(dir))) {
            skipANumber(running);
        }
    }

    @Test
    @Tag(Part.RELEASE)
    @Timeout(value = 20, unit = TimeUnit.MINUTES) // includes the build of the release
    void olderAgentsRunAfterTheSkippedNumber(@TempDir Path dir) throws Exception {
        ReleasedProgram programs = ReleasedProgram.find(
                System.getProperty("matriarch.released", LAST_RELEASE_WITHOUT_GRANTS), dir);
        try (RunningCluster running = RunningCluster.start(ClusterBuilder.in(dir).launch(programs.launch()),
                agent -> ReleasedProgram.use(agent.site(), programs.current()))) {
            skipANumber(running);
            for (LocalAgent agent : running.cluster().agents()) {
                downgrade(running, agent, programs);
            }
            switchOver(running);
            assertTrue(SkippedTimeline.of(running.primary()) > 3);
        }
    }

    private static void skipANumber(RunningCluster running) throws Exception {
        running.writeSlowly();
        promoteByHandAndLoseThePrimary(running);
        assertEquals(3, SkippedTimeline.of(running.primary()), "the number of the promotion by hand is skipped");
    }

    /** The archive may keep the files of the discarded timeline, and refuse others of the same names. */
    @Test
    void theNumberOfADiscardedPromotionIsSkipped(@TempDir Path dir) throws Exception {
        try (RunningCluster running = RunningCluster.start(ClusterBuilder.in(dir))) {
            running.writeSlowly();
            LocalAgent byHand = running.replica();
            Freeze.processes(List.of(byHand.pid()));
            assertEquals(Optional.of(List.of("t")), byHand.sql().ask("SELECT pg_promote(false)"));
            running.await("it is promoted", () -> byHand.sql().isWritable());
            Freeze.thaw(List.of(byHand.pid()));
            running.await("it is a standby again", () -> byHand.sql().ask("SELECT pg_is_in_recovery()")
                    .equals(Optional.of(List.of("t"))));
            running.awaitWhole();
            running.awaitWrites();

            switchOver(running);
            assertEquals(3, SkippedTimeline.of(running.primary()));
        }
    }

    private static void promoteByHandAndLoseThePrimary(RunningCluster running) {
        LocalAgent primary = running.primary();
        LocalAgent byHand = running.replica();
        Freeze.processes(List.of(byHand.pid()));
        assertEquals(Optional.of(List.of("t")), byHand.sql().ask("SELECT pg_promote(false)"));
        running.await("it is promoted", () -> byHand.sql().isWritable());
        running.awaitRows(5);
        primary.killNode();
        Freeze.thaw(List.of(byHand.pid()));

        running.await("the third member leads", () -> running.cluster().primary()
                .filter(agent -> agent != byHand && agent != primary).isPresent());
        primary.start();
        running.awaitWhole();
        running.awaitWrites();
        running.assertNothingLost();
    }

    private static void downgrade(RunningCluster running, LocalAgent agent, ReleasedProgram programs)
            throws IOException {
        agent.terminate();
        assertTrue(agent.awaitExit(TimeUnit.SECONDS.toMillis(TriedAgent.STOP_SECONDS)), agent::lastWords);
        ReleasedProgram.use(agent.site(), programs.released());
        agent.start();
        running.awaitWhole();
        running.awaitWrites();
    }

    private static void switchOver(RunningCluster running) {
        LocalAgent from = running.primary();
        LocalAgent to = running.replica();
        RestDoor.Reply reply = from.rest().post("/switchover", Map.of("leader", from.name(), "candidate", to.name()))
                .orElseThrow();
        assertEquals(200, reply.status(), reply::text);
        running.awaitWhole();
        running.awaitWrites();
        running.assertNothingLost();
    }
}
