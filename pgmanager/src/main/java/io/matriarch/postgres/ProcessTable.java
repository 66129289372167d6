package io.matriarch.postgres;

import io.matriarch.config.Internal;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The kernel's table of processes, read from {@code /proc}. */
@Internal
public final class ProcessTable {

    static final Path PROC = Path.of("/proc");
    private static final String DELETED = " (deleted)";
    private static final int LONGEST_TITLE = 512;
    private static final int MOST_LINKS = 40;
    /** Fields of the file {@code stat}, counted from the one after the name of the process. */
    private static final int USER_TICKS = 11;
    private static final int SYSTEM_TICKS = 12;
    private static final int START_TICKS = 19;

    private ProcessTable() {
    }

    /** A process that cannot be confused with a later one of the same id. */
    public record Identity(long pid, long startTicks) {

        /** Whether it is alive; a zombie is not. */
        boolean isAlive() {
            Optional<Identity> now = look(pid);
            return now.isPresent() && now.get().startTicks == startTicks;
        }
    }

    /** The process of that id, unless there is none or it is a zombie. */
    static Optional<Identity> look(long pid) {
        return stat(pid).map(stat -> new Identity(pid, number(stat, START_TICKS)));
    }

    private static Optional<String> stat(long pid) {
        try {
            String stat = ProcFile.read(pid + "/stat");
            return hasExited(stat) ? Optional.empty() : Optional.of(stat);
        } catch (IOException e) {
            return Optional.empty(); // the process is gone
        }
    }

    /** Checks whether the text of a file {@code stat} is that of a zombie. */
    static boolean hasExited(String stat) {
        char state = state(stat);
        return state == 'Z' || state == 'X';
    }

    private static char state(String stat) {
        return stat.charAt(stat.lastIndexOf(')') + 2);
    }

    private static long number(String stat, int field) {
        int start = stat.lastIndexOf(')');
        for (int i = 0; i <= field; i++) {
            start = stat.indexOf(' ', start) + 1;
        }
        return Long.parseLong(stat, start, stat.indexOf(' ', start), 10);
    }

    /**
     * How far a process has got.
     *
     * @param state as the kernel names it
     * @param ticks of processor time it has used
     */
    public record Progress(char state, long ticks) {

        private static final long SOME = 2;

        /** Whether it waits for something at this moment, and would go on when a signal came. */
        public boolean sleeps() {
            return state == 'S';
        }

        /** Whether the process has done something between being seen like this, or being sent a signal, and {@code later}. */
        boolean hasGoneOn(Progress later) {
            return later.sleeps() || later.ticks >= ticks + SOME;
        }
    }

    /** Empty when the process is gone. A signal that was sent before has woken it: asleep means asleep again. */
    public static Optional<Progress> progress(Identity process) {
        return stat(process.pid()).filter(stat -> number(stat, START_TICKS) == process.startTicks())
                .map(stat -> new Progress(state(stat), number(stat, USER_TICKS) + number(stat, SYSTEM_TICKS)));
    }

    /**
     * Every live process with one of the executable names whose working directory is {@code directory}: the very one, not
     * the one of that name in a container beside this process.
     */
    public static List<Identity> serversOf(Path directory, Set<String> executables) throws IOException {
        List<Identity> found = new ArrayList<>();
        for (long pid : OwnProcesses.pids()) {
            if (isServerOf(pid, directory, executables)) {
                look(pid).ifPresent(found::add);
            }
        }
        return found;
    }

    static boolean isServerOf(long pid, Path directory, Set<String> executables) {
        return isServerOf(PROC.resolve(Long.toString(pid)), directory, executables);
    }

    /** The ids of the children of a process with one thread; none when it is gone. */
    static Set<Long> children(Identity parent) {
        return new LinkedHashSet<>(childrenByAge(parent).orElseGet(() -> searchChildren(parent)));
    }

