package io.matriarch.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A JVM with the heap of an agent, whose objects die only when they are old. */
class FullCollectionsTest {

    private static final int MEBIBYTE = 1024 * 1024;
    private static final int LIVE_OBJECTS = 8_000;
    private static final int OBJECT_BYTES = 1_000;
    private static final int ROUNDS = 20;

    @Test
    void garbageDoesNotFillTheHeap() throws Exception {
        int peak = peakMebibytes(0);
        assertTrue(peak < 48, peak + " MiB");
    }

    /** This also fails if Java starts collecting early by itself, which would make the class needless. */
    @Test
    void aDelayedProcessIsNotStopped() throws Exception {
        int peak = peakMebibytes(Integer.MAX_VALUE);
        assertTrue(peak > 100, peak + " MiB");
    }

    @Test
    void anOmittedCollectionFollowsSoonAfterTheDelay() throws Exception {
        int peak = peakMebibytes(5);
        assertTrue(peak < 80, peak + " MiB");
    }

    private static int peakMebibytes(int omissions) throws Exception {
        Process java = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC", "-Xms26m", "-Xmn6m", "-Xmx256m", "-cp", System.getProperty("java.class.path"),
                FullCollectionsTest.class.getName(), Integer.toString(omissions))
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try {
            assertTrue(java.waitFor(2, TimeUnit.MINUTES), "nothing reacted to an exceeded threshold");
            String output = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, java.exitValue(), output);
            return Integer.parseInt(output.strip());
        } finally {
            java.destroyForcibly();
        }
    }

    /** Prints the highest use of the old generation, in MiB. */
    static void main(String[] arguments) throws InterruptedException {
        AtomicInteger omissions = new AtomicInteger(Integer.parseInt(arguments[0]));
        FullCollections.start(() -> omissions.getAndDecrement() > 0);
        MemoryPoolMXBean old = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("Tenured Gen")).findFirst().orElseThrow();
        byte[][] live = new byte[LIVE_OBJECTS][];
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = 0; i < live.length; i++) {
                live[i] = new byte[OBJECT_BYTES];
            }
            while (old.isUsageThresholdExceeded()) { // another thread reacts to it
                Thread.sleep(1);
            }
        }
        System.out.println(old.getPeakUsage().getUsed() / MEBIBYTE);
    }
}
