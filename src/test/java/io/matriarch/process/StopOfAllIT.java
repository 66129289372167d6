package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Part;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalNetwork;
import io.matriarch.tools.drill.PatientSql;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All agents are stopped at once while the primary needs a long checkpoint. */
@Tag(Part.TIMING)
class StopOfAllIT {

    /** Longer than the lease, and than an agent waits for a loop that has nothing to stop. */
    private static final long CHECKPOINT_MILLIS = 17_000;
    private static final long EXIT_MILLIS = 60_000;

    @Test
    void thePrimaryStopsCleanlyAndKeepsItsUnloggedTables(@TempDir Path dir) {
        try (RunningCluster running = RunningCluster.withProductionLease(dir, LocalNetwork.loopback())) {
            LocalAgent primary = running.primary();
            List<LocalAgent> replicas = running.cluster().agents().stream().filter(agent -> !agent.equals(primary)).toList();
            PatientSql.run(primary.sql(), "CREATE UNLOGGED TABLE kept AS SELECT 1");
            List<Long> checkpointer = List.of(Long.valueOf(
                    PatientSql.run(primary.sql(), "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'").get(0)));
            Freeze.processes(checkpointer);
            try {
                primary.terminate();
                running.await("the primary is stopping", () -> replicas.get(0).rest().get("/cluster")
                        .filter(reply -> reply.text().contains("\"stopping\"")).isPresent());
                replicas.forEach(LocalAgent::terminate);
                assertFalse(primary.awaitExit(CHECKPOINT_MILLIS), primary::lastWords);
                replicas.forEach(replica -> assertTrue(replica.isAlive(), replica::lastWords));
                replicas.forEach(replica -> assertTrue(replica.lastWords().contains("to finish its checkpoint"), replica::lastWords));
            } finally {
                Freeze.thaw(checkpointer);
            }
            running.cluster().agents().forEach(agent -> assertTrue(agent.awaitExit(EXIT_MILLIS), agent::lastWords));

            running.cluster().agents().forEach(LocalAgent::start);
            running.awaitWhole();
            assertEquals(primary, running.primary());
            assertEquals(List.of("1"), PatientSql.run(primary.sql(), "SELECT count(*) FROM kept"));
            running.assertNothingLost();
        }
    }
}
