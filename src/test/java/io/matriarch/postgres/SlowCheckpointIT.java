package io.matriarch.postgres;

import io.matriarch.ha.Operation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The timeout of a stop runs only while the checkpointer writes nothing. */
class SlowCheckpointIT extends TwoMembers {

    @Test
    void theTimeoutRestartsWhenTheCheckpointerWrites() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        long pid = Long.parseLong(a.ask("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"));
        CheckpointProgress progress = new CheckpointProgress(List.of(ProcessTable.look(pid).orElseThrow()), Duration.ofSeconds(1));
        TestMember.await("the timeout", progress::isStalled);
        a.sql("CREATE TABLE t AS SELECT generate_series(1, 10000)");
        a.sql("CHECKPOINT");
        TestMember.await("progress", () -> !progress.isStalled());
        TestMember.await("the next timeout", progress::isStalled);
    }
}
