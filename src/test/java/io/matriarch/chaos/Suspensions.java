package io.matriarch.chaos;

import io.matriarch.chaos.Violation.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks in {@code /proc} that a node's server is suspended as a whole, and not for too long. Any thread. */
final class Suspensions {

    static final long SAMPLE_MILLIS = 400;

    /** The product counts this from the last renewal, which leaves two seconds for a busy machine. */
    private static final Duration LIMIT = Duration.ofSeconds(15);
    /** The product waits longer while its peers accept connections, as slow ones do, and for a delayed agent. */
    private static final Duration LONGER_LIMIT = Duration.ofSeconds(60);
    private static final Pattern STATUS = Pattern.compile("(?s)\nState:\\s+(\\S).*\nTracerPid:\\s+(\\d+)");

    private final String member;
    private final Path dataDir;
    private final Path proc;
    private final Map<Kind, Violation> found = new EnumMap<>(Kind.class);
    private List<String> freeBefore = List.of();
    private Duration limit = LIMIT;
    private long lastRunning;

    private record Status(char state, String tracer) {
        boolean isTraced() {
            return !tracer.equals("0");
        }
    }

    Suspensions(String member, Path dataDir, Path proc, long now) {
        this.member = member;
        this.dataDir = dataDir;
        this.proc = proc;
        this.lastRunning = now;
    }

    /** A process must escape in two samples, because suspending takes a moment. A frozen guard promises nothing. */
    synchronized void sample(long now) {
        String pid = postmasterPid();
        Status postmaster = statusOf(pid);
        if (postmaster.state() != 't' || statusOf(postmaster.tracer()).state() == 'T') {
            lastRunning = now;
            boolean frozen = postmaster.state() == 'T' || postmaster.state() == 'D';
            limit = frozen ? limit : LIMIT;
            freeBefore = List.of();
            return;
        }
        List<String> free = Stream.of(read(proc.resolve(pid + "/task/" + pid + "/children")).split(" ", -1))
                .filter(child -> !child.isBlank() && runsFreely(child)).toList();
        if (free.stream().anyMatch(freeBefore::contains)) {
            report(Kind.PARTLY_SUSPENDED, "except for the processes " + free);
        }
        if (now - lastRunning > limit.toNanos()) {
            report(Kind.LEFT_SUSPENDED, "for more than " + limit.toSeconds() + " s");
        }
        freeBefore = free;
    }

    /** Applies the longer limit until the server is next seen running. */
    synchronized void allowLongerLimit() {
        limit = LONGER_LIMIT;
    }

    synchronized List<Violation> violations() {
        return List.copyOf(found.values());
    }

    boolean isServerSuspended() {
        return statusOf(postmasterPid()).state() == 't';
    }

    boolean isHeld(long pid) {
        Status status = statusOf(Long.toString(pid));
        return status.state() == 'T' || status.isTraced();
    }

    private String postmasterPid() {
        return read(dataDir.resolve("postmaster.pid")).lines().findFirst().orElse("0");
    }

    private void report(Kind kind, String how) {
        found.putIfAbsent(kind, new Violation(kind, "the server of " + member + " was suspended " + how));
    }

    private boolean runsFreely(String pid) {
        Status status = statusOf(pid);
        return status.state() == 'S' || (status.state() == 'R' && !status.isTraced());
    }

    private Status statusOf(String pid) {
        Matcher status = STATUS.matcher(read(proc.resolve(pid).resolve("status")));
        return status.find() ? new Status(status.group(1).charAt(0), status.group(2)) : new Status('X', "0");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return ""; // the process has exited
        }
    }
}
