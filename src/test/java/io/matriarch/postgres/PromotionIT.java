package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Operation;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A promoted server writes at once, and finishes a checkpoint when its disk lets it. */
@Needs(Program.POSTGRES)
@Tag(Part.DEFAULT)
class PromotionIT {

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;

    /** PostgreSQL can go back to sleep just after the postmaster's signal, which cannot be provoked. A frozen postmaster leaves it asleep too. */
    @Test
    void aPromotionWakesAStartupProcessThatWaitsForTheRetryInterval() throws Exception {
        TestMember.giveToPostgres(directory);
        try (TestMember a = TestMember.of("a", directory)) {
            a.mustRun(new Operation.Bootstrap());
            a.sql("ALTER SYSTEM SET wal_retrieve_retry_interval = '1h'");
            a.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, Duration.ofSeconds(30)));
            a.mustRun(new Operation.StartReplica(Optional.empty(), Duration.ofSeconds(30)));
            a.awaitStatus("replica", PostgresStatus::isRunningReplica);
            long startup = Long.parseLong(a.ask("SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'"));
            long postmaster = ProcessHandle.of(startup).flatMap(ProcessHandle::parent).orElseThrow().pid();
            TestMember.signal("STOP", postmaster);
            try {
                a.mustRun(new Operation.Promote());
            } finally {
                TestMember.signal("CONT", postmaster);
            }
            a.awaitStatus("promoted", PostgresStatus::isRunningPrimary);
        }
    }

    @Test
    void theFirstCheckpointIsWaitedFor() throws Exception {
        TestMember.giveToPostgres(directory);
        try (TestMember a = TestMember.of("a", directory)) {
            a.mustRun(new Operation.Bootstrap());
            assertFalse(a.awaitStatus("primary", PostgresStatus::isRunningPrimary).awaitsCheckpoint());
            a.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, Duration.ofSeconds(30)));
            a.mustRun(new Operation.StartReplica(Optional.empty(), Duration.ofSeconds(30)));
            assertFalse(a.awaitStatus("replica", PostgresStatus::isRunningReplica).awaitsCheckpoint());
            long checkpointer = Long.parseLong(a.ask("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"));
            TestMember.signal("STOP", checkpointer);
            try {
                a.mustRun(new Operation.Promote());
                a.sql("CREATE TABLE written (n int)");
                assertTrue(a.awaitStatus("promoted", PostgresStatus::isRunningPrimary).awaitsCheckpoint());
            } finally {
                TestMember.signal("CONT", checkpointer);
            }
            a.awaitStatus("checkpoint done", status -> !status.awaitsCheckpoint());
        }
    }
}
