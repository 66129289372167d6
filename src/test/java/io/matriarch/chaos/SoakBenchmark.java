package io.matriarch.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.users.Await;
import io.matriarch.users.Rest;
import io.matriarch.users.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Hours without a fault: the default lease, TLS, backups, slots and a changing load, with regular switchovers. The
 * primary changes at no other time, no row is lost, and no agent grows. Runs only by name.
 */
@Needs({Program.POSTGRES, Program.IP, Program.NFT, Program.PGBACKREST, Program.RCLONE})
@Timeout(value = 7, unit = TimeUnit.DAYS) // the length is open; each wait has its own timeout
class SoakBenchmark {

    private static final int ROUNDS = Integer.getInteger("matriarch.soak.rounds", 12);
    private static final Duration ROUND = Duration.ofSeconds(Integer.getInteger("matriarch.soak.seconds", 600));
    private static final Duration WARM_UP_ROUND = Duration.ofSeconds(30);
    private static final Duration STEP = Duration.ofSeconds(2);
    private static final Duration LONGEST_GAP = Duration.ofSeconds(5);
    /** Each takes 1 KiB of the history, and at least two entries of the Raft log. */
    private static final int FILLING_CHANGES = 5_000;
    private static final long DEFAULT_MAXIMUM_LAG = 1024 * 1024;
    private static final int BUSY_SESSIONS = 8;
    private static final String BUSY_QUERY = "do $$ begin while clock_timestamp() < now() + interval '"
            + STEP.toSeconds() + " s' loop perform md5(random()::text); end loop; end $$";

    /** Each lasts for an equal part of a round. */
    private enum Load { NONE, SINGLE_ROWS, BATCHES, BUSY_QUERIES, BACKUP }

    private final Map<Node, List<Footprint>> footprints = new LinkedHashMap<>();
    private final List<String> failedQueries = new CopyOnWriteArrayList<>();
    private ChaosCluster cluster;
    private int switchovers;

    @Test
    void onlySwitchoversChangeThePrimaryAndNothingGrows() throws Exception {
        assumeTrue(ServerAccount.isRoot(), "needs root for network namespaces");
        try (ChaosCluster started = new ChaosCluster(Mode.QUORUM, Options.fromProperties().excluding("tuning"))) {
            cluster = started;
            try {
                cluster.start();
                inspect();
                fillHistory();
                warmUp();
                for (int round = 1; round <= ROUNDS; round++) {
                    play("round " + round, ROUND);
                }
                assertNoGrowth();
            } catch (AssertionError | RuntimeException e) {
                cluster.keepEvidence(cluster.options().keep().resolve("soak"));
                throw e;
            }
        }
    }

    /**
     * Takes the store's history to its limit and the Raft log past its first snapshot. The agents' own writes would
     * need hours for that, and their growth meanwhile would look like a leak.
     */
    private void fillHistory() {
        for (long change = 0; change < FILLING_CHANGES; change++) {
            Map<String, Long> harmless = Map.of("maximum_lag_on_failover", DEFAULT_MAXIMUM_LAG + change);
            Rest.Reply reply = cluster.nodes().getFirst().rest().send("PATCH", "/config", harmless);
            assertEquals(200, reply.status(), reply.text());
        }
    }

    /** Each agent is once the primary and once the Raft leader, since a role loads code and fills pools of threads. */
    private void warmUp() throws IOException {
        List<Node> nodes = cluster.nodes();
        for (int i = 0; i < nodes.size(); i++) {
            succeed("raft", "transfer-leader", successor().host() + ":" + ChaosPlan.RAFT_PORT);
            play("the warm-up", WARM_UP_ROUND);
        }
        footprints.clear();
    }

    private void play(String round, Duration length) throws IOException {
        Outage calm = new Outage(cluster);
        for (Load load : Load.values()) {
            apply(load, length.dividedBy(Load.values().length));
        }
        calm.endsInPlace(round + " with its pause of the clients");
        // Nobody reads this slot, and the WAL is in memory.
        assertTrue(cluster.isTrueOnPrimary("select pg_replication_slot_advance('" + ChaosPlan.PHYSICAL_SLOT
                + "', pg_current_wal_flush_lsn()) is not null"));

        Outage switchover = new Outage(cluster);
        succeed("switchover", "--force", "--candidate", successor().name());
        switchover.endsWithSuccessor("the switchover after " + round);
        switchovers++;
        inspect();
        assertEquals(switchovers + 1, cluster.timeline().events().stream()
                .filter(event -> event.moment() == Moment.FIRST_COMMIT).count(), "primaries");
    }

    private void apply(Load load, Duration length) throws IOException {
        long end = System.nanoTime() + length.toNanos();
        long resumed = System.nanoTime();
        assertTrue(Await.until(() -> cluster.clients().wroteSince(resumed), Inspection.TIMEOUT), cluster::troubles);
        long began = System.nanoTime();
        if (load == Load.NONE) {
            cluster.clients().pause();
        } else if (load == Load.BACKUP) {
            succeed("backup", "now");
        }
        do {
            if (load == Load.BATCHES) {
                cluster.clients().batch(primary(), Clients.STOCK_ROWS);
            } else if (load == Load.BUSY_QUERIES) {
                for (int i = 0; i < BUSY_SESSIONS; i++) {
                    Clients.background(this::compute);
                }
            }
            Await.pause(STEP.toMillis());
            for (Node node : cluster.nodes()) {
                footprints.computeIfAbsent(node, any -> new ArrayList<>()).add(Footprint.of(node.agent().get(0)));
            }
        } while (System.nanoTime() - end < 0);
        if (load == Load.NONE) {
            cluster.clients().resume();
            return;
        }
        long ended = System.nanoTime();
        assertTrue(Await.until(() -> cluster.clients().wroteSince(ended), Inspection.TIMEOUT), cluster::troubles);
        Duration gap = cluster.ledger().longestGapSince(began);
        assertTrue(gap.compareTo(LONGEST_GAP) < 0, "under the load " + load + ", writes stopped for " + gap);
        assertEquals(List.of(), failedQueries);
    }

    private void compute() {
        try (Server session = new Server(primary().host(), ChaosPlan.POSTGRES_PORT, Clients.APP)) {
            session.execute(BUSY_QUERY).ifPresent(failedQueries::add);
        }
    }

    private Node primary() {
        return cluster.node(cluster.clients().lastPrimary());
    }

    private Node successor() {
        List<Node> nodes = cluster.nodes();
        return nodes.get((nodes.indexOf(primary()) + 1) % nodes.size());
    }

    private void succeed(String... words) {
        String result = cluster.command(primary(), words);
        assertTrue(result.matches("(?s)0\\b.*"), result);
    }

    private void inspect() {
        assertEquals(List.of(), new Inspection(cluster, Inspection.TIMEOUT).all(System.nanoTime(), false));
    }

    /** Compares the last quarter with the second. In the first, Java still compiles much code. */
    private void assertNoGrowth() {
        List<String> grown = new ArrayList<>();
        footprints.forEach((node, samples) -> {
            List<Footprint> quarters = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                quarters.add(Footprint.floor(samples.subList(i * samples.size() / 4, (i + 1) * samples.size() / 4)));
            }
            System.out.println("footprint: " + node.name() + " by quarters: " + quarters);
            if (quarters.get(3).exceeds(quarters.get(1))) {
                grown.add(node.name());
            }
        });
        assertEquals(List.of(), grown, "agents that have grown");
    }
}
