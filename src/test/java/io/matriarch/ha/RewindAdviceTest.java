package io.matriarch.ha;

import static io.matriarch.ha.Changes.QUORUM;
import static io.matriarch.ha.Changes.STRICT;
import static io.matriarch.ha.RewindAdvice.POSTPONE;
import static io.matriarch.ha.RewindAdvice.PROCEED;
import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.C;
import static io.matriarch.ha.Situation.following;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.PostgresRole;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Member a has diverged from the new primary b. */
class RewindAdviceTest {

    @Test
    void aRewindWaitsUntilTheSyncKeyNamesOnlyOtherStandbys() {
        assertEquals(POSTPONE, advice(following().synchronous(STRICT, B, 0)));
        assertEquals(POSTPONE, advice(onlyVoter()));
        assertEquals(POSTPONE, advice(following().synchronous(QUORUM, B, 1, A, C)));
        assertEquals(POSTPONE, advice(following().synchronous(QUORUM, A, 1, B, C)), "the view precedes the promotion");
        assertEquals(PROCEED, advice(following().synchronous(QUORUM, B, 0, C)));
        assertEquals(PROCEED, advice(following()));
    }

    @Test
    void itDoesNotWaitIfNoStandbyCanTakeItsPlace() {
        assertEquals(PROCEED, advice(onlyVoter().member(C, PostgresRole.REPLICA, Map.of("nosync", true))));
        assertEquals(PROCEED, advice(onlyVoter().member(C, PostgresRole.REPLICA, Map.of("nostream", true))));
        assertEquals(PROCEED, advice(onlyVoter().stopping(C).member(B, PostgresRole.REPLICA, Map.of())));
    }

    @Test
    void thereIsNoAdviceWithoutTheStore() {
        assertEquals(Optional.empty(), RewindAdvice.of(onlyVoter().storeSilent().seen()));
    }

    private static Situation onlyVoter() {
        return following().synchronous(STRICT, B, 0, A);
    }

    private static RewindAdvice advice(Situation situation) {
        return RewindAdvice.of(situation.seen()).orElseThrow();
    }
}
