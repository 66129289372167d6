package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Part;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The demo judges rows and the primary, and no times. Its agents have the production lease. */
@Tag(Part.TIMING)
class DemoIT {

    private static final String PSQL = "  psql   ";

    @TempDir
    Path dir;

    private RunningDemo start() throws IOException {
        return new RunningDemo(dir, RunningDemo.LAUNCHER, "demo", "--dir", dir.resolve("demo").toString());
    }

    @Test
    void succeedsWithoutTimeTargets() throws Exception {
        try (RunningDemo demo = start()) {
            assertEquals(0, demo.awaitExit(), demo.output());
            String output = demo.output();
            System.out.println(output);
            assertTrue(output.contains("node killed: write outage") && output.contains("lost rows 0"), output);
            assertFalse(output.contains("MISSED") || output.contains("<="), output);
        }
    }

    @Test
    void failsOnALostRow() throws Exception {
        try (RunningDemo demo = start()) {
            demo.awaitOutput("rows acknowledged so far");
            String psql = demo.output().lines().filter(line -> line.startsWith(PSQL)).findFirst().orElseThrow();
            ProcessBuilder delete = new ProcessBuilder("sh", "-c",
                    psql.substring(PSQL.length()) + " -Xw -c 'delete from drill'")
                    .redirectErrorStream(true).redirectOutput(dir.resolve("psql.log").toFile());
            // The drill continues, so an attempt may find no primary.
            while (delete.start().waitFor() != 0) {
                assertFalse(demo.agents().isEmpty(), demo.output());
                Thread.sleep(100);
            }
            assertEquals(1, demo.awaitExit(), demo.output());
            assertTrue(demo.output().contains("Error: the primary lacks "), demo.output());
        }
    }

    @Test
    void failsWithoutAPrimary() throws Exception {
        try (RunningDemo demo = start()) {
            demo.awaitOutput("the Raft group forms");
            demo.agents().forEach(ProcessHandle::destroyForcibly);
            assertEquals(1, demo.awaitExit(), demo.output());
            assertTrue(demo.output().contains("Error: no primary after "), demo.output());
        }
    }
}
