package io.matriarch.rest.console;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How far the log of the leader was when. Members are looked at one after the other: only by this can one say how far each was behind, in bytes
 * and in time, on one clock. One thread.
 */
final class WalHistory {

    private static final Duration KEPT = Duration.ofHours(1);
    private static final double MILLIS = 1000.0;

    private final TreeMap<Instant, Long> positions = new TreeMap<>();

    void note(Instant at, long position) {
        if (!positions.isEmpty() && position < positions.lastEntry().getValue()) {
            positions.tailMap(at, true).clear();
            positions.values().removeIf(later -> later > position); // a new leader ends what the former one alone had
        }
        positions.put(at, position);
        positions.headMap(at.minus(KEPT)).clear();
    }

    /** Empty before the first look. After the last one the position stays as it was. */
    Optional<Long> at(Instant moment) {
        Map.Entry<Instant, Long> before = positions.floorEntry(moment);
        Map.Entry<Instant, Long> after = positions.ceilingEntry(moment);
        if (before == null || after == null || before.getKey().equals(after.getKey())) {
            return Optional.ofNullable(before).or(() -> Optional.ofNullable(after)).map(Map.Entry::getValue);
        }
        double part = Duration.between(before.getKey(), moment).toMillis() / (double) Math.max(1, Duration.between(before.getKey(), after.getKey()).toMillis());
        return Optional.of(before.getValue() + Math.round(part * (after.getValue() - before.getValue())));
    }

    /**
     * How far a member was behind at a moment.
     *
     * @return empty while nothing is known of the leader
     */
    Optional<Snapshot.Lag> lag(Instant at, long position) {
        return at(at).map(end -> {
            long bytes = Math.max(0, end - position);
            return new Snapshot.Lag(bytes, bytes == 0 ? Optional.of(0.0) : passed(position).map(then -> Math.max(0, Duration.between(then, at).toMillis()) / MILLIS));
        });
    }

    /** How many bytes the leader wrote in a second; empty when it was not looked at before that time. */
    Optional<Long> rate(Instant from, Instant to) {
        if (positions.isEmpty() || positions.firstKey().isAfter(from)) {
            return Optional.empty();
        }
        return at(from).flatMap(begin -> at(to).map(end -> Math.max(0, end - begin) * 1000 / Math.max(1, Duration.between(from, to).toMillis())));
    }

    /** When the leader was at a position; empty when that was before the first look. */
    private Optional<Instant> passed(long position) {
        Map.Entry<Instant, Long> before = null;
        for (Map.Entry<Instant, Long> look : positions.descendingMap().entrySet()) {
            if (look.getValue() <= position) {
                if (before == null || look.getValue() == position) {
                    return Optional.of(look.getKey());
                }
                double part = (position - look.getValue()) / (double) (before.getValue() - look.getValue());
                return Optional.of(look.getKey().plusMillis(Math.round(part * Duration.between(look.getKey(), before.getKey()).toMillis())));
            }
            before = look;
        }
        return Optional.empty();
    }
}
