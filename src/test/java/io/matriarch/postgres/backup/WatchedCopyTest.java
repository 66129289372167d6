package io.matriarch.postgres.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.postgres.OperationFailedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchedCopyTest {

    @TempDir
    Path directory;

    @Test
    void aCopyThatDeliversNothingIsGivenUp() {
        WatchedCopy copy = new WatchedCopy(directory, Duration.ofMillis(50));
        OperationFailedException failure = assertThrows(OperationFailedException.class, () -> copy.run(() -> {
            new CountDownLatch(1).await();
            return null;
        }));
        assertTrue(failure.getMessage().startsWith("nothing has arrived"), failure.getMessage());
    }

    @Test
    void theFailureOfACopyIsPassedOn() {
        WatchedCopy copy = new WatchedCopy(directory, Duration.ofMinutes(1));
        assertEquals("refused", assertThrows(OperationFailedException.class, () -> copy.run(() -> {
            throw new OperationFailedException("refused");
        })).getMessage());
    }
}
