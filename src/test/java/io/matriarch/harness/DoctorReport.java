package io.matriarch.harness;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.regex.Pattern;

/**
 * Checks that {@code doctor} has run, for a test that expects a finding to be absent. The exit code does not tell,
 * because 1 stands for a warning as well as for an error.
 */
public final class DoctorReport {

    private static final Pattern SUMMARY = Pattern.compile("Cluster \\S+: .* checks on \\d+ members?\\.");

    private DoctorReport() {
    }

    /** Returns whether the output is the result of an examination of at least one member. */
    public static boolean isReport(String output) {
        return SUMMARY.matcher(output).find();
    }

    /** Returns the output. Fails unless it is a report. */
    public static String of(String output) {
        assertTrue(isReport(output), () -> "doctor has examined no member:\n" + output);
        return output;
    }

    /** Returns the output. Fails unless it is a report that covers this member. */
    public static String covering(String member, String output) {
        int gaps = of(output).indexOf("\nNot examined:\n");
        boolean omitted = gaps >= 0 && output.indexOf("\n  " + member + ": ", gaps) >= 0;
        assertFalse(omitted, () -> "doctor has not examined " + member + ":\n" + output);
        return output;
    }
}
