package io.matriarch.process;

import static io.matriarch.process.UpgradePitfallsIT.PARAMETERS;
import static io.matriarch.process.UpgradePitfallsIT.assertSays;
import static io.matriarch.process.UpgradePitfallsIT.start;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.matriarch.harness.MajorVersions;
import io.matriarch.harness.Part;
import io.matriarch.tools.drill.LocalAgent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What {@code pg_upgrade} checks or warns of reaches the plan, and what it leaves to its user is done. */
@Tag(Part.NEWEST)
class UpgradeChecksIT {
    private static final String PARTITIONED = "CREATE TABLE whole (n int) PARTITION BY RANGE (n);"
            + " CREATE TABLE part PARTITION OF whole DEFAULT WITH (autovacuum_enabled = off);"
            + " INSERT INTO whole SELECT generate_series(1, 100); ANALYZE part";
    private static final String ANALYZED = "SELECT count(*) || ' ' || pg_stat_get_live_tuples('part'::regclass)"
            + " FROM pg_stats WHERE tablename = 'whole'";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;

    private static String[] upgrade(int to, String option) {
        return new String[] {"upgrade", "--to=" + to, "--bin-dir=" + MajorVersions.binDir(to), option};
    }

    private static String subscription(String name) {
        return "CREATE SUBSCRIPTION " + name + " CONNECTION 'host=/absent' PUBLICATION p"
                + " WITH (connect = false, slot_name = NONE)";
    }

    /** The statements that plant and remove a fault, and what the plan must say of it. */
    private record Fault(String plant, String remove, String named) {
    }

    private static Executable refuses(BackedUpCluster nodes, int to, Fault... faults) {
        return () -> {
            for (Fault fault : faults) {
                nodes.sql(fault.plant().split("; ", -1));
            }
            BackedUpCluster.Run plan = nodes.attempt(upgrade(to, "--plan"));
            for (Fault fault : faults) {
                nodes.sql(fault.remove().split("; ", -1));
            }
            assertNotEquals(0, plan.code(), () -> "the plan has passed with " + List.of(faults));
            assertSays(plan.output(), Stream.of(faults).map(Fault::named).toArray(String[]::new));
        };
    }

    @Test
    void whatAnOrdinaryDumpHidesIsNamed() throws Exception {
        try (UpgradedCluster cluster = start(temp, 1, 15)) {
            BackedUpCluster nodes = cluster.nodes;
            assertAll(refuses(nodes, 18,
                    new Fault("CREATE DATABASE shut ALLOW_CONNECTIONS false", "DROP DATABASE shut", "database shut"),
                    new Fault("CREATE DATABASE half; UPDATE pg_database SET datconnlimit = -2 WHERE datname = 'half'",
                            "DROP DATABASE half", "half is invalid"),
                    new Fault("ALTER DATABASE template0 ALLOW_CONNECTIONS true",
                            "ALTER DATABASE template0 ALLOW_CONNECTIONS false", "template0 that allows"),
                    new Fault("ALTER DATABASE template1 RENAME TO model", "ALTER DATABASE model RENAME TO template1",
                            "needs the database template1"),
                    new Fault("CREATE TABLE parent (n int NOT NULL); CREATE TABLE child () INHERITS (parent);"
                            + " ALTER TABLE child ALTER n DROP NOT NULL", "DROP TABLE parent CASCADE", "child.n lacks"),
                    new Fault("CREATE TABLE information_schema.own AS SELECT 1 n", "DROP TABLE information_schema.own",
                            "would lose the rows of information_schema.own"),
                    new Fault(subscription("orders"), "DROP SUBSCRIPTION orders", "--publisher-stopped orders")),
                    refuses(nodes, 18, new Fault("CREATE TABLE t (n int); CREATE FUNCTION f(int) RETURNS int IMMUTABLE"
                            + " RETURN random(); CREATE INDEX ON t (f(n)); ALTER FUNCTION f VOLATILE", "DROP TABLE t",
                            "must be marked IMMUTABLE")),
                    refuses(nodes, 18, new Fault("ALTER DATABASE template1 SET force_parallel_mode = on",
                            "ALTER DATABASE template1 RESET ALL", "force_parallel_mode")),
                    refuses(nodes, 18, new Fault("CREATE EXTENSION seg; CREATE TABLE member (a aclitem, p regproc,"
                            + " c pg_class); ALTER EXTENSION seg ADD TABLE member", "DROP EXTENSION seg", "member.p")),
                    () -> {
                        nodes.sql(PARTITIONED);
                        nodes.succeed(upgrade(17, "--force"));
                        assertEquals("1 100", nodes.sql(ANALYZED));
                    });
        }
    }

    @Test
    void whatAppearsAfterTheCheckIsFoundBeforeTheStop() throws Exception {
        try (UpgradedCluster cluster = start(temp, 1, 17)) {
            BackedUpCluster nodes = cluster.nodes;
            String started = nodes.sql("SELECT pg_postmaster_start_time()");
            CompletableFuture<BackedUpCluster.Run> command = cluster.upgrade();
            Path copy = nodes.primary().site().dir().resolve("data.upgrade/scratch/old");
            nodes.await("the schema is dumped", () -> Files.exists(copy));
            nodes.sql("CREATE DATABASE late ALLOW_CONNECTIONS false");
            assertSays(command.get().output(), "the plan no longer holds", "database late");
            assertEquals(started, nodes.sql("SELECT pg_postmaster_start_time()"));
        }
    }

