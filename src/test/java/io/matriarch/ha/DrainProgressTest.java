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
    private static final Step OVER = new Step(List.of(), true);
    private static final Optional<Duration> OLD = Optional.of(Duration.ofMinutes(1));

    private final DrainProgress progress = new DrainProgress(Duration.ofSeconds(4));

    private Step at(long millis, Session... sessions) {
        return progress.next(List.of(sessions), Duration.ofMillis(millis));
    }

    private static Step quiet(long pid) {
        return new Step(List.of(pid), false);
    }

    private static Step busy(long pid) {
        return new Step(List.of(), false, List.of(pid));
    }

    private static Session idle(long pid, long millis) {
        return new Session(pid, OLD, Optional.empty(), Optional.of(Duration.ofMillis(millis)));
    }

    private static Session in(long pid, String transaction) {
        return new Session(pid, OLD, Optional.of(transaction));
    }

    private static Session loggingIn(long pid) {
        return new Session(pid, Optional.empty(), Optional.empty());
    }

    private static Session young(long pid, long millis) {
        return new Session(pid, Optional.of(Duration.ofMillis(millis)), Optional.empty());
    }

    @Test
    void quietSessionsAreTerminatedAndAwaitedUntilTheyAreGone() {
        assertEquals(quiet(1), at(0, idle(1, 5000)));
        assertEquals(WAITS, at(10, in(1, "began before the signal")));
        assertEquals(OVER, at(20));
    }

    @Test
    void aSessionThatJustPassedItsPoolsTestRunsItsTransactionAndIsLeftToThePool() {
        assertEquals(WAITS, at(0, idle(1, 1)));
        assertEquals(WAITS, at(500, in(1, "a")));
        assertEquals(WAITS, at(700, in(1, "a")));
        assertEquals(WAITS, at(900, idle(1, 1)));
        assertEquals(WAITS, at(1400, idle(1, 501)));
        assertEquals(quiet(1), at(1500, idle(1, 601)));
    }

    @Test
    void othersKeepWorkingUntilALongTransactionEnds() {
        assertEquals(WAITS, at(0, in(1, "long"), idle(2, 5000)));
        assertEquals(WAITS, at(1500, in(1, "long"), idle(2, 6500)));
        assertEquals(quiet(2), at(1600, idle(1, 5), idle(2, 6600)));
    }

    @Test
    void aLongTransactionDelaysTheOthersByAtMostHalfOfTheLimit() {
        assertEquals(WAITS, at(0, in(1, "long"), in(2, "a")));
        assertEquals(WAITS, at(1000, in(1, "long"), in(2, "b")));
        assertEquals(WAITS, at(1990, in(1, "long"), in(2, "c")));
        assertEquals(busy(2), at(2000, in(1, "long"), in(2, "c")));
        assertEquals(WAITS, at(2100, in(1, "long")));
    }

    @Test
    void aSessionThatIsNeverSeenIdleIsWatchedForItsNextGap() {
        assertEquals(WAITS, at(0, in(1, "a")));
        assertEquals(WAITS, at(300, in(1, "b")));
        assertEquals(WAITS, at(600, in(1, "c")));
        assertEquals(busy(1), at(900, in(1, "d")));
        assertEquals(busy(1), at(950, in(1, "d")));
    }

    @Test
    void aSessionThatIsNeverSeenInItsShortTransactionsIsBusy() {
        assertEquals(WAITS, at(0, idle(1, 30)));
        assertEquals(WAITS, at(600, idle(1, 30)));
        assertEquals(busy(1), at(610, idle(1, 2)));
    }

    @Test
    void aSlowLoginIsAwaitedAndThenItsFirstStatements() {
        assertEquals(WAITS, at(0, loggingIn(1)));
        assertEquals(WAITS, at(900, loggingIn(1)));
        assertEquals(WAITS, at(1000, young(1, 20)));
        assertEquals(WAITS, at(1010, in(1, "set")));
        assertEquals(WAITS, at(1020, in(1, "insert")));
        assertEquals(OVER, at(1030));
    }

    @Test
    void aClientThatSendsNothingDoesNotDelayTheOthersAndIsGivenUp() {
        assertEquals(quiet(2), at(0, loggingIn(1), idle(2, 5000)));
        assertEquals(WAITS, at(1490, loggingIn(1)));
        assertEquals(OVER, at(1500, loggingIn(1)));
    }

    @Test
    void aSessionOfUnknownStateIsNeverTerminated() {
        Session untracked = new Session(1, OLD, Optional.empty(), Optional.empty());
        assertEquals(WAITS, at(0, untracked));
        assertEquals(WAITS, at(1000, untracked));
        assertEquals(WAITS, at(3000, untracked));
    }

    @Test
    void clientsThatKeepComingWithoutARouterDoNotProlongIt() {
        assertEquals(WAITS, at(0, young(1, 20)));
        assertEquals(WAITS, at(300, loggingIn(2)));
        assertEquals(OVER, at(500, loggingIn(3), young(4, 20)));
    }

    @Test
    void aSessionFromALateRouterCountsHoweverLateItIsSeen() {
        assertEquals(WAITS, at(0, in(1, "a")));
        assertEquals(WAITS, at(700, young(2, 400)));
    }

    @Test
    void theFirstPollCountsHoweverLateItIs() {
        assertEquals(WAITS, at(700, young(1, 20)));
    }
}
