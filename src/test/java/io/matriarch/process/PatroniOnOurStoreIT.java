package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.contract.FreeAddresses;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.YamlSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Patroni's agent with the embedded store of two agents of ours as its etcd, switched over to and from by Patroni's command line. */
@Needs({Program.PATRONI, Program.PATRONICTL})
@Tag(Part.CLUSTERS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PatroniOnOurStoreIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String PASSWORD = "the-store-is-mine";

    private LocalCluster cluster;
    private LocalAgent patroni;
    private Process patroniProcess;
    private Path config;
    private final List<HostPort> doors = new ArrayList<>();

    @BeforeAll
    void start(@TempDir Path dir, @TempDir Path own) throws Exception {
        ClusterBuilder builder = ClusterBuilder.in(dir).replication(Replication.ASYNC);
        doors.add(FreeAddresses.address());
        doors.add(FreeAddresses.address());
        // The third one is written for an etcd; it is Patroni's.
        cluster = OnEtcd.create(builder, doors);
        patroni = cluster.agent(2);
        List<Integer> raft = List.of(FreeAddresses.address().port(), FreeAddresses.address().port());
        for (int i = 0; i < 2; i++) {
            Map<String, Object> peer = Map.of("data_dir", cluster.agent(i).site().dir().resolve("raft"),
                    "self_addr", "127.0.0.1:" + raft.get(i), "partner_addrs", List.of("127.0.0.1:" + raft.get(1 - i)));
            Map<String, Object> adapter = Map.of("listen", doors.get(i), "root_password", PASSWORD);
            YamlSettings.edit(cluster.agent(i),
                    settings -> settings.remove("etcd3").add("raft", peer).add("etcd_adapter", adapter));
        }
        YamlSettings.edit(patroni, settings -> settings.add("etcd3.username", "root").add("etcd3.password", PASSWORD));
        config = own.resolve("patronictl.yml");
        YamlSettings.parse("scope: demo").add("etcd3", YamlSettings.of(patroni).section("etcd3"))
                .add("restapi", YamlSettings.of(cluster.agent(0)).section("restapi")).write(config);
        cluster.agent(0).start();
        cluster.agent(1).start();
        cluster.awaitStreaming(1, PATIENCE);
        patroniProcess = PatroniPrograms.agent(patroni, builder.account().prefix());
        cluster.awaitStreaming(2, PATIENCE);
    }

    @AfterAll
    void stop() {
        if (patroniProcess != null) {
            patroniProcess.destroy();
            patroni.killNode();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    private String ctl(String... words) throws Exception {
        return PatroniPrograms.ctl(config, words);
    }

    private void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadline < 0, () -> cluster.failure("waited in vain: " + what).getMessage());
            Poll.pause();
        }
    }

    private LocalAgent primary() {
        return cluster.awaitStreaming(2, PATIENCE);
    }

    @Test
    void patroniLeadsOnOurStoreAndIsReplaced() throws Exception {
        LocalAgent first = primary();
        String list = ctl("list");
        cluster.agents().forEach(a -> assertTrue(list.contains("| " + a.name() + " ") && list.contains(":" + a.site().postgresPort()), list));
        String there = ctl("switchover", "demo", "--leader", first.name(), "--candidate", patroni.name(), "--force");
        assertTrue(there.contains("Successfully switched over to \"" + patroni.name() + "\""), there);
        await("Patroni's server takes writes", () -> patroni.sql().isWritable());
        assertEquals(patroni, primary());
        String back = ctl("failover", "demo", "--candidate", first.name(), "--force");
        assertTrue(back.contains("Successfully failed over to \"" + first.name() + "\""), back);
        await("our server takes writes", () -> first.sql().isWritable());
        assertEquals(first, primary());
        await("the history tells of it", () -> first.rest().get("/history").filter(r -> r.text().contains("[2, ")).isPresent());
        // patronictl's warnings precede the table
        List<String> leaders = ctl("history", "demo", "-f", "tsv").lines().dropWhile(line -> !line.endsWith("\tNew Leader")).skip(1)
                .map(line -> line.substring(line.lastIndexOf('\t') + 1)).toList();
        assertEquals(List.of(patroni.name(), first.name()), leaders, () -> cluster.failure("other changes of the timeline").getMessage());
    }
}
