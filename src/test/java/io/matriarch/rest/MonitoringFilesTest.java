package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The alerts and the dashboard that come with the program. A real Prometheus asks a real cluster for them in {@code SurfaceIT}. */
class MonitoringFilesTest {

    private static final Path ALERTS = Path.of("packaging/monitoring/alerts.yml");
    private static final Path DASHBOARD = Path.of("packaging/monitoring/dashboard.json");
    private static final Path TESTS = Path.of("src/test/resources/monitoring/alerts.test.yml");

    @Test
    @Tag(Part.LONG)
    void eachAlertTellsOfItsTroubleAndNoneOfAHealthyCluster() throws IOException, InterruptedException {
        assertEquals(named(ALERTS, "- alert: (\\w+)"), named(TESTS, "alertname: (\\w+)\\n"), "each alert has a trouble that it tells of");
        assertEquals(named(ALERTS, "- alert: (\\w+)"), named(TESTS, "alertname: (\\w+), exp_alerts: \\[\\]"), "and is silent otherwise");
        Process process = new ProcessBuilder(Program.PROMTOOL.command(), "test", "rules", TESTS.toString()).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String told = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), told);
    }

    @Test
    void thePageHasEachAlertAtItsSeverity() throws IOException {
        List<String> page = Files.readAllLines(Path.of("packaging/docs/monitoring.md"));
        Pattern alert = Pattern.compile("- alert: (\\w+)\\n.*?severity: (\\w+)}", Pattern.DOTALL);
        alert.matcher(Files.readString(ALERTS)).results().forEach(found -> assertTrue(page.stream()
                .anyMatch(line -> line.startsWith("| `" + found.group(2) + "`") && line.contains("`" + found.group(1) + "`")), found.group(1)));
    }

    @Test
    void theyAskForFiguresThatThereAre() throws IOException {
        Set<String> there = Stream.concat(Arrays.stream(PatroniMetric.values()).map(PatroniMetric::text),
                Arrays.stream(Measurement.Metric.values()).map(Measurement.Metric::text)).collect(Collectors.toSet());
        for (Path file : List.of(ALERTS, DASHBOARD)) {
            Set<String> asked = named(file, "\\b((?:patroni|matriarch)_[a-z_]+)(?=[ \\[){])");
            assertTrue(asked.size() > 10, asked.toString());
            asked.removeAll(there);
            assertEquals(Set.of(), asked, file.toString());
        }
    }

    private static Set<String> named(Path file, String pattern) throws IOException {
        return Pattern.compile(pattern).matcher(Files.readString(file)).results().map(found -> found.group(1)).collect(Collectors.toCollection(TreeSet::new));
    }
}
