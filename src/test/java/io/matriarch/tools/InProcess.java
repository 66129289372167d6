package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.tools.cli.Terminal;
import io.matriarch.users.Await;
import java.io.BufferedReader;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Runs commands against a real cluster in this process, for tests that would otherwise start dozens of Java processes. */
public final class InProcess {

    /**
     * Commands read the members' keys, which trail the servers that a test watches. So a command begins no sooner than
     * a new process would. This also paces the loops that repeat a command.
     */
    private static final Duration STARTUP = Duration.ofMillis(800);

    /** The exit code of a command, and its output with its errors. */
    public record Result(int code, String output) {
    }

    private InProcess() {
    }

    /** Runs a command, which is to succeed, and returns what it prints. */
    public static String run(String... words) {
        StringWriter text = new StringWriter();
        assertEquals(0, execute(terminal("", text, text), Map.of(), words), text::toString);
        return text.toString().strip();
    }

    /** Runs a command that gets no answers, and that may fail. */
    public static Result attempt(Path configFile, String... words) {
        StringWriter text = new StringWriter();
        Stream<String> all = Stream.concat(Stream.of("-c", configFile.toString()), Stream.of(words));
        int code = likeAProcess("", text, text, all.toArray(String[]::new));
        return new Result(code, text.toString());
    }

    /** Runs a command with this standard input, and returns its exit code. Log messages go to the test's log. */
    public static int likeAProcess(String input, Writer out, Writer err, String... words) {
        Await.pause(STARTUP.toMillis());
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.keySet().removeIf(name -> name.matches("(PATRONI|MATRIARCH_|PG).*"));
        return execute(terminal(input, out, err), environment, words);
    }

    private static Terminal terminal(String input, Writer out, Writer err) {
        BufferedReader in = new BufferedReader(new StringReader(input));
        return new Terminal(new PrintWriter(out), new PrintWriter(err), in, false);
    }

    private static int execute(Terminal terminal, Map<String, String> environment, String... words) {
        return MatriarchCommand.commandLine(SystemContext.create(terminal, environment), words).execute(words);
    }
}
