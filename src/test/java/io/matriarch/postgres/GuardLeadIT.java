package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long before its deadline the compiled guard begins a suspension. Plain processes stand in for the sessions. */
@Needs(Program.CC)
class GuardLeadIT {

    @TempDir
    static Path directory;

    @BeforeAll
    static void build() throws Exception {
        assertEquals(0, new ProcessBuilder("cc", "-o", program(), "-I", "packaging/guard",
                "src/test/resources/guard/suspension-lead.c").inheritIO().start().waitFor());
    }

    private static String program() {
        return directory.resolve("suspension-lead").toString();
    }

    @ParameterizedTest
    @CsvSource({"0, 2400, 100", "500, 2400, 200", "500, 300, 150", "500, 25000, 1000"})
    void theLeadGrowsWithTheSessionsUpToHalfOfTheLease(String sessions, String span, String lead) throws Exception {
        Process process = new ProcessBuilder(program(), sessions, span).redirectErrorStream(true).start();
        assertEquals(lead, process.inputReader().readLine());
        assertEquals(0, process.waitFor());
    }
}
