package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.harness.ClusterSettings;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tls.TestCertificates;
import io.matriarch.tools.drill.AgentLaunch;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.NamespaceNetwork;
import io.matriarch.tools.drill.PatientSql;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Three agents in network namespaces of their own, with a fourth place that is free. */
@Needs({Program.IP, Program.NFT, Program.CURL})
@Tag(Part.TIMING)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PartitionIT {

    private static final int FREE_PLACE = 3;

    private Path dir;
    private NamespaceNetwork network;
    private RunningCluster running;
    private int copies;

    @BeforeAll
    void start(@TempDir Path temp) throws IOException {
        assumeTrue(ServerAccount.isRoot(), "network namespaces need root");
        dir = temp.toRealPath();
        network = NamespaceNetwork.create(FREE_PLACE + 1);
        running = RunningCluster.withProductionLease(dir, network);
    }

    @AfterAll
    void stop() {
        if (running != null) {
            running.close();
        }
        if (network != null) {
            network.close();
        }
    }

    /** Packets are dropped, not refused. */
    @Test
    void aPrimaryThatIsCutOffIsReplacedStopsItselfAndFollowsAfterwards() {
        LocalAgent cut = running.primary();
        long postmaster = cut.postmaster().orElseThrow();
        running.cluster().cut(cut);
        running.await("another member is primary",
                () -> running.cluster().primary().filter(p -> p != cut).isPresent());
        running.awaitWrites();
        running.await("the server that was cut off is stopped or no primary any more",
                () -> cut.postmaster().orElse(-1) != postmaster);
        running.assertNothingLost();
        running.cluster().heal(cut);
        running.awaitWhole();
        assertNotEquals(cut, running.primary());
        running.assertNothingLost();

        LocalAgent replica = running.replica();
        LocalAgent primary = running.primary();
        running.cluster().cut(replica);
        running.awaitWrites();
        assertEquals(primary, running.primary(), "the loss of a replica changes nothing");
        running.cluster().heal(replica);
        running.awaitWhole();
    }

    /** Nobody can be elected, and so the same PostgreSQL goes on when the network is back before the guard's deadline of 10 s. */
    @Test
    void everybodyIsolatedForAWhile() throws Exception {
        running.awaitWhole();
        LocalAgent primary = running.primary();
        long postmaster = primary.postmaster().orElseThrow();
        running.cluster().agents().forEach(running.cluster()::cut);
        Thread.sleep(4_000); // longer than the lease
        List<String> probe = new ArrayList<>(network.prefix(running.cluster().agents().indexOf(primary)));
        probe.addAll(List.of("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", primary.site().restUrl() + "/primary"));
        assertEquals("503", TestCertificates.run(probe.toArray(String[]::new)), "nobody is led here meanwhile");
        running.cluster().agents().forEach(running.cluster()::heal);
        running.awaitWrites();
        assertEquals(primary, running.primary());
        assertEquals(postmaster, primary.postmaster().orElseThrow(), "the lapse costs no restart");
        running.awaitWhole();
        running.assertNothingLost();
    }

    /** Files that a copy has from its original, and what its owner changed in the configuration. */
    private record Copied(List<String> files, Consumer<YamlSettings> edited) {

        Copied(Consumer<YamlSettings> edited) {
            this(List.of(), edited);
        }
    }

    /** An agent at the free place with the configuration of a member. */
    private TriedAgent copy(LocalAgent original, Copied copied) throws Exception {
        AgentLaunch launch = AgentLaunch.find(ServerAccount.choose(), dir, text -> { });
        TriedAgent copy = TriedAgent.in(dir, "copy" + copies++, launch);
        copy.use(ClusterSettings.changeHost(copy.copyOf(original), "0.0.0.0", "restapi.listen", "postgresql.listen"))
                .edit(copied.edited);
        for (String file : copied.files) {
            assertEquals(0, new ProcessBuilder("cp", "-a", original.site().dir().resolve(file).toString(), copy.site().dir().toString())
                    .inheritIO().start().waitFor());
        }
        List<String> command = new ArrayList<>(network.prefix(FREE_PLACE));
        command.addAll(ServerAccount.choose().prefix());
        command.addAll(launch.command());
        return copy.start(command, Map.of(), false);
    }

    private static void withoutPeer(YamlSettings settings) {
        List<String> peers = new ArrayList<>(List.of(settings.get("raft.self_addr")));
        peers.addAll(settings.items("raft.partner_addrs"));
        settings.remove("raft.self_addr").change("raft.partner_addrs", peers);
    }

    private static void listeningEverywhere(YamlSettings settings) {
        settings.add("raft.bind_addr", settings.get("raft.self_addr"));
        ClusterSettings.changeHost(settings, "0.0.0.0", "raft.bind_addr");
    }

    private Consumer<YamlSettings> withAddressesOfItsOwn() {
        return settings -> ClusterSettings.changeHost(settings, network.host(FREE_PLACE), "raft.self_addr",
                "restapi.listen", "restapi.connect_address", "postgresql.listen", "postgresql.connect_address");
    }

    private static Consumer<YamlSettings> named(String name, Consumer<YamlSettings> more) {
        return more.andThen(settings -> settings.change("name", name));
    }

    private static List<String> senders(LocalAgent primary) {
        return PatientSql.run(primary.sql(), "select pid from pg_stat_replication order by 1");
    }

    @Test
    void aCopiedNodeIsRefusedBeforeItsPeerOpensAndDisturbsNobody() throws Exception {
        LocalAgent original = running.primary();
        List<String> before = senders(original);
        String namesake = "Can't start; there is already a node named '" + original.name() + "' running at " + original.site().restUrl();
        String address = "is the address of another agent: node '" + original.name() + "' of the cluster 'demo'";
        Map<Copied, String> copiedNodes = new LinkedHashMap<>();
        copiedNodes.put(new Copied(PartitionIT::withoutPeer), namesake);
        copiedNodes.put(new Copied(PartitionIT::listeningEverywhere), namesake);
        copiedNodes.put(new Copied(withAddressesOfItsOwn()), namesake);
        copiedNodes.put(new Copied(named("other", PartitionIT::listeningEverywhere)), address);
        copiedNodes.put(new Copied(List.of("raft"), named("other", withAddressesOfItsOwn())),
                "is a copy of the directory of the peer at ");
        for (Map.Entry<Copied, String> copied : copiedNodes.entrySet()) {
            try (TriedAgent copy = copy(original, copied.getKey())) {
                assertEquals(1, copy.awaitEnd(), copy.errors());
                assertTrue(copy.errors().contains(copied.getValue()), copy.errors());
                assertEquals(copied.getKey().files.contains("raft"), Files.exists(copy.raftDir()), "no peer was begun");
                assertFalse(Files.exists(copy.site().dataDir()));
            }
        }
        assertEquals(before, senders(original), "the replicas stream as before");
    }

    @Test
    void aNodeOnNewHardwareTakesTheNameOfADeadOneWhichIsRefusedWhenItComesBack() throws Exception {
        LocalAgent original = running.replica();
        original.killNode();
        try (TriedAgent heir = copy(original, new Copied(withAddressesOfItsOwn().andThen(PartitionIT::withoutPeer)))) {
            heir.awaitWords("no action. I am (" + original.name() + "), a secondary");
            original.start();
            running.await("the former one ends", () -> !original.isAlive());
            assertTrue(original.lastWords().contains("Can't start; there is already a node named '" + original.name() + "' running at http://"
                    + network.host(FREE_PLACE)), original.lastWords());
        }
        original.start();
        running.awaitWhole();
    }
}
