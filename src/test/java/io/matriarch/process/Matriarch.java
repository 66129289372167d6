package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.tools.InProcess;
import java.io.StringWriter;

/** The command line, in the process of the test. */
final class Matriarch {

    private Matriarch() {
    }

    /** Runs a command, which is to succeed; returns what it prints on standard output. */
    static String run(String... words) {
        return answer("", words);
    }

    /** The same with answers to its questions, a line each. */
    static String answer(String lines, String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = InProcess.likeAProcess(lines, out, err, words);
        assertEquals(0, code, () -> String.join(" ", words) + "\n" + out + err);
        return out.toString();
    }
}
