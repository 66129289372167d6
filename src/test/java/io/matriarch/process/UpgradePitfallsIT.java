package io.matriarch.process;

import static io.matriarch.process.UpgradedCluster.NEWEST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.etcd.RealEtcd;
import io.matriarch.harness.LongLease;
import io.matriarch.harness.MajorVersions;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.postgres.DataDirectory;
import io.matriarch.postgres.TestMember;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.Shell;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The known ways in which {@code pg_upgrade} fails or loses something, and clusters of one and two members. */
@Tag(Part.NEWEST)
class UpgradePitfallsIT {
    /** The last line of {@code bootstrap.dcs.postgresql}. */
    static final String PARAMETERS = "bootstrap.dcs.postgresql.parameters";
    private static final String IGNORE_SLOTS = "bootstrap.dcs.ignore_slots";
    private static final List<Map<String, String>> FEED = List.of(Map.of("name", "feed"));
    private static final String STOPPED = "--publisher-stopped=orders";
    private static final String UNLOGGED = "CREATE UNLOGGED TABLE scratch AS SELECT 1 n";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;

    static UpgradedCluster start(Path temp, int size, int version) throws IOException {
        return start(temp, size, version, settings -> { });
    }

    /** Starts a cluster with a change in the settings of every node. */
    static UpgradedCluster start(Path temp, int size, int version, Consumer<YamlSettings> change) throws IOException {
        return UpgradedCluster.of(temp, LongLease.cluster(builder(temp, size, version).everyNode(change)));
    }

    private static ClusterBuilder builder(Path temp, int size, int version) throws IOException {
        return UpgradedCluster.builder(temp, size, MajorVersions.binDir(version), Replication.QUORUM);
    }

    static void assertSays(String output, String... parts) {
        Stream.of(parts).forEach(part -> assertTrue(output.contains(part), () -> part + " is missing in: " + output));
    }

    private static String refusal(BackedUpCluster nodes, String version) throws Exception {
        BackedUpCluster.Run run = nodes.attempt("upgrade", "--to", version, "--force", "--allow-unknown-version");
        assertNotEquals(0, run.code(), run::output);
        return run.output();
    }

    @Test
    void whatWouldFailIsRefusedWhileTheServerRuns() throws Exception {
        try (UpgradedCluster cluster = start(temp, 1, 15, settings -> settings.add(IGNORE_SLOTS, FEED)
                .add(PARAMETERS, Map.of("wal_level", "logical", "max_prepared_transactions", 2)))) {
            BackedUpCluster nodes = cluster.nodes;
            String started = nodes.sql("SELECT pg_postmaster_start_time()");
            assertSays(refusal(nodes, "99"), "PostgreSQL 99 is not installed");

            nodes.sql("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')",
                    "CREATE EXTENSION adminpack", "BEGIN; PREPARE TRANSACTION 'left'");
            assertSays(refusal(nodes, NEWEST), "--drop-slot feed", "extension adminpack", "transactions: left");
            nodes.sql("ROLLBACK PREPARED 'left'", "SELECT pg_drop_replication_slot('feed')", "DROP EXTENSION adminpack",
                    "CREATE VIEW checkpoints AS SELECT checkpoints_timed FROM pg_stat_bgwriter");
            assertSays(refusal(nodes, NEWEST), "In the rehearsal", "checkpoints_timed");
            nodes.sql("DROP VIEW checkpoints", "CREATE ROLE tester", "ALTER ROLE tester SET force_parallel_mode = on");
            assertSays(refusal(nodes, NEWEST), "In the rehearsal", "force_parallel_mode", "RESET it");
            nodes.sql("ALTER ROLE tester RESET ALL", "ALTER ROLE tester LOGIN",
                    "ALTER ROLE tester SET session_preload_libraries = auto_explain, adminpack");
            assertSays(refusal(nodes, NEWEST), "cannot load the library adminpack",
                    "remove it from session_preload_libraries of the role tester");
            nodes.sql("ALTER ROLE tester SET session_preload_libraries = auto_explain");
            nodes.succeed("upgrade", "--to", NEWEST, "--plan");

            assertEquals(started, nodes.sql("SELECT pg_postmaster_start_time()"));
            cluster.assertNothingLost();
            cluster.awaitTidy();
        }
    }

