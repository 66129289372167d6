package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Tick;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoundPaceTest {
    private final RoundPace pace = new RoundPace();
    private final Patient patient = new Patient();

    /** The minutes, of these, in which the patient is examined. */
    private List<Integer> examined(int from, int to) {
        List<Integer> minutes = new ArrayList<>();
        for (int minute = from; minute <= to; minute++) {
            Tick now = new Tick(0).plus(Duration.ofMinutes(minute));
            if (pace.isDue(patient.facts().view(), now)) {
                pace.found(patient.examine(), patient.facts().view(), now);
                minutes.add(minute);
            }
        }
        return minutes;
    }

    @Test
    void aClusterWithHintsAloneIsExaminedEveryFiveMinutes() {
        patient.config.remove("synchronous_mode");
        assertTrue(patient.examine().stream().anyMatch(finding -> finding.check() == Check.ASYNC_LOSS));

        assertEquals(List.of(1, 6, 11), examined(1, 12));
    }

    @Test
    void aFindingIsFollowedEveryMinuteUntilItIsGone() {
        patient.plant("a", "server.clients", 95);
        assertEquals(List.of(1, 2, 3), examined(1, 3));

        patient.plant("a", "server.clients", 5);
        assertEquals(List.of(4, 9), examined(4, 10));
    }

    @Test
    void aMemberThatStopsStreamingIsNoticedInTheNextRound() {
        assertEquals(List.of(1), examined(1, 2));

        patient.stopAt("b", 0x3000060);
        assertEquals(List.of(3), examined(3, 3));
    }
}
