package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.LongLease;
import io.matriarch.harness.MajorVersions;
import io.matriarch.harness.Part;
import io.matriarch.harness.Releases;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A released version begins a major upgrade, and all nodes lose power. They return with this version, which ends the
 * upgrade. {@code -Dmatriarch.released=} selects one commit, or the directory of one installation.
 */
@Tag(Part.NEWEST)
@ParameterizedClass
@MethodSource("releases")
@Timeout(value = 20, unit = TimeUnit.MINUTES) // includes the build of the release
class UpgradeOfReleaseIT {
    private static final int FROM = 15;
    private static final int TO = 18;

    private final String release;
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path temp;
    private ReleasedProgram programs;
    private String rowsBefore;

    UpgradeOfReleaseIT(String release) {
        this.release = release;
    }

    static List<String> releases() {
        String selected = System.getProperty("matriarch.released", "");
        return selected.isEmpty() ? Releases.withUpgrades() : List.of(selected);
    }

    @Test
    void aCommittedUpgradeIsFinished() throws Exception {
        try (UpgradedCluster cluster = start()) {
            commitAndReplaceAgents(cluster);
            cluster.nodes.succeed("upgrade", "finish", "--force");
            assertWhole(cluster, TO);
            cluster.assertNothingLost();
        }
    }

    /** Before 0.4.0, the follower's WAL then went into the private directory of the upgrade. */
    @Test
    void theFinishLeavesTheWalBehindARelativeLink() throws Exception {
        try (UpgradedCluster cluster = start()) {
            cluster.nodes.awaitReplicas(2);
            for (LocalAgent replica : cluster.nodes.replicas()) {
                replica.killNode();
                Path data = replica.site().dataDir();
                Files.move(data.resolve("pg_wal"), data.resolveSibling("wal"));
                Files.createSymbolicLink(data.resolve("pg_wal"), Path.of("../wal"));
                replica.start();
                cluster.nodes.awaitReplicas(2);
            }
            commitAndReplaceAgents(cluster);
            cluster.nodes.succeed("upgrade", "finish", "--force");
            cluster.nodes.awaitReplicas(2);
            for (LocalAgent replica : cluster.awaitReplay(cluster.nodes.replicas())) {
                Path data = replica.site().dataDir();
                cluster.nodes.await("the cleanup", () -> Files.notExists(Path.of(data + ".upgrade/marker")));
                assertTrue(Files.isDirectory(data.resolve("pg_wal/archive_status")), replica.name());
                assertEquals(rowsBefore, rows(cluster, replica), replica.name());
            }
            cluster.assertNothingLost();
        }
    }

    @Test
    void aCommittedUpgradeIsUndone() throws Exception {
        try (UpgradedCluster cluster = start()) {
            commitAndReplaceAgents(cluster);
            cluster.nodes.sql("DELETE FROM kept");
            cluster.nodes.succeed("upgrade", "undo", "--force");
            assertWhole(cluster, FROM);
        }
    }

    @Test
    void anInterruptedConversionIsReverted() throws Exception {
        try (UpgradedCluster cluster = start()) {
            LocalAgent primary = cluster.nodes.primary();
            CompletableFuture<BackedUpCluster.Run> command = begin(cluster);
            cluster.awaitConversion(primary, command);
            primary.killNode();
            replaceAgents(cluster);
            assertWhole(cluster, FROM);
            cluster.assertNothingLost();
            assertNotEquals(0, command.get().code());
        }
    }

    private UpgradedCluster start() throws Exception {
        programs = ReleasedProgram.find(release, BackedUpCluster.directory(temp, "programs"));
        LocalCluster agents = LongLease.cluster(ClusterBuilder.in(BackedUpCluster.directory(temp, "nodes"))
                .binDir(MajorVersions.binDir(FROM)).launch(programs.launch()));
        for (LocalAgent agent : agents.agents()) {
            ReleasedProgram.use(agent.site(), programs.released());
        }
        return UpgradedCluster.of(temp, agents);
    }

    private CompletableFuture<BackedUpCluster.Run> begin(UpgradedCluster cluster) throws SQLException {
        cluster.nodes.awaitReplicas(2);
        cluster.nodes.sql("CREATE EXTENSION amcheck", "CREATE TABLE kept (id int PRIMARY KEY, note text)",
                "INSERT INTO kept SELECT generate_series(1, 1000), random()");
        rowsBefore = rows(cluster, cluster.nodes.primary());
        return cluster.inBackground(programs.released(), "upgrade", "--to", Integer.toString(TO), "--force");
    }

    private void commitAndReplaceAgents(UpgradedCluster cluster) throws Exception {
        BackedUpCluster.Run run = begin(cluster).get();
        assertEquals(0, run.code(), run::output);
        replaceAgents(cluster);
        cluster.nodes.awaitReplicas(1);
        assertEquals(TO, cluster.version());
        cluster.assertNothingLost();
    }

    private void replaceAgents(UpgradedCluster cluster) throws IOException {
        for (LocalAgent agent : cluster.nodes.cluster().agents()) {
            agent.killNode();
            ReleasedProgram.use(agent.site(), programs.current());
        }
        cluster.nodes.cluster().startAll();
    }

    private void assertWhole(UpgradedCluster cluster, int version) throws Exception {
        cluster.nodes.awaitReplicas(2);
        assertEquals(version, cluster.version());
        for (LocalAgent agent : cluster.awaitReplay(cluster.nodes.replicas())) {
            assertEquals(rowsBefore, rows(cluster, agent), agent.name());
            cluster.assertSound(agent, version);
        }
        cluster.awaitTidy();
    }

    private static String rows(UpgradedCluster cluster, LocalAgent agent) throws SQLException {
        try (Connection connection = cluster.nodes.connect(agent)) {
            return TableDigest.whole("kept").on(agent.name(), connection);
        }
    }
}
