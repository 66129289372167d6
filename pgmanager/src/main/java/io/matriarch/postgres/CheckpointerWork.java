package io.matriarch.postgres;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells from {@code /proc} whether a checkpointer has written a page, or has gone on to sync another file. CPU time and
 * context switches prove nothing, because the kernel may keep waking a process whose disk hangs. One thread.
 */
final class CheckpointerWork {

    private static final Logger LOG = LoggerFactory.getLogger(CheckpointerWork.class);
    private static final String WRITTEN = "wchar:";
    private static final int PAGE = 8192;

    private final Path process;
    private long written;
    private Optional<DiskWait> lastWait = Optional.empty();

    /**
     * Tells one wait for the disk from the next.
     *
     * @param call  the system call with its arguments; empty unless the agent is permitted to trace the process
     * @param files that are open. The checkpointer opens a file for its sync, unless it has written to it recently.
     */
    private record DiskWait(String call, Set<Path> files) {
    }

    /** Takes the directory of the process in {@code /proc}. */
    CheckpointerWork(Path process) {
        this.process = process;
        this.written = bytesWritten();
    }

    /** Checks for progress since the last call. */
    boolean hasAdvanced() {
        long bytes = bytesWritten();
        if (bytes - written >= PAGE) {
            written = bytes;
            return true;
        }
        Optional<DiskWait> wait = diskWait();
        if (wait.isEmpty()) {
            return false;
        }
        boolean isAnother = lastWait.isPresent() && !lastWait.equals(wait);
        lastWait = wait;
        return isAnother;
    }

    private long bytesWritten() {
        return read("io").lines().filter(line -> line.startsWith(WRITTEN))
                .mapToLong(line -> Long.parseLong(line.substring(WRITTEN.length()).strip())).sum();
    }

    private Optional<DiskWait> diskWait() {
        if (!read("stat").contains(") D ")) {
            return Optional.empty();
        }
        String call = read("syscall");
        if (call.startsWith("running")) {
            return Optional.empty();
        }
        try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
            Set<Path> files = new HashSet<>();
            for (Path descriptor : descriptors.toList()) {
                target(descriptor).ifPresent(files::add);
            }
            return Optional.of(new DiskWait(call, files));
        } catch (IOException | UncheckedIOException e) {
            LOG.trace("cannot list the files of the checkpointer", e);
            return Optional.empty();
        }
    }

    private static Optional<Path> target(Path descriptor) {
        try {
            return Optional.of(Files.readSymbolicLink(descriptor));
        } catch (IOException e) {
            return Optional.empty(); // closed meanwhile
        }
    }

    private String read(String name) {
        try {
            return Files.readString(process.resolve(name), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            LOG.trace("cannot read the file {} of the checkpointer", name, e);
            return "";
        }
    }
}
