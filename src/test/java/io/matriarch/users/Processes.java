package io.matriarch.users;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The processes below one directory: by what their environment, command or working directory says. */
public final class Processes {

    private static final Path PROC = Path.of("/proc");
    private static final int ROUNDS = 500;

    private Processes() {
    }

    /**
     * Everything that belongs to a directory.
     *
     * @param dataDir whose servers are known by its inode, since PostgreSQL overwrites its environment, and since a path may
     *                have another name in a container
     */
    static List<Long> of(Path dir, Path dataDir) {
        List<Long> found = new ArrayList<>();
        Object data = inode(dataDir).orElse(null);
        for (long pid : all()) {
            if (mentions(pid, dir) || (data != null && Objects.equals(data, inode(PROC.resolve(pid + "/cwd")).orElse(null)))) {
                found.add(pid);
            }
        }
        return found;
    }

    /** PostgreSQL's own processes of a data directory; empty without that directory. */
    static List<Long> servers(Path dataDir) {
        Optional<Object> data = inode(dataDir);
        return data.isEmpty() ? List.of() : all().stream().filter(pid -> isPostgres(pid)
                && data.equals(inode(PROC.resolve(pid + "/cwd")))).toList();
    }

    /** The one whose parent is none of them. */
    public static Optional<Long> postmaster(Path dataDir) {
        List<Long> servers = servers(dataDir);
        return servers.stream().filter(pid -> ProcessHandle.of(pid).flatMap(ProcessHandle::parent)
                .filter(parent -> servers.contains(parent.pid())).isEmpty()).findFirst();
    }

    /** Kills again and again until none is left. */
    static void killAll(Path dir, Path dataDir) {
        for (int i = 0; i < ROUNDS; i++) {
            List<Long> left = of(dir, dataDir);
            if (left.isEmpty()) {
                return;
            }
            left.forEach(Processes::kill);
            Await.pause(10);
        }
        throw new IllegalStateException("cannot be killed: " + of(dir, dataDir));
    }

    public static void kill(long pid) {
        ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
    }

    /** Sends a signal by its name to all at once; those that have ended meanwhile do not count. */
    public static void signal(String name, List<Long> pids) {
        if (!pids.isEmpty()) {
            List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", "kill -" + name + " \"$@\" 2>/dev/null", "kill"));
            pids.forEach(pid -> command.add(Long.toString(pid)));
            run(command);
        }
    }

    /** What a short program says, both streams. Its exit code is the first word. */
    public static String run(List<String> command) {
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!process.waitFor(60, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
            return process.waitFor() + " " + said.strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private static List<Long> all() {
        List<Long> found = new ArrayList<>();
        long self = ProcessHandle.current().pid();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(PROC, "[0-9]*")) {
            entries.forEach(entry -> found.add(Long.parseLong(entry.getFileName().toString())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        found.remove(self);
        return found;
    }

    private static boolean isPostgres(long pid) {
        try {
            return Files.readSymbolicLink(PROC.resolve(pid + "/exe")).endsWith("postgres");
        } catch (IOException e) {
            return false; // ended
        }
    }

    private static boolean mentions(long pid, Path dir) {
        return reads(pid, "environ").contains(dir + "/") || reads(pid, "cmdline").contains(dir + "/");
    }

    private static String reads(long pid, String file) {
        try {
            return new String(Files.readAllBytes(PROC.resolve(pid + "/" + file)), StandardCharsets.UTF_8) + "/";
        } catch (IOException e) {
            return ""; // ended
        }
    }

    public static Optional<Object> inode(Path path) {
        try {
            return Optional.ofNullable(Files.getAttribute(path, "unix:ino"))
                    .map(ino -> List.of(ino, attribute(path)));
        } catch (IOException e) {
            return Optional.empty(); // ended, or not there
        }
    }

    private static Object attribute(Path path) {
        try {
            return Files.getAttribute(path, "unix:dev");
        } catch (IOException e) {
            return ""; // ended meanwhile
        }
    }
}
