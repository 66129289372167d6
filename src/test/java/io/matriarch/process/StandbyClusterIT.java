package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.ClusterSettings;
import io.matriarch.harness.LongLease;
import io.matriarch.harness.Part;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.RestDoor;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that is a replica of another cluster, through its life. */
@Tag(Part.CLUSTERS)
class StandbyClusterIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path remoteDir;
    @TempDir
    Path standbyDir;

    private LocalCluster remote;
    private LocalCluster standby;
    private String password;

    private static LocalCluster create(Path dir, int size) throws IOException {
        return LongLease.cluster(ClusterBuilder.in(dir).size(size).replication(Replication.ASYNC));
    }

    @AfterEach
    void end() {
        if (standby != null) {
            standby.close();
        }
        remote.close();
    }

    /** The roles of the standby cluster are those of the remote one, and so have its passwords. */
    private void adoptPasswords() {
        LocalAgent source = remote.agent(0);
        password = ClusterSettings.password(source, "superuser");
        for (LocalAgent agent : standby.agents()) {
            YamlSettings.edit(agent, settings -> ClusterSettings.copyLogins(settings, source)
                    .add("postgresql.callbacks", callbacks(agent)).add("bootstrap.dcs.standby_cluster", Map.of(
                            "host", "127.0.0.1", "port", source.site().postgresPort(),
                            "primary_slot_name", "site_b")));
        }
    }

    private static Map<String, String> callbacks(LocalAgent agent) {
        String command = "/bin/sh -c 'echo $* >> " + agent.site().dir().resolve("told") + "' sh";
        return Map.of("on_start", command, "on_stop", command, "on_role_change", command);
    }

    /** The commands of the user run beside everything else. */
    private void awaitTold(LocalAgent agent, int count, String... lines) {
        Path file = agent.site().dir().resolve("told");
        await(agent.name() + " is told " + List.of(lines), () -> {
            try {
                List<String> told = Files.readAllLines(file);
                return told.subList(0, Math.min(count, told.size())).equals(List.of(lines));
            } catch (IOException e) {
                return false; // it has been told nothing yet
            }
        });
    }

    private Optional<String> ask(LocalAgent agent, String sql) {
        try (Connection connection = DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + agent.site().postgresPort()
                + "/postgres?socketTimeout=5", "postgres", password); Statement statement = connection.createStatement()) {
            boolean hasRow = statement.execute(sql);
            try (ResultSet row = statement.getResultSet()) {
                return hasRow && row.next() ? Optional.ofNullable(row.getString(1)) : Optional.of("done");
            }
        } catch (SQLException e) {
            return Optional.empty();
        }
    }

    private void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadline < 0, () -> (standby == null ? remote : standby).failure("waited in vain: " + what).getMessage());
            Poll.pause();
        }
    }

    private static int status(LocalAgent agent, String path) {
        return agent.rest().get(path).map(r -> r.status()).orElse(0);
    }

    private LocalAgent leader() {
        List<LocalAgent> found = new ArrayList<>();
        await("a standby leader", () -> found.addAll(standby.agents().stream().filter(a -> status(a, "/standby-leader") == 200).toList()));
        return found.get(0);
    }

    /** Writes a row, though the server may be away for a moment. */
    private void insert(LocalAgent agent, int row) {
        await(agent.name() + " takes row " + row, () -> ask(agent, "INSERT INTO t VALUES (" + row + ")").isPresent());
    }

    private List<LocalAgent> others(LocalAgent leader) {
        return standby.agents().stream().filter(a -> a != leader && a.isAlive()).toList();
    }

    /** Who streams from a server, by name; to one of another cluster the name tells their own. */
    private void awaitReplicas(LocalAgent agent, List<LocalAgent> replicas) {
        String scope = standby.agents().contains(agent) ? "" : "demo/";
        String names = replicas.stream().map(replica -> scope + replica.name()).sorted().collect(Collectors.joining(","));
        await(names + " streams from " + agent.name(), () -> ask(agent, "SELECT string_agg(application_name, ',' ORDER BY application_name)"
                + " FROM pg_stat_replication WHERE state = 'streaming'").equals(Optional.of(names)));
    }

    private void awaitRow(LocalAgent agent, int row) {
        await(agent.name() + " has row " + row, () -> ask(agent, "SELECT 1 FROM t WHERE i = " + row).equals(Optional.of("1")));
    }

    private static String command(LocalAgent agent, String... words) throws Exception {
        List<String> all = new ArrayList<>(List.of("-c", agent.site().configFile().toString()));
        all.addAll(List.of(words));
        return Matriarch.run(all.toArray(String[]::new));
    }

    private static void assertDone(Optional<RestDoor.Reply> reply) {
        assertEquals(200, reply.map(RestDoor.Reply::status).orElse(0), reply::toString);
    }

    @Test
    void aStandbyClusterLivesThroughFailoverPromotionAndDemotion() throws Exception {
        remote = create(remoteDir, 1);
        remote.startAll();
        LocalAgent source = remote.awaitPrimary(PATIENCE);
        standby = create(standbyDir, 3);
        adoptPasswords();
        await("the remote server answers", () -> ask(source, "CREATE TABLE IF NOT EXISTS t (i int)").isPresent());
        await("the slot is asked for", () -> source.rest().patchConfig(Map.of("slots", Map.of("site_b", Map.of("type", "physical"))))
                .filter(reply -> reply.status() == 200).isPresent());
        await("the permanent slot", () -> ask(source, "SELECT slot_name FROM pg_replication_slots").equals(Optional.of("site_b")));
        insert(source, 1);

        standby.startAll();
        LocalAgent first = leader();
        LocalAgent second = others(first).get(0);
        standby.agents().forEach(agent -> awaitRow(agent, 1));
        assertEquals(Optional.of("site_b"), ask(first, "SHOW primary_slot_name"), "the slot on the remote server");
        awaitReplicas(first, others(first));
        await("it is no primary", () -> status(first, "/primary") == 503);
        await("the second is a replica", () -> status(second, "/replica") == 200);
        await("the roles are shown", () -> first.rest().get("/cluster").filter(r -> r.text().contains("\"standby_leader\"")).isPresent());
        assertTrue(command(first, "list").contains("Standby Leader"));

        assertDone(first.rest().post("/switchover", Map.of("leader", first.name(), "candidate", second.name())));
        await("the second leads", () -> status(second, "/standby-leader") == 200 && status(first, "/replica") == 200);
        insert(source, 2);
        awaitRow(first, 2);
        awaitReplicas(source, List.of(second));

        String promoted = command(first, "promote-cluster", "--force");
        assertTrue(promoted.contains("cluster is successfully promoted"), promoted);
        await("a primary of its own", () -> status(second, "/primary") == 200);
        insert(second, 3);
        awaitRow(first, 3);
        assertEquals(Optional.of("f"), ask(second, "SELECT pg_is_in_recovery()"));

        String demoted = command(first, "demote-cluster", "--force", "--host", "127.0.0.1", "--port",
                Integer.toString(source.site().postgresPort()));
        assertTrue(demoted.contains("cluster is successfully demoted"), demoted);
        LocalAgent again = leader();
        insert(source, 4);
        awaitRow(again, 4);
        await("what was written here alone is given up", () -> ask(again, "SELECT 1 FROM t WHERE i = 3").equals(Optional.of("done")));
        for (LocalAgent agent : others(again)) { // rewound from the remote server, and following the leader
            awaitRow(agent, 4);
            assertFalse(Files.readString(agent.site().serverLog()).contains("no password supplied"), agent::lastWords);
        }
        await("the commit that was given up is counted", () -> second.rest().get("/metrics").stream()
                .flatMap(reply -> reply.text().lines())
                .anyMatch(line -> line.matches("matriarch_lost_transactions.* 1")));
        String lost = command(first, "explain", "failover");
        assertTrue(lost.matches("(?s).*another site.* 1 transaction was .*Tables  postgres.public.t\n.*"), lost);
        awaitTold(first, 2, "on_start standby_leader demo", "on_role_change replica demo");
        awaitTold(second, Integer.MAX_VALUE, "on_start replica demo", "on_role_change standby_leader demo", "on_role_change primary demo",
                "on_stop primary demo", "on_role_change standby_leader demo");

        again.killNode();
        LocalAgent heir = leader();
        awaitReplicas(source, List.of(heir));
        awaitReplicas(heir, others(heir));
        insert(source, 5);
        others(heir).forEach(agent -> awaitRow(agent, 5));
    }
}
