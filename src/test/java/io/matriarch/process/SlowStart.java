package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.tools.drill.LocalAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A primary whose postmaster was killed, and whose crash recovery then takes longer than anybody wants to wait. */
final class SlowStart {

    private SlowStart() {
    }

    /**
     * With every commit on a member that stands ready, the slow start is given up; where {@code primary_start_timeout}
     * is set, not before that time is over.
     */
    static void play(RunningCluster running) throws Exception {
        failOverByRecoveryThatHangs(running);

        running.changeConfig(Map.of("primary_start_timeout", 9));
        long millis = failOverByRecoveryThatHangs(running);
        assertTrue(millis >= 9_000, "primary_start_timeout of 9 s was not honoured: failover after " + millis + " ms");
    }

    /** @return the time from the kill until another member was primary, in milliseconds */
    private static long failOverByRecoveryThatHangs(RunningCluster running) throws Exception {
        LocalAgent slow = running.primary();
        Path hang = recoveryHangs(slow);
        running.writeFast();
        long killed = System.nanoTime();
        slow.killPostmaster();
        running.await("another member is primary", () -> running.cluster().primary().filter(p -> p != slow).isPresent());
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killed);
        running.awaitWrites();
        running.assertNothingLost();
        running.writeSlowly();
        Files.delete(hang);
        running.awaitWhole();
        assertNotEquals(slow, running.primary());
        running.assertNothingLost();
        return millis;
    }

    /** The startup process opens this file before it replays a thing, and to open a pipe that nobody feeds takes for ever. */
    private static Path recoveryHangs(LocalAgent agent) throws IOException, InterruptedException {
        Path file = agent.site().dataDir().resolve("pg_logical/replorigin_checkpoint");
        Files.deleteIfExists(file);
        Process made = new ProcessBuilder("mkfifo", "-m", "666", file.toString()).inheritIO().start();
        assertEquals(0, made.waitFor());
        return file;
    }
}
