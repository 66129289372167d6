package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.contract.FreeAddresses;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.Replication;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
    private static final String LOGIN = "  username: root\n  password: " + PASSWORD + "\n";

    private LocalCluster cluster;
    private LocalAgent patroni;
    private Process patroniProcess;
    private Path config;
    private final List<HostPort> doors = new ArrayList<>();

    @BeforeAll
    void start(@TempDir Path dir, @TempDir Path own) throws Exception {
        LocalCluster.Plan plan = OnEtcd.plan(dir, 3, Replication.ASYNC);
        doors.add(FreeAddresses.address());
        doors.add(FreeAddresses.address());
        // The third one is written for an etcd; it is Patroni's.
        cluster = OnEtcd.create(plan, doors);
        patroni = cluster.agent(2);
        List<Integer> raft = List.of(FreeAddresses.address().port(), FreeAddresses.address().port());
        for (int i = 0; i < 2; i++) {
            Path file = cluster.agent(i).site().configFile();
            String text = Files.readString(file);
            Files.writeString(file, text.replaceFirst("etcd3:\n  hosts: .*\n", """
                    raft:
                      data_dir: %s
                      self_addr: 127.0.0.1:%d
                      partner_addrs: [127.0.0.1:%d]
                    etcd_adapter:
                      listen: %s
                      root_password: %s
                    """.formatted(cluster.agent(i).site().dir().resolve("raft"), raft.get(i), raft.get(1 - i), doors.get(i), PASSWORD)));
        }
        Path theirs = patroni.site().configFile();
        Files.writeString(theirs, Files.readString(theirs).replaceFirst("etcd3:\n", "etcd3:\n" + LOGIN));
        config = own.resolve("patronictl.yml");
        Files.writeString(config, "scope: demo\netcd3:\n" + LOGIN + "  hosts: " + doors.get(0) + "," + doors.get(1) + "\n"
                + Files.readString(cluster.agent(0).site().configFile()).lines().dropWhile(l -> !l.equals("restapi:"))
                .limit(6).reduce("", (a, b) -> a + b + "\n"));
        cluster.agent(0).start();
        cluster.agent(1).start();
        cluster.awaitStreaming(1, PATIENCE);
        patroniProcess = PatroniPrograms.agent(patroni, plan.account().prefix());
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
