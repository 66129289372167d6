package io.matriarch.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Starts a program, also at the limit on processes (see {@link ThreadLimit}). */
@Internal
public final class ProcessStart {

    /** The processes that the calling thread has started, the newest last. */
    private static final Path CHILDREN = Path.of("/proc/thread-self/children");

    private ProcessStart() {
    }

    /**
     * Java starts the thread that waits for a program only after the program. If that fails, nobody could watch or end
     * the program, so it is killed.
     *
     * @throws IOException if the program or that thread cannot be started
     */
    public static Process of(ProcessBuilder builder) throws IOException {
        try {
            return builder.start();
        } catch (OutOfMemoryError e) {
            ThreadLimit.note(e);
            killNewestChild();
            throw new IOException("cannot run " + builder.command().get(0) + ": " + ThreadLimit.REFUSED, e);
        }
    }

    static void killNewestChild() throws IOException {
        String children = Files.readString(CHILDREN).strip();
        if (children.isEmpty()) {
            return;
        }
        long newest = Long.parseLong(children.substring(children.lastIndexOf(' ') + 1));
        ProcessHandle.of(newest).ifPresent(program -> {
            List<ProcessHandle> descendants = program.descendants().toList();
            program.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        });
    }
}