    @Test
    void theServersOfPgUpgradeGetTheSettingsThatTheDataNeeds() throws Throwable {
        try (UpgradedCluster cluster = start(temp, 1, 17, settings -> settings
                .addItem("bootstrap.initdb", Map.of("wal-segsize", 64))
                .add(PARAMETERS, Map.of("max_replication_slots", 20)))) {
            BackedUpCluster nodes = cluster.nodes;
            refuses(nodes, 18,
                    new Fault(subscription("lost") + "; SELECT pg_replication_origin_drop(roname)"
                            + " FROM pg_replication_origin", "DROP SUBSCRIPTION lost", "lost its replication origin"),
                    new Fault("CREATE TABLE t (); INSERT INTO pg_subscription_rel SELECT oid, 't'::regclass, 'd'"
                            + " FROM pg_subscription", "DROP TABLE t", "first copy of public.t")).execute();
            for (int i = 0; i < 11; i++) {
                nodes.sql(subscription("s" + i));
            }
            nodes.fail("max_active_replication_origins", upgrade(18, "--plan"));

            nodes.succeed("edit-config", "--force", "-p", "max_active_replication_origins=20");
            nodes.sql("CREATE ROLE weak", "CREATE DATABASE tight", "ALTER DATABASE tight SET role = weak",
                    "ALTER DATABASE tight SET statement_timeout = 1");
            nodes.succeed(upgrade(18, "--force"));
            assertEquals("11", nodes.sql("SELECT count(*) FROM pg_replication_origin"));
        }
    }

    @Test
    void warningsAreShownAndNeitherStatisticsNorARestartAreLeftOver() throws Exception {
        try (UpgradedCluster cluster = start(temp, 2, 17,
                settings -> settings.add(PARAMETERS, Map.of("max_connections", 30)))) {
            BackedUpCluster nodes = cluster.nodes;
            nodes.sql(PARTITIONED, "CREATE TABLE users (name text COLLATE pg_c_utf8)",
                    "CREATE UNIQUE INDEX one_spelling ON users (lower(name))");
            String said = nodes.succeed(upgrade(18, "--force"));
            nodes.awaitReplicas(1);
            int start = said.indexOf("has started");
            try (Connection follower = nodes.connect(nodes.replicas().get(0))) {
                assertAll(() -> assertSays(said.substring(0, start), "Unicode", "public.one_spelling", "REINDEX"),
                        () -> assertSays(said.substring(start), "From the plan", "Warning: pg_upgrade warns"),
                        () -> assertEquals("1 100", nodes.sql(ANALYZED)),
                        () -> assertEquals("64", BackedUpCluster.run(follower, "SHOW max_locks_per_transaction")),
                        () -> assertFalse(nodes.succeed("list").contains("Pending restart")));
            }
        }
    }

    @Test
    void theNewChecksOf19ReachThePlanAndItsConvertedFilesReachTheFollower() throws Exception {
        try (UpgradedCluster cluster = start(temp, 2, 18)) {
            BackedUpCluster nodes = cluster.nodes;
            assertAll(refuses(nodes, 19, new Fault("CREATE ROLE \"a\nb\"", "DROP ROLE \"a\nb\"", "line break"),
                    new Fault("CREATE DATABASE aged; UPDATE pg_database SET datfrozenxid = '3' WHERE datname = 'aged'",
                            "DROP DATABASE aged", "aged may have older")),
                    refuses(nodes, 19, new Fault("CREATE EXTENSION btree_gist; CREATE TABLE t (a inet);"
                            + " CREATE INDEX by_net ON t USING gist (a)", "DROP TABLE t", "by_net")),
                    refuses(nodes, 19, new Fault("CREATE DATABASE emacs TEMPLATE template0 ENCODING MULE_INTERNAL"
                            + " LOCALE 'C'", "DROP DATABASE emacs", "MULE_INTERNAL")));

            nodes.sql("CREATE EXTENSION amcheck", "SELECT lo_from_bytea(70000, 'large')", PARTITIONED,
                    "BEGIN; SELECT 1 FROM part FOR SHARE; SAVEPOINT multixact; UPDATE part SET n = 1; COMMIT");
            LocalAgent first = nodes.primary();
            LocalAgent follower = nodes.replicas().get(0);
            nodes.succeed(upgrade(19, "--force"));
            nodes.awaitReplicas(1);
            assertSays(UpgradedCluster.log(follower), "linked the tables");
            cluster.assertSound(follower, 19);
            assertEquals("1 100", nodes.sql(ANALYZED));
            nodes.succeed("switchover", "--force");
            assertNotEquals(first, nodes.primary());
            assertEquals("large100", nodes.sql("SELECT encode(lo_get(70000), 'escape') || sum(n) FROM whole"));
            cluster.assertNothingLost();
        }
    }
}
