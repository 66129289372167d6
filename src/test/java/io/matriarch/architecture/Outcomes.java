package io.matriarch.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/**
 * The outcomes of one execution of Maven's test plugins, for {@code src/test/summary} and {@link Resumption}. Each
 * class has a file, to which every attempt appends: {@code began}, a line for each test, and {@code ended}.
 */
record Outcomes(Path directory) {

    private static final String BEGAN = "began ";
    private static final String FAILED = "failed ";
    private static final String ENDED = "ended ";

    static Optional<Outcomes> ofThisRun() {
        String run = System.getProperty("matriarch.test.outcomes");
        String execution = System.getProperty("matriarch.test.execution");
        return run == null || execution == null ? Optional.empty() : Optional.of(new Outcomes(Path.of(run, execution)));
    }

    void began(String testClass, long epochMillis) {
        append(testClass, BEGAN + epochMillis);
    }

    void passed(String testClass) {
        append(testClass, "passed");
    }

    void failed(String testClass, String test) {
        append(testClass, FAILED + test);
    }

    void skipped(String testClass, String test, String reason) {
        append(testClass, "skipped " + test + ": " + reason);
    }

    void ended(String testClass, long epochMillis) {
        append(testClass, ENDED + epochMillis);
    }

    /** Checks whether the last attempt ran to its end without a failure. */
    boolean hasPassed(String testClass) {
        boolean hasFailed = false;
        boolean hasEnded = false;
        for (String line : lines(directory.resolve(testClass))) {
            hasFailed = line.startsWith(FAILED) || (hasFailed && !line.startsWith(BEGAN));
            hasEnded = line.startsWith(ENDED);
        }
        return hasEnded && !hasFailed;
    }

    private static List<String> lines(Path file) {
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void append(String testClass, String line) {
        try {
            Files.writeString(Files.createDirectories(directory).resolve(testClass), line.replaceAll("\\R", " ") + "\n",
                    StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            // JUnit only logs a listener's exception, and a failure without a record would pass.
            System.err.println("cannot record an outcome in " + directory + ": " + e);
            Runtime.getRuntime().halt(1);
        }
    }
}
