package io.matriarch.harness;

import java.util.List;
import java.util.stream.IntStream;

/** How many seeds, rounds or rows a test plays: a fixed sample in the default run, and all in the full run. */
public final class Effort {

    private Effort() {
    }

    public static boolean isFull() {
        return Boolean.getBoolean("matriarch.test.long");
    }

    public static int of(int inDefaultRun, int inFullRun) {
        return isFull() ? inFullRun : inDefaultRun;
    }

    /** Returns the step of a loop that visits every n-th case in the default run, and each in the full run. */
    public static int stride(int n) {
        return of(n, 1);
    }

    /**
     * Returns every n-th case in the default run, and all in the full run.
     *
     * @param turn the number of the test's variant; n consecutive turns together have every case
     */
    public static <T> List<T> sample(List<T> cases, int n, int turn) {
        return IntStream.range(0, cases.size()).filter(i -> (i + turn) % stride(n) == 0).mapToObj(cases::get).toList();
    }
}
