package io.matriarch.chaos;

import static io.matriarch.cluster.JsonValues.asText;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Rule;
import io.matriarch.users.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Measures what one fault costs the clients, and collects the rules that act. Create it just before the fault. */
final class Outage {

    static final int REPETITIONS = Integer.getInteger("matriarch.silent.repetitions", 1);
    /** A new synchronous standby must be confirmed before the guard is lenient. */
    static final long SETTLING_MILLIS = 2500;
    /** Less than the waits for a stalled standby and for a primary that still streams, which must not apply. */
    static final Duration EARLY = Duration.ofSeconds(8);

    private static final Pattern RULE = Pattern.compile(" rule ([A-Z_]+) effects ");
    /** Lets a lease expire that the fault kept from being renewed. */
    private static final long AFTERMATH_MILLIS = 2500;
    /** Agents probe each other every 10 s, and check each second whether that is due. */
    private static final long PROBE_ROUND_MILLIS = 12_000;

    private final ChaosCluster cluster;
    private final Node primary;
    private final List<Long> postmaster;
    private final String lease;
    private final Map<Node, Integer> logLengths = new HashMap<>();
    private final long began;

    Outage(ChaosCluster cluster) {
        this.cluster = cluster;
        this.primary = cluster.node(cluster.clients().lastPrimary());
        this.postmaster = Faults.postmaster(primary);
        this.lease = asText(primary.rest().get("/patroni").json().path("matriarch").path("leader_lease"));
        cluster.nodes().forEach(node -> logLengths.put(node, logOf(node).length()));
        this.began = System.nanoTime();
    }

    /**
     * Waits until the primary has probed the agents that the last scenario restarted. It drops no standby early whose
     * agent refused the last probe, and it does not show when it has probed.
     */
    static void awaitProbeRound() {
        Await.pause(PROBE_ROUND_MILLIS);
    }

    /** Waits for writes, prints the figures, and asserts that the same server still leads. */
    void endsInPlace(String fault) {
        awaitWrites();
        Await.pause(AFTERMATH_MILLIS);
        assertTrue(Await.until(this::writerHoldsTheLock, Inspection.TIMEOUT), cluster::troubles);
        awaitWrites();
        print(fault, "");
        assertEquals(primary.name(), cluster.clients().lastPrimary(), "a needless failover");
        assertEquals(postmaster, Faults.postmaster(primary), "the postmaster was replaced");
        for (Node other : cluster.others(primary)) {
            assertFalse(rulesOf(other).contains(Rule.PROMOTE.name()), other.name() + " was promoted");
        }
    }

    /** Waits for a successor, prints the figures, and asserts a single promotion. Returns the time of the failover. */
    Duration endsWithSuccessor(String fault) {
        Timeline.Event first = Await.found(
                () -> cluster.timeline().first(began, event -> event.moment() == Moment.FIRST_COMMIT),
                Inspection.TIMEOUT).orElseThrow(() -> new AssertionError("no successor; " + cluster.troubles()));
        awaitWrites();
        Duration took = Duration.ofNanos(first.at() - began);
        print(fault, ", the successor writes after " + seconds(took));
        assertNotEquals(primary.name(), first.member());
        assertEquals(List.of(first.member()), cluster.nodes().stream()
                .filter(node -> rulesOf(node).contains(Rule.PROMOTE.name())).map(Node::name).toList(), "promoted");
        return took;
    }

    void assertStandbyWasDroppedEarly() {
        assertTrue(withoutWrites().compareTo(EARLY) < 0, "the standby was not dropped early");
    }

    private Duration withoutWrites() {
        return cluster.ledger().longestGapSince(began);
    }

    void assertActed(Node node, Rule rule) {
        assertTrue(rulesOf(node).contains(rule.name()), () -> node.name() + " applied only " + rulesOf(node));
    }

    /** In the synchronous modes, a primary without the lock writes until its guard's deadline. */
    private boolean writerHoldsTheLock() {
        return cluster.node(cluster.clients().lastPrimary()).rest().get("/primary").status() == 200;
    }

    private void awaitWrites() {
        long now = System.nanoTime();
        assertTrue(Await.until(() -> cluster.clients().wroteSince(now), Inspection.TIMEOUT), cluster::troubles);
    }

    private void print(String fault, String more) {
        Node leader = cluster.node(cluster.clients().lastPrimary());
        String line = "outage: " + cluster.mode() + ", " + fault + ": no writes for " + seconds(withoutWrites()) + more
                + "; lease " + lease + " s; " + leader.name() + " applied " + rulesOf(leader);
        cluster.timeline().note(line);
        System.out.println(line);
    }

    private Set<String> rulesOf(Node node) {
        return RULE.matcher(logOf(node).substring(logLengths.get(node))).results().map(found -> found.group(1))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static String logOf(Node node) {
        try {
            return Files.readString(node.member().plan().log(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.2f s", time.toMillis() / 1000.0);
    }
}
