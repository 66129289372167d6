package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.ClusterSettings;
import io.matriarch.harness.LongLease;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.lost.KeptWal;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The rows that a failover gave up are saved with the commands of the manual. */
@Needs({Program.POSTGRES, Program.PGBACKREST})
@Tag(Part.NEWEST)
class RestoreLostCommitsIT {

    private static final String TABLE = "CREATE TABLE events (n serial PRIMARY KEY); INSERT INTO events VALUES (1);"
            + " ALTER SEQUENCE events_n_seq RENAME TO events_n_seq1";
    private static final String ROWS = "SELECT string_agg(n::text, ' ' ORDER BY n) FROM events";
    private static final String SWITCH = "SELECT pg_switch_wal()";
    private static final ManualPage PAGE = new ManualPage("lost-commits.md");
    private static final String ADDRESS = "-h \\S+ -p \\d+";
    private static final String SHOP = """
            CREATE PUBLICATION everything FOR ALL TABLES;
            CREATE TABLE orders (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
                created_at timestamptz DEFAULT now(), customer text);
            CREATE TABLE items (id bigserial PRIMARY KEY, order_id bigint REFERENCES orders ON DELETE CASCADE,
                product text)""";
    private static final int LOST_ORDERS = 58;
    private static final int NEW_ORDERS = 20;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;

    private ClusterBuilder builder(String name, int size) throws IOException {
        return ClusterBuilder.in(BackedUpCluster.directory(temp, name)).size(size).replication(Replication.ASYNC);
    }

    private BackedUpCluster start(int size) throws IOException {
        String section = "{repository: {path: " + BackedUpCluster.directory(temp, "repository") + "}, test: 'off'}";
        return BackedUpCluster.start(builder("a", size), section, "", agent -> { });
    }

    @Test
    void afterAnAsynchronousFailover() throws Exception {
        try (BackedUpCluster cluster = start(3)) {
            LocalAgent former = cluster.primary();
            cluster.succeed("edit-config", "--force", "-s", "maximum_lag_on_failover=1000000000");
            cluster.succeed("backup", "now");
            Path block = Files.createFile(BackedUpCluster.block(former, "archive-push"));
            cluster.sql(SHOP, order("old", 5));
            cluster.sql(TABLE, SWITCH, "INSERT INTO events VALUES (2)");
            for (LocalAgent replica : cluster.replicas()) {
                awaitRows(cluster, replica, "1 2");
            }
            shell(cluster, "kill -STOP " + cluster.sql("SELECT string_agg(pid::text, ' ') FROM pg_stat_replication"));
            cluster.sql(order("lost", LOST_ORDERS), "UPDATE orders SET customer = 'lost update' WHERE id IN (1, 2)",
                    "DELETE FROM orders WHERE id = 3");
            cluster.sql("INSERT INTO events VALUES (3)", SWITCH, "INSERT INTO events VALUES (4)");
            former.killNode();
            assertEquals("1 2 5", cluster.sql("INSERT INTO events VALUES (5)", ROWS));
            cluster.sql(order("new", NEW_ORDERS), "UPDATE orders SET customer = 'moved' WHERE id = 2",
                    "DELETE FROM orders WHERE id = 4");
            Files.delete(block);
            former.start();
            awaitRows(cluster, former, "1 2 5");
            cluster.succeed("backup", "now");

            KeptWal kept = awaitKept(cluster, former);
            List<Path> segments = files(kept.wal(), "\\w{24}");
            Path archive = files(temp.resolve("repository"), "0000000100000000").get(0);
            for (Path segment : segments) { // the backlog has archived the originals, which would replace the kept WAL
                cluster.await("it is archived", () ->
                        cluster.logs().contains("archived WAL segment " + segment.getFileName()));
                Files.delete(files(archive, segment.getFileName() + "-.*").get(0));
            }
            Path last = segments.get(segments.size() - 1);
            Path away = Files.move(last, temp.resolve("away"));
            cluster.fail("did not reach " + kept.manifest().end(), restore(former));
            Files.move(away, last);

            String copy = makeCopy(cluster, former, "1 2 3 4");
            merge(cluster, copy);
            loadAndFinish(cluster, copy, cluster.primary());
            assertEquals("1 2 3 4 5", cluster.sql(ROWS));
            for (Path segment : segments) {
                assertEquals(List.of(), files(archive, segment.getFileName() + "-.*"));
            }
        }
    }

