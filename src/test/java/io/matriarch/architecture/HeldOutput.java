package io.matriarch.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.matriarch.harness.Effort;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * In the default run, holds back what a test class prints and logs, and prints it only when one of its tests fails.
 * The classes of one JVM must run one at a time; their methods may run in parallel.
 */
public final class HeldOutput implements TestExecutionListener {

    /** One for all classes, because java.util.logging keeps the stream that it finds first. */
    private static final ByteArrayOutputStream SHARED = new ByteArrayOutputStream();

    private final boolean enabled;
    private final ByteArrayOutputStream held;

    public HeldOutput() {
        this(isDefaultRun(), SHARED);
    }

    HeldOutput(boolean enabled, ByteArrayOutputStream held) {
        this.enabled = enabled;
        this.held = held;
    }

    private static boolean isDefaultRun() {
        boolean byMaven = System.getProperty("matriarch.test.outcomes") != null;
        boolean byName = Stream.of("test", "it.test").anyMatch(name -> System.getProperty(name) != null);
        return byMaven && !byName && !Effort.isFull();
    }

    /** Returns the stream for results, which is never held back. */
    static PrintStream console() {
        return original(System.out);
    }

    private static PrintStream original(PrintStream stream) {
        return stream instanceof Diversion diversion ? diversion.original : stream;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (enabled && isTopClass(test)) {
            hold();
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (enabled && result.getStatus() == TestExecutionResult.Status.FAILED) {
            printHeld();
        }
        if (enabled && isTopClass(test)) {
            System.setOut(original(System.out));
            System.setErr(original(System.err));
        }
    }

    private static boolean isTopClass(TestIdentifier test) {
        return test.getUniqueIdObject().getLastSegment().getType().equals("class");
    }

    private void hold() {
        held.reset();
        System.setOut(new Diversion(System.out, held));
        System.setErr(new Diversion(System.err, held));
    }

    private void printHeld() {
        synchronized (held) {
            console().print(held.toString(UTF_8));
            held.reset();
        }
    }

    /** Stands in for a standard stream. */
    private static final class Diversion extends PrintStream {

        private final PrintStream original;

        Diversion(PrintStream original, ByteArrayOutputStream held) {
            super(held, true, UTF_8);
            this.original = original;
        }
    }
}
