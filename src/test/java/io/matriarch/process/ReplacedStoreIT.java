package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.etcd.RealEtcd;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.InProcess;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.Replication;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store is lost and replaced by an empty one, while the primary leads in failsafe mode. */
@Tag(Part.CLUSTERS)
class ReplacedStoreIT {

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @TempDir
    Path dir;
    @TempDir
    Path stores;
    private LocalCluster cluster;
    private LocalAgent primary;
    private LocalAgent replica;
    private long postmaster;

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Needs({Program.ETCD, Program.ETCDCTL})
    void anEmptyEtcdIsReportedAndAcceptedAfterAReset() throws Exception {
        try (RealEtcd etcd = RealEtcd.start(stores, 1)) {
            cluster = OnEtcd.create(ClusterBuilder.in(dir).size(2).replication(Replication.ASYNC), etcd.addresses());
            startInFailsafeMode();
            etcd.replace("next", Optional.empty());
            awaitLog(primary, "remove " + pin(primary));
            await("the doctor names it", () -> command("doctor").contains("answers as etcd cluster"));
            etcd.kill(0);
            String withoutStore = command("doctor");
            assertTrue(withoutStore.contains("answers as etcd cluster"), withoutStore);
            etcd.restart(0);
            awaitLog(primary, "because failsafe mode is enabled");
            Files.delete(pin(replica));
            awaitLog(replica, "is used from now on");
            awaitSameLeader();
        }
    }

    /** A replica that arrived alone in the empty etcd would lead, however far it lags. */
    @Test
    @Needs({Program.ETCD, Program.ETCDCTL})
    void aResetOnOneNodeAdmitsTheOthers() throws Exception {
        try (RealEtcd etcd = RealEtcd.start(stores, 1)) {
            cluster = OnEtcd.create(ClusterBuilder.in(dir).size(2).replication(Replication.ASYNC), etcd.addresses());
            cluster.startAll();
            primary = cluster.awaitStreaming(1, PATIENCE);
            replica = cluster.agent(1 - cluster.agents().indexOf(primary));
            etcd.replace("next", Optional.empty());
            awaitLog(replica, "remove " + pin(replica));
            await("the primary has stepped down", () -> !primary.sql().isWritable());
            Files.delete(pin(replica));
            awaitLog(primary, "is used from now on");
            cluster.awaitStreaming(1, PATIENCE);
        }
    }

    private void startInFailsafeMode() throws Exception {
        cluster.startAll();
        primary = cluster.awaitStreaming(1, PATIENCE);
        replica = cluster.agent(1 - cluster.agents().indexOf(primary));
        postmaster = primary.postmaster().orElseThrow();
        assertEquals(200, primary.rest().patchConfig(Map.of("failsafe_mode", true)).orElseThrow().status());
        for (LocalAgent agent : cluster.agents()) {
            await("both are listed", () -> agent.rest().object("/failsafe").orElse(Map.of()).size() == 2);
        }
    }

    private void awaitSameLeader() throws Exception {
        await("the new store has a leader", () -> command("list").contains("Leader"));
        assertEquals(primary, cluster.awaitStreaming(1, PATIENCE));
        assertEquals(postmaster, primary.postmaster().orElseThrow(), "PostgreSQL ran all the time");
    }

    private static Path pin(LocalAgent agent) {
        return Path.of(agent.site().dataDir() + ".etcd");
    }

    private String command(String name) {
        StringWriter out = new StringWriter();
        InProcess.likeAProcess("", out, new StringWriter(), "-c", primary.site().configFile().toString(), name);
        return out.toString();
    }

    private void awaitLog(LocalAgent agent, String text) throws Exception {
        await(text, () -> Files.readString(agent.site().log()).contains(text));
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.call()) {
            assertFalse(replica.sql().isWritable(), "the replica was promoted");
            assertTrue(System.nanoTime() - deadline < 0, () -> cluster.failure("waited in vain: " + what).getMessage());
            Thread.sleep(250);
        }
    }
}
