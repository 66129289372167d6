package io.matriarch.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.EngineDescriptor;
import org.junit.platform.launcher.TestIdentifier;
import org.slf4j.LoggerFactory;

class HeldOutputTest {

    private static final UniqueId CLASS = UniqueId.forEngine("junit-jupiter").append("class", "Sample");

    @Test
    void aPassedTestPrintsOnlyResults() {
        assertEquals(List.of("result", "afterwards"), printed(true, TestExecutionResult.successful()));
    }

    @Test
    void aFailedTestPrintsEverything() {
        assertLinesMatch(List.of("result", "out", "err", ".* WARN .*: logged", "afterwards"),
                printed(true, TestExecutionResult.failed(new AssertionError())));
    }

    @Test
    void otherRunsHoldNothingBack() {
        assertLinesMatch(List.of("out", "err", ".* WARN .*: logged", "result", "afterwards"),
                printed(false, TestExecutionResult.successful()));
    }

    private static List<String> printed(boolean enabled, TestExecutionResult result) {
        PrintStream out = System.out;
        PrintStream err = System.err;
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        System.setOut(new PrintStream(screen, true, UTF_8));
        System.setErr(System.out);
        try {
            HeldOutput listener = new HeldOutput(enabled, new ByteArrayOutputStream());
            listener.executionStarted(identifier(CLASS));
            System.out.println("out");
            System.err.println("err");
            LoggerFactory.getLogger(HeldOutputTest.class).warn("logged");
            HeldOutput.console().println("result");
            listener.executionFinished(identifier(CLASS.append("method", "sample")), result);
            listener.executionFinished(identifier(CLASS), TestExecutionResult.successful());
            System.err.println("afterwards");
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
        // Threads of earlier tests may still log.
        return screen.toString(UTF_8).lines().filter(line -> line.matches("\\w+|.*: logged")).toList();
    }

    private static TestIdentifier identifier(UniqueId id) {
        return TestIdentifier.from(new EngineDescriptor(id, "sample"));
    }
}
