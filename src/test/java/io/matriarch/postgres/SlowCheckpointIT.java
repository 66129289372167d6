package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.ha.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The timeout of a stop runs only while the checkpointer writes nothing. */
class SlowCheckpointIT extends TwoMembers {

    /** Lets a suspended process write a little once a second, seven times. */
    private static final String THROTTLE = """
            written() { { read _; read _ bytes; } 2>/dev/null </proc/$1/io; }
            for second in 1 2 3 4 5 6 7; do
              sleep 1
              written $1 || exit 0
              goal=$((bytes + 8192))
              kill -CONT $1
              while written $1 && [ $bytes -lt $goal ]; do :; done
              kill -STOP $1
            done
            kill -CONT $1
            exit 0
            """;

    @Test
    void aShutdownCheckpointMayOutlastTheTimeoutWhileItWrites() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        a.sql("ALTER SYSTEM SET shared_buffers = '128MB'");
        a.mustRun(new Operation.Restart(START, Optional.empty()));
        a.sql("CREATE UNLOGGED TABLE t (s text) WITH (fillfactor = 10)");
        a.sql("INSERT INTO t SELECT repeat('x', 500) FROM generate_series(1, 14000)");
        String pid = a.ask("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
        TestMember.signal("STOP", Long.parseLong(pid));
        Process throttle = new ProcessBuilder("sh", "-c", THROTTLE, "sh", pid).start();
        a.mustRun(new Operation.Stop(Operation.StopMode.FAST, false, Duration.ofSeconds(5)));
        assertEquals(0, throttle.waitFor());
        assertEquals("shut down", a.look().control().orElseThrow().clusterState());
    }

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