    @Test
    void anUnusualServerReturnsFromEveryInterruptionAndIsThenUpgraded() throws Exception {
        Path wal = BackedUpCluster.directory(temp, "wal").resolve("files");
        try (UpgradedCluster cluster = start(temp, 1, 15, settings -> settings.change("bootstrap.initdb", List.of(
                Map.of("waldir", wal), Map.of("wal-segsize", 4), Map.of("encoding", "LATIN1"),
                Map.of("locale", "C"))))) {
            BackedUpCluster nodes = cluster.nodes;
            LocalAgent node = nodes.primary();
            nodes.sql(UNLOGGED, "ALTER SYSTEM SET vacuum_defer_cleanup_age = 5", "ALTER SYSTEM SET work_mem = '7MB'",
                    "CREATE SUBSCRIPTION orders CONNECTION 'host=/absent' PUBLICATION p WITH (connect = false)");

            CompletableFuture<BackedUpCluster.Run> killed = cluster.upgrade(STOPPED);
            cluster.awaitConversion(node, killed);
            ProcessHandle.of(node.pid()).orElseThrow().descendants()
                    .filter(child -> child.info().command().orElse("").endsWith("/pg_upgrade"))
                    .forEach(ProcessHandle::destroyForcibly);
            assertReturned(cluster, killed);

            CompletableFuture<BackedUpCluster.Run> orphaned = cluster.upgrade(STOPPED);
            cluster.awaitConversion(node, orphaned);
            node.kill9();
            node.start();
            assertReturned(cluster, orphaned);

            assertSays(nodes.succeed("upgrade", "--to", NEWEST, "--force", STOPPED), "rejects vacuum_defer_cleanup_age",
                    "orders comes back disabled", "Given up: the way back");
            cluster.assertNothingLost();
            assertEquals("off 4MB LATIN1 7MB 1", nodes.sql("SELECT concat_ws(' ', current_setting('data_checksums'),"
                    + " current_setting('wal_segment_size'), current_setting('server_encoding'),"
                    + " current_setting('work_mem'), n) FROM scratch"));
            nodes.fail("no member has the old data", "upgrade", "undo", "--force");
            nodes.succeed("upgrade", "finish");
            cluster.awaitTidy();
            assertEquals(wal, node.site().dir().resolve("data/pg_wal").toRealPath());

            node.terminate();
            assertTrue(node.awaitExit(60_000));
            node.start();
            assertEquals(MajorVersions.NEWEST, cluster.version(), "although bin_dir names the old binaries");
        }
    }

    private static void assertReturned(UpgradedCluster cluster, CompletableFuture<BackedUpCluster.Run> command)
            throws Exception {
        assertNotEquals(0, command.get().code());
        cluster.assertNothingLost();
        assertEquals(15, cluster.version());
        assertEquals("on 1", cluster.nodes.sql("SELECT current_setting('fsync') || ' ' || n FROM scratch"));
        cluster.awaitTidy();
    }

