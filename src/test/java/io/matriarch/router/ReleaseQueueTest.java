package io.matriarch.router;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Tick;
import java.time.Duration;
import java.util.PriorityQueue;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Releases queued clients on a simulated clock, in steps of one millisecond. */
class ReleaseQueueTest {

    private static final int HOLD_MILLIS = 7000;
    private static final int FOREVER = 1_000_000;

    private final ReleaseQueue<Integer> queue = new ReleaseQueue<>(8);

    private record Outcome(int peak, int millis) {
    }

    private static Tick at(long millis) {
        return new Tick(Duration.ofMillis(millis).toNanos());
    }

    private Outcome release(int clients, int arrivalMillis, int sessionMillis) {
        return release(clients, arrivalMillis, millis -> millis + sessionMillis);
    }

    /** {@code end} returns when a session ends that begins at a time. */
    private Outcome release(int clients, int arrivalMillis, IntUnaryOperator end) {
        for (int client = 0; client < clients; client++) {
            queue.add(client, at((long) client * arrivalMillis / clients), at(HOLD_MILLIS));
        }
        PriorityQueue<Integer> ends = new PriorityQueue<>();
        int peak = 0;
        for (int millis = 0; ; millis++) {
            while (!ends.isEmpty() && ends.peek() <= millis) {
                ends.remove();
                queue.countActive(-1);
            }
            while (queue.next(at(HOLD_MILLIS + millis)).isPresent()) {
                ends.add(end.applyAsInt(millis));
                queue.countActive(1);
            }
            peak = Math.max(peak, ends.size());
            if (queue.isEmpty()) {
                return new Outcome(peak, millis);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 200, 1000, 2500})
    void clientsNeedHardlyMoreConnectionsOrTimeThanWithoutAHold(int sessionMillis) {
        Outcome outcome = release(200, HOLD_MILLIS, sessionMillis);
        assertTrue(outcome.peak <= 10 + 200 * sessionMillis / HOLD_MILLIS, outcome::toString);
        assertTrue(outcome.millis <= HOLD_MILLIS, outcome::toString);
    }

    /** A busy server finishes its sessions in batches. */
    @ParameterizedTest
    @ValueSource(ints = {50, 100, 250, 500})
    void sessionsThatEndIrregularlyDoNotRaiseThePace(int batchMillis) {
        Outcome outcome = release(200, HOLD_MILLIS, millis -> (millis + 1000) / batchMillis * batchMillis + batchMillis);
        assertTrue(outcome.peak <= 10 + 200 * (1000 + batchMillis) / HOLD_MILLIS, outcome::toString);
        assertTrue(outcome.millis <= HOLD_MILLIS, outcome::toString);
    }

    @Test
    void aBurstOfShortSessionsIsSpreadOut() {
        Outcome outcome = release(1000, 0, 200);
        assertTrue(outcome.peak <= 20, outcome::toString);
    }

    @Test
    void aPoolGetsItsFormerConnectionsBackAtOnce() {
        queue.countActive(300);
        queue.sample();
        queue.countActive(-300);
        queue.sample();
        assertEquals(new Outcome(300, 0), release(300, 100, FOREVER));
    }

    @Test
    void anOldPeakIsForgottenAndSessionsThatNeverEndDoNotBlockTheQueue() {
        queue.countActive(300);
        queue.sample();
        queue.countActive(-300);
        for (int i = 0; i < 12; i++) {
            queue.sample();
        }
        assertEquals(new Outcome(18, 200), release(18, 0, FOREVER));
    }
}
