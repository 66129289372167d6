package io.matriarch.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.ha.Stalls.Cause;
import io.matriarch.ha.Stalls.Stall;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StallsTest {

    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");
    private static final Duration USUAL = Duration.ofMillis(2500);
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final long DAY = 24 * 60;

    private static Stall stall(long afterMinutes, long millis) {
        return new Stall(NOON.plus(Duration.ofMinutes(afterMinutes)), Duration.ofMillis(millis), Cause.STOOD_STILL);
    }

    @ParameterizedTest
    @CsvSource({"500, 2500", "1900, 2500", "1950, 3000", "4400, 5500", "8000, 9500", "9300, 10000"})
    void aLeaseOutlastsWhatWasSeen(long without, long lease) {
        assertEquals(Duration.ofMillis(lease), Stalls.lease(Duration.ofMillis(without), Duration.ofMillis(2500), Duration.ofSeconds(10)));
    }

    @Test
    void aShortTtlIsKept() {
        assertEquals(Duration.ofSeconds(5), Stalls.lease(Duration.ofSeconds(8), Duration.ofMillis(2500), Duration.ofSeconds(5)));
    }

    @Test
    void theWorstOfTheLastHoursCounts() {
        Stalls stalls = Stalls.NONE.with(stall(0, 4000)).with(stall(10, 3000)).with(stall(70, 5000)).with(stall(140, 2000));
        assertEquals(3, stalls.worst().size(), "one for each hour");
        assertEquals(Optional.of(stall(70, 5000)), stalls.worstAt(NOON.plus(Duration.ofHours(3))));
        assertEquals(Optional.of(stall(140, 2000)), stalls.worstAt(NOON.plus(Duration.ofHours(8))), "the others are forgotten");
        assertEquals(Optional.empty(), stalls.worstAt(NOON.plus(Duration.ofHours(12))));
    }

    @Test
    void stallsThatRecurAreRememberedForEightDaysAtAnyLengthBelowTtl() {
        Stalls once = Stalls.NONE.with(stall(0, 15_400), TTL).with(stall(50, 15_900), TTL);
        assertEquals(Optional.empty(), once.worstAt(NOON.plus(Duration.ofHours(2)), USUAL));
        Stalls twice = once.with(stall(7 * DAY, 5400), TTL);
        assertEquals(Optional.of(stall(50, 15_900)), twice.worstAt(NOON.plus(Duration.ofDays(7)), USUAL));
        assertEquals(Optional.of(stall(7 * DAY, 5400)), twice.worstAt(NOON.plus(Duration.ofDays(14)), USUAL));
        assertEquals(Optional.empty(), twice.worstAt(NOON.plus(Duration.ofDays(15)), USUAL));
        assertEquals(twice, twice.with(stall(8 * DAY, 31_000), TTL));
    }

    @Test
    void neitherHarmlessStallsNorOutagesOfTheNetworkAreRememberedForDays() {
        Stalls stalls = Stalls.NONE;
        for (int hours = 0; hours < 4; hours++) {
            Instant at = NOON.plus(Duration.ofHours(hours));
            stalls = stalls.with(stall(hours * 60L, 2400), TTL)
                    .with(new Stall(at, Duration.ofSeconds(5), Cause.LATE_RENEWAL), TTL);
        }
        assertEquals(8, stalls.worst().size());
        assertEquals(Optional.empty(), stalls.worstAt(NOON.plus(Duration.ofDays(1)), USUAL));
    }

    @Test
    void aLongStallDoesNotHideAShorterOneOfItsHour() {
        Stalls stalls = Stalls.NONE.with(stall(0, 15_000), TTL).with(stall(10, 4000), TTL);
        assertEquals(Optional.of(stall(10, 4000)), stalls.worstAt(NOON.plus(Duration.ofHours(1)), USUAL));
    }

    @Test
    void whatNoLeaseOutlastsMakesNoneLonger() {
        assertEquals(Stalls.NONE, Stalls.NONE.with(stall(0, 60_000)));
    }
}
