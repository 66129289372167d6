package io.matriarch.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two nodes at each of two sites and a witness, with {@code remote_only}. All checks of the chaos test follow. */
@Tag(Part.TIMING)
@Needs({Program.POSTGRES, Program.IP, Program.NFT, Program.PGBACKREST, Program.RCLONE})
class ZonesIT {
    private static final Duration STANDSTILL = Duration.ofSeconds(12);

    private ChaosCluster cluster;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void theLossOfASiteLosesNoCommit() throws Exception {
        assumeTrue(ServerAccount.isRoot(), "needs root for network namespaces");
        Options options = Options.fromProperties();
        try (ChaosCluster started = new ChaosCluster(Mode.QUORUM, options, Layout.ZONES)) {
            cluster = started;
            try {
                cluster.start();
                assertWhole();
                theDoctorAnswersForEachSite();
                for (boolean ofPrimary : List.of(true, false)) {
                    lose(ofPrimary, this::powerOff);
                    lose(ofPrimary, this::cutOff);
                }
                switchOverToTheOtherSite();
                strictModeWaitsForAMemberThatIsKnownToBeRemote();
            } catch (AssertionError | RuntimeException e) {
                cluster.keepEvidence(options.keep().resolve("zones"));
                throw e;
            }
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

    private void powerOff(List<Node> site) {
        site.forEach(node -> node.namespace().freeze());
        site.forEach(Node::keepDown);
        site.forEach(Node::powerOff);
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

    private void lose(boolean ofPrimary, Consumer<List<Node>> fault) {
        List<Node> lost = site(ofPrimary);
        long began = System.nanoTime();
        fault.accept(lost);
        awaitWrites();
        assertFalse(lost.contains(primary()));
        System.out.println("zones: lost " + (ofPrimary ? "the primary's" : "the other") + " site; no writes for "
                + cluster.ledger().longestGapSince(began).toMillis() + " ms");
        lost.forEach(Node::heal);
        assertWhole();
    }

    private void theDoctorAnswersForEachSite() {
        String report = cluster.command(primary(), "doctor");
        assertEquals(2, report.lines()
                .filter(line -> line.matches(".*Raft majority yes; successor yes .*; every commit yes")).count(),
                report);
    }

    private void switchOverToTheOtherSite() {
        List<Node> target = site(false);
        String name = target.get(0).rest().get("/patroni").json().path("site").asText();
        String said = cluster.command(primary(), "switchover", "--force", "--site", name);
        assertTrue(said.contains("Successfully switched over"), said);
        assertWhole();
        assertTrue(target.contains(primary()));
    }

    private void setSite(Node node, String site) {
        node.member().plan().set(site, "site");
        node.member().writeConfig();
        assertEquals(202, node.rest().send("POST", "/reload", Map.of()).status());
        assertTrue(Await.until(() -> node.rest().get("/patroni").json().path("site").asText().equals(site),
                Inspection.TIMEOUT));
    }

    private void strictModeWaitsForAMemberThatIsKnownToBeRemote() {
        Node primary = primary();
        assertEquals(200, primary.rest().send("PATCH", "/config", Map.of("synchronous_mode_strict", true)).status());
        Node unplaced = site(false).get(0);
        Node remote = site(false).get(1);
        String name = unplaced.rest().get("/patroni").json().path("site").asText();
        setSite(unplaced, "");
        assertTrue(Await.until(() -> cluster.isTrueOnPrimary(
                "select current_setting('synchronous_standby_names') !~ '" + unplaced.name() + "'"),
                Inspection.TIMEOUT));
        powerOff(List.of(remote));
        long since = System.nanoTime();
        assertFalse(Await.until(() -> cluster.clients().wroteSince(since), STANDSTILL));
        setSite(unplaced, name);
        awaitWrites();
        remote.heal();
        assertWhole();
    }
}
