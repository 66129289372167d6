package io.matriarch.tools.bench.headline;

import io.matriarch.config.Internal;
import io.matriarch.tools.drill.Replication;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What to measure. Pure.
 *
 * @param mode    of the failovers; the other parts use asynchronous replication, the default of both products
 * @param starved the length of a phase of starvation
 * @param warmUp  how long idle clusters run before they are measured
 */
@Internal
public record HeadlinePlan(Set<Part> parts, int rounds, Replication mode, int walMegabytes, Duration starved,
        Duration warmUp) {

    static final int INTERRUPTION_SECONDS = 5;
    /** One cycle of Patroni's loop. */
    static final Duration IDLE_WINDOW = Duration.ofSeconds(10);

    /** Rows that are measured together. */
    @Internal
    public enum Part { FAILOVER, NETWORK, OVERLOAD, IDLE }

    List<Row> rows() {
        return Stream.of(Row.values()).filter(row -> parts.contains(row.part())).toList();
    }

    /** Returns a sentence on all figures, and one item for each part. */
    List<String> conditions() {
        List<String> lines = new ArrayList<>();
        lines.add("Medians of " + rounds + (rounds == 1 ? " round" : " rounds")
                + "; lower is better. Lost rows are sums. Both clusters have three nodes, and share this machine.");
        lines.add("Both have ttl 30 and loop_wait 10. Matriarch's lock also has its default lease of 2.5 s.");
        Stream.of(Part.values()).filter(parts::contains).map(this::conditionsOf).forEach(lines::add);
        return lines;
    }

    private String conditionsOf(Part part) {
        return switch (part) {
            case FAILOVER -> "Kills, switchover and rejoin: " + mode + " replication, one writer, "
                    + (walMegabytes == 0 ? "an idle database."
                            : walMegabytes + " MB of WAL since the last checkpoint at each crash. Before a kill"
                                    + " of the postmaster, Matriarch's agent is restarted to forget earlier crashes.");
            case NETWORK -> "Interruption: async replication, new clusters in each round; no packet passes between"
                    + " any nodes.";
            case OVERLOAD -> "Starved nodes: async replication, new clusters in each round; the longest gap within "
                    + starved.toSeconds() + " s under the limit.";
            case IDLE -> "Idle: a node without PostgreSQL (agent and guard, or Patroni and etcd), after a warm-up of "
                    + warmUp.toSeconds() + " s; a round is " + IDLE_WINDOW.toSeconds() + " s.";
        };
    }
}
