package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CallbackLaneTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void aCommandCanWaitForThatOfAnotherLane(@TempDir Path dir) throws Exception {
        Programs programs = new Programs(new PostgresBinaries(dir, Map.of(), 15, "15.1"), CommandPrefix.NONE);
        Path log = dir.resolve("log");
        try (CallbackLane changes = new CallbackLane("changes", programs, () -> { });
                CallbackLane reloads = new CallbackLane("reloads", programs, () -> changes.awaitIdle(TIMEOUT))) {
            changes.submit(List.of("sh", "-c", "sleep 0.3; echo on_role_change >>\"$0\"", log.toString()));
            reloads.submit(List.of("sh", "-c", "echo on_reload >>\"$0\"", log.toString()));
            reloads.awaitIdle(TIMEOUT);
            changes.awaitIdle(TIMEOUT);
        }
        assertEquals(List.of("on_role_change", "on_reload"), Files.readAllLines(log));
    }
}
