package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.tools.cli.CtlContext;
import io.matriarch.tools.cli.Terminal;
import java.io.BufferedReader;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringWriter;
import java.util.Map;

/** Runs commands against a real cluster in this process, for tests that would otherwise start dozens of Java processes. */
public final class InProcess {

    private InProcess() {
    }

    /** Runs a command, which is to succeed, and returns what it prints. */
    public static String run(String... words) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        CtlContext context = SystemContext.create(new Terminal(out, out, new BufferedReader(Reader.nullReader()), false), Map.of());
        assertEquals(0, MatriarchCommand.commandLine(context, words).execute(words), text::toString);
        return text.toString().strip();
    }
}
