package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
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
import java.sql.Connection;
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
    private static final String RESTORED = "subscriptions are disabled";
    private static final String IDENTIFIER = "SELECT system_identifier FROM pg_control_system()";
    private static final String COMMITTED = "SELECT pg_xact_commit_timestamp(xmin) FROM orders WHERE n = 1";
    private static final String PARAMETERS = "bootstrap.dcs.postgresql.parameters";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;

    @Test
    void theCloneIsDetachedAndLeavesTheRepositoryAlone() throws Exception {
        Path repository = BackedUpCluster.directory(temp, "source-repository");
        fill(repository);
        Map<Path, String> before = makeReadOnly(repository);
        LocalCluster cluster = startingFrom(repository, "wrong", "wanted");
        LocalAgent agent = cluster.agent(0);
        Path own = temp.resolve("own");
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

    @Test
    void aTablespaceThatIsNewerThanTheBackupIsNotOverwritten() throws Exception {
        Path repository = BackedUpCluster.directory(temp, "source-repository");
        Path tablespace = BackedUpCluster.directory(temp, "tablespace");
        try (BackedUpCluster source = source(repository)) {
            source.succeed("backup", "now");
            archive(source, "CREATE TABLESPACE late LOCATION '" + tablespace + "'",
                    "CREATE TABLE orders TABLESPACE late AS SELECT generate_series(1, 1000) n");
        }
        Map<Path, String> before = listing(tablespace);
        LocalCluster cluster = startingFrom(repository, BackedUpCluster.PASSPHRASE, "latest");
        try (BackedUpCluster clone = BackedUpCluster.unstarted(cluster)) {
            cluster.agent(0).start();
            String refusal = "has a tablespace in " + tablespace + ", which is not empty";
            clone.await("an outcome", () -> clone.logs().contains(refusal) || clone.logs().contains(RESTORED));
            assertEquals(before, listing(tablespace));

            Files.move(tablespace, temp.resolve("moved"));
            BackedUpCluster.directory(temp, "tablespace");
            cluster.awaitSettled(1, Duration.ofMinutes(3));
            assertEquals("1000", clone.sql("SELECT count(*) FROM orders"));
        }
    }

    @Test
    void theCloneIsAnotherClusterToTheRepositoryOfItsSource() throws Exception {
        Path repository = BackedUpCluster.directory(temp, "source-repository");
        String ofSource;
        String committed;
        try (BackedUpCluster source = source(repository)) {
            source.succeed("backup", "now");
            archive(source, "CREATE TABLE orders AS SELECT generate_series(1, 1000) n",
                    "BEGIN; INSERT INTO orders VALUES (1001); PREPARE TRANSACTION 'open'");
            committed = source.sql(COMMITTED);
            ofSource = source.sql(IDENTIFIER);
        }
        Map<Path, String> before = listing(repository);
        LocalCluster cluster = startingFrom(repository, BackedUpCluster.PASSPHRASE, "latest");
        LocalAgent agent = cluster.agent(0);
        try (BackedUpCluster clone = BackedUpCluster.unstarted(cluster)) {
            agent.start();
            cluster.awaitSettled(1, Duration.ofMinutes(3));
            assertNotEquals(ofSource, clone.sql(IDENTIFIER));
            assertEquals(committed, clone.sql(COMMITTED));
            assertEquals("1001", clone.sql("COMMIT PREPARED 'open'", "SELECT count(*) FROM orders"));

            restart(agent, settings -> settings.remove(FROM).put("backup.passphrase", BackedUpCluster.PASSPHRASE));
            cluster.awaitSettled(1, Duration.ofMinutes(3));
            clone.succeed("edit-config", "--force", "-s", "backup.repository.path=" + repository);
            clone.await("a refusal", () -> clone.attempt("backup", "now").output().contains("another cluster"));
            String failures = clone.sql("SELECT failed_count FROM pg_stat_archiver");
            clone.sql("DELETE FROM orders", "SELECT pg_switch_wal()");
            clone.await("a failure of the archiver",
                    () -> !clone.sql("SELECT failed_count FROM pg_stat_archiver").equals(failures));
            assertEquals(before, listing(repository));
        }
    }

    @Test
    void theManualsRecipeGivesASubscriptionTheRowsSinceTheTarget() throws Exception {
        Path repository = BackedUpCluster.directory(temp, "source-repository");
        try (BusyPublisher publisher = new BusyPublisher(BackedUpCluster.directory(temp, "publisher"),
                Program.POSTGRES.path().getParent())) {
            try (BackedUpCluster source = source(repository)) {
                publisher.feed(source);
                source.succeed("backup", "now");
                archive(source, "SELECT pg_create_restore_point('wanted')");
                publisher.pause(source);
            }
            LocalCluster cluster = startingFrom(repository, BackedUpCluster.PASSPHRASE, "wanted");
            try (BackedUpCluster clone = BackedUpCluster.asConfigured(cluster, 0)) {
                String recipe = new ManualPage("backup.md").block("TRUNCATE")
                        .replace("host=shop dbname=shop", clone.sql("SELECT subconninfo FROM pg_subscription"))
                        .replace("items", "pauses").replace("sales", "everything");
                clone.sql(recipe.split(";\n", -1));
                clone.await("the tables are copied",
                        () -> "t".equals(clone.sql("SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel")));
                publisher.resume();
                publisher.pause(clone);
                try (Connection connection = clone.connect(clone.primary())) {
                    assertEquals(publisher.digest(), BusyPublisher.ORDERS.on("the clone", connection));
                }
                assertTrue(publisher.hasSlot(BusyPublisher.SUBSCRIPTION), "the source's slot");
            }
        }
    }

    private LocalCluster startingFrom(Path repository, String passphrase, String target) throws IOException {
        LocalCluster cluster = LongLease.cluster(ClusterBuilder.in(BackedUpCluster.directory(temp, "b")).size(1));
        Path own = BackedUpCluster.directory(temp, "own");
        YamlSettings.edit(cluster.agent(0), settings -> settings
                .add(FROM, YamlSettings.parse("{repository: {path: " + repository + "}, passphrase: " + passphrase
                        + ", scope: " + LocalCluster.SCOPE + ", target: " + target + "}"))
                .add(PARAMETERS, YamlSettings.parse("{track_commit_timestamp: 'on'}"))
                .add("backup", YamlSettings.parse("{}").add("program", Program.PGBACKREST.path()))
                .add("bootstrap.dcs.backup", YamlSettings.parse("{repository: {path: " + own + "}, test: 'off'}")));
        return cluster;
    }

    private BackedUpCluster source(Path repository) throws IOException {
        return BackedUpCluster.start(BackedUpCluster.directory(temp, "a"), 1,
                "{repository: {path: " + repository + "}, test: 'off'}", "", List.of(),
                agent -> YamlSettings.edit(agent, settings -> settings.add(PARAMETERS,
                        YamlSettings.parse("{max_prepared_transactions: 5, track_commit_timestamp: 'on'}"))));
    }

    /** Runs the statements, and waits until their WAL is in the archive. */
    private static void archive(BackedUpCluster source, String... statements) throws Exception {
        source.sql(statements);
        String segment = source.sql("SELECT pg_walfile_name(pg_switch_wal())");
        source.await("the archiver", () -> source.sql("SELECT last_archived_wal >= '" + segment
                + "' FROM pg_stat_archiver").equals("t"));
    }

    private void fill(Path repository) throws Exception {
        try (BackedUpCluster source = source(repository)) {
            String superuser = source.cluster().login().getProperty("user");
            source.sql("ALTER SYSTEM SET work_mem = '7MB'");
            source.succeed("backup", "now");
            // the publisher is a socket that does not exist
            source.sql("CREATE TABLE orders AS SELECT generate_series(1, 1000) n",
                    "CREATE SUBSCRIPTION feed CONNECTION 'host=" + temp + "' PUBLICATION p WITH (connect = false)",
                    "ALTER SUBSCRIPTION feed ENABLE");
            archive(source, "UPDATE pg_authid SET rolname = 'founder' WHERE oid = 10",
                    "SELECT pg_create_restore_point('wanted')", "DELETE FROM orders",
                    "UPDATE pg_authid SET rolname = '" + superuser + "' WHERE oid = 10");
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
