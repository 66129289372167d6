package io.matriarch.tools.bench.headline;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Decides whether another trial fits into the time limit. The first one of a row always runs. Pure. */
final class TimeBudget {

    /** For a trial that is slower than the earlier ones. */
    private static final Duration RESERVE = Duration.ofSeconds(20);

    private final Optional<Duration> limit;
    private final Map<Row, Duration> longest = new EnumMap<>(Row.class);

    TimeBudget(Optional<Duration> limit) {
        this.limit = limit;
    }

    void took(Row row, Duration time) {
        longest.merge(row, time, (one, other) -> one.compareTo(other) >= 0 ? one : other);
    }

    boolean allows(Row row, Duration elapsed) {
        if (limit.isEmpty() || !longest.containsKey(row)) {
            return true;
        }
        return elapsed.plus(longest.get(row)).plus(RESERVE).compareTo(limit.get()) <= 0;
    }
}
