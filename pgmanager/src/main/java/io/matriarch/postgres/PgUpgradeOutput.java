package io.matriarch.postgres;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds out why {@code pg_upgrade} has failed. Statements are left out, because they may contain passwords. */
final class PgUpgradeOutput {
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
        List<Path> files = new ArrayList<>(DataDirectory.entries(output.getParent()));
        files.addAll(DataDirectory.below(newData.resolve("pg_upgrade_output.d")));
        Set<String> details = new LinkedHashSet<>();
        for (Path file : files) {
            String name = file.getFileName().toString();
            if (name.endsWith(".txt")) {
                DurableFiles.read(file).lines().limit(MOST_LINES).map(String::strip).forEach(details::add);
            } else if (name.startsWith("pg_upgrade") && name.endsWith(".log")) {
                ERROR.matcher(DurableFiles.read(file)).results().forEach(found -> details.add(found.group(1)));
            }
        }
        return summary(DurableFiles.read(output), List.copyOf(details));
    }

    private static String summary(String printed, List<String> details) {
        List<String> lines = printed.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
        int failed = lines.size();
        while (failed > 0 && !lines.get(failed - 1).matches(".*\\sok")) {
            failed--;
        }
        String check = lines.subList(failed, lines.size()).stream().filter(line -> !PASSED.matcher(line).matches())
                .collect(Collectors.joining(" ")).replaceAll("\\s+", " ");
        String found = String.join("; ", details.subList(0, Math.min(details.size(), MOST_LINES)));
        return shortened(check) + (found.isEmpty() ? "" : " [" + shortened(found) + "]");
    }

    private static String shortened(String text) {
        String printable = text.replaceAll("\\p{Cntrl}", " ");
        return printable.length() <= LONGEST ? printable : printable.substring(0, LONGEST) + "...";
    }
}
