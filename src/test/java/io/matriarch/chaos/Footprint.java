package io.matriarch.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** What a process holds at one moment. */
record Footprint(long mebibytes, long threads, long descriptors) {

    /** Java keeps compiling code for hours, and pools end their threads and connections late. */
    private static final Footprint TOLERANCE = new Footprint(8, 3, 5);

    static Footprint of(long pid) throws IOException {
        return new Footprint(anonymousKib(pid) / 1024, count(pid, "task"), count(pid, "fd"));
    }

    /** Leaves out mapped files, whose share depends on the other processes of the machine. */
    private static long anonymousKib(long pid) throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(pid), "status")).stream()
                .filter(line -> line.startsWith("RssAnon:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", ""))).findFirst().orElseThrow();
    }

    private static long count(long pid, String directory) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("/proc", Long.toString(pid), directory))) {
            return entries.count();
        }
    }

    /** Returns the lowest of each value. A leak raises these, and work or another role does not. */
    static Footprint floor(List<Footprint> samples) {
        return samples.stream().reduce((one, other) -> new Footprint(Math.min(one.mebibytes, other.mebibytes),
                Math.min(one.threads, other.threads), Math.min(one.descriptors, other.descriptors))).orElseThrow();
    }

    boolean exceeds(Footprint earlier) {
        return mebibytes > earlier.mebibytes + TOLERANCE.mebibytes || threads > earlier.threads + TOLERANCE.threads
                || descriptors > earlier.descriptors + TOLERANCE.descriptors;
    }
}
