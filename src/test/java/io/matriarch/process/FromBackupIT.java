package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.LongLease;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A new cluster starts from the backups of another, which it can only read. */
@Needs({Program.POSTGRES, Program.PGBACKREST})
@Tag(Part.CLUSTERS)
@Tag(Part.NEWEST)
class FromBackupIT {

    private static final String FROM = "bootstrap.from_backup";
    private static final String OWN = "bootstrap.dcs.backup.repository.path";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;

    @Test
    void theCloneIsDetachedAndLeavesTheRepositoryAlone() throws Exception {
        Path repository = BackedUpCluster.directory(temp, "source-repository");
        fill(repository);
        Map<Path, String> before = makeReadOnly(repository);
        LocalCluster cluster = LongLease.cluster(ClusterBuilder.in(BackedUpCluster.directory(temp, "b")).size(1));
        LocalAgent agent = cluster.agent(0);
        Path own = BackedUpCluster.directory(temp, "own");
        YamlSettings.edit(agent, settings -> settings
                .add(FROM, YamlSettings.parse("{repository: {path: " + repository + "}, passphrase: wrong, scope: "
                        + LocalCluster.SCOPE + ", target: wanted}"))
                .add("backup", YamlSettings.parse("{}").add("program", Program.PGBACKREST.path()))
                .add("bootstrap.dcs.backup", YamlSettings.parse("{repository: {path: " + own + "}, test: 'off'}")));
        Path data = agent.site().dataDir();
        try (BackedUpCluster clone = BackedUpCluster.unstarted(cluster)) {
            agent.start();
            clone.await("a refusal", () -> clone.logs().contains("set " + FROM + ".passphrase"));
            clone.await("explain names the key", () -> clone.attempt("explain").output().contains(FROM));

            restart(agent, settings -> settings.put(FROM + ".passphrase", BackedUpCluster.PASSPHRASE)
                    .put(OWN, repository));
            clone.await("a refusal", () -> clone.logs().contains("is also this cluster's backup.repository"));

            restart(agent, settings -> settings.put(OWN, own));
            clone.await("the recovery", () -> Files.exists(data.resolveSibling("data.staging/postmaster.pid")));
            agent.kill9();
            agent.start();
            cluster.awaitSettled(1, Duration.ofMinutes(3));

            assertEquals("1000", clone.sql("SELECT count(*) FROM orders"));
            assertEquals("1 0", clone.sql("SELECT count(*) || ' ' || count(*) FILTER"
                    + " (WHERE subenabled OR subslotname IS NOT NULL) FROM pg_subscription"));
            assertEquals("founder true",
                    clone.sql("SELECT rolname || ' ' || (rolpassword IS NULL) FROM pg_authid WHERE oid = 10"));
            assertEquals("4MB", clone.sql("SHOW work_mem"));
            clone.succeed("backup", "now");
            clone.succeed("backup", "test");
            assertEquals(before, listing(repository));
            for (Path file : walk(data.getParent())) {
                if (Files.isRegularFile(file) && !file.equals(agent.site().configFile())
                        && !file.equals(agent.site().log()) && data.getParent().relativize(file).getNameCount() < 3) {
                    String text = Files.readString(file, StandardCharsets.ISO_8859_1);
                    assertFalse(text.contains(BackedUpCluster.PASSPHRASE) || text.contains("source-repository")
                            || text.contains("staging.pgbackrest"), file::toString);
                }
            }
            assertFalse(clone.logs().contains(BackedUpCluster.PASSPHRASE));
        }
    }

    private void fill(Path repository) throws Exception {
        try (BackedUpCluster source = BackedUpCluster.start(BackedUpCluster.directory(temp, "a"), 1,
                "{repository: {path: " + repository + "}, test: 'off'}", "")) {
            String superuser = source.cluster().login().getProperty("user");
            source.sql("ALTER SYSTEM SET work_mem = '7MB'");
            source.succeed("backup", "now");
            // the publisher is a socket that does not exist
            source.sql("CREATE TABLE orders AS SELECT generate_series(1, 1000) n",
                    "CREATE SUBSCRIPTION feed CONNECTION 'host=" + temp + "' PUBLICATION p WITH (connect = false)",
                    "ALTER SUBSCRIPTION feed ENABLE");
            String segment = source.sql("UPDATE pg_authid SET rolname = 'founder' WHERE oid = 10",
                    "SELECT pg_create_restore_point('wanted')", "DELETE FROM orders",
                    "UPDATE pg_authid SET rolname = '" + superuser + "' WHERE oid = 10",
                    "SELECT pg_walfile_name(pg_switch_wal())");
            source.await("the archiver", () -> source.sql("SELECT last_archived_wal >= '" + segment
                    + "' FROM pg_stat_archiver").equals("t"));
        }
    }

    private static void restart(LocalAgent agent, Consumer<YamlSettings> change) {
        agent.terminate();
        assertTrue(agent.awaitExit(60_000));
        YamlSettings.edit(agent, change);
        agent.start();
    }

    private static Map<Path, String> makeReadOnly(Path repository) throws IOException {
        for (Path file : walk(repository)) {
            Files.setPosixFilePermissions(file,
                    PosixFilePermissions.fromString(Files.isDirectory(file) ? "r-xr-xr-x" : "r--r--r--"));
        }
        return listing(repository);
    }

    private static Map<Path, String> listing(Path repository) throws IOException {
        Map<Path, String> files = new TreeMap<>();
        for (Path file : walk(repository)) {
            files.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
        }
        return files;
    }

    private static List<Path> walk(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.toList();
        }
    }
}
