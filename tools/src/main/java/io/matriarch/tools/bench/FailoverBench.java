package io.matriarch.tools.bench;

import io.matriarch.tools.drill.Closing;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The same faults on the clusters of several products, each under the same writer. All run at once; one at a time has a fault. One thread. */
public final class FailoverBench {

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    /** The {@code loop_wait} of the clusters. */
    private static final Duration LOOP_WAIT = Duration.ofSeconds(10);

    private final Map<String, LocalCluster> clusters;
    private final Consumer<String> narration;
    private final List<ObservedCluster> observed = new ArrayList<>();
    private final List<FaultCost> costs = new ArrayList<>();

    /**
     * Starts nothing.
     *
     * @param clusters  by product, not started; the others are compared with the first
     * @param narration told of each fault what came of it
     */
    public FailoverBench(Map<String, LocalCluster> clusters, Consumer<String> narration) {
        this.clusters = clusters;
        this.narration = narration;
    }

    /**
     * Starts the clusters and takes them through each fault so many times.
     *
     * @throws io.matriarch.tools.drill.DrillException when a cluster does not recover; the {@link #table} has what was measured
     */
    public void run(int rounds) {
        try {
            clusters.forEach((product, cluster) -> observed.add(new ObservedCluster(product, cluster)));
            observed.forEach(FailoverBench::settle);
            for (int round = 0; round < rounds; round++) {
                // The offset spreads crashes over an agent's loop: right after a recovery each would meet the same moment of it.
                Duration offset = LOOP_WAIT.multipliedBy(round).dividedBy(rounds);
                play("switchover", Duration.ZERO, each -> each.switchOver(candidate(each.cluster())));
                play("postmaster killed", offset, ObservedCluster::losePostmaster);
                play("node killed", offset, ObservedCluster::loseNode);
            }
        } finally {
            Closing.all(observed);
        }
    }

    /** What was measured so far; empty when that is nothing. */
    public String table() {
        return costs.isEmpty() ? "" : FaultCost.table(costs);
    }

    private void play(String fault, Duration offset, Consumer<ObservedCluster> cause) {
        Wait.pause(offset);
        for (ObservedCluster each : observed) {
            long writes = each.writer().failedWrites();
            long retries = each.writer().failedRetries();
            each.begin();
            cause.accept(each);
            settle(each);
            Outcome outcome = each.outcome(fault, PATIENCE, OptionalDouble.empty());
            double seconds = outcome.longest().toNanos() / 1e9;
            costs.add(new FaultCost(fault, each.product(), seconds, each.writer().failedWrites() - writes, each.writer().failedRetries() - retries,
                    outcome.lost()));
            narration.accept(each.product() + ", " + fault + ": no writes for " + FaultCost.text(seconds));
        }
    }

    private static void settle(ObservedCluster each) {
        LocalCluster cluster = each.cluster();
        int members = cluster.agents().size();
        cluster.awaitStreaming(members - 1, PATIENCE);
        cluster.awaitSettled(members, PATIENCE);
        cluster.awaitSynchronous(members - 1, PATIENCE);
        each.awaitWrite();
    }

    /** The candidate is a synchronous replica where there is one, since no other may take over then. */
    private static String candidate(LocalCluster cluster) {
        LocalAgent primary = cluster.awaitPrimary(PATIENCE);
        return Stream.concat(cluster.synchronousReplicas(primary).stream(), cluster.agents().stream().map(LocalAgent::name))
                .filter(name -> !name.equals(primary.name())).findFirst().orElseThrow();
    }
}
