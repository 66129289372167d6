package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Tick;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A long stop reports progress only while the checkpointer of the data directory writes. */
class StopProgressIT extends TwoMembers {

    @Test
    void progressEndsWithTheWritesAndReturnsWithThem() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        Tick begun = TestMember.now();
        Tick later = begun.plus(Duration.ofMinutes(10));
        Operation operation = new Operation.Stop(Operation.StopMode.FAST, true, START);
        Optional<LongTaskStatus> stop = Optional.of(new LongTaskStatus(operation, begun, Optional.empty()));
        StopProgress progress = new StopProgress(a.config.dataDir(), Duration.ofSeconds(1));

        assertFalse(progress.advances(stop, begun), "a short stop reports nothing");
        TestMember.await("no progress", () -> !progress.advances(stop, later));
        a.sql("CREATE TABLE t AS SELECT generate_series(1, 10000)");
        a.sql("CHECKPOINT");
        TestMember.await("progress", () -> progress.advances(stop, later));
        assertFalse(progress.advances(Optional.empty(), later));
    }
}
