package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.ha.TaskProgress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The progress that pg_basebackup and pg_rewind print. */
class ProgressOutputTest {

    @Test
    void theLastLineOfEitherProgramCounts() {
        assertEquals(Optional.of(new TaskProgress(TaskProgress.Kind.CLONE, 2048, 10240)),
                ProgressOutput.last(TaskProgress.Kind.CLONE, "waiting for checkpoint\n 1/10 kB (10%), 0/1 tablespace\n 2/10 kB (20%), 0/1 tablespace\n 3/1"));
        assertEquals(Optional.of(new TaskProgress(TaskProgress.Kind.REWIND, 0, 4096)), ProgressOutput.last(TaskProgress.Kind.REWIND, "    0/4 kB (0%) copied\r"));
    }

    @Test
    void anErrorIsToldWithoutProgress() {
        assertEquals("error: no space\n", ProgressOutput.without("1/10 kB (10%), 0/1 tablespace\nerror: no space\n2/10 kB (20%), 0/1 tablespace\n"));
    }

    @Test
    void aBackupWithoutAnEstimateGetsNoProgress() {
        assertEquals(List.of(), ProgressOutput.option(List.of("--no-estimate-size")));
        assertEquals(List.of("--progress"), ProgressOutput.option(List.of("--no-sync")));
    }
}
