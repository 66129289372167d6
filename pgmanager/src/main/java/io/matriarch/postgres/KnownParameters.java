package io.matriarch.postgres;

import io.matriarch.config.Internal;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves out of a configuration file what this version of the server would not take, by the server's own word: one bad line keeps it
 * from starting. Each value is tried once, in a file of its own. Any thread.
 */
@Internal
public final class KnownParameters {

    private static final Logger LOG = LoggerFactory.getLogger(KnownParameters.class);
    /** For all trials together: the loop may wait for them, and a loop that stands still loses its lock. */
    private static final Duration PATIENCE = Duration.ofSeconds(4);
    /** Names come first, then values; one that was bad in both ways, or a value behind another, costs one more. */
    private static final int MOST_TRIALS = 5;
    private static final int REMEMBERED = 1000;
    /** Also keeps out {@code include}, which is no parameter and would be obeyed. */
    private static final Pattern NAME = Pattern.compile("(?!include)[a-z_][a-z0-9_$]*(\\.[a-z_][a-z0-9_$]*)*");
    private static final Pattern COMPLAINT = Pattern.compile("(?m)^.*?(?:LOG|FATAL|ERROR): +(.*\\bparameter (?:name )?\"([^\"]+)\".*)$");
    private static final Pattern REASON = Pattern.compile("(?m)^.*?(?:LOG|FATAL|ERROR): +(?!skipping missing)(.*)$");
    private static final Pattern OUTSIDE = Pattern.compile("^(\\S+)(?: \\w+)? is outside .* \\((\\S+)( \\w+)? \\.\\. (\\S+)( \\w+)?\\)$");
    private static final Pattern PAGES = Pattern.compile("(\\d+)(\\D+)");

    private final Programs programs;
    private final Path dataDir;
    private final boolean ofOtherVersion;
    private final Duration patience;
    /** What becomes of a name with a value; empty when it is left out. */
    private final Map<Map.Entry<String, String>, Optional<String>> judged = new HashMap<>();
    private int judgedBy;

    public KnownParameters(Programs programs, Path dataDir) {
        this(programs, dataDir, false);
    }

    /** Judges the files of another major version. The loop does not wait for that, and a value that is not judged in time counts as accepted. */
    public static KnownParameters unhurried(Programs programs, Path dataDir) {
        return new KnownParameters(programs, dataDir, true);
    }

    private KnownParameters(Programs programs, Path dataDir, boolean ofOtherVersion) {
        this.ofOtherVersion = ofOtherVersion;
        this.patience = ofOtherVersion ? Duration.ofMinutes(2) : PATIENCE;
        this.programs = programs;
        this.dataDir = dataDir;
    }

    /** The parameters that the server will take; a number out of range becomes the nearest that is in it. */
    public synchronized SortedMap<String, String> accepted(SortedMap<String, String> wanted) {
        if (judged.size() > REMEMBERED || judgedBy != programs.binaries().majorVersion()) {
            judgedBy = programs.binaries().majorVersion();
            judged.clear();
        }
        SortedMap<String, String> unknown = new TreeMap<>(wanted);
        unknown.entrySet().removeIf(e -> judged.containsKey(Map.entry(e.getKey(), e.getValue())));
        judge(unknown);
        SortedMap<String, String> result = new TreeMap<>();
        wanted.forEach((name, value) -> judged.getOrDefault(Map.entry(name, value), Optional.of(value))
                .ifPresent(fitting -> result.put(name, fitting)));
        return result;
    }

