package io.matriarch.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
