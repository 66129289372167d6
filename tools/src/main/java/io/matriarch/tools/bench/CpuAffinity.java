package io.matriarch.tools.bench;

import io.matriarch.tools.drill.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The processors that processes may use, set with {@code taskset}. What they start later inherits them. */
final class CpuAffinity {
    private static final String ALLOWED = "Cpus_allowed_list:";
    private static final Pattern RANGE = Pattern.compile("(\\d+)(?:-(\\d+))?");

    private CpuAffinity() {
    }

    /** Gives each of two groups of processes half of the processors that this one may use. */
    static void split(List<Long> first, List<Long> second) throws IOException {
        List<Integer> all = allowed(Files.readString(Path.of("/proc/self/status")));
        first.forEach(pid -> set(pid, all.subList(0, all.size() / 2)));
        second.forEach(pid -> set(pid, all.subList(all.size() / 2, all.size())));
    }

    /** From the text of a {@code status}, which has them as {@code 0-3,8}. */
    static List<Integer> allowed(String status) {
        return status.lines().filter(line -> line.startsWith(ALLOWED)).flatMap(line -> RANGE.matcher(line).results())
                .flatMap(range -> numbers(range).boxed()).toList();
    }

    private static IntStream numbers(MatchResult range) {
        return IntStream.rangeClosed(Integer.parseInt(range.group(1)), Integer.parseInt(range.group(range.group(2) == null ? 1 : 2)));
    }

    /** A process that has ended meanwhile is no failure. */
    private static void set(long pid, List<Integer> processors) {
        Shell.must(List.of("sh", "-c", "taskset --all-tasks --cpu-list --pid \"$1\" \"$2\" || ! [ -e \"/proc/$2\" ]", "sh",
                processors.stream().map(String::valueOf).collect(Collectors.joining(",")), Long.toString(pid)));
    }
}
