package io.matriarch.chaos;

import static io.matriarch.cluster.JsonValues.asDouble;
import static io.matriarch.cluster.JsonValues.asText;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.ha.Rule;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.users.Await;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/**
 * Single faults that close no socket, with the default settings and under a writer. {@link ZonesIT} has those of sites.
 * The tests of a mode share a cluster. Interruptions come last, because the agents may lengthen their lease after one.
 *
 * <p>{@code matriarch.silent.repetitions} sets how often each fault is injected, and
 * {@code matriarch.silent.seconds=4,7,10} the lengths of the interruptions. {@code matriarch.silent.lease} fixes the
 * leader lease in seconds, because the default grows on a busy machine.
 */
@Tag(Part.TIMING)
@Needs({Program.POSTGRES, Program.IP, Program.NFT})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 2, unit = TimeUnit.HOURS) // the number of repetitions is open; each wait has its own timeout
class SilentFaultsIT {

    private static final String INTERRUPTIONS = System.getProperty("matriarch.silent.seconds", "4,7,10");

    private ChaosCluster cluster;

    private interface Scenario {
        void play() throws SQLException;
    }

    @Test
    @Order(1)
    void syncPrimaryIsLost() throws Exception {
        repeat(Mode.SYNC, () -> losePrimary(false));
    }

    @Test
    @Order(2)
    void syncStandbyIsLost() throws Exception {
        repeat(Mode.SYNC, this::loseStandby);
    }

    @Test
    @Order(3)
    void syncLastStandbyIsLost() throws Exception {
        repeat(Mode.SYNC, this::loseLastStandby);
    }

    @Test
    @Order(4)
    void syncAgentIsDead() throws Exception {
        repeat(Mode.SYNC, () -> loseAgent("dead", "KILL"));
    }

    @Test
    @Order(5)
    void syncAgentIsFrozen() throws Exception {
        repeat(Mode.SYNC, () -> loseAgent("frozen", "STOP"));
    }

    @Test
    @Order(6)
    void syncAgentIsRestarted() throws Exception {
        repeat(Mode.SYNC, this::crashAgent);
    }

    @Test
    @Order(7)
    void syncNetworkIsInterrupted() throws Exception {
        interruptions(Mode.SYNC);
    }

    @Test
    @Order(8)
    void quorumPrimaryIsLost() throws Exception {
        repeat(Mode.QUORUM, () -> losePrimary(false));
    }

    @Test
    @Order(9)
    void quorumRaftLeaderAndPrimaryIsLost() throws Exception {
        repeat(Mode.QUORUM, () -> losePrimary(true));
    }

    @Test
    @Order(10)
    void quorumStandbyIsLost() throws Exception {
        repeat(Mode.QUORUM, this::loseStandby);
    }

    @Test
    @Order(11)
    void quorumLastStandbyIsLost() throws Exception {
        repeat(Mode.QUORUM, this::loseLastStandby);
    }

    @Test
    @Order(12)
    void quorumAgentIsDead() throws Exception {
        repeat(Mode.QUORUM, () -> loseAgent("dead", "KILL"));
    }

    @Test
    @Order(13)
    void quorumAgentIsFrozen() throws Exception {
        repeat(Mode.QUORUM, () -> loseAgent("frozen", "STOP"));
    }

    @Test
    @Order(14)
    void quorumNetworkIsInterrupted() throws Exception {
        interruptions(Mode.QUORUM);
    }

    @Test
    @Order(15)
    void asyncPrimaryIsLost() throws Exception {
        repeat(Mode.ASYNC, () -> losePrimary(false));
    }

    @Test
    @Order(16)
    void asyncRaftLeaderAndPrimaryIsLost() throws Exception {
        repeat(Mode.ASYNC, () -> losePrimary(true));
    }

    @Test
    @Order(17)
    void asyncPrimaryIsLostAfterAStall() throws Exception {
        repeat(Mode.ASYNC, this::loseStalledPrimary);
    }

    @Test
    @Order(18)
    void asyncNetworkIsInterrupted() throws Exception {
        interruptions(Mode.ASYNC);
    }

    @AfterAll
    void removeCluster() {
        if (cluster != null) {
            cluster.close();
            cluster = null;
        }
    }

    private void losePrimary(boolean leadsRaft) {
        Node primary = primary();
        cluster.placeRaftLeader(leadsRaft ? List.of(primary) : cluster.others(primary));
        Outage outage = new Outage(cluster);
        primary.keepDown();
        primary.powerOff();
        outage.endsWithSuccessor(leadsRaft ? "the primary is lost as Raft leader" : "the primary is lost");
    }

    private void loseStalledPrimary() {
        Node primary = primary();
        cluster.placeRaftLeader(cluster.others(primary));
        Outage outage = new Outage(cluster);
        primary.namespace().freeze();
        Await.pause(1_000);
        primary.namespace().thaw();
        await(() -> asDouble(primary.rest().get("/patroni").json().at("/matriarch/failover_delay_max")) >= 30);
        primary.keepDown();
        primary.powerOff();
        Duration failover = outage.endsWithSuccessor("the primary is lost after a stall");
        assertTrue(failover.toSeconds() < 20, "the store granted the extra life to a lost node");
    }

    private void loseStandby() {
        Node standby = standbys().get(0);
        powerOffStandby(standby, "a synchronous standby is lost", cluster.mode() == Mode.SYNC);
    }

