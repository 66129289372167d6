package io.matriarch.ha;

import io.matriarch.ha.SyncSettings.Mode;
import io.matriarch.harness.Effort;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commits while strangers come and go under the names of members. */
class ForeignConfirmationsTest {

    private static final int SEEDS = Effort.of(2, 25);

    @ParameterizedTest
    @CsvSource({"PRIORITY, false, 1, true, true", "PRIORITY, true, 1, true, true", "PRIORITY, false, 2, true, true", "PRIORITY, false, 1, true, false",
            "QUORUM, false, 1, true, true", "QUORUM, true, 1, true, true", "QUORUM, false, 2, true, true", "QUORUM, false, 1, true, false",
            "PRIORITY, false, 1, false, true", "QUORUM, false, 1, false, true"})
    void nobodyStandsInForAMember(Mode mode, boolean strict, int count, boolean slots, boolean allNew) {
        for (long seed = 0; seed < SEEDS; seed++) {
            new CountingPrimary(seed, new SyncSettings(mode, strict, count, -1), slots, allNew).play();
        }
    }
}
