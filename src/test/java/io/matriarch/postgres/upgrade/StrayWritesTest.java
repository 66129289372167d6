package io.matriarch.postgres.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.postgres.OperationFailedException;
import io.matriarch.postgres.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StrayWritesTest {
    private static StrayWrites of(int shutdowns, String kind) {
        return StrayWrites.of(new Programs.Result(1, """
                WAL statistics between 0/3000028 and 0/40000A0:
                Type                             N      (%%)          Record size      (%%)
                XLOG/CHECKPOINT_SHUTDOWN         %d ( 40.00)                  228 ( 50.00)
                %s                               3 ( 60.00)                  228 ( 50.00)
                Total                            5                           456 [100.00%%]
                """.formatted(shutdowns, kind), "invalid record length"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XLOG/FPI_FOR_HINT", "XLOG/PARAMETER_CHANGE", "Standby/RUNNING_XACTS", "Heap2/PRUNE"})
    void whatReadsAndStartsWriteIsNoChange(String kind) throws OperationFailedException {
        assertEquals(List.of(), of(2, kind).changes());
        of(2, kind).requireNone();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Heap/INSERT+INIT", "XLOG/FPI", "Transaction/COMMIT", "custom128/UNKNOWN (0)"})
    void anyOtherRecordIsOne(String kind) {
        assertEquals(List.of("3 " + kind), of(2, kind).changes());
        assertThrows(OperationFailedException.class, of(2, kind)::requireNone);
    }

    @Test
    void theStoredCheckpointIsThatOfTheGoldenFile() throws IOException {
        String golden = Files.readString(Path.of("src/test/resources/golden/upgrade-checkpoint-v1.txt"));
        PgUpgrade.Checkpoint end = new PgUpgrade.Checkpoint(new Timeline(2), Lsn.parse("0/3000028"), 16 << 20);
        assertEquals(golden, end.text());
        assertEquals(end, PgUpgrade.Checkpoint.parse(golden));
    }

    @Test
    void walThatEndsEarlyProvesNothing() {
        String message = assertThrows(OperationFailedException.class, of(1, "XLOG/SWITCH")::requireNone).getMessage();
        assertTrue(message.contains("unknown") && message.contains("invalid record length"), message);
    }
}