    /**
     * The kernel's list of children, the oldest first. It can have gaps while one of them exits. Empty if the process
     * is gone, or the kernel has no such list.
     */
    static Optional<List<Long>> childrenByAge(Identity parent) {
        try {
            String listed = ProcFile.read(parent.pid() + "/task/" + parent.pid() + "/children");
            List<Long> pids = new ArrayList<>();
            for (int start = 0, end; (end = listed.indexOf(' ', start)) >= 0; start = end + 1) {
                pids.add(Long.parseLong(listed, start, end, 10));
            }
            return Optional.of(pids);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Finds the children without gaps, by reading the whole table of processes. */
    static List<Long> searchChildren(Identity parent) {
        return ProcessHandle.of(parent.pid()).stream().flatMap(ProcessHandle::children).map(ProcessHandle::pid)
                .toList();
    }

    /** The title or command line of a process, words separated by blanks; empty when it is gone. */
    public static String commandLine(long pid) {
        return String.join(" ", arguments(pid)).strip();
    }

    /** The first word of the command line, which is all of a title; empty when the process is gone. One read. */
    static String title(long pid) {
        try (InputStream file = new FileInputStream("/proc/" + pid + "/cmdline")) {
            byte[] text = new byte[LONGEST_TITLE];
            int length = file.read(text);
            int end = 0;
            while (end < length && text[end] != 0) {
                end++;
            }
            return new String(text, 0, end, StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            return ""; // the process is gone
        }
    }

    /** The words of the command line of a process; empty when it is gone. */
    static List<String> arguments(long pid) {
        try {
            return List.of(new String(Files.readAllBytes(PROC.resolve(Long.toString(pid)).resolve("cmdline")),
                    StandardCharsets.UTF_8).split("\0"));
        } catch (IOException e) {
            return List.of(); // the process is gone
        }
    }

    /**
     * The path under which this process finds what an absolute path means to another one, whose mount namespace may be another. The
     * kernel would follow an absolute link to a file of this process.
     *
     * @throws IOException when the process is gone, or the path is no name here
     */
    static Path seenBy(long pid, String path) throws IOException {
        Path root = PROC.resolve(Long.toString(pid)).resolve("root");
        Deque<Path> left = new ArrayDeque<>();
        try {
            Path.of(path).forEach(left::add);
        } catch (InvalidPathException e) {
            throw new IOException(e);
        }
        Path seen = root;
        int links = 0;
        while (!left.isEmpty()) {
            Path next = seen.resolve(left.pop());
            if (next.endsWith("..")) {
                seen = seen.equals(root) ? root : seen.getParent();
            } else if (Files.isSymbolicLink(next) && links++ < MOST_LINKS) {
                Path target = Files.readSymbolicLink(next);
                seen = target.isAbsolute() ? root : seen;
                List<Path> names = new ArrayList<>();
                target.forEach(names::add);
                Collections.reverse(names);
                names.forEach(left::push);
            } else {
                seen = next;
            }
        }
        return seen;
    }

    /** The file of this name that a process has open, whatever its path leads to by now. Empty when there is none. */
    static Optional<Path> opened(long pid, String name) {
        Path files = PROC.resolve(Long.toString(pid)).resolve("fd");
        try (DirectoryStream<Path> all = Files.newDirectoryStream(files, file -> leadsTo(file, name))) {
            Iterator<Path> found = all.iterator();
            return found.hasNext() ? Optional.of(found.next()) : Optional.empty();
        } catch (IOException | DirectoryIteratorException e) {
            return Optional.empty(); // gone, or of another user
        }
    }

    /** Returns false if the process has ended. */
    static boolean isTracedBy(long pid, long tracer) {
        try {
            return ProcFile.read(pid + "/status").contains("\nTracerPid:\t" + tracer + "\n");
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean leadsTo(Path link, String name) {
        try {
            return program(Files.readSymbolicLink(link)).equals(name);
        } catch (IOException e) {
            return false; // closed meanwhile
        }
    }

    /** Whether the kernel says of what a link leads to that it is removed. */
    static boolean isDeleted(Path target) {
        return target.toString().endsWith(DELETED);
    }

    private static boolean isServerOf(Path process, Path directory, Set<String> executables) {
        try {
            return executables.contains(program(Files.readSymbolicLink(process.resolve("exe"))))
                    && Files.isSameFile(process.resolve("cwd"), directory);
        } catch (IOException e) {
            return false; // gone, a zombie, a kernel thread, or of another user
        }
    }

    /**
     * The name of the program that a process runs, by where its link leads. Empty when it leads to the root: then its file
     * system is gone, as that of a container that is being removed.
     */
    static String program(Path executable) {
        String name = executable.getFileName() == null ? "" : executable.getFileName().toString();
        // replaced on disk by an upgrade
        return name.endsWith(DELETED) ? name.substring(0, name.length() - DELETED.length()) : name;
    }
}
