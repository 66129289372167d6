package io.matriarch.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.io.UncheckedIOException;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Prints a line for each test class as it ends, also in a quiet build. If the system property {@code matriarch.test.outcomes} names a
 * directory, each JVM records there a line for each test, which {@code src/test/summary} adds up.
 */
public final class RunReport implements TestExecutionListener {

    private final Map<String, Tally> running = new ConcurrentHashMap<>();
    private volatile TestPlan plan;

    @Override
    public void testPlanExecutionStarted(TestPlan testPlan) {
        plan = testPlan;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (isTopClass(test)) {
            running.put(test.getUniqueId(), new Tally());
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        skip(test, isTopClass(test) ? className(test) : test.getDisplayName(), reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Tally tally = tally(test);
        boolean aborted = result.getStatus() == TestExecutionResult.Status.ABORTED;
        boolean failed = result.getStatus() == TestExecutionResult.Status.FAILED;
        if (aborted) {
            skip(test, test.getDisplayName(), result.getThrowable().map(Throwable::getMessage).orElse(""));
        } else if (test.isTest() || failed) {
            tally.count(failed);
            record(failed ? "failed" : "passed");
        }
        if (isTopClass(test)) {
            print(tally.line(className(test)));
            running.remove(test.getUniqueId());
        }
    }

    /** Counts every test of a container that is skipped as a whole. */
    private void skip(TestIdentifier test, String name, String reason) {
        long tests = Math.max(1, plan.getDescendants(test).stream().filter(child -> plan.getChildren(child).isEmpty()).count());
        String why = reason.replaceFirst("^Assumption failed: ", "").replace('\n', ' ');
        for (long i = 0; i < tests; i++) {
            tally(test).skip();
            record("skipped " + why);
        }
        print("    skipped: " + name + ": " + why);
    }

    private static synchronized void record(String outcome) {
        String directory = System.getProperty("matriarch.test.outcomes");
        if (directory == null) {
            return;
        }
        try {
            Path file = Files.createDirectories(Path.of(directory)).resolve(Long.toString(ProcessHandle.current().pid()));
            Files.writeString(file, outcome + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isTopClass(TestIdentifier test) {
        boolean inClass = test.getParentIdObject().map(id -> id.getSegments().size() > 1).orElse(true);
        return test.getSource().filter(ClassSource.class::isInstance).isPresent() && !inClass;
    }

    private static String className(TestIdentifier test) {
        return test.getSource().map(s -> ((ClassSource) s).getClassName()).orElse(test.getDisplayName())
            .replace("io.matriarch.", "");
    }

    /** The tally of the class that a test belongs to. */
    private Tally tally(TestIdentifier test) {
        TestIdentifier at = test;
        for (int depth = 0; depth < 20 && at != null; depth++) {
            Tally found = running.get(at.getUniqueId());
            if (found != null) {
                return found;
            }
            at = plan.getParent(at).orElse(null);
        }
        return new Tally();
    }

    private static void print(String line) {
        System.out.println(line);
    }

    /** Counts of one class. */
    private static final class Tally {

        private final long begun = System.nanoTime();
        private int passed;
        private int failed;
        private int skipped;

        synchronized void skip() {
            skipped++;
        }

        synchronized void count(boolean bad) {
            failed += bad ? 1 : 0;
            passed += bad ? 0 : 1;
        }

        synchronized String line(String name) {
            double seconds = Duration.ofNanos(System.nanoTime() - begun).toMillis() / 1000.0;
            return String.format(Locale.ROOT, "%-60s %5d passed %4d failed %4d skipped %8.1f s", name, passed, failed, skipped, seconds);
        }
    }
}
