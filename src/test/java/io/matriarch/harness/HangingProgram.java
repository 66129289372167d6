package io.matriarch.harness;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A script that reads no input, and whose child keeps the output open until this is closed. */
public final class HangingProgram implements AutoCloseable {

    private static final long PATIENCE_SECONDS = 30;

    private final Path script;
    private final Path pidFile;

    private HangingProgram(Path script, String lastLine) throws IOException {
        this.script = script;
        this.pidFile = Path.of(script + ".pid");
        Files.createDirectories(script.getParent());
        Files.writeString(script, "#!/bin/sh\nsleep 600 &\necho $! >\"$0.new\"\nmv \"$0.new\" \"$0.pid\"\n" + lastLine);
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    /** The script waits for its child. */
    public static HangingProgram at(Path script) throws IOException {
        return new HangingProgram(script, "wait\n");
    }

    /** The script prints a line and exits. It pauses first, so that a reader is already blocked by then. */
    public static HangingProgram leavingItsChild(Path script, String line) throws IOException {
        return new HangingProgram(script, "echo '" + line + "'; sleep 1\n");
    }

    public String path() {
        return script.toString();
    }

    /** Interrupts the caller once the script hangs, and returns what the caller throws. */
    public Throwable interrupt(Callable<?> caller) throws InterruptedException, TimeoutException {
        FutureTask<?> task = new FutureTask<>(caller);
        Thread thread = new Thread(task, "caller of " + script.getFileName());
        thread.setDaemon(true);
        thread.start();
        while (!Files.exists(pidFile) && !task.isDone()) {
            Thread.sleep(10);
        }
        assertFalse(task.isDone(), "the caller has not waited for the script");
        thread.interrupt();
        try {
            throw new AssertionError("the caller has returned " + task.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
        } catch (ExecutionException e) {
            return e.getCause();
        }
    }

    /** A zombie has no command line. */
    public boolean childRuns() throws IOException {
        try {
            return Files.readString(Path.of("/proc/" + child(), "cmdline")).length() > 0;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private long child() throws IOException {
        return Long.parseLong(Files.readString(pidFile).strip());
    }

    @Override
    public void close() throws IOException {
        if (childRuns()) {
            ProcessHandle.of(child()).ifPresent(ProcessHandle::destroyForcibly);
        }
    }
}
