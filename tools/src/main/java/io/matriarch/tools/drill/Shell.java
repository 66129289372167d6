package io.matriarch.tools.drill;

import io.matriarch.tools.host.Subprocess;
import java.nio.file.Path;
import java.util.List;

/** {@link Subprocess} for drills, which fail with {@link DrillException}. */
public final class Shell {

    private Shell() {
    }

    /**
     * The output of a program, both streams; whatever its exit code.
     *
     * @throws DrillException when it cannot be started or does not end
     */
    public static String output(List<String> command) {
        return DrillException.translating(() -> Subprocess.output(command));
    }

    /** @throws DrillException when it fails, with what it said */
    public static void must(List<String> command) {
        DrillException.translating(() -> Subprocess.must(command));
    }

    /** Whether a program ends with 0. */
    static boolean succeeds(List<String> command) {
        return DrillException.translating(() -> Subprocess.succeeds(command));
    }

    /** Runs a long program; its output goes to a file. */
    public static int logged(List<String> command, Path log, long patienceSeconds) {
        return DrillException.translating(() -> Subprocess.logged(command, log, patienceSeconds));
    }
}
