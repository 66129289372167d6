package io.matriarch.tools.deploy.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.RestoreOperation.Order;
import io.matriarch.cluster.RestoreOperation.Target;
import io.matriarch.cluster.RestoreOperation.TargetKind;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import io.matriarch.config.AgentConfig;
import io.matriarch.config.HostPort;
import io.matriarch.raft.GroupStatus.Part;
import io.matriarch.tools.cli.ConfigEdits;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.deploy.ClusterCertificates;
import io.matriarch.tools.deploy.ClusterDirectory;
import io.matriarch.tools.deploy.Deployment;
import io.matriarch.tools.deploy.FakeDeployment;
import io.matriarch.tools.deploy.NodeFiles;
import io.matriarch.tools.deploy.Procedure;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import io.matriarch.tools.deploy.hosts.ClusterNode.Kind;
import io.matriarch.tools.deploy.hosts.HostFile;
import io.matriarch.tools.deploy.hosts.YamlEdit;
import io.matriarch.tools.setup.ClusterPlan.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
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
    void aNodeThatARestoreNeedsIsRemovedOnlyIfItIsLost() throws IOException {
        MemberName c = new MemberName("c");
        Order order = new Order(new Target(TargetKind.LATEST, ""), new Timeline(1), "F", c, false, false, false);
        RestoreOperation restoring = RestoreOperation.begin("r", "ann", Instant.EPOCH, order, Optional.empty());
        RestoreOperation keeping = restoring.with(next -> {
            next.step = RestoreOperation.Step.COMMITTED;
            next.kept = Optional.of(new RestoreOperation.Kept(c, "r"));
        });
        for (RestoreOperation restore : List.of(restoring, keeping)) {
            FakeDeployment cluster = cluster(0);
            assertTrue(cluster.world.dcs.writeOperation(restore, Revision.ABSENT, Optional.empty(), Duration.ofSeconds(5)).isApplied());
            String end = restore.isUnderWay() ? "matriarch restore abort" : "matriarch restore finish";
            Function<Deployment, Procedure> remove = change(changes -> changes.remove("c", true));
            for (var planner : List.of(remove, change(changes -> changes.replace("c", FakeDeployment.node("d"), true)))) {
                assertTrue(assertThrows(CtlError.class, () -> cluster.run(true, planner)).getMessage().endsWith("first run: " + end));
            }
            cluster.dead.add("c");
            cluster.run(true, remove);
            assertTrue(cluster.out.toString().contains("Afterwards run: " + end), cluster.out::toString);
        }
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
    void theRoutersInPgBouncersFileFollowTheNodes() throws Exception {
        ClusterCertificates.create(directory).node("a", List.of("10.0.0.1"), List.of(), 1);
        FakeDeployment cluster = cluster(1);
        Path file = Files.writeString(directory.resolve("pgbouncer.ini"), "* = host=10.0.0.1,10.0.0.2,10.0.0.3 port=5000\nold = host=db\n");
        cluster.run(false, change(changes -> changes.replace("c", FakeDeployment.node("d"), true)));
        assertEquals("* = host=10.0.0.1,10.0.0.2,10.0.0.4 port=5000\nold = host=db\n", Files.readString(file));
    }

    @Test
    void createsTheDirectoryForTheWalOfAClone() throws Exception {
        ClusterCertificates.create(directory).node("a", List.of("10.0.0.1"), List.of(), 1);
        FakeDeployment cluster = cluster(1);
        cluster.files.put("a", new YamlEdit(cluster.files.get("a")).set("postgresql.basebackup", Map.of("waldir", "/srv/disk/wal")).text());
        cluster.run(false, addD());
        assertTrue(cluster.scripts.stream().anyMatch(script -> script.contains("/srv/disk /srv/disk/wal") && script.contains("install -d")), cluster.scripts::toString);
        assertTrue(cluster.scripts.toString().contains("After=srv-disk.mount"), cluster.scripts::toString);
    }

    @Test
    void aRemovedNodeIsNoLongerListedWhenTheCommandEnds() throws Exception {
        ClusterCertificates.create(directory);
        FakeDeployment cluster = cluster(0);
        cluster.readsUntilExpiry = 10;
        cluster.run(false, change(changes -> changes.remove("c", true)));
        assertEquals(2, cluster.view().members().size());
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

    private static Function<Deployment, Procedure> addD() {
        return change(changes -> changes.add(FakeDeployment.node("d"), Kind.VOTER, true));
    }

    @Test
    void givesANewNodeWhatThePrimaryRunsWithToday() throws Exception {
        ClusterCertificates.create(directory);
        FakeDeployment cluster = cluster(1);
        cluster.files.put("a", cluster.files.get("a").replace("127.0.0.1:2379", "10.0.0.1:2379") + "backup:\n  passphrase: added later\n");
        HostFile dropIn = FakeDeployment.file("/etc/systemd/system/matriarch.service.d/s3.conf", "[Service]\nEnvironmentFile=-/etc/default/s3\n");
        HostFile key = FakeDeployment.file("/etc/keys/gcs.json", "hidden");
        HostFile own = FakeDeployment.file("/etc/default/s3", "MATRIARCH_NAME=d");
        cluster.otherFiles.put("a", List.of(dropIn, key, FakeDeployment.file("/etc/default/s3", "MATRIARCH_NAME=a"),
                FakeDeployment.file("/etc/matriarch/node.key", "of a"), FakeDeployment.file("/etc/matriarch/conf.d/tags.yml", "tags: {nosync: true}"),
                FakeDeployment.file("/etc/matriarch/conf.d/gcs.yml",
                        "name: a\nraft: {self_addr: '10.0.0.1:2380'}\nrestapi: {listen: '10.0.0.1:8009'}\nbackup: {gcs: {key_file: /etc/keys/gcs.json}}\n")));
        assertTrue(assertThrows(CtlError.class, () -> cluster.run(true, addD())).getMessage().contains("sets MATRIARCH_NAME"));
        cluster.otherFiles.put("d", List.of(own));

        cluster.run(false, addD());

        assertEquals(Optional.of("added later"), cluster.loaded.get("d").get("backup.passphrase"));
        assertEquals(Optional.of("10.0.0.4:2379"), cluster.loaded.get("d").get("etcd_adapter.listen"));
        assertEquals(List.of(own, dropIn, key), cluster.otherFiles.get("d"));
        ClusterDirectory files = new ClusterDirectory(directory);
        AgentConfig config = files.config(NodeRules.named(files.nodes(), "d"));
        assertEquals("d 10.0.0.4:8009 [repo1-gcs-key]", config.name() + " " + config.restapi().listen() + " " + config.postgresql().backup().credentials().keySet());
        assertEquals("", Files.readString(directory.resolve("d/conf.d/tags.yml")));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("d/conf.d/gcs.yml"))));
        assertTrue(cluster.out.toString().contains("d keeps its own /etc/default/s3"), cluster.out::toString);
    }

    @Test
    void givesAReinstalledNodeTheConfigurationOfTodayWithItsOwnTags() throws Exception {
        ClusterCertificates.create(directory);
        FakeDeployment cluster = cluster(0);
        cluster.loaded.remove("c");
        Files.writeString(directory.resolve("c/matriarch.yml"), cluster.files.get("c") + "tags: {nofailover: true}\n");
        cluster.files.merge("a", "backup:\n  passphrase: added later\n", String::concat);
        cluster.run(false, change(changes -> changes.add(FakeDeployment.node("c"), Kind.VOTER, true)));
        assertEquals(Optional.of("added later"), cluster.loaded.get("c").get("backup.passphrase"));
        assertEquals(Optional.of("true"), cluster.loaded.get("c").get("tags.nofailover"));
    }

    @Test
    void refusesAMachineThatLacksWhatTheClusterUses() throws Exception {
        ClusterCertificates.create(directory);
        FakeDeployment cluster = cluster(1);
        for (String setting : List.of("backup.repository.path=/mnt/backup", "postgresql.callbacks.on_start=/usr/local/bin/vip up")) {
            cluster.config = ConfigEdits.set(cluster.config, setting);
        }
        Map<String, Object> before = cluster.config;
        for (String lacking : List.of("pgbackrest", "pgbouncer", "/mnt/backup", "/usr/local/bin/vip", "pgtap.control", "setup --check")) {
            assertFalse(cluster.changes > 0 || Files.exists(directory.resolve("d")));
            cluster.failing.clear();
            cluster.failing.add(lacking);
            assertTrue(assertThrows(CtlError.class, () -> cluster.run(false, addD()), lacking).getMessage().contains(lacking));
        }
        assertEquals(before, cluster.config);
        assertEquals(Set.of("a", "b", "c"), cluster.peers.keySet());
    }

    @Test
    void warnsOfAnotherCollationVersionInThePlanAndAfterTheClone() throws Exception {
        ClusterCertificates.create(directory).node("a", List.of("10.0.0.1"), List.of(), 1);
        FakeDeployment cluster = cluster(0);
        var add = change(changes -> changes.add(FakeDeployment.node("d"), ClusterNode.Kind.VOTER, true));
        cluster.run(true, add);
        assertFalse(cluster.out.toString().contains("collation"), cluster.out::toString);
        cluster.glibc.put("d", "2.41");
        String warning = "Warning: d has the collation version 2.41 of glibc, and a has 2.36.";
        cluster.run(true, add);
        assertTrue(cluster.out.toString().contains(warning), cluster.out::toString);
        cluster.run(false, add);
        String output = cluster.out.toString();
        assertTrue(output.lastIndexOf(warning) > output.lastIndexOf("cloned the primary"), output);
    }
}
