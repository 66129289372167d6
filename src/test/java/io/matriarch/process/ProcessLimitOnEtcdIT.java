package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.etcd.RealEtcd;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.Replication;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renewals in an external etcd go through Java's HTTP client, which must need no new thread for them. */
@Needs(Program.ETCD)
@Tag(Part.CLUSTERS)
class ProcessLimitOnEtcdIT {

    /** At the slow pace, these take longer than the leader lock lasts. */
    private static final int ROWS = 300;

    @Test
    void thePrimaryKeepsTheLeaderLock(@TempDir Path dir, @TempDir Path store) throws Exception {
        ClusterBuilder builder = ClusterBuilder.in(dir).replication(Replication.QUORUM);
        try (RealEtcd etcd = RealEtcd.start(store, 1);
                RunningCluster running = RunningCluster.launch(OnEtcd.create(builder, etcd.addresses()), any -> { })) {
            running.writeSlowly();
            LocalAgent primary = running.primary();
            long postmaster = primary.postmaster().orElseThrow();
            String former = ProcessLimitIT.limit(primary, "1");
            try {
                running.awaitRows(ROWS);
            } finally {
                ProcessLimitIT.limit(primary, former);
            }
            assertEquals(primary, running.primary());
            assertEquals(postmaster, primary.postmaster().orElseThrow());
        }
    }
}