    @Test
    void atADemotedSite() throws Exception {
        try (BackedUpCluster first = start(1); LocalCluster second = LongLease.cluster(builder("b", 1))) {
            LocalAgent former = first.primary();
            LocalAgent other = second.agent(0);
            first.sql(TABLE);
            first.succeed("backup", "now");
            follow(other, former);
            awaitRows(first, other, "1");
            first.await("the other site has a leader", () ->
                    Matriarch.run("-c", other.site().configFile().toString(), "list").contains("Standby Leader"));
            Matriarch.run("-c", other.site().configFile().toString(), "promote-cluster", "--force");
            try (Connection connection = first.connect(other)) {
                BackedUpCluster.run(connection, "INSERT INTO events VALUES (3)");
            }
            first.sql("INSERT INTO events VALUES (2)");
            first.succeed("demote-cluster", "--force", "--host", other.site().host(), "--port",
                    Integer.toString(other.site().postgresPort()));
            awaitRows(first, former, "1 3");
            awaitKept(first, former);
            loadAndFinish(first, makeCopy(first, former, "1 2"), other);
            awaitRows(first, former, "1 2 3");
        }
    }

    /** Starts a standby cluster, which needs the passwords of its source. */
    private static void follow(LocalAgent standby, LocalAgent source) throws IOException {
        YamlSettings.edit(standby, settings -> ClusterSettings.copyLogins(settings, source)
                .add("bootstrap.dcs.standby_cluster",
                        Map.of("host", source.site().host(), "port", source.site().postgresPort())));
        standby.start();
    }

    private static KeptWal awaitKept(BackedUpCluster cluster, LocalAgent agent) throws Exception {
        Path data = agent.site().dir().resolve("data");
        cluster.await("the WAL is kept", () -> KeptWal.list(data).stream()
                .anyMatch(kept -> kept.manifest().keptTo().compareTo(kept.manifest().end()) >= 0));
        return KeptWal.list(data).get(0);
    }

    private static void awaitRows(BackedUpCluster cluster, LocalAgent agent, String rows) throws Exception {
        cluster.await(agent.name() + " has the rows " + rows, () -> {
            try (Connection connection = cluster.connect(agent)) {
                return rows.equals(BackedUpCluster.run(connection, ROWS));
            } catch (SQLException notYet) {
                return false;
            }
        });
    }

    /** Returns a statement that adds orders. Each has one item, which is named after its customer. */
    private static String order(String prefix, int count) {
        return """
                WITH added AS (INSERT INTO orders (customer) SELECT '%s' || generate_series(1, %d) RETURNING *)
                INSERT INTO items (order_id, product) SELECT id, customer FROM added""".formatted(prefix, count);
    }

    private static String[] restore(LocalAgent keeper) throws IOException {
        return PAGE.block("--lost-commits").replace("matriarch ", "").replace("node1", keeper.name()).split(" ", -1);
    }

    /** Returns the options that connect to the copy. */
    private static String makeCopy(BackedUpCluster cluster, LocalAgent keeper, String rows) throws Exception {
        String output = cluster.succeed(restore(keeper));
        assertTrue(output.contains("The copy has all"), output);
        assertEquals(rows, cluster.onCopy(output, ROWS));
        assertTrue(cluster.onCopy(output, "DELETE FROM events").contains("read-only"));
        return Pattern.compile(ADDRESS).matcher(output).results().findFirst().orElseThrow().group();
    }

