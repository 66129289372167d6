package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import org.junit.jupiter.api.Test;

class LogicalSlotStepsTest {

    @Test
    void stridesBehindALongTransactionReadTheWalOnlyAFewTimes() {
        Lsn restart = new Lsn(1 << 24);
        Lsn target = new Lsn(1L << 40);
        Lsn confirmed = restart;
        long read = 0;
        while (confirmed.compareTo(target) < 0) {
            confirmed = LogicalSlotSteps.strideEnd(restart, confirmed, target);
            read += confirmed.value() - restart.value();
        }
        assertEquals(target, confirmed);
        assertTrue(read <= 3 * target.value(), read + " bytes");
    }
}
