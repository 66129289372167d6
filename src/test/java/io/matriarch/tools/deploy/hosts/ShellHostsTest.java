package io.matriarch.tools.deploy.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.matriarch.harness.HangingProgram;
import io.matriarch.tools.cli.AbortedError;
import io.matriarch.tools.cli.CtlError;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShellHostsTest {

    private static final String LARGE = "x".repeat(5_000_000);

    @Test
    void aScriptThatNeverReadsItsInputCanBeInterrupted(@TempDir Path directory) throws Exception {
        try (HangingProgram program = HangingProgram.at(directory.resolve("script"))) {
            assertInstanceOf(AbortedError.class, program.interrupt(() -> ShellHosts.local(program.path(), LARGE)));
        }
    }

    @Test
    void aScriptThatLeavesItsInputUnreadHasFailed() {
        assertThrows(CtlError.class, () -> ShellHosts.local("true", LARGE));
    }

    /** The output may be a file that is then edited and written back. */
    @Test
    void noOutputIsDropped() {
        assertEquals(LARGE.length(), ShellHosts.local("cat", LARGE).length());
    }
}
