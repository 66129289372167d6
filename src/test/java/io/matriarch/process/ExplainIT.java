package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.NamespaceNetwork;
import io.matriarch.tools.drill.PatientSql;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.RestDoor;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Causes failures on real processes. Every surviving node is asked about each, and the printed advice has to heal the cluster. Screenshots of the
 * console go to {@code target/explain}.
 */
@Needs({Program.IP, Program.NFT, Program.CHROMIUM, Program.NPM})
@Tag(Part.CLUSTERS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ExplainIT {

    private static final int MORE_THAN_ALLOWED = 3_000_000;
    private static final String START = "systemctl start matriarch";

    private final NodeDisks disks = new NodeDisks();
    private NamespaceNetwork network;
    private RunningCluster running;
    private Browser browser;
    private OnCallOperator operator;
    private List<LocalAgent> all;

    @BeforeAll
    void start(@TempDir Path temp) throws IOException, InterruptedException {
        assumeTrue(ServerAccount.isRoot(), "network namespaces need root");
        Path dir = temp.toRealPath();
        network = NamespaceNetwork.create(3);
        running = RunningCluster.start(ClusterBuilder.in(dir).network(network).replication(Replication.ASYNC),
                disks::mount);
        running.writeSlowly();
        all = running.cluster().agents();
        browser = new Browser(dir.resolve("browser"), Path.of("target/explain"), List.of(network.host(0), network.host(1), network.host(2)));
        operator = new OnCallOperator(running, network, browser);
    }

    @AfterEach
    void theClusterHasHealed() {
        operator.awaitHealthy();
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable part : Arrays.asList(operator, browser, running, network, disks)) {
            if (part != null) {
                part.close();
            }
        }
    }

    private List<LocalAgent> allBut(LocalAgent... these) {
        return all.stream().filter(agent -> !List.of(these).contains(agent)).toList();
    }

    @Test
    @Order(1)
    void aForgottenPause() throws IOException {
        operator.run(running.primary(), "matriarch edit-config --set pause=true --force");
        operator.seeConsole("pause", all, "management is paused");
        operator.follow(operator.explain(all, 1, "management is paused since ", " by " + System.getenv().getOrDefault("SUDO_USER", System.getProperty("user.name"))
                + " from ", "no automatic failover"), "matriarch resume");
    }

    @Test
    @Order(2)
    void noReplicaMayBePromoted() throws IOException {
        LocalAgent primary = running.primary();
        for (LocalAgent replica : allBut(primary)) {
            YamlSettings.edit(replica, settings -> settings.add("tags", Map.of("nofailover", true)));
            replica.rest().post("/reload", Map.of());
        }
        operator.seeConsole("nofailover", all, "remove nofailover from the tags");
        String printed = operator.explain(all, 1, "no member can take over", "tag nofailover");
        for (LocalAgent replica : allBut(primary)) {
            YamlSettings.edit(replica, settings -> settings.remove("tags"));
        }
        operator.follow(printed, "matriarch reload");
        operator.explain(List.of(primary), 0, "Cluster demo works. " + primary.name() + " is the primary", "leads after about 10 s. ");
    }

    @Test
    @Order(3)
    void aCrashedPostmasterNeedsNoAdvice() throws IOException {
        LocalAgent primary = running.primary();
        primary.killPostmaster();
        operator.explain(all, 0, "PostgreSQL on " + primary.name() + " exited while its agent held the leader lock", "no write was acknowledged for");
        operator.seeConsole("crash", all, "Cluster demo works");
    }

    @Test
    @Order(4)
    void theReplicationPasswordWasChanged() throws IOException {
        LocalAgent primary = running.primary();
        PatientSql.run(primary.sql(), "alter role replicator password 'another'");
        PatientSql.run(primary.sql(), "select count(pg_terminate_backend(pid)) from pg_stat_replication");
        operator.seeConsole("password", all, "is not streaming WAL");
        String printed = operator.explain(all, 1, "needs attention", "rejects the password of the replication user", "postgresql.authentication.replication.password");
        assertFalse(printed.contains("matriarch reinit"), printed);
        for (LocalAgent agent : all) {
            YamlSettings.edit(agent,
                    settings -> settings.change("postgresql.authentication.replication.password", "another"));
        }
        operator.follow(printed, "matriarch reload");
    }

    @Test
    @Order(5)
    void replayIsPaused() throws IOException {
        LocalAgent replica = running.replica();
        PatientSql.run(replica.sql(), "select pg_wal_replay_pause()");
        PatientSql.run(running.primary().sql(), "select count(pg_logical_emit_message(true, 'test', repeat('x', 20 << 20)))");
        operator.seeConsole("replay-paused", all, "its replay is paused; it is 20 MB behind");
        String printed = operator.explain(all, 1, replica.name() + "  streaming, replay paused, ");
        assertTrue(Pattern.compile("replay paused, 2\\d MB behind").matcher(printed).find(), printed); // the writer adds to the 20 MB
        operator.follow(printed, "matriarch query");
    }

    @Test
    @Order(6)
    void postgresCannotStart() throws IOException {
        LocalAgent replica = running.replica();
        Path file = replica.site().dataDir().resolve("postgresql.auto.conf");
        String settings = Files.readString(file);
        Files.writeString(file, settings + "shared_preload_libraries = 'no_such_library'\n");
        replica.killPostmaster();
        operator.seeConsole("cannot-start", all, "PostgreSQL on " + replica.name() + " is not ready");
        String printed = operator.explain(all, 1, "FATAL:  could not access file \"no_such_library\"", "Its agent is running", "correct that error on " + replica.name());
        assertFalse(printed.contains(START), printed);
        assertTrue(operator.follow(printed, "journalctl").contains("no_such_library"));
        assertNoOpenRouteQuotes(replica, "no_such_library");
        Files.writeString(file, settings);
    }

    @Test
    @Order(7)
    void theDataDirectoryHasTheWrongMode() throws IOException {
        LocalAgent replica = running.replica();
        replica.killNode();
        Files.setPosixFilePermissions(replica.site().dataDir(), PosixFilePermissions.fromString("---------"));
        replica.start();
        operator.seeConsole("wrong-mode", all, "PostgreSQL could not be run");
        String command = "chmod 0700 " + replica.site().dataDir();
        operator.explain(all, 1, "cannot be read by", command);
        assertNoOpenRouteQuotes(replica, "cannot be read by");
        operator.run(replica, command);
    }

    private static void assertNoOpenRouteQuotes(LocalAgent agent, String error) {
        for (String route : List.of("/patroni", "/cluster", "/metrics", "/console/state")) {
            RestDoor.Reply reply = agent.rest().get(route).orElseThrow();
            String text = reply.text();
            assertEquals(200, reply.status(), route + ": " + text);
            assertFalse(text.contains(error), route + ": " + text);
        }
    }

    @Test
    @Order(8)
    void aReplicaIsGoneUntilItsKeyExpires() throws IOException {
        LocalAgent lost = running.replica();
        lost.killNode();
        operator.seeConsole("replica-gone", allBut(lost), lost.name() + " is down or unreachable: its member key has expired");
        String printed = operator.explain(allBut(lost), 1, lost.name() + "  unreachable", "no majority of the Raft voters would be left");
        LocalAgent primary = running.primary();
        running.await("the metrics have the same assessment", () -> primary.rest().get("/metrics").filter(reply -> Stream.of(
                "matriarch_cluster_writes\\{.*value=\"yes\".*} 1", "matriarch_cluster_successors\\{.*} 0", "matriarch_cluster_fault\\{.*kind=\"unreachable\".*} 1")
                .allMatch(line -> Pattern.compile(line).matcher(reply.text()).find())).isPresent());
        assertTrue(operator.run(primary, "matriarch pause --plan").contains("no majority of the Raft voters would be left"));
        operator.follow(printed, START);
    }

    @Test
    @Order(9)
    void theAgentOfThePrimaryIsKilled() throws IOException {
        LocalAgent lost = running.primary();
        lost.kill9();
        running.await("the guard fences the primary", () -> lost.postmaster().isEmpty());
        operator.seeConsole("agent-killed", allBut(lost), "accepts writes, but needs attention");
        operator.follow(operator.explain(allBut(lost), 1, "the previous primary was " + lost.name(), "replication is asynchronous"), START);
        operator.awaitHealthy();
        operator.explain(List.of(lost), 0, "the guard on " + lost.name() + " fenced PostgreSQL");
    }

    @Test
    @Order(10)
    void theMajorityIsLost() throws IOException {
        LocalAgent alone = running.replica();
        allBut(alone).forEach(LocalAgent::killNode);
        operator.seeConsole("majority-lost", List.of(alone), "has no majority");
        operator.follow(operator.explain(List.of(alone), 3, "It is UNKNOWN", "no majority", "force-new-cluster --help"), START);
    }

    @Test
    @Order(11)
    void thePrimaryIsLostWhileTheReplicasAreTooFarBehind() throws IOException {
        LocalAgent primary = running.primary();
        List<LocalAgent> replicas = allBut(primary);
        List<String> receivers = replicas.stream().map(replica -> PatientSql.run(replica.sql(), "select pid from pg_stat_wal_receiver").get(0)).toList();
        long lostBefore = running.lostOn(primary);
        receivers.forEach(receiver -> signal("STOP", receiver));
        try {
            PatientSql.run(primary.sql(), "select count(pg_logical_emit_message(false, 'test', repeat('x', " + MORE_THAN_ALLOWED + ")))");
            PatientSql.run(primary.sql(), "select pg_switch_wal()");
            running.awaitWrites();
            running.await("the store knows how far the primary is", () -> primary.rest().get("/cluster")
                    .filter(reply -> reply.text().matches("(?s)(.*\"lag\": \\d{7,}){2}.*")).isPresent());
            primary.killNode();
            operator.seeConsole("too-far-behind", replicas, "has NO PRIMARY");
            String printed = operator.explain(replicas, 2, "has NO PRIMARY", "more than maximum_lag_on_failover (1.0 MB)");
            assertFalse(printed.contains("wait a few seconds"), printed);
            operator.follow(printed, START);
            running.awaitWrites();
        } finally {
            receivers.forEach(receiver -> signal("CONT", receiver));
        }
        running.awaitWhole();
        assertEquals(lostBefore, running.lostOn(running.primary()));
    }

    @Test
    @Order(12)
    void oneLinkIsCut() throws IOException {
        LocalAgent primary = running.primary();
        LocalAgent third = running.raftLeaderAmongReplicas();
        LocalAgent cut = allBut(primary, third).get(0);
        network.block(all.indexOf(primary), all.indexOf(cut));
        String printed;
        try {
            operator.seeConsole("link-cut", List.of(third), cut.name() + " cannot reach " + primary.name());
            operator.seeConsole("link-cut-from-its-end", List.of(cut), "It is UNKNOWN");
            printed = operator.explain(List.of(third), 1, "Cluster demo accepts writes, but needs attention.", cut.name()
                    + ": This member cannot reach the REST API, the Raft port and PostgreSQL of " + primary.name() + ", which is reachable from elsewhere",
                    "Repair the link");
            operator.explain(List.of(primary), 1, cut.name() + " is up, and " + third.name() + " reaches it", "Repair the link");
            operator.explain(List.of(cut), 3, "It is UNKNOWN", primary.name() + " is up, and " + third.name() + " reaches it");
        } finally {
            network.unblock();
        }
        operator.follow(printed, "matriarch setup --check");
    }

    @Test
    @Order(13)
    void thePrimaryIsCutOff() throws IOException {
        LocalAgent cut = running.primary();
        allBut(cut).forEach(other -> network.block(all.indexOf(cut), all.indexOf(other)));
        String printed;
        try {
            running.await("another member takes over", () -> running.cluster().primary().filter(primary -> !primary.equals(cut)).isPresent());
            operator.seeConsole("cut-off", List.of(cut), "has no majority");
            operator.explain(allBut(cut), 1, "the previous primary was " + cut.name(), "no majority of the Raft voters would be left");
            printed = operator.explain(List.of(cut), 3, "It is UNKNOWN", "check the network");
            assertFalse(printed.contains("NO PRIMARY"), printed);
        } finally {
            network.unblock();
        }
        operator.follow(printed, "matriarch raft status");
        operator.awaitHealthy();
        operator.explain(List.of(cut), 0, cut.name() + " was running, but could not reach a majority of the store");
    }

    /** The pause keeps the agent from reinitializing the replica automatically, which it does after twenty seconds. */
    @Test
    @Order(14)
    void theWalThatAReplicaNeedsIsGone() throws IOException {
        LocalAgent primary = running.primary();
        LocalAgent replica = running.replica();
        running.changeConfig(Map.of("pause", true, "postgresql", Map.of("parameters", Map.of("max_slot_wal_keep_size", "32MB", "wal_keep_size", "16MB"))));
        running.await("the limit counts", () -> primary.sql().ask("show max_slot_wal_keep_size").equals(Optional.of(List.of("32MB"))));
        String startup = PatientSql.run(replica.sql(), "select pid from pg_stat_activity where backend_type = 'startup'").get(0);
        signal("STOP", startup); // it is what starts the next WAL receiver
        running.await("it streams no more", () -> primary.sql().ask("select count(pg_terminate_backend(pid)) from pg_stat_replication where application_name = '"
                + replica.name() + "'").equals(Optional.of(List.of("0"))));
        running.await("its slot is lost", () -> {
            running.await("the other replica has it all", () -> primary.sql().ask("select count(*) from pg_replication_slots where slot_name <> '" + replica.name()
                    + "' and pg_current_wal_lsn() - restart_lsn < 100000").equals(Optional.of(List.of("1"))));
            PatientSql.run(primary.sql(), "select pg_logical_emit_message(true, 'test', 'x'), pg_switch_wal()");
            PatientSql.run(primary.sql(), "checkpoint");
            return primary.sql().ask("select slot_name from pg_replication_slots where wal_status = 'lost'").equals(Optional.of(List.of(replica.name())));
        });
        signal("CONT", startup);
        operator.seeConsole("wal-gone", all, replica.name() + " is not streaming WAL");
        String printed = operator.explain(all, 1, primary.name() + " has removed the WAL that follows: it cannot catch up");
        running.changeConfig(Map.of("postgresql", Map.of("parameters", Map.of("max_slot_wal_keep_size", "-1", "wal_keep_size", "128MB"))));
        operator.follow(printed, "matriarch reinit");
        operator.follow(printed, "matriarch resume");
    }

    @Test
    @Order(15)
    void theDiskOfThePrimaryIsFull() throws IOException {
        LocalAgent full = running.primary();
        String fault = full.name() + ": The disk of " + full.site().dataDir() + " (data) has ";
        disks.fill(full);
        try {
            operator.explain(List.of(running.replica()), 1, fault, "needs attention");
            running.await("another member takes over", () -> {
                full.sql().ask("select pg_logical_emit_message(true, 'test', 'x'), pg_switch_wal()");
                return running.cluster().primary().filter(primary -> !primary.equals(full)).isPresent();
            });
            operator.seeConsole("disk-full", allBut(full), fault);
            operator.follow(operator.explain(all, 1, fault, "needs attention", "; the previous primary was " + full.name(), "Enlarge the disk"), "du -xh");
        } finally {
            disks.enlarge(full);
        }
    }

    @Test
    @Order(16)
    void allNodesLosePower() throws IOException {
        all.forEach(LocalAgent::killNode);
        long dated = System.nanoTime() + Duration.ofSeconds(11).toNanos();
        String advice = operator.explain(all, 3, "It is UNKNOWN", START);
        running.await("the nodes are off for longer than a restart takes", () -> System.nanoTime() - dated > 0);
        operator.follow(advice, START);
        operator.awaitHealthy();
        operator.explain(all, 0, "no write was acknowledged for about");
        operator.seeConsole("after-power-failure", all, "Cluster demo works");
    }

    @Test
    @Order(17)
    void theArchiverFails() throws IOException {
        LocalAgent primary = running.primary();
        Path archive = primary.site().dir().resolve("archive");
        running.changeConfig(Map.of("postgresql", Map.of("parameters", Map.of("archive_mode", "on", "archive_command", "test -d " + archive))));
        running.await("a restart is pending", () -> primary.rest().get("/patroni").filter(reply -> reply.text().contains("archive_mode")).isPresent());
        operator.run(primary, "matriarch restart demo " + primary.name() + " --force");
        running.awaitWrites();
        PatientSql.run(primary.sql(), "select pg_switch_wal()");
        operator.seeConsole("archiver", all, "The archiver fails");
        String printed = operator.explain(all, 1, "accepts writes, but needs attention", "The archiver fails", "Correct archive_command");
        assertTrue(operator.follow(printed, "matriarch query").contains(archive.toString()));
        Files.createDirectory(archive);
        PatientSql.run(primary.sql(), "select pg_switch_wal()");
        operator.explain(List.of(primary), 0, "Cluster demo works.");
    }

    private static void signal(String name, String process) {
        try {
            new ProcessBuilder("kill", "-" + name, process).start().waitFor();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
