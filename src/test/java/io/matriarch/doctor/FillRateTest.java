package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Tick;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When a disk will be full. */
class FillRateTest {

    private final FillRate rate = new FillRate();

    private Optional<Long> after(int minutes, long free) {
        return rate.secondsToFull("disk", free, new Tick(0).plus(Duration.ofMinutes(minutes)));
    }

    @Test
    void atTheSpeedOfTheLastHour() {
        assertEquals(Optional.empty(), after(0, 10_000));
        assertEquals(Optional.empty(), after(10, 9_000), "too soon to tell");
        assertEquals(Optional.of(7_200L), after(40, 7_500));
        assertEquals(Optional.empty(), after(100, 8_000), "it has more room than an hour ago");
    }

    @Test
    void aBurstIsNoTrend() {
        for (int minute = 0; minute <= 120; minute += 5) {
            long burst = 1_000_000L * Math.max(0, Math.min(10, minute - 40));
            long left = after(minute, 30_000_000 - burst - minute).orElse(Long.MAX_VALUE);
            assertTrue(left > Duration.ofDays(1).toSeconds(), "full in " + left + " s at minute " + minute);
        }
    }
}
