package io.matriarch.tools.bench.headline;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TimeBudgetTest {

    @Test
    void aTrialIsRepeatedOnlyIfItsSlowestRunWouldFit() {
        TimeBudget budget = new TimeBudget(Optional.of(Duration.ofMinutes(10)));
        budget.took(Row.STARVED_BUSY, Duration.ofMinutes(2));
        budget.took(Row.STARVED_BUSY, Duration.ofMinutes(1));
        assertTrue(budget.allows(Row.STARVED_BUSY, Duration.ofMinutes(7)));
        assertFalse(budget.allows(Row.STARVED_BUSY, Duration.ofMinutes(8)));
        assertTrue(budget.allows(Row.STARVED_IDLE, Duration.ofHours(1)), "no row stays without a figure");
    }

    @Test
    void withoutALimitEveryTrialRuns() {
        TimeBudget budget = new TimeBudget(Optional.empty());
        budget.took(Row.INTERRUPTION, Duration.ofHours(1));
        assertTrue(budget.allows(Row.INTERRUPTION, Duration.ofHours(1)));
    }
}
