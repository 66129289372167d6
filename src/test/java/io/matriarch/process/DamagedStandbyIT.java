package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.Replication;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The synchronous standby has confirmed commits that lie behind a damaged record. */
@Needs(Program.POSTGRES)
@Tag(Part.CLUSTERS)
class DamagedStandbyIT {

    @Test
    void theOtherReplicaLeadsAndSuppliesTheWalAgain(@TempDir Path dir) throws IOException {
        try (RunningCluster running = RunningCluster.start(ClusterBuilder.in(dir).replication(Replication.SYNC))) {
            running.writeSlowly();
            LocalAgent old = running.primary();
            running.await("a voter", () -> running.cluster().synchronousReplicas(old).size() == 1);
            LocalAgent damaged = running.cluster().agent(running.cluster().synchronousReplicas(old).iterator().next());
            LocalAgent intact = running.cluster().agents().stream()
                    .filter(agent -> !agent.equals(old) && !agent.equals(damaged)).findFirst().orElseThrow();
            ask(damaged, "pg_wal_replay_pause()");
            damageNextSegment(running, old, damaged);

            String sender = ask(old, "pid from pg_stat_replication where application_name = '" + damaged.name() + "'");
            Freeze.processes(List.of(Long.parseLong(sender)));
            String hasAll = "pg_last_wal_receive_lsn() >= '" + ask(old, "pg_current_wal_flush_lsn()") + "'";
            running.await("the other replica has all WAL", () -> ask(intact, hasAll).equals("t"));
            old.killNode();
            ask(damaged, "pg_wal_replay_resume()");

            assertEquals(intact, running.primary());
            running.awaitWrites();
            running.assertNothingLost();
            old.start();
            running.awaitWhole();
            String log = Files.readString(damaged.site().log());
            assertTrue(log.contains("would lose the commits") && log.contains("to fetch it again"), log);
        }
    }

    private static void damageNextSegment(RunningCluster running, LocalAgent primary, LocalAgent standby)
            throws IOException {
        ask(primary, "pg_switch_wal()");
        String[] place = ask(primary, "concat_ws(' ', file_name, file_offset) from pg_walfile_name_offset("
                + "pg_logical_emit_message(true, 'test', repeat('x', 100000)))").split(" ", -1);
        running.awaitRows(5);
        Path file = standby.site().dataDir().resolve("pg_wal").resolve(place[0]);
        try (RandomAccessFile segment = new RandomAccessFile(file.toFile(), "rw")) {
            segment.seek(Long.parseLong(place[1]));
            segment.write(new byte[32]);
        }
    }

    private static String ask(LocalAgent agent, String expression) {
        return agent.sql().ask("select " + expression).orElseThrow().get(0);
    }
}
