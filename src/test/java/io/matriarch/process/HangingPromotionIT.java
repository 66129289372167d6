package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.harness.LoopVolume;
import io.matriarch.harness.Needs;
import io.matriarch.harness.OnDisk;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.Replication;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The primary's node fails and returns, and the volume of its synchronous standby hangs during the promotion. */
@Needs(Program.POSTGRES)
@Tag(Part.CLUSTERS)
@OnDisk
class HangingPromotionIT {

    @Test
    void theCrashedFormerPrimaryTakesOver(@TempDir Path dir) throws IOException {
        try (ClusterOnVolumes volumes = ClusterOnVolumes.start(dir, Replication.SYNC)) {
            RunningCluster running = volumes.running();
            Path frozen = dir.resolve("frozen");
            running.changeConfig(Map.of("primary_stall_timeout", 10, "postgresql",
                    Map.of("pre_promote", "sh -c 'until test -e " + frozen + "; do sleep 0.1; done'")));
            LocalAgent old = running.primary();
            String standby = running.cluster().synchronousReplicas(old).iterator().next();
            LocalAgent successor = running.cluster().agent(standby);
            running.awaitRows(50);

            old.killNode();
            running.await("the successor has the lock", () -> answers(successor, "/leader"));
            old.start();
            running.await("the former primary runs as a standby", () -> answers(old, "/health"));
            LoopVolume volume = volumes.of(successor);
            volume.freeze();
            try {
                Files.createFile(frozen);
                running.await("the former primary leads", () -> answers(old, "/primary"));
                running.awaitWrites();
            } finally {
                volume.thaw();
            }
            running.awaitWhole();
            assertEquals(old, running.primary());
            running.assertNothingLost();
        }
    }

    private static boolean answers(LocalAgent agent, String path) {
        return agent.rest().get(path).filter(reply -> reply.status() == 200).isPresent();
    }
}