    private void merge(BackedUpCluster cluster, String copy) throws Exception {
        String present = "SELECT string_agg((o, i)::text, ' ' ORDER BY i.id) FROM orders o"
                + " JOIN items i ON order_id = o.id WHERE product NOT LIKE 'lost%'";
        String before = cluster.sql(present);
        shell(cluster, commands("TO STDOUT", copy));
        assertEquals("", paste(cluster, PAGE.block("CREATE SCHEMA")));
        assertTrue(paste(cluster, PAGE.block("CREATE SCHEMA")).contains("duplicate key"));
        assertEquals("changed 2, collision 20, missing 39, same 1", cluster.sql("SELECT string_agg(verdict || ' ' || n,"
                + " ', ' ORDER BY verdict) FROM (SELECT verdict, count(*) n FROM rescue.verdicts GROUP BY 1) counts"));
        assertEquals("", paste(cluster, PAGE.block("DELETE FROM").replace("17, 18", "4")));

        String insert = PAGE.block("BEGIN;");
        cluster.sql("ALTER TABLE items ADD CONSTRAINT obstacle CHECK (product <> 'lost7')");
        assertTrue(paste(cluster, insert).contains("obstacle"));
        assertEquals("0", cluster.sql("SELECT count(*) FROM orders WHERE customer LIKE 'lost%'"));
        // The failed attempt has advanced the sequence, which the next one must do by itself.
        cluster.sql("ALTER TABLE items DROP CONSTRAINT obstacle",
                "SELECT setval('orders_id_seq', max(id)) FROM orders");
        assertEquals("", paste(cluster, insert));
        assertTrue(paste(cluster, insert).contains("already exists"));

        assertEachOnce(cluster, "lost", LOST_ORDERS);
        assertEachOnce(cluster, "new", NEW_ORDERS);
        assertEquals(before, cluster.sql(present));
        assertEquals("old1 moved old3 old5", cluster.sql(
                "SELECT string_agg(customer, ' ' ORDER BY id) FROM orders WHERE customer !~ '^(lost|new)[0-9]'"));
        assertEquals("t", cluster.sql("SELECT min(new_id) > max(old_id) AND max(new_id) < nextval('orders_id_seq')"
                + " FROM rescue.keys"));
    }

    /** Checks that each of these orders exists once, with its own item and no other. */
    private static void assertEachOnce(BackedUpCluster cluster, String prefix, int count) throws SQLException {
        String expected = IntStream.rangeClosed(1, count).mapToObj(n -> prefix + n + "=" + prefix + n)
                .collect(Collectors.joining(" "));
        assertEquals(expected, cluster.sql("""
                SELECT string_agg(concat(customer, '=', product), ' ' ORDER BY length(customer), customer)
                FROM orders LEFT JOIN items ON order_id = orders.id WHERE customer ^@ '%s'""".formatted(prefix)));
    }

    /** Runs SQL as if it were pasted into psql, which continues after an error. Returns the errors. */
    private String paste(BackedUpCluster cluster, String sql) throws Exception {
        Files.writeString(temp.resolve("pasted.sql"), sql);
        shell(cluster, "psql -X " + address(cluster.primary()) + " -U postgres -f pasted.sql 2> errors");
        return Files.readString(temp.resolve("errors"));
    }

    private void loadAndFinish(BackedUpCluster cluster, String copy, LocalAgent primary) throws Exception {
        shell(cluster, commands("pg_dump", copy).replace("-h 10.0.0.12 -p 5432", address(primary)));
        assertFalse(Files.readString(temp.resolve("lost.sql")).contains("setval"));
        cluster.succeed("restore", "finish");
        cluster.await("the copy is removed", () -> cluster.leftovers().isEmpty());
    }

    /** Returns the block of the manual that has this text, with its first command directed at the copy. */
    private static String commands(String text, String copy) throws IOException {
        return PAGE.block(text).replace("sudo -u postgres ", "").replace("shop", "postgres")
                .replaceFirst(ADDRESS, copy);
    }

    private static String address(LocalAgent agent) {
        return "-h " + agent.site().host() + " -p " + agent.site().postgresPort();
    }

    private void shell(BackedUpCluster cluster, String command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", command).directory(temp.toFile());
        builder.environment().put("PATH", Program.POSTGRES.path().getParent() + ":" + System.getenv("PATH"));
        builder.environment().put("PGPASSWORD", cluster.cluster().login().getProperty("password"));
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), command + "\n" + output);
    }

    private static List<Path> files(Path directory, String name) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> file.getFileName().toString().matches(name)).sorted().toList();
        }
    }
}
