package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** A {@code matriarch demo} in a terminal of its own. Only the test's timeout limits its waits. */
final class RunningDemo implements AutoCloseable {

    static final String LAUNCHER = System.getProperty("matriarch.home") + "/bin/matriarch";

    private final Path log;
    private final Process process;

    RunningDemo(Path dir, String... command) throws IOException {
        // Under root, the servers run as another user.
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        log = dir.resolve("demo.log");
        process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    void awaitOutput(String text) throws IOException, InterruptedException {
        while (process.isAlive() && !output().contains(text)) {
            Thread.sleep(100);
        }
        assertTrue(output().contains(text), output());
    }

    int awaitExit() throws InterruptedException {
        return process.waitFor();
    }

    List<ProcessHandle> agents() {
        return process.children().toList();
    }

    /** Stops the demo by SIGTERM, which runs the same shutdown hook as Ctrl-C. */
    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
