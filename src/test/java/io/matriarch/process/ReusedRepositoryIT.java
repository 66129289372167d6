package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** An older copy of a cluster starts with an empty store, while the repository has a later timeline. */
@Needs({Program.POSTGRES, Program.PGBACKREST})
@Tag(Part.CLUSTERS)
class ReusedRepositoryIT {

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;

    @Test
    void replacedDataSkipsTheTimelinesOfTheRepository() throws Exception {
        try (BackedUpCluster nodes = start()) {
            String leader = putOlderCopyInPlace(nodes).name();
            Map<Path, Long> before = archive();
            String removed = new NodeCommands(temp).answer(LocalCluster.SCOPE + "\nYes I am aware\n" + leader + "\n",
                    nodes.cluster().agent(0), "remove", LocalCluster.SCOPE);
            assertTrue(removed.startsWith("0 "), removed);
            nodes.cluster().startAll();
            nodes.cluster().awaitSettled(2, PATIENCE);

            assertEquals("00000003", timeline(nodes));
            assertRestoresThePresent(nodes, before);
        }
    }

    @Test
    void afterALostStoreAHangingRepositoryNeitherPreventsAPrimaryNorIsOverwritten() throws Exception {
        try (BackedUpCluster nodes = start()) {
            putOlderCopyInPlace(nodes);
            Map<Path, Long> before = archive();
            for (LocalAgent agent : nodes.cluster().agents()) {
                Files.move(agent.site().dir().resolve("raft"), agent.site().dir().resolve("lost"));
            }
            LocalAgent first = nodes.cluster().agent(0);
            Path hang = Files.writeString(BackedUpCluster.block(first, "info"), "hang");
            Path refusal = Files.createFile(BackedUpCluster.block(nodes.cluster().agent(1), "info"));
            nodes.cluster().startAll();
            nodes.cluster().awaitSettled(2, PATIENCE);
            assertEquals("00000002", timeline(nodes));
            nodes.await("the archiver tries", () -> nodes.sql(
                    "SELECT archived_count + failed_count > 0 FROM pg_stat_archiver").equals("t"));
            assertEquals(before, archive());

            Files.delete(hang);
            Files.delete(refusal);
            nodes.await("the remedy", () -> nodes.attempt("doctor").output().replaceAll("\\s+", " ")
                    .matches(".*archiving is suspended.*matriarch switchover.*"));
            nodes.fail("name it with --timeline", "restore", "--to", "latest", "--beside");
            assertEquals(before, archive());
            nodes.awaitReplicas(1);
            nodes.succeed("switchover", LocalCluster.SCOPE, "--force");
            nodes.awaitReplicas(1);

            assertEquals("00000003", timeline(nodes));
            nodes.await("the former primary's backlog", () -> Files.readString(first.site().log())
                    .contains("the archive keeps its 00000002.history"));
            assertRestoresThePresent(nodes, before);
        }
    }

    private BackedUpCluster start() throws IOException {
        Path repository = BackedUpCluster.directory(temp, "repository");
        return BackedUpCluster.start(BackedUpCluster.directory(temp, "nodes"), 2,
                "{repository: {path: " + repository + "}, test: 'off'}", "");
    }

    /** Leaves the cluster stopped, with a backup on timeline 2 and data of timeline 1. Returns its last leader. */
    private LocalAgent putOlderCopyInPlace(BackedUpCluster nodes) throws Exception {
        Path copy = BackedUpCluster.directory(temp, "copy").resolve("data");
        nodes.succeed("backup", "now");
        try (Connection replica = nodes.connect(nodes.replicas().get(0))) {
            String source = BackedUpCluster.run(replica, "SHOW primary_conninfo") + " application_name=copy";
            UpgradedCluster.runOnData(Program.POSTGRES.path().resolveSibling("pg_basebackup"), copy,
                    "--checkpoint=fast", "--no-sync", "--dbname=" + source);
        }
        nodes.sql("CREATE TABLE given_up ()", "SELECT pg_switch_wal()");
        nodes.succeed("switchover", LocalCluster.SCOPE, "--force");
        nodes.awaitReplicas(1);
        nodes.succeed("backup", "now", "--full");

        LocalAgent leader = nodes.primary();
        List<LocalAgent> primaryFirst = List.of(leader, nodes.replicas().get(0));
        nodes.succeed("pause", "--wait");
        primaryFirst.forEach(LocalAgent::terminate);
        for (LocalAgent agent : primaryFirst) {
            assertTrue(agent.awaitExit(PATIENCE.toMillis()), agent::lastWords);
            UpgradedCluster.runOnData(Program.POSTGRES.path().resolveSibling("pg_ctl"), agent.site().dataDir(), "stop");
            Files.move(agent.site().dataDir(), agent.site().dir().resolve("former"));
        }
        Files.move(copy, nodes.cluster().agent(0).site().dataDir());
        return leader;
    }

    private void assertRestoresThePresent(BackedUpCluster nodes, Map<Path, Long> before) throws Exception {
        nodes.await("a backup that tells a rebuild the last timeline", () -> archive().keySet().stream()
                .anyMatch(file -> file.getFileName().toString().matches("00000003.*\\.backup")));
        nodes.sql("CREATE TABLE present ()");
        String restored = nodes.succeed("restore", "--to", "latest", "--beside");
        assertEquals("present", nodes.onCopy(restored,
                "SELECT relname FROM pg_class WHERE relname IN ('given_up', 'present')"));
        Map<Path, Long> after = archive();
        after.keySet().retainAll(before.keySet());
        assertEquals(before, after);
        assertFalse(nodes.logs().contains("BUG"));
    }

    private static String timeline(BackedUpCluster nodes) throws SQLException {
        return nodes.sql("SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)");
    }

    /** Returns the time of each archived file. */
    private Map<Path, Long> archive() throws IOException {
        Map<Path, Long> files = new HashMap<>();
        try (Stream<Path> all = Files.walk(temp.resolve("repository/archive"), 3)) {
            for (Path entry : all.filter(path -> path.getFileName().toString().startsWith("0000")).toList()) {
                for (Path file : Files.isDirectory(entry) ? entries(entry) : List.of(entry)) {
                    files.put(file, file.toFile().lastModified());
                }
            }
        }
        return files;
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
