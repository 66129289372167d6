package io.matriarch.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionPaceTest {

    private static final long SECOND = 1_000_000_000L;

    private final ElectionPace pace = new ElectionPace();

    private int factorAfter(long term, int second) {
        pace.observe(term, second * SECOND);
        return pace.factor();
    }

    @Test
    void aStartAndOneChangeOfTheLeaderChangeNothing() {
        assertEquals(1, factorAfter(0, 0));
        assertEquals(1, factorAfter(40, 1));
        assertEquals(1, factorAfter(47, 2));
        assertEquals(1, factorAfter(48, 63));
    }

    @Test
    void aLongTimeWithoutALeaderLengthensTheWaitWithoutANewTerm() {
        pace.observeLeader(false, 0);
        pace.observeLeader(false, 9 * SECOND);
        assertEquals(1, pace.factor());
        pace.observeLeader(false, 10 * SECOND);
        assertEquals(5, pace.factor());
        pace.observeLeader(true, 11 * SECOND);
        assertEquals(1, pace.factor());
    }

    @Test
    void thePausesBetweenReopeningsGrowUntilThereIsALeader() {
        List<Integer> reopened = new ArrayList<>();
        for (int second = 0; second < 220; second++) {
            pace.observeLeader(second == 200, second * SECOND);
            boolean isDue = second % 8 == 4;
            if (isDue && pace.permitsReopening(second * SECOND)) {
                reopened.add(second);
            }
        }
        assertEquals(List.of(4, 28, 68, 132, 196, 204), reopened);
    }

    @Test
    void termsInQuickSuccessionLengthenTheWaitUpToALimitAndForAMinute() {
        factorAfter(1, 0);
        factorAfter(2, 1);
        assertEquals(3, factorAfter(3, 2));
        assertEquals(5, factorAfter(4, 3));
        assertEquals(5, factorAfter(5, 4));
        assertEquals(5, factorAfter(5, 60));
        assertEquals(1, factorAfter(5, 65));
    }

    @Test
    void anElectionIsUnderWayOnlyWhileTermsBegin() {
        factorAfter(1, 0);
        assertFalse(pace.isElecting(0));
        factorAfter(2, 10);
        assertTrue(pace.isElecting(14 * SECOND));
        assertFalse(pace.isElecting(16 * SECOND));
    }
}
