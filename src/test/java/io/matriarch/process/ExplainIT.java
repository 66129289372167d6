package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.AgentLaunch;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.LocalNetwork;
import io.matriarch.tools.drill.NamespaceNetwork;
import io.matriarch.tools.drill.PatientSql;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.ServerAccount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** What somebody reads who types one word while a cluster is in trouble: the cause, the loss and what to do. The steps build on each other. */
@Needs({Program.IP, Program.NFT})
@Tag(Part.CLUSTERS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ExplainIT {

    private static final int MORE_THAN_ALLOWED = 3_000_000;
    private static final String NEEDS_ROOT = "needs root";

    private final NodeDisks disks = new NodeDisks();
    private LocalNetwork network;
    private RunningCluster running;

    @BeforeAll
    void start(@TempDir Path temp) throws IOException {
        Path dir = temp.toRealPath();
        network = ServerAccount.isRoot() ? NamespaceNetwork.create(3) : LocalNetwork.loopback();
        LocalCluster.Plan usual = LocalCluster.Plan.usual(3, dir);
        running = RunningCluster.start(new LocalCluster.Plan(3, dir, usual.binDir(), usual.account(), AgentLaunch.find(usual.account(), dir, text -> { }), network,
                Replication.ASYNC, ""), network.canCut() ? disks::mount : agent -> { });
        running.writeSlowly();
    }

    @AfterAll
    void stop() {
        try (disks) {
            if (running != null) {
                running.close();
            }
        }
    }

    /** Asks on the node of one agent until the answer has all these words. */
    private String awaitWords(LocalAgent asked, int exitCode, String... words) {
        String[] last = new String[1];
        try {
            running.await("explain", () -> {
                last[0] = explain(asked);
                return last[0].startsWith(exitCode + "\n") && Arrays.stream(words).allMatch(last[0]::contains);
            });
        } catch (AssertionError e) {
            throw new AssertionError("expected " + exitCode + " and " + Arrays.toString(words) + ", was " + last[0], e);
        }
        if (Boolean.getBoolean("matriarch.test.long")) {
            System.out.println(last[0]);
        }
        return last[0];
    }

    private static String explain(LocalAgent asked, String... more) {
        try {
            List<String> command = new java.util.ArrayList<>(List.of(Path.of(System.getProperty("matriarch.home"), "bin", "matriarch").toString(),
                    "-c", asked.site().configFile().toString(), "explain"));
            command.addAll(List.of(more));
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.waitFor() + "\n" + text;
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private List<LocalAgent> replicas() {
        LocalAgent primary = running.primary();
        return running.cluster().agents().stream().filter(agent -> agent != primary).toList();
    }

    @Test
    @Order(1)
    void aPausedClusterAndOneWithoutASuccessor() throws IOException, InterruptedException {
        LocalAgent primary = running.primary();
        Matriarch.run("-c", primary.site().configFile().toString(), "edit-config", "--set", "pause=true", "--force");
        awaitWords(primary, 1, "management is paused since ", " by " + System.getenv().getOrDefault("SUDO_USER", System.getProperty("user.name")) + " from ",
                "no automatic failover", "matriarch resume");
        running.changeConfig(Map.of("pause", false));
        awaitWords(primary, 0, "Cluster demo works. " + primary.name() + " is the primary");
        for (LocalAgent replica : replicas()) {
            Path file = replica.site().configFile();
            Files.writeString(file, Files.readString(file) + "tags: {nofailover: true}\n");
            replica.rest().post("/reload", Map.of());
        }
        awaitWords(primary, 1, "no member can take over", "tag nofailover", "matriarch reload demo ");
        for (LocalAgent replica : replicas()) {
            Path file = replica.site().configFile();
            Files.writeString(file, Files.readString(file).replace("tags: {nofailover: true}\n", ""));
            replica.rest().post("/reload", Map.of());
        }
        awaitWords(primary, 0, "leads after about 10 s. ");
    }

    @Test
    @Order(2)
    void aPostmasterThatCrashedAndAWrongPassword() {
        LocalAgent primary = running.primary();
        primary.killPostmaster();
        awaitWords(primary, 0, "PostgreSQL on " + primary.name() + " exited while its agent held the leader lock", "no write was acknowledged for about");
        running.awaitWhole();
        String secret = PatientSql.run(primary.sql(), "select rolpassword from pg_authid where rolname = 'replicator'").get(0);
        alter(primary, "another");
        PatientSql.run(primary.sql(), "select count(pg_terminate_backend(pid)) from pg_stat_replication");
        String told = awaitWords(primary, 1, "needs attention", "rejects the password of the replication user", "postgresql.authentication");
        assertEquals(-1, told.indexOf("matriarch reinit"), told);
        alter(primary, secret);
        running.awaitWhole();
    }

    private static void alter(LocalAgent primary, String password) {
        PatientSql.run(primary.sql(), "alter role replicator password '" + password + "'");
    }

    @Test
    @Order(3)
    void aLostNodeAndALostMajority() {
        LocalAgent lost = running.primary();
        LocalAgent asked = running.replica();
        lost.killNode();
        running.awaitWrites();
        awaitWords(asked, 1, "until then it was " + lost.name(), "stopped renewing the leader lock", "replication is asynchronous",
                "start " + lost.name() + " if it is down", "no majority of the Raft voters would be left");
        LocalAgent other = running.primary();
        LocalAgent alone = replicas().stream().filter(agent -> agent != lost).findFirst().orElseThrow();
        other.killNode();
        awaitWords(alone, 3, "It is UNKNOWN", "no majority", "start " + lost.name(), "start " + other.name(), "force-new-cluster --help");
        lost.start();
        other.start();
        running.awaitWhole();
    }

    @Test
    @Order(4)
    void replicasThatAreTooFarBehind() {
        LocalAgent primary = running.primary();
        List<LocalAgent> replicas = replicas();
        List<String> receivers = replicas.stream().map(replica -> PatientSql.run(replica.sql(), "select pid from pg_stat_wal_receiver").get(0)).toList();
        receivers.forEach(receiver -> signal("STOP", receiver));
        PatientSql.run(primary.sql(), "select count(pg_logical_emit_message(false, 'test', repeat('x', " + MORE_THAN_ALLOWED + ")))");
        PatientSql.run(primary.sql(), "select pg_switch_wal()");
        running.awaitWrites();
        running.await("the store knows how far the primary is", () -> primary.rest().get("/cluster")
                .filter(reply -> reply.text().matches("(?s)(.*\"lag\": \\d{7,}){2}.*")).isPresent());
        primary.killNode();
        String told = awaitWords(replicas.get(0), 2, "has NO PRIMARY", "maximum_lag_on_failover is 1048576", "start " + primary.name() + " if it is down");
        assertEquals(-1, told.indexOf("wait a few seconds"), told);
        primary.start();
        running.awaitWrites();
        receivers.forEach(receiver -> signal("CONT", receiver));
        running.awaitWhole();
        running.assertNothingLost();
    }

    @Test
    @Order(5)
    void oneLinkIsCut() {
        assumeTrue(network instanceof NamespaceNetwork, NEEDS_ROOT);
        LocalAgent primary = running.primary();
        LocalAgent third = running.raftLeaderAmongReplicas();
        LocalAgent cut = replicas().stream().filter(agent -> !agent.equals(third)).findFirst().orElseThrow();
        NamespaceNetwork links = (NamespaceNetwork) network;
        links.block(running.cluster().agents().indexOf(primary), running.cluster().agents().indexOf(cut));
        try {
            awaitWords(third, 1, "Cluster demo accepts writes, but needs attention.", cut.name() + ": It cannot reach the REST API, the Raft port and PostgreSQL of "
                    + primary.name() + ", which others reach", "matriarch setup --check");
        } finally {
            links.unblock();
        }
        running.awaitWhole();
    }

    /** The pause keeps the agent from copying the replica anew by itself, which it does after twenty seconds. */
    @Test
    @Order(6)
    void aReplicaThatCannotFollow() throws IOException, InterruptedException {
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
        awaitWords(primary, 1, primary.name() + " has removed the WAL that follows: it cannot catch up",
                replica.name() + ": Reinitialize it: matriarch reinit demo " + replica.name());
        running.changeConfig(Map.of("pause", false, "postgresql", Map.of("parameters", Map.of("max_slot_wal_keep_size", "-1", "wal_keep_size", "128MB"))));
        Matriarch.run("-c", primary.site().configFile().toString(), "reinit", "demo", replica.name(), "--force");
        running.awaitWhole();
    }

    @Test
    @Order(7)
    void theDiskOfThePrimaryIsFull() throws IOException {
        assumeTrue(network.canCut(), NEEDS_ROOT);
        LocalAgent full = running.primary();
        LocalAgent asked = running.replica();
        disks.fill(full);
        String[] words = {full.name() + ": The disk of " + full.site().dataDir() + " (data) has ", "needs attention",
            "du -xh --max-depth=2 " + full.site().dataDir()};
        awaitWords(asked, 1, words);
        running.await("another member takes over", () -> {
            full.sql().ask("select pg_logical_emit_message(true, 'test', 'x'), pg_switch_wal()");
            return running.cluster().primary().filter(primary -> !primary.equals(full)).isPresent();
        });
        assertTrue(awaitWords(asked, 1, words).contains("; until then it was " + full.name()));
        disks.enlarge(full);
        running.awaitWhole();
        awaitWords(asked, 0, "Cluster demo works.");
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
