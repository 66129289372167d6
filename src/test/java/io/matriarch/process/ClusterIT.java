package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.dcs.ReplicatedStore;
import io.matriarch.harness.LongLease;
import io.matriarch.harness.Part;
import io.matriarch.raft.RemoteStore;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.LocalNetwork;
import io.matriarch.tools.drill.PatientSql;
import io.matriarch.tools.drill.RestDoor;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** One cluster of three real agents through a day of trouble, under a steady writer. The steps build on each other. */
@Tag(Part.TIMING)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterIT {

    private static final long STOP_MILLIS = TriedAgent.STOP_SECONDS * 1_000;
    private static final Duration PRODUCTION_LEASE = Duration.ofMillis(2_500);

    private RunningCluster running;

    @BeforeAll
    void start(@TempDir Path dir) {
        running = RunningCluster.withProductionLease(dir, LocalNetwork.loopback());
    }

    @AfterAll
    void stop() {
        running.close();
    }

    /** Else an agent on saturated processors does not renew its lock in time. */
    @Test
    @Order(1)
    void theThreadsOfAnAgentGoBeforeItsPostgres() throws IOException {
        LocalAgent primary = running.primary();
        Assumptions.assumeTrue(ServerAccount.isRoot(), "only root can permit it");
        running.await("its threads have a high priority", () -> threadsOf(primary.pid(), -10) > 20);
        assertEquals(1, threadsOf(primary.postmaster().orElseThrow(), 0));
    }

    private static long threadsOf(long process, int nice) {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process + "/task"))) {
            return threads.filter(thread -> niceOf(thread) == nice).count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int niceOf(Path thread) {
        try {
            String stat = Files.readString(thread.resolve("stat"));
            return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ")[16]);
        } catch (IOException e) {
            return 0; // it has ended
        }
    }

    @Test
    @Order(1)
    void everyProbeAnswersAsItsNodeIs() {
        LocalAgent primary = running.primary();
        Map<String, Integer> ofPrimary = Map.of("/", 200, "/primary", 200, "/leader", 200, "/read-write", 200,
                "/replica", 503, "/read-only", 200, "/health", 200, "/liveness", 200, "/readiness", 200, "/nothing", 503);
        Map<String, Integer> ofReplica = Map.of("/", 503, "/primary", 503, "/leader", 503, "/read-write", 503,
                "/replica", 200, "/read-only", 200, "/health", 200, "/async", 503, "/quorum", 200, "/sync", 503);
        for (LocalAgent agent : running.cluster().agents()) {
            (agent == primary ? ofPrimary : ofReplica).forEach((probe, status) ->
                    running.await(agent.name() + " answers " + status + " to " + probe, () -> status(agent, probe) == status));
        }
        assertTrue(primary.rest().get("/cluster").map(RestDoor.Reply::text).orElse("").contains("\"role\": \"leader\""));
    }

    @Test
    @Order(2)
    void haproxyLeadsWritesToThePrimaryBeforeAndAfterASwitchover(@TempDir Path config) throws Exception {
        try (HaproxyInFront haproxy = HaproxyInFront.start(config, running.cluster())) {
            LocalAgent before = running.primary();
            haproxy.awaitWritesOn(before, RunningCluster.PATIENCE);
            LocalAgent after = running.replica();
            RestDoor.Reply reply = before.rest().post("/switchover", Map.of("leader", before.name(), "candidate",
                    after.name())).orElseThrow();
            assertEquals(200, reply.status(), reply.text());
            assertEquals("Successfully switched over to \"" + after.name() + "\"", reply.text());
            haproxy.awaitWritesOn(after, RunningCluster.PATIENCE);
        }
        running.awaitWhole();
        running.assertNothingLost();
    }

    @Test
    @Order(3)
    void aKilledPostmasterIsStartedAgainInPlace() {
        LocalAgent primary = running.primary();
        int timeline = timeline(primary);
        primary.killPostmaster();
        running.awaitWrites();
        assertEquals(primary, running.primary());
        assertEquals(timeline, timeline(primary), "the restart is no failover");
        running.awaitWhole();
        running.assertNothingLost();
    }

    @Test
    @Order(4)
    void anAgentThatComesBackAdoptsItsPrimaryWithoutAnInterruption() throws Exception {
        LocalAgent primary = running.primary();
        int timeline = timeline(primary);
        long postmaster = primary.postmaster().orElseThrow();
        // A JVM may need longer to start than the production lease lasts.
        restartWith(primary, LongLease::add, LongLease.LENGTH);
        try (Connection session = DriverManager.getConnection(running.cluster().jdbcUrl(), running.cluster().login())) {
            primary.kill9();
            assertTrue(primary.sql().isWritable(), "PostgreSQL outlives its agent for as long as the lease does");
            primary.start();
            running.await("the agent leads again", () -> status(primary, "/primary") == 200);
            running.awaitWhole();
            assertEquals(primary, running.primary(), "no failover");
            assertEquals(timeline, timeline(primary), "no promotion");
            assertEquals(postmaster, primary.postmaster().orElseThrow(), "no restart");
            assertTrue(session.isValid(60), "a session from before the kill is still open");
        }
        running.awaitWrites();
        running.assertNothingLost();
        restartWith(primary, settings -> settings.remove("raft.leader_lease"), PRODUCTION_LEASE);
    }

    /** Restarts the primary's agent with another configuration while PostgreSQL keeps running. */
    private void restartWith(LocalAgent primary, Consumer<YamlSettings> change, Duration lease) {
        primary.leave();
        assertTrue(primary.awaitExit(STOP_MILLIS), primary::lastWords);
        YamlSettings.edit(primary, change);
        primary.start();
        running.await("the lock has a lease of " + lease, () -> primary.rest().object("/primary").map(status -> status.get("matriarch"))
                .filter(ours -> ours instanceof Map<?, ?> fields && fields.get("leader_lease") instanceof Number seconds
                        && Math.abs(seconds.doubleValue() * 1000 - lease.toMillis()) < 500).isPresent());
        running.awaitWhole();
    }

    @Test
    @Order(5)
    void anAgentOfAReplicaThatComesBackAdoptsItWithoutAnInterruption() {
        LocalAgent replica = running.replica();
        long postmaster = replica.postmaster().orElseThrow();
        LocalAgent primary = running.primary();
        replica.kill9();
        replica.start();
        running.await("the agent answers", () -> status(replica, "/replica") == 200);
        assertEquals(postmaster, replica.postmaster().orElseThrow());
        assertEquals(primary, running.primary(), "the loss of a replica's agent is no failover");
    }

    @Test
    @Order(5)
    void agentsAreRestartedSlowlyAndNoClientBehindHaproxyNotices(@TempDir Path config) throws Exception {
        running.awaitWhole();
        LocalAgent primary = running.primary();
        int timeline = timeline(primary);
        try (HaproxyInFront haproxy = HaproxyInFront.start(config, running.cluster());
             UnbrokenWriter writer = haproxy.startWriter(running.cluster(), primary)) {
            for (LocalAgent agent : running.cluster().agents()) {
                long postmaster = agent.postmaster().orElseThrow();
                agent.leave();
                assertTrue(agent.awaitExit(10_000), agent::lastWords);
                long ended = System.nanoTime();
                running.await("the machine takes its time", () -> System.nanoTime() - ended > 1_000_000_000L);
                agent.start();
                running.await("the agent answers", () -> status(agent, agent == primary ? "/primary" : "/replica") == 200);
                running.awaitWhole();
                assertEquals(postmaster, agent.postmaster().orElseThrow());
            }
            assertEquals(Optional.empty(), writer.failure());
            assertEquals(0, writer.lostOn(primary));
        }
        assertEquals(primary, running.primary());
        assertEquals(timeline, timeline(primary), "no failover");
    }

    @Test
    @Order(6)
    void aPrimaryWhoseAgentIsKilledIsDeadWhenItsLeaseEnds() {
        LocalAgent primary = running.primary();
        long killed = System.nanoTime();
        primary.kill9();
        running.await("PostgreSQL is dead", () -> Freeze.servers(primary).isEmpty());
        System.out.printf("ClusterIT: agent killed until its PostgreSQL was dead: %d ms%n",
                (System.nanoTime() - killed) / 1_000_000);
        running.await("another member is primary", () -> running.cluster().primary().filter(p -> p != primary).isPresent());
        running.awaitWrites();
        running.assertNothingLost();
        primary.start();
        running.awaitWhole();
        running.assertNothingLost();
    }

    @Test
    @Order(7)
    void inAPauseNobodyEndsAPrimaryWhoseAgentIsKilledAndAfterItTheGuardDoesAgain() throws Exception {
        LocalAgent primary = running.primary();
        long postmaster = primary.postmaster().orElseThrow();
        turn(primary, "pause");
        primary.kill9();
        Thread.sleep(4_000); // longer than the lease
        assertEquals(postmaster, primary.postmaster().orElse(0), "killed in a pause");
        primary.start();
        running.await("it leads again", () -> status(primary, "/leader") == 200);
        assertEquals(postmaster, primary.postmaster().orElse(0), "adopted");
        turn(primary, "resume");
        primary.kill9();
        running.await("PostgreSQL is dead", () -> Freeze.servers(primary).isEmpty());
        running.await("another member is primary", () -> running.cluster().primary().filter(p -> p != primary).isPresent());
        running.awaitWrites();
        primary.start();
        running.awaitWhole();
        running.assertNothingLost();
    }

    /** Returns once every member has said in the store that it knows: a primary does so only when its guard is off. */
    private static void turn(LocalAgent agent, String verb) throws Exception {
        Process command = new ProcessBuilder(System.getProperty("matriarch.home") + "/bin/matriarch", "-c",
                agent.site().configFile().toString(), verb, "--wait").redirectErrorStream(true).start();
        String said = new String(command.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
        assertEquals(0, command.waitFor(), said);
    }

    @Test
    @Order(8)
    void aLostNodeIsReplacedWhateverTheKeysHoldAndFollowsWhenItIsBack() throws Exception {
        LocalAgent lost = running.primary();
        writeNonsense();
        lost.killNode();
        running.await("another member is primary", () -> running.cluster().primary().filter(p -> p != lost).isPresent());
        running.awaitWrites();
        running.assertNothingLost();
        lost.start();
        running.awaitWhole();
        assertNotEquals(lost, running.primary());
        running.assertNothingLost();
    }

    /** As a slip of {@code etcdctl put} does; without a readable configuration or identifier there was no election once. */
    private void writeNonsense() throws Exception {
        List<HostPort> peers = running.cluster().agents().stream().map(a -> new HostPort(a.site().host(), a.site().raftPort())).toList();
        try (RemoteStore store = RemoteStore.connect(peers, "/service", Optional.empty())) {
            Stream<String> members = running.cluster().agents().stream().map(agent -> "members/" + agent.name());
            List<String> others = List.of("config", "status", "history", "failover", "failsafe", "initialize", "members/other", "sync");
            for (String key : Stream.concat(members, others.stream()).toList()) {
                Command.Put put = new Command.Put(Bytes.of("/service/" + LocalCluster.SCOPE + "/" + key), Bytes.of("{nonsense"), 0, false);
                assertInstanceOf(ReplicatedStore.Outcome.Done.class, store.propose(put, Duration.ofSeconds(10)).get(), key);
            }
        }
    }

    @Test
    @Order(9)
    void aFrozenPrimaryIsReplaced() {
        LocalAgent frozen = running.primary();
        List<Long> processes = Freeze.postgres(frozen);
        try {
            running.await("another member is primary",
                    () -> running.cluster().primary().filter(p -> p != frozen).isPresent());
            running.awaitWrites();
        } finally {
            Freeze.thaw(processes);
        }
        running.awaitWhole();
        running.assertNothingLost();
    }

    @Test
    @Order(10)
    void aTerminatedAgentStopsItsServerAndHandsOver() {
        LocalAgent first = running.primary();
        first.terminate();
        assertTrue(first.awaitExit(STOP_MILLIS), "ends before systemd would kill it");
        assertTrue(first.postmaster().isEmpty(), "PostgreSQL is stopped");
        running.awaitWrites();
        running.assertNothingLost();
        for (LocalAgent agent : running.cluster().agents()) {
            if (agent.isAlive()) {
                agent.terminate();
            }
        }
        for (LocalAgent agent : running.cluster().agents()) {
            assertTrue(agent.awaitExit(STOP_MILLIS), agent.name() + " ends before systemd would kill it");
            assertFalse(agent.postmaster().isPresent(), agent.name() + " left a server");
        }
    }

    private static int status(LocalAgent agent, String path) {
        return agent.rest().get(path).map(RestDoor.Reply::status).orElse(0);
    }

    /** Reads the timeline of a primary from its WAL file name: the control file shows a promotion only after the next checkpoint. */
    private static int timeline(LocalAgent agent) {
        return Integer.parseInt(PatientSql.run(agent.sql(), "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)").get(0), 16);
    }
}
