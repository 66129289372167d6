package io.matriarch.architecture;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Prints a line for each test class as it ends, also in a quiet build, and records the {@link Outcomes}.
 */
public final class RunReport implements TestExecutionListener {

    private final Map<String, Tally> running = new ConcurrentHashMap<>();
    private final Optional<Outcomes> outcomes;
    private final Consumer<String> printer;
    private volatile TestPlan plan;

    public RunReport() {
        this(Outcomes.ofThisRun(), line -> HeldOutput.console().println(line));
    }

    RunReport(Optional<Outcomes> outcomes, Consumer<String> printer) {
        this.outcomes = outcomes;
        this.printer = printer;
    }

    @Override
    public void testPlanExecutionStarted(TestPlan testPlan) {
        plan = testPlan;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (isTopClass(test)) {
            running.put(className(test), new Tally());
            outcomes.ifPresent(kept -> kept.began(className(test), System.currentTimeMillis()));
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        executionStarted(test);
        skip(test, reason);
        finish(test);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Tally tally = tally(test);
        boolean aborted = result.getStatus() == TestExecutionResult.Status.ABORTED;
        boolean failed = result.getStatus() == TestExecutionResult.Status.FAILED;
        if (aborted) {
            skip(test, result.getThrowable().map(Throwable::getMessage).orElse(""));
        } else if (test.isTest() || failed) {
            tally.count(failed);
            if (failed) {
                outcomes.ifPresent(kept -> kept.failed(className(test), test.getLegacyReportingName()));
            } else {
                outcomes.ifPresent(kept -> kept.passed(className(test)));
            }
        }
        finish(test);
    }

    private void finish(TestIdentifier test) {
        if (isTopClass(test)) {
            outcomes.ifPresent(kept -> kept.ended(className(test), System.currentTimeMillis()));
            printer.accept(running.remove(className(test)).line(className(test)));
        }
    }

    /** Counts every test of a container that is skipped as a whole. */
    private void skip(TestIdentifier test, String reason) {
        long tests = Math.max(1, plan.getDescendants(test).stream().filter(child -> plan.getChildren(child).isEmpty()).count());
        String why = reason.replaceFirst("^Assumption failed: ", "").replace('\n', ' ');
        for (long i = 0; i < tests; i++) {
            tally(test).skip();
            outcomes.ifPresent(kept -> kept.skipped(className(test), test.getLegacyReportingName(), why));
        }
    }

    private static boolean isTopClass(TestIdentifier test) {
        boolean inClass = test.getParentIdObject().map(id -> id.getSegments().size() > 1).orElse(true);
        return test.getSource().filter(ClassSource.class::isInstance).isPresent() && !inClass;
    }

    private static String className(TestIdentifier test) {
        return className(test.getUniqueIdObject());
    }

    /** Returns the outermost class of a test, or the name of the engine for the engine itself. */
    static String className(UniqueId test) {
        return test.getSegments().get(Math.min(1, test.getSegments().size() - 1)).getValue()
                .replace("io.matriarch.", "");
    }

    /** The tally of the class that a test belongs to. */
    private Tally tally(TestIdentifier test) {
        return running.getOrDefault(className(test), new Tally());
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
