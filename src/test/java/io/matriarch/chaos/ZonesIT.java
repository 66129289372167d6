package io.matriarch.chaos;

import static io.matriarch.cluster.JsonValues.asText;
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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * Two nodes at each of two sites and a witness, with {@code remote_only} and the default deadlines. All checks of the
 * chaos test follow each fault.
 */
@Tag(Part.TIMING)
@Needs({Program.POSTGRES, Program.IP, Program.NFT, Program.PGBACKREST, Program.RCLONE})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 2, unit = TimeUnit.HOURS) // the number of repetitions is open; each wait has its own timeout
class ZonesIT {
    private static final Duration STANDSTILL = Duration.ofSeconds(12);

    private ChaosCluster cluster;

    @Test
    @Order(1)
    void primarySiteLosesPower() throws Exception {
        play(() -> lose(true, "loses power", Node::powerOffAll));
    }

    @Test
    @Order(2)
    void otherSiteLosesPower() throws Exception {
        play(() -> lose(false, "loses power", Node::powerOffAll));
    }

    @Test
    @Order(3)
    void otherSiteIsCutOff() throws Exception {
        play(() -> lose(false, "is cut off", this::cutOff));
    }

    @Test
    @Order(4)
    void primarySiteIsCutOff() throws Exception {
        play(() -> lose(true, "is cut off", this::cutOff));
    }

    @Test
    @Order(5)
    void doctorSwitchoverAndStrictModeKnowTheSites() throws Exception {
        play(() -> {
            theDoctorAnswersForEachSite();
            switchOverToTheOtherSite();
            strictModeWaitsForAMemberThatIsKnownToBeRemote();
        });
    }

    @AfterAll
    void removeCluster() {
        if (cluster != null) {
            cluster.close();
            cluster = null;
        }
    }

    /** The tests share a cluster until one fails. */
    private void play(Runnable scenario) throws Exception {
        assumeTrue(ServerAccount.isRoot(), "needs root for network namespaces");
        boolean isNew = cluster == null;
        if (isNew) {
            cluster = new ChaosCluster(Mode.QUORUM, Options.fromProperties().excluding("tuning"), Layout.ZONES);
        }
        try {
            if (isNew) {
                cluster.start();
                assertWhole();
            }
            scenario.run();
        } catch (AssertionError | RuntimeException e) {
            cluster.keepEvidence(cluster.options().keep().resolve("zones"));
            removeCluster();
            throw e;
        }
    }

    private Node primary() {
        return cluster.node(cluster.clients().lastPrimary());
    }

    private List<Node> site(boolean ofPrimary) {
        int primary = cluster.siteOf(primary());
        return cluster.site(ofPrimary ? primary : 1 - primary);
    }

    private void assertWhole() {
        assertEquals(List.of(), new Inspection(cluster, Inspection.TIMEOUT).all(System.nanoTime(), false),
                cluster::troubles);
    }

    private void awaitWrites() {
        long now = System.nanoTime();
        assertTrue(Await.until(() -> cluster.clients().wroteSince(now), Inspection.TIMEOUT), cluster::troubles);
    }

    /** The nodes of the site still reach each other, and the clients reach them. */
    private void cutOff(List<Node> site) {
        String others = Stream.concat(cluster.nodes().stream().filter(node -> !site.contains(node)).map(Node::host),
                Stream.of(cluster.outsideHost())).collect(Collectors.joining(", ", "{ ", " }"));
        for (Node node : site) {
            node.namespace().filter(
                    List.of("input ip saddr " + others + " drop", "output ip daddr " + others + " drop"));
            node.onHealing(node.namespace()::clearFilter);
        }
    }

    private void lose(boolean ofPrimary, String how, Consumer<List<Node>> fault) {
        for (int i = 0; i < Outage.REPETITIONS; i++) {
            List<Node> lost = site(ofPrimary);
            if (!ofPrimary) {
                Outage.awaitProbeRound();
            }
            Await.pause(Outage.SETTLING_MILLIS);
            Outage outage = new Outage(cluster);
            fault.accept(lost);
            if (ofPrimary) {
                outage.endsWithSuccessor("the primary's site " + how);
            } else {
                outage.endsInPlace("the other site " + how);
                outage.assertActed(primary(), Rule.SYNC_STEP);
                outage.assertStandbyWasDroppedEarly();
            }
            assertFalse(lost.contains(primary()));
            lost.forEach(Node::heal);
            assertWhole();
        }
    }

    private void theDoctorAnswersForEachSite() {
        String report = cluster.command(primary(), "doctor");
        assertEquals(2, report.lines()
                .filter(line -> line.matches(".*Raft majority yes; successor yes .*; every commit yes")).count(),
                report);
    }

    private void switchOverToTheOtherSite() {
        List<Node> target = site(false);
        String name = asText(target.get(0).rest().get("/patroni").json().path("site"));
        String said = cluster.command(primary(), "switchover", "--force", "--site", name);
        assertTrue(said.contains("Successfully switched over"), said);
        assertWhole();
        assertTrue(target.contains(primary()));
    }

    private void setSite(Node node, String site) {
        node.member().plan().set(site, "site");
        node.member().writeConfig();
        assertEquals(202, node.rest().send("POST", "/reload", Map.of()).status());
        assertTrue(Await.until(() -> asText(node.rest().get("/patroni").json().path("site")).equals(site),
                Inspection.TIMEOUT));
    }

    private void strictModeWaitsForAMemberThatIsKnownToBeRemote() {
        Node primary = primary();
        assertEquals(200, primary.rest().send("PATCH", "/config", Map.of("synchronous_mode_strict", true)).status());
        Node unplaced = site(false).get(0);
        Node remote = site(false).get(1);
        String name = asText(unplaced.rest().get("/patroni").json().path("site"));
        setSite(unplaced, "");
        assertTrue(Await.until(() -> cluster.isTrueOnPrimary(
                "select current_setting('synchronous_standby_names') !~ '" + unplaced.name() + "'"),
                Inspection.TIMEOUT));
        Node.powerOffAll(List.of(remote));
        long since = System.nanoTime();
        assertFalse(Await.until(() -> cluster.clients().wroteSince(since), STANDSTILL));
        setSite(unplaced, name);
        awaitWrites();
        remote.heal();
        assertWhole();
    }
}
