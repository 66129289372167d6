package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.NamespaceNetwork;
import io.matriarch.tools.drill.PatientSql;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console in Chromium, on one real cluster that goes from state to state. Each state is awaited by its sentence, checked by axe-core and for
 * violations of the content security policy, and pictured in {@code target/console}: on a wide screen or a phone, in a long run on both.
 */
@Needs({Program.IP, Program.NFT, Program.CHROMIUM, Program.NPM})
@Tag(Part.CLUSTERS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleIT {

    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    private NamespaceNetwork network;
    private RunningCluster running;
    private Browser browser;
    /** While this file exists, no PostgreSQL is stopped. */
    private Path delay;

    @BeforeAll
    void start(@TempDir Path temp) throws IOException, InterruptedException {
        assumeTrue(ServerAccount.isRoot(), "network namespaces need root");
        Path dir = temp.toRealPath();
        delay = dir.resolve("delay");
        network = NamespaceNetwork.create(3);
        running = RunningCluster.start(ClusterBuilder.in(dir).network(network).everyNode(settings -> settings
                .add("postgresql.before_stop", "sh -c 'while test -e " + delay + "; do sleep 0.05; done'")
                .add("console", Map.of("actions", true))));
        running.writeSlowly();
        browser = new Browser(dir.resolve("browser"), Path.of("target/console"), List.of("127.0.0.1", network.host(0), network.host(1), network.host(2)));
    }

    /** Each test leaves the state that the next begins with: after a failure, they would only wait in vain. */
    @BeforeEach
    void earlierStatesWereReached() {
        assumeTrue(!browser.hasFailed(), "an earlier test has failed");
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable part : Arrays.asList(running, network, browser)) {
            if (part != null) {
                part.close();
            }
        }
    }

    private void open(LocalAgent agent) throws IOException {
        browser.run("open", agent.site().restUrl() + "/console");
    }

    private String password() {
        return YamlSettings.of(running.cluster().agent(0)).get("restapi.authentication.password");
    }

    private List<LocalAgent> others(LocalAgent... these) {
        return running.cluster().agents().stream().filter(agent -> !List.of(these).contains(agent)).toList();
    }

    private void finish() throws IOException {
        browser.run("see", "Done\\.");
        browser.run("press", "Close");
    }

    @Test
    @Order(1)
    void aHealthyCluster() throws IOException, InterruptedException {
        String sentence = "Cluster demo works. " + running.primary().name() + " is the primary";
        open(running.replica());
        browser.run("picture", "healthy", "HEALTHY", sentence, "3 of 3 voters up", "Written");
        assertTrue(Integer.parseInt(browser.run("transferred")) < 100_000);
        String top = Matriarch.run("-c", running.replica().site().configFile().toString(), "top");
        assertTrue(top.contains(sentence), top);
        if (Boolean.getBoolean("matriarch.test.long")) {
            System.out.println("console: " + browser.run("transferred") + " bytes; milliseconds until the verdict is shown: " + browser.run("loadTimes"));
        }
    }

    @Test
    @Order(2)
    void aFormOfAnotherOriginCannotSwitchOver() throws IOException {
        LocalAgent primary = running.primary();
        String answer = browser.run("foreignForm", primary.site().restUrl() + "/switchover", primary.name(), "operator", password());
        assertTrue(answer.startsWith("403 a page of another site"), answer);
        assertEquals(primary, running.primary());
    }

    @Test
    @Order(3)
    void aSwitchoverByKeyboard() throws IOException {
        LocalAgent former = running.primary();
        LocalAgent next = running.replica();
        open(others(former, next).get(0));
        browser.run("press", "Switch over to " + next.name());
        browser.run("login", "operator", "wrong");
        browser.run("picture", "login", "password is wrong");
        browser.run("login", "operator", password());
        browser.run("picture", "switchover-plan", "Plan: ", "clients of " + former.name() + " \\(primary\\) in cluster demo");
        browser.run("type", next.name());
        assertEquals("false", browser.run("enabled", "Switch over"));
        Files.createFile(delay);
        try {
            browser.run("type", former.name());
            browser.run("picture", "switchover", "Cluster demo is switching over to " + next.name(), "In progress");
        } finally {
            Files.delete(delay);
        }
        finish();
        assertEquals(next, running.primary());
        running.assertNothingLost();
        browser.run("press", "Switchover " + former.name() + " → " + next.name());
        browser.run("picture", "explanation", "PROMOTE");
    }

    @Test
    @Order(4)
    void pauseAndResume() throws IOException {
        LocalAgent serving = running.replica();
        open(serving);
        browser.run("press", "Pause");
        browser.run("login", "operator", password());
        browser.run("press", "Pause");
        finish();
        browser.run("picture", "pause", "Paused for .* by operator from (?!" + serving.site().host() + "\\.)", "No member can take over");
        browser.run("press", "Resume");
        browser.run("press", "Resume");
        finish();
        browser.run("see", "HEALTHY");
    }

    @Test
    @Order(5)
    void aLaggingReplicaIsReinitialized() throws IOException {
        LocalAgent replica = running.replica();
        Path mark = Files.createFile(replica.site().dataDir().resolve("old-data"));
        PatientSql.run(replica.sql(), "select pg_wal_replay_pause()");
        for (int i = 0; i < 6; i++) {
            PatientSql.run(running.primary().sql(), "select pg_logical_emit_message(true, 'test', repeat('x', 4000000))");
        }
        open(running.primary());
        browser.run("press", "Edit configuration");
        browser.run("edit", "\"use_slots\"", "\"basebackup\": {\"max-rate\": \"8M\"}, \"use_slots\"");
        browser.run("press", "Show the plan");
        browser.run("login", "operator", password());
        browser.run("picture", "config-plan", "max-rate");
        browser.run("press", "Apply");
        finish();
        browser.run("picture", "lag", replica.name() + " has a backlog of WAL", "\\d\\d MB · [\\d.]+ (s|min)");
        browser.run("press", "Reinitialize " + replica.name());
        browser.run("see", "deletes the data of " + replica.name() + " \\(replica\\) in cluster demo");
        List<Path> files = prolongClones(running.primary());
        try {
            browser.run("type", replica.name());
            browser.run("picture", "clone", replica.name() + " is being cloned", "about .* left");
        } finally {
            for (Path file : files) {
                Files.delete(file);
            }
        }
        finish();
        assertFalse(Files.exists(mark));
        browser.run("press", "Restart " + replica.name());
        long postmaster = replica.postmaster().orElseThrow();
        browser.run("press", "Restart");
        finish();
        assertNotEquals(postmaster, replica.postmaster().orElseThrow());
        running.awaitWhole();
    }

    /** Sparse files in the data directory of a source, which a throttled clone copies for minutes. It ends when they are deleted, since it skips what is gone. */
    private static List<Path> prolongClones(LocalAgent source) throws IOException {
        List<Path> files = IntStream.range(0, 1000).mapToObj(i -> source.site().dataDir().resolve("sparse-" + i)).toList();
        for (Path file : files) {
            try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
                sparse.setLength(2 << 20);
            }
            Files.setOwner(file, Files.getOwner(source.site().dataDir()));
        }
        return files;
    }

    @Test
    @Order(6)
    void aPartitionIsNotTakenForALostPrimary() throws IOException {
        LocalAgent primary = running.primary();
        LocalAgent third = running.raftLeaderAmongReplicas();
        LocalAgent cut = others(primary, third).get(0);
        open(third);
        browser.run("picture", "overview", "HEALTHY", "Written");
        network.block(running.cluster().agents().indexOf(primary), running.cluster().agents().indexOf(cut));
        try {
            browser.run("picture", "partition", cut.name() + " cannot reach " + primary.name(), primary.name() + " cannot reach " + cut.name());
            open(cut);
            browser.run("picture", "partition-inside", "UNKNOWN FROM HERE",
                    cut.name() + " cannot reach " + primary.name() + ", which holds the leader lock");
        } finally {
            network.unblock();
        }
    }

    @Test
    @Order(7)
    void withoutAQuorumActionsAreOff() throws IOException, InterruptedException {
        open(running.replica());
        for (LocalAgent agent : running.cluster().agents()) {
            filter(agent, "add table inet test; add chain inet test in { type filter hook input priority 0; }; add rule inet test in tcp dport "
                    + agent.site().raftPort() + " drop");
        }
        try {
            browser.run("picture", "no-quorum", "no majority of the store is reachable", "cannot reach a majority of the agents; the state below is from");
            assertEquals("false", browser.run("enabled", "Pause"));
        } finally {
            for (LocalAgent agent : running.cluster().agents()) {
                filter(agent, "delete table inet test");
            }
        }
        running.awaitWrites();
    }

    /** Changes the packet filter in the namespace of an agent. */
    private void filter(LocalAgent agent, String rules) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(network.prefix(running.cluster().agents().indexOf(agent)));
        command.addAll(List.of(Program.NFT.command(), rules));
        assertEquals(0, new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start().waitFor());
    }

    @Test
    @Order(8)
    void oneNodeAfterTheOtherIsLost() throws IOException {
        LocalAgent primary = running.primary();
        List<LocalAgent> replicas = others(primary);
        open(replicas.get(0));
        for (LocalAgent replica : replicas) {
            YamlSettings.edit(replica, settings -> settings.add("tags", Map.of("nofailover", true, "note", MARKUP)));
            assertEquals(202, replica.rest().post("/reload", Map.of()).orElseThrow().status());
            browser.run("see", "tag nofailover on " + replica.name());
        }
        browser.run("see", "Current leader\\s+" + primary.name() + "\\s+since");
        primary.killNode();
        browser.run("picture", "no-primary", "has NO PRIMARY", "No writes for \\d", "systemctl start matriarch", "<img src=x");
        replicas.get(1).killNode();
        browser.run("picture", "alone", replicas.get(0).name() + " cannot reach node. and node.");
        replicas.get(0).freeze();
        try {
            browser.run("picture", "stale", "No updates from " + replicas.get(0).name(), "\\d+ s old", "LAST KNOWN STATE");
        } finally {
            replicas.get(0).thaw();
        }
        browser.run("see", "ACT NOW");
    }
}