    /** The third node only votes in the Raft group, as a witness does. */
    private void loseLastStandby() {
        Node standby = standbys().get(0);
        Node third = third(standby);
        third.namespace().filter(List.of("output ip daddr " + primary().host() + " tcp dport "
                + ChaosPlan.POSTGRES_PORT + " tcp flags syn reject with tcp reset"));
        assertEquals(Optional.of("t"),
                primary().sql().value("select pg_terminate_backend(pid) from pg_stat_replication where client_addr = '"
                + third.host() + "'"));
        third.onHealing(third.namespace()::clearFilter);
        await(() -> standbys().equals(List.of(standby))
                && cluster.isTrueOnPrimary("select count(*) = 1 from pg_stat_replication"));
        powerOffStandby(standby, "the last standby is lost", true);
    }

    private void powerOffStandby(Node standby, String fault, boolean commitsNeedIt) {
        Outage.awaitProbeRound();
        cluster.placeRaftLeader(List.of(third(standby)));
        Outage outage = new Outage(cluster);
        standby.keepDown();
        standby.powerOff();
        outage.endsInPlace(fault);
        if (commitsNeedIt) {
            outage.assertActed(primary(), Rule.SYNC_STEP);
            assertFalse(standbys().contains(standby), "/sync names a standby that lacks commits");
        }
        outage.assertStandbyWasDroppedEarly();
    }

    private void loseAgent(String state, String signal) {
        Node primary = primary();
        cluster.placeRaftLeader(cluster.others(primary));
        Outage outage = new Outage(cluster);
        primary.keepDown();
        primary.endAgent(signal);
        primary.onHealing(() -> primary.endAgent("KILL")); // a thawed agent would lengthen its lease
        Duration failover = outage.endsWithSuccessor("the primary's agent is " + state);
        assertTrue(failover.compareTo(Outage.EARLY) < 0, "the standbys waited for the guard's deadline");
    }

    private void crashAgent() {
        Node primary = primary();
        cluster.placeRaftLeader(cluster.others(primary));
        Outage outage = new Outage(cluster);
        primary.endAgent("KILL");
        long killed = System.nanoTime();
        await(() -> cluster.clients().wroteSince(killed, primary));
        outage.endsInPlace("the primary's agent crashes and is restarted");
    }

    private void interruptions(Mode mode) {
        assumeTrue(ServerAccount.isRoot(), "needs root for network namespaces");
        for (int i = 0; i < Outage.REPETITIONS; i++) {
            assertAll(Stream.of(INTERRUPTIONS.split(",", -1))
                    .map(seconds -> () -> play(mode, () -> interrupt(Integer.parseInt(seconds)))));
            removeCluster();
        }
    }

    private void interrupt(int seconds) throws SQLException {
        Node primary = primary();
        try (Connection session = primary.sql().connect(30); Statement statement = session.createStatement()) {
            statement.execute("drop table if exists cache; create unlogged table cache as select 1");
            Await.pause(Outage.SETTLING_MILLIS);
            Outage outage = new Outage(cluster);
            cluster.interruptions().begin(Duration.ofSeconds(seconds));
            cluster.interruptions().awaitEnd();
            outage.endsInPlace("the network is interrupted for " + seconds + " s");
            assertEquals(1, statement.executeUpdate("delete from cache"), "rows of the unlogged table");
        }
    }

    private void repeat(Mode mode, Scenario scenario) throws Exception {
        assumeTrue(ServerAccount.isRoot(), "needs root for network namespaces");
        for (int i = 0; i < Outage.REPETITIONS; i++) {
            play(mode, scenario);
        }
    }

    /** A cluster that recovers from a failed scenario serves the next one. */
    private void play(Mode mode, Scenario scenario) throws Exception {
        if (cluster == null || cluster.mode() != mode) {
            removeCluster();
            cluster = new ChaosCluster(mode, Options.fromProperties().excluding("tuning", "backup", "slots"));
            cluster.start();
            healAndInspect();
        }
        try {
            scenario.play();
        } catch (AssertionError | RuntimeException | SQLException e) {
            keepEvidence();
            throw e;
        } finally {
            healAndInspect();
        }
    }

    private void healAndInspect() throws IOException {
        cluster.nodes().forEach(Node::heal);
        List<Violation> found = new Inspection(cluster, Inspection.TIMEOUT).all(System.nanoTime(), false);
        if (!found.isEmpty()) {
            keepEvidence();
            removeCluster();
        }
        assertEquals(List.of(), found);
    }

    private void keepEvidence() throws IOException {
        cluster.keepEvidence(cluster.options().keep().resolve("silent-" + cluster.mode()));
    }

    private Node primary() {
        return cluster.node(cluster.clients().lastPrimary());
    }

    private Node third(Node standby) {
        return cluster.others(primary()).stream().filter(node -> node != standby).findFirst().orElseThrow();
    }

    /** Returns the members that {@code /sync} names. */
    private List<Node> standbys() {
        List<Node> standbys = new ArrayList<>();
        for (JsonNode member : primary().rest().get("/cluster").json().path("members")) {
            if (asText(member.path("role")).endsWith("_standby")) {
                standbys.add(cluster.node(asText(member.path("name"))));
            }
        }
        return standbys;
    }

    private void await(BooleanSupplier condition) {
        assertTrue(Await.until(condition, Inspection.TIMEOUT), cluster::troubles);
    }
}