    @Test
    void aFollowerThatLacksAFileIsClonedAndAConsumedSlotIsCarried() throws Exception {
        try (UpgradedCluster cluster = start(temp, 2, 17,
                settings -> settings.add(IGNORE_SLOTS, FEED)
                        .add(PARAMETERS, Map.of("wal_level", "logical", "wal_sender_timeout", 0)))) {
            BackedUpCluster nodes = cluster.nodes;
            LocalAgent primary = nodes.primary();
            LocalAgent follower = nodes.replicas().get(0);
            String table = nodes.sql("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')",
                    "CREATE EXTENSION amcheck", "CREATE TABLE cold AS SELECT 1 n", "VACUUM FREEZE ANALYZE cold",
                    "CREATE TABLE docs (body text)", "CREATE INDEX words ON docs (to_tsvector('english', body))",
                    "CHECKPOINT", "SELECT pg_relation_filepath('cold')");
            ProcessBuilder consumer = new ProcessBuilder(MajorVersions.binDir(17).resolve("pg_recvlogical").toString(),
                    "--start", "--no-loop", "--slot=feed", "--file=" + temp.resolve("changes"), "--dbname=postgres",
                    "--username=postgres", "--host=" + primary.site().host(), "--port=" + primary.site().postgresPort(),
                    "--status-interval=1", "--fsync-interval=1").inheritIO();
            consumer.environment().put("PGPASSWORD", nodes.cluster().login().getProperty("password"));
            Process consuming = consumer.start();
            try {
                nodes.await("the slot is in use", () -> nodes.sql("SELECT bool_and(active) FROM pg_replication_slots")
                        .equals("t"));
                TestMember.signal("STOP", consuming.pid()); // it confirms this row only 2 s into the stop
                nodes.sql("INSERT INTO docs VALUES ('row')");
                CompletableFuture<BackedUpCluster.Run> upgrade = cluster.upgrade();
                DataDirectory data = new DataDirectory(primary.site().dir().resolve("data"));
                while (!upgrade.isDone() && data.pidFile().acceptsConnections()) {
                    Thread.sleep(50);
                }
                Thread.sleep(2000);
                TestMember.signal("CONT", consuming.pid());
                cluster.awaitConversion(primary, upgrade);
                Files.delete(follower.site().dir().resolve("data").resolve(table));
                assertEquals(0, upgrade.get().code(), upgrade.get()::output);
                String said = upgrade.get().output();
                int start = said.indexOf("From the plan");
                for (String part : List.of(said.substring(0, start), said.substring(start))) {
                    assertSays(part, "within 30 s", "REINDEX INDEX CONCURRENTLY \"public\".\"words\";");
                }
            } finally {
                consuming.destroyForcibly();
            }
            nodes.awaitReplicas(1);
            assertSays(UpgradedCluster.log(follower), "and this replica has not");
            cluster.assertSound(follower, MajorVersions.NEWEST);
            assertEquals("t", nodes.sql("INSERT INTO cold VALUES (2)", "SELECT bool_or(data LIKE '%cold: INSERT%')"
                    + " FROM pg_logical_slot_peek_changes('feed', NULL, NULL)"));
        }
    }

    @Test
    @Needs(Program.ETCD)
    void twoMembersOnEtcdAbortAndThenFailOverOnTheNewVersion() throws Exception {
        try (RealEtcd etcd = RealEtcd.start(BackedUpCluster.directory(temp, "etcd"), 1);
                UpgradedCluster cluster =
                        UpgradedCluster.of(temp, OnEtcd.create(builder(temp, 2, 15), etcd.addresses()))) {
            BackedUpCluster nodes = cluster.nodes;
            LocalAgent first = nodes.primary();
            nodes.sql(UNLOGGED);
            CompletableFuture<BackedUpCluster.Run> aborted = cluster.upgrade();
            cluster.awaitConversion(first, aborted);
            List<ProcessHandle> converting = ProcessHandle.of(first.pid()).orElseThrow().descendants()
                    .filter(child -> child.info().command().orElse("").endsWith("/pg_upgrade")).toList();
            Shell.must(List.of("kill", "-STOP", Long.toString(converting.get(0).pid())));
            nodes.succeed("upgrade", "abort");
            assertReturned(cluster, aborted);
            assertEquals(first, nodes.primary());

            nodes.awaitReplicas(1);
            nodes.succeed("upgrade", "--to", NEWEST, "--force");
            nodes.awaitReplicas(1);
            first.killNode();
            assertNotEquals(first, nodes.primary());
            assertEquals(MajorVersions.NEWEST, cluster.version());
            cluster.assertNothingLost();
        }
    }
}
