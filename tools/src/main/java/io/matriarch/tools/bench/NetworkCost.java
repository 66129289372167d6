package io.matriarch.tools.bench;

import io.matriarch.config.Internal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a bad network cost one product. Pure.
 *
 * @param killed        servers that came back with another postmaster
 * @param withoutWrites the sum of all gaps of a second or more
 * @param excess        the most by which an outage exceeded its interruption; empty without interruptions
 */
@Internal
public record NetworkCost(int faults, int failovers, int killed, long lostRows, Duration withoutWrites,
                          Duration longest, Optional<Duration> excess) {

    static final List<String> HEADINGS = List.of("phase", "product", "faults", "failovers", "killed servers",
            "lost rows", "without writes", "longest gap", "worst excess");

    /** Takes the outcome of a period with at most one interruption. All its gaps are attributed to that. */
    static NetworkCost of(Outcome outcome, int faults, Optional<Duration> interruption) {
        int failovers = outcome.failovers().stream().mapToInt(Integer::intValue).sum();
        return new NetworkCost(faults, failovers, outcome.starts(), outcome.lost(), outcome.summed(), outcome.longest(),
                interruption.map(length -> longer(Duration.ZERO, outcome.summed().minus(length))));
    }

    NetworkCost plus(NetworkCost other) {
        return new NetworkCost(faults + other.faults, failovers + other.failovers, killed + other.killed,
                lostRows + other.lostRows, withoutWrites.plus(other.withoutWrites), longer(longest, other.longest),
                Stream.concat(excess.stream(), other.excess.stream()).reduce(NetworkCost::longer));
    }

    boolean isHarmless() {
        return failovers == 0 && killed == 0 && lostRows == 0;
    }

    List<String> row(String phase, String product) {
        return List.of(phase, product, String.valueOf(faults), String.valueOf(failovers), String.valueOf(killed),
                String.valueOf(lostRows), Outcome.seconds(withoutWrites), Outcome.seconds(longest),
                excess.map(Outcome::seconds).orElse("-"));
    }

    @Override
    public String toString() {
        return "needless failovers " + failovers + ", killed servers " + killed + ", lost rows " + lostRows
                + ", without writes " + Outcome.seconds(withoutWrites)
                + (excess.isPresent() ? ", worst excess " + Outcome.seconds(excess.get()) : "");
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
