package io.matriarch.postgres.upgrade;

import io.matriarch.postgres.DataDirectory;
import io.matriarch.postgres.DurableFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads what {@code pg_upgrade} has reported. Statements are left out, because they may contain passwords. */
final class PgUpgradeOutput {
    /** In the new data: the logs, the dumps and the lists of objects. */
    static final String DIRECTORY = "pg_upgrade_output.d";
    private static final Logger LOG = LoggerFactory.getLogger(PgUpgradeOutput.class);
    /** A check that ends in "warning" with the lines up to the next result, or a warning by itself. */
    private static final Pattern WARNING = Pattern.compile(
            "(?ms)(?:\\swarning$|^WARNING:)(.*?)(?=^[^\\n]*\\s(?:ok|warning|notice)$|^Upgrade Complete|\\z)");
    private static final String UNICODE_ADVICE = " Stop their writers before the upgrade, and afterwards REINDEX each"
            + " index, or a unique one may accept duplicates. Refresh any view in this list, and check the constraints"
            + " and partitions of any table.";
    private static final int LONGEST = 700;
    private static final int MOST_LINES = 6;
    private static final Pattern PASSED = Pattern.compile(".*\\s(ok|warning)|Performing .*|-+|Failure, exiting"
            + "|\\*failure\\*|Consult the last few lines.*|the probable cause of the failure.*"
            + "|.*pg_upgrade_output\\.d.*|child (process|worker) exited abnormally.*");
    private static final Pattern ERROR = Pattern.compile(
            "(?m)(?:(?:ERROR|FATAL):  (?!the database system|terminating)|from TOC entry [\\d; ]+)(.*)");

    private PgUpgradeOutput() {
    }

    /**
     * Returns the failed check, the objects that it lists, and the errors in the logs of the servers.
     *
     * @param output what {@code pg_upgrade} has printed. Versions before 15 write their logs next to it
     */
    static String cause(Path output, Path newData) throws IOException {
        Set<String> details = new LinkedHashSet<>();
        for (Path file : files(output, newData)) {
            String name = file.getFileName().toString();
            if (name.endsWith(".txt")) {
                collect(file, line -> Optional.of(line.strip()), details);
            } else if (name.startsWith("pg_upgrade") && name.endsWith(".log")) {
                collect(file, line -> ERROR.matcher(line).results().findFirst().map(found -> found.group(1)), details);
            }
        }
        return summary(DurableFiles.read(output), List.copyOf(details));
    }

    /** A log has several lines for each relation, and may be larger than the heap. */
    private static void collect(Path file, Function<String, Optional<String>> detail, Set<String> details)
            throws IOException {
        try (BufferedReader lines = new BufferedReader(
                new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null && details.size() < MOST_LINES; line = lines.readLine()) {
                detail.apply(line).ifPresent(details::add);
            }
        }
    }

    private static List<Path> files(Path output, Path newData) throws IOException {
        List<Path> files = new ArrayList<>(DataDirectory.entries(output.getParent()));
        files.addAll(DataDirectory.below(newData.resolve(DIRECTORY)));
        return files;
    }

    /** Returns the warnings of a successful run, each with the objects that it lists. The log gets the whole list. */
    static List<String> warnings(Path output, Path newData) throws IOException {
        List<String> warnings = new ArrayList<>();
        for (MatchResult found : WARNING.matcher(DurableFiles.read(output)).results().toList()) {
            String text = found.group(1).strip();
            for (Path file : files(output, newData)) {
                String name = file.getFileName().toString();
                if (name.endsWith(".txt") && text.contains(name)) {
                    List<String> objects = DurableFiles.read(file).lines().map(String::strip).toList();
                    LOG.warn("pg_upgrade lists in {}: {}", name, String.join(", ", objects));
                    text = text.replaceFirst("(?s)A list of .*", "") + " [" + UpgradeFindings.some(objects) + "]"
                            + (name.startsWith("unicode") ? UNICODE_ADVICE : "");
                }
            }
            warnings.add("pg_upgrade warns: " + text.replaceAll("[\\s\\p{Cntrl}]+", " "));
        }
        return warnings;
    }

    private static String summary(String printed, List<String> details) {
        List<String> lines = printed.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
        int failed = lines.size();
        while (failed > 0 && !lines.get(failed - 1).matches(".*\\sok")) {
            failed--;
        }
        String check = lines.subList(failed, lines.size()).stream().filter(line -> !PASSED.matcher(line).matches())
                .collect(Collectors.joining(" ")).replaceAll("\\s+", " ");
        String found = String.join("; ", details);
        boolean rejectsSetting = found.contains("unrecognized configuration parameter");
        return shortened(check) + (found.isEmpty() ? "" : " [" + shortened(found) + "]")
                + (rejectsSetting ? " RESET it in the role, database or function that sets it; see psql's \\drds" : "");
    }

    private static String shortened(String text) {
        String printable = text.replaceAll("\\p{Cntrl}", " ");
        return printable.length() <= LONGEST ? printable : printable.substring(0, LONGEST) + "...";
    }
}