    /** Whether a text has the form of a parameter's name. Any other may be a misplaced secret. */
    static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    private void judge(SortedMap<String, String> unknown) {
        SortedMap<String, String> left = new TreeMap<>(unknown);
        left.keySet().stream().filter(name -> !isName(name)).toList()
                .forEach(name -> settle(left, name, "no such parameter", Optional.empty()));
        left.keySet().stream().filter(name -> left.get(name).indexOf('\0') >= 0).toList()
                .forEach(name -> settle(left, name, "no value of PostgreSQL can hold the character NUL", Optional.empty()));
        long begun = System.nanoTime();
        try {
            for (int i = 0; i < MOST_TRIALS && !left.isEmpty(); i++) {
                Programs.Result result = trial(left, patience.minusNanos(System.nanoTime() - begun));
                if (result.ok()) {
                    left.forEach((name, value) -> judged.put(Map.entry(name, value), Optional.of(value)));
                    return;
                }
                int before = left.size();
                Matcher m = COMPLAINT.matcher(result.errors());
                while (m.find()) {
                    String name = m.group(2).toLowerCase(Locale.ROOT);
                    if (left.containsKey(name)) {
                        settle(left, name, m.group(1).replaceFirst(" in file \".*", ""), nearest(m.group(1)));
                    }
                }
                if (left.size() == before) {
                    refuseUnnamed(left, begun);
                }
                if (left.size() == before) {
                    LOG.warn("the server does not say which of its parameters it would not take: {}", result.complaint());
                    return;
                }
            }
        } catch (IOException | OperationFailedException e) {
            LOG.warn("cannot ask the server for its parameters: {}", e.getMessage());
        }
    }

    /** Leaves out one that the server refuses without its name, as what its build lacks: found by halves, each tried alone. */
    private void refuseUnnamed(SortedMap<String, String> left, long begun) throws IOException, OperationFailedException {
        SortedMap<String, String> suspects = left;
        while (suspects.size() > 1) {
            String middle = List.copyOf(suspects.keySet()).get(suspects.size() / 2);
            SortedMap<String, String> half = suspects.headMap(middle);
            boolean good = trial(half, patience.minusNanos(System.nanoTime() - begun)).ok();
            if (good) { // remembered, so that a slow machine is done the next time
                half.forEach((name, value) -> judged.put(Map.entry(name, value), Optional.of(value)));
            }
            suspects = good ? suspects.tailMap(middle) : half;
        }
        Programs.Result alone = trial(suspects, patience.minusNanos(System.nanoTime() - begun));
        if (!alone.ok()) {
            Matcher m = REASON.matcher(alone.errors());
            settle(left, suspects.firstKey(), m.find() ? m.group(1) : alone.complaint(), Optional.empty());
        }
    }

    private void settle(SortedMap<String, String> left, String name, String why, Optional<String> instead) {
        judged.put(Map.entry(name, left.remove(name)), instead);
        if (ofOtherVersion) {
            LOG.info("PostgreSQL {} rejects a setting: {}", programs.binaries().majorVersion(), why);
        } else if (instead.isPresent()) {
            LOG.warn("{}; using {}", why, instead.get());
        } else {
            LOG.warn("Removing invalid parameter `{}` from postgresql.parameters: {}", name, why);
        }
    }

    /** The bound that a number has passed; empty for any other complaint. */
    static Optional<String> nearest(String complaint) {
        Matcher m = OUTSIDE.matcher(complaint);
        if (!m.matches()) {
            return Optional.empty();
        }
        boolean low = new BigDecimal(m.group(1)).compareTo(new BigDecimal(m.group(2))) < 0;
        String unit = m.group(low ? 3 : 5);
        Matcher pages = PAGES.matcher(unit == null ? "" : unit.strip()); // 256 of 8kB are 2048kB
        String bound = m.group(low ? 2 : 4);
        return Optional.of(pages.matches() ? new BigDecimal(bound).multiply(new BigDecimal(pages.group(1))) + pages.group(2)
                : bound + (unit == null ? "" : unit.strip()));
    }

    /** Has the server read a file with these parameters alone, and tell any one of them. */
    private Programs.Result trial(SortedMap<String, String> parameters, Duration left) throws IOException, OperationFailedException {
        StringBuilder text = new StringBuilder();
        SortedMap<String, String> others = new TreeMap<>(parameters);
        String language = others.remove("lc_messages");
        others.forEach((name, value) -> SettingsFile.append(text, name, value));
        if (language != null) { // last, since what is said after it is in that language
            SettingsFile.append(text, "lc_messages", language);
        }
        Path file = dataDir.resolve("postgresql.conf.trial");
        try {
            DurableFiles.write(file, text.toString(), false);
            // Not the data directory: one bad line in its postgresql.auto.conf would fail every trial.
            return programs.run("postgres", List.of("-C", "port", "-D", "/", "--config-file=" + file), Map.of(), left);
        } finally {
            Files.deleteIfExists(file);
        }
    }
}
