package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.HostPort;
import io.matriarch.raft.GroupStatus.Part;
import io.matriarch.tools.ClusterNode.Kind;
import io.matriarch.tools.setup.ClusterPlan.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The node commands on machines in memory, with a real directory and real certificates. */
class NodeChangesIT {

    @TempDir
    private Path directory;

    private static Function<Deployment, Procedure> change(Function<NodeChanges, Procedure> change) {
        return deployment -> change.apply(new NodeChanges(deployment, Optional.of(new HostPort("10.0.0.2", 2380))));
    }

    /** No change may lower the number of failures that the group tolerates below what it has before and after. */
    private FakeDeployment cluster(int tolerated) throws IOException {
        FakeDeployment cluster = new FakeDeployment(directory);
        cluster.invariant = () -> assertTrue(cluster.footing(cluster.peers).mayFail() >= tolerated, cluster.peers::toString);
        return cluster;
    }

    @Test
    void replacesALivingOrDeadNodeWhereverItIsKilled() throws Exception {
        ClusterCertificates.create(directory).node("a", List.of("10.0.0.1"), List.of("db.example.org"), 1);
        Function<Deployment, Procedure> replace = change(changes -> changes.replace("c", FakeDeployment.node("d"), true));
        for (boolean dead : List.of(false, true)) {
            boolean killed = true;
            for (int point = 1; killed; point++) {
                FakeDeployment cluster = cluster(dead ? 0 : 1);
                cluster.dead.addAll(dead ? List.of("c") : List.of());
                killed = cluster.killAfter(point, replace);
                if (killed) {
                    cluster.run(false, replace);
                }
                assertEquals(Map.of("a", Part.VOTER, "b", Part.VOTER, "d", Part.VOTER), cluster.peers);
                assertEquals(dead, cluster.loaded.containsKey("c"));
                assertEquals(dead, cluster.out.toString().contains("c was not stopped"));
                String hba = NodeFiles.hba(cluster.config).orElseThrow().toString();
                assertTrue(hba.contains("hostssl replication replicator 10.0.0.4/32 scram-sha-256") && !hba.contains("10.0.0.3"), hba);
                assertTrue(cluster.files.get("a").contains("- 10.0.0.4:2380") && !cluster.files.get("a").contains("10.0.0.3:2380"));
                assertEquals(List.of("a", "b", "d"), Files.readAllLines(directory.resolve("haproxy.cfg")).stream().skip(1).map(line -> line.strip().split(" ", -1)[1]).toList());
                assertFalse(Files.exists(directory.resolve("c")));
            }
        }
        ClusterDirectory files = new ClusterDirectory(directory);
        ClusterNode added = NodeRules.named(files.nodes(), "d");
        AgentConfig config = files.config(added);
        assertEquals("d 10.0.0.4:8008 10.0.0.4 10.0.0.4:5432", config.name() + " " + config.restapi().listen() + " " + config.postgresql().listenAddresses()
                + " " + config.postgresql().connectAddress());
        assertEquals(List.of("db.example.org"), files.proxyNames(added));
    }

    @Test
    void addsAListenerAndAWitness() throws Exception {
        ClusterCertificates.create(directory);
        FakeDeployment cluster = cluster(1);
        cluster.run(true, change(changes -> changes.add(FakeDeployment.node("d"), Kind.LISTENER, true)));
        assertFalse(cluster.changes > 0 || Files.exists(directory.resolve("d")));
        cluster.run(false, change(changes -> changes.add(FakeDeployment.node("d"), Kind.LISTENER, true)));
        cluster.run(false, change(changes -> changes.add(FakeDeployment.node("e"), Kind.WITNESS, true)));
        assertEquals(List.of(Part.LISTENER, Part.VOTER), List.of(cluster.peers.get("d"), cluster.peers.get("e")));
        assertEquals(List.of(Kind.VOTER, Kind.VOTER, Kind.VOTER, Kind.LISTENER, Kind.WITNESS),
                new ClusterDirectory(directory).nodes().stream().map(ClusterNode::kind).toList());
        assertTrue(cluster.files.get("a").contains("10.0.0.5:2380") && !cluster.files.get("a").contains("10.0.0.4:2380"));
        assertFalse(cluster.config.toString().contains("10.0.0.5"));
    }

    @Test
    void refusesBeforeItChangesAnything() throws Exception {
        FakeDeployment cluster = cluster(0);
        Map<String, Function<NodeChanges, Procedure>> refusals = Map.of(
                "a is the primary", changes -> changes.remove("a", true),
                "b is this machine", changes -> changes.replace("b", FakeDeployment.node("d"), true),
                "loses its majority", changes -> changes.remove("c", false),
                "there is no node x", changes -> changes.remove("x", true),
                "c=10.0.0.3 already has this name or address", changes -> changes.add(new Node("d", List.of("10.0.0.3")), Kind.VOTER, true));
        refusals.forEach((text, refused) -> {
            String message = assertThrows(CtlError.class, () -> cluster.run(false, change(refused))).getMessage();
            assertTrue(message.contains(text), message);
        });
        assertEquals(0, cluster.changes);
        cluster.dead.add("c");
        cluster.run(false, change(changes -> changes.remove("c", false)));
        assertEquals(Set.of("a", "b"), cluster.peers.keySet());
    }
}
