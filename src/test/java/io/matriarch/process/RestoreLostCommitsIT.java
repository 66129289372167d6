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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The rows that a failover gave up are saved with the commands of the manual. */
@Needs({Program.POSTGRES, Program.PGBACKREST})
@Tag(Part.NEWEST)
class RestoreLostCommitsIT {

    private static final String TABLE = "CREATE TABLE orders (n serial PRIMARY KEY); INSERT INTO orders VALUES (1)";
    private static final String ROWS = "SELECT string_agg(n::text, ' ' ORDER BY n) FROM orders";
    private static final String SWITCH = "SELECT pg_switch_wal()";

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
            cluster.sql(TABLE, SWITCH, "INSERT INTO orders VALUES (2)");
            for (LocalAgent replica : cluster.replicas()) {
                awaitRows(cluster, replica, "1 2");
            }
            shell(cluster, "kill -STOP " + cluster.sql("SELECT string_agg(pid::text, ' ') FROM pg_stat_replication"));
            cluster.sql("INSERT INTO orders VALUES (3)", SWITCH, "INSERT INTO orders VALUES (4)");
            former.killNode();
            assertEquals("1 2 5", cluster.sql("INSERT INTO orders VALUES (5)", ROWS));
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

            saveRows(cluster, former, cluster.primary(), "1 2 3 4");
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
                BackedUpCluster.run(connection, "INSERT INTO orders VALUES (3)");
            }
            first.sql("INSERT INTO orders VALUES (2)");
            first.succeed("demote-cluster", "--force", "--host", other.site().host(), "--port",
                    Integer.toString(other.site().postgresPort()));
            awaitRows(first, former, "1 3");
            awaitKept(first, former);
            saveRows(first, former, other, "1 2");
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

    /** Returns the command of the manual that has these first words, without them. */
    private static String manual(String words) throws IOException {
        String page = Files.readString(Path.of("packaging/docs/backup.md"));
        return page.substring(page.indexOf("## Recover lost commits")).replace("\\\n", "").lines().map(String::strip)
                .filter(line -> line.startsWith(words)).findFirst().orElseThrow().substring(words.length());
    }

    private static String[] restore(LocalAgent keeper) throws IOException {
        return manual("matriarch ").replace("node1", keeper.name()).split(" ", -1);
    }

    private void saveRows(BackedUpCluster cluster, LocalAgent keeper, LocalAgent primary, String rows)
            throws Exception {
        String output = cluster.succeed(restore(keeper));
        assertTrue(output.contains("The copy has all"), output);
        assertEquals(rows, cluster.onCopy(output, ROWS));
        assertTrue(cluster.onCopy(output, "DELETE FROM orders").contains("read-only"));
        String address = "-h \\S+ -p \\d+";
        String copy = Pattern.compile(address).matcher(output).results().findFirst().orElseThrow().group();
        String live = "-h " + primary.site().host() + " -p " + primary.site().postgresPort();
        shell(cluster, manual("sudo -u postgres ").replace("shop", "postgres").replaceFirst(address, copy));
        assertFalse(Files.readString(temp.resolve("lost.sql")).contains("setval"));
        shell(cluster, "psql " + manual("psql ").replace("shop", "postgres").replaceFirst(address, live));
        cluster.succeed("restore", "finish");
        cluster.await("the copy is removed", () -> cluster.leftovers().isEmpty());
    }

    private void shell(BackedUpCluster cluster, String command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command).directory(temp.toFile());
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
