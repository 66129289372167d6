package io.matriarch.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.ha.DrainProgress.Session;
import io.matriarch.ha.DrainProgress.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DrainProgressTest {

    private static final Step WAITS = new Step(List.of(), false);
    private static final Optional<Duration> OLD = Optional.of(Duration.ofMinutes(1));

    private final DrainProgress progress = new DrainProgress();

    private Step at(long millis, Session... sessions) {
        return progress.next(List.of(sessions), Duration.ofMillis(millis));
    }

    private static Session idle(long pid) {
        return new Session(pid, OLD, Optional.empty());
    }

    private static Session in(long pid, String transaction) {
        return new Session(pid, OLD, Optional.of(transaction));
    }

    private static Session loggingIn(long pid) {
        return new Session(pid, Optional.empty(), Optional.empty());
    }

    private static Session young(long pid) {
        return new Session(pid, Optional.of(Duration.ofMillis(20)), Optional.empty());
    }

    @Test
    void idleSessionsEndOnceRoutersHold() {
        assertEquals(WAITS, at(0, idle(1)));
        assertEquals(new Step(List.of(1L), true), at(100, idle(1)));
    }

    @Test
    void othersGoOnWorkingBesideALongTransaction() {
        assertEquals(WAITS, at(0, in(1, "long"), idle(2)));
        assertEquals(WAITS, at(1500, in(1, "long"), idle(2)));
        assertEquals(new Step(List.of(1L), false), at(1600, idle(1), in(2, "short")));
        assertEquals(new Step(List.of(2L), true), at(1610, idle(2)));
    }

    @Test
    void aSessionThatIsNeverSeenIdleEndsWithItsNextTransaction() {
        assertEquals(WAITS, at(0, in(1, "a")));
        assertEquals(WAITS, at(100, in(1, "b")));
        assertEquals(new Step(List.of(1L), true), at(110, in(1, "c")));
    }

    @Test
    void aSlowLoginIsWaitedForAndThenItsFirstStatement() {
        assertEquals(WAITS, at(0, loggingIn(1)));
        assertEquals(WAITS, at(900, loggingIn(1)));
        assertEquals(WAITS, at(1000, young(1)));
        assertEquals(new Step(List.of(), true), at(1010));
    }

    @Test
    void aNewSessionOfAPoolIsNotWaitedForLong() {
        assertEquals(WAITS, at(0, young(1)));
        assertEquals(WAITS, at(590, young(1)));
        assertEquals(new Step(List.of(1L), true), at(600, young(1)));
    }

    @Test
    void clientsThatKeepComingWithoutARouterDoNotProlongIt() {
        assertEquals(WAITS, at(0, young(1)));
        assertEquals(WAITS, at(300, loggingIn(2)));
        assertEquals(new Step(List.of(), true), at(500, loggingIn(3), in(4, "a")));
    }

    @Test
    void theFirstLookCountsHoweverLateItIs() {
        assertEquals(WAITS, at(700, in(1, "a")));
    }
}
