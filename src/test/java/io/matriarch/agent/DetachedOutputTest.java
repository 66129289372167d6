package io.matriarch.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/** Standard error that hangs does not block the threads that log. */
class DetachedOutputTest {

    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    @Test
    void aLineIsWrittenWhenTheCallReturns() {
        new PrintStream(new DetachedOutput(new PrintStream(written), Duration.ofDays(1), 2)).println("one");
        assertEquals("one\n", written.toString(UTF_8));
    }

    @Test
    void aBlockedDestinationGetsTheQueuedLinesAndTheNumberOfTheOthers() {
        Semaphore volume = new Semaphore(0);
        Semaphore flushed = new Semaphore(0);
        PrintStream frozen = new PrintStream(written) {
            @Override
            public void write(byte[] bytes, int offset, int length) {
                volume.acquireUninterruptibly();
                super.write(bytes, offset, length);
            }

            @Override
            public void flush() {
                flushed.release();
            }
        };
        PrintStream out = new PrintStream(new DetachedOutput(frozen, Duration.ofMillis(1), 2));
        List.of("one", "two", "three", "dropped", "dropped").forEach(out::println);
        volume.release(100);
        flushed.acquireUninterruptibly(3);
        assertEquals("one\ntwo\nthree\n2 log records were dropped because standard error was blocked\n", written.toString(UTF_8));
    }
}
