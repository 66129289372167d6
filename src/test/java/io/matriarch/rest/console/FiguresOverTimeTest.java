package io.matriarch.rest.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Tick;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The figures of the console that come from several observations: curves, lag in seconds, time left. */
class FiguresOverTimeTest {

    private static final long MB = 1 << 20;

    private static Tick second(int n) {
        return new Tick(TimeUnit.SECONDS.toNanos(n));
    }

    @Test
    void curvesAreAlignedAtTheirEndAndPreferTheRateOfTheLeader() {
        Curves replica = new Curves();
        IntStream.range(0, 3).forEach(i -> replica.add(Optional.of(new Curves.Position(second(10 * i), 9000L * i, Optional.of(7L)))));
        Curves restartedLeader = new Curves();
        IntStream.range(1, 3).forEach(i -> restartedLeader.add(Optional.of(new Curves.Position(second(10 * i), 1000L * i, Optional.empty()))));

        Map<String, Object> merged = Curves.merge(Map.of(new MemberName("a"), restartedLeader.document(), new MemberName("b"), replica.document(),
                new MemberName("older"), Map.of("state", "running")), Instant.EPOCH);

        assertEquals(Arrays.asList(null, 900L, 100L), merged.get("writes"));
        assertEquals(Map.of("b", List.of(7L, 7L, 7L)), merged.get("lag"));
    }

    @Test
    void lagInSecondsCountsFromWhenTheLeaderWentOn() {
        WalHistory wal = new WalHistory();
        wal.note(Instant.ofEpochSecond(0), 100);
        wal.note(Instant.ofEpochSecond(600), 100);
        wal.note(Instant.ofEpochSecond(610), 900);

        assertEquals(Optional.of(new Snapshot.Lag(800, Optional.of(10.0))), wal.lag(Instant.ofEpochSecond(610), 100));
        assertEquals(Optional.of(new Snapshot.Lag(0, Optional.of(0.0))), wal.lag(Instant.ofEpochSecond(605), 100));
        assertEquals(Optional.of(new Snapshot.Lag(850, Optional.empty())), wal.lag(Instant.ofEpochSecond(610), 50));
    }

    @Test
    void timeLeftIsToldOnlyWhileTheBacklogShrinks() {
        ProgressEstimate estimate = new ProgressEstimate();
        assertEquals(Optional.empty(), estimate.replay(MB));
        assertNull(estimate.document(second(0), estimate.replay(50 * MB).orElseThrow()).get("seconds_left"));
        assertNull(estimate.document(second(5), estimate.replay(100 * MB).orElseThrow()).get("seconds_left"));

        assertEquals(Map.of("what", "replay", "done", 0.25, "bytes_left", 75 * MB, "seconds_left", 30L),
                estimate.document(second(15), estimate.replay(75 * MB).orElseThrow()));
    }
}
