package io.matriarch.rest;

import io.matriarch.ha.Tick;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Lists the metrics of the REST API for the manual. */
public final class AgentMetrics {

    /** A metric as it is served, with the name of its constant. */
    public record Family(String constant, String name, String type, String help) {
    }

    private AgentMetrics() {
    }

    public static List<Family> own() {
        return Arrays.stream(Measurement.Metric.values())
                .map(metric -> new Family(metric.name(), metric.text(), metric.type(), metric.help())).toList();
    }

    public static List<Family> ofPatroni() {
        List<Family> all = new ArrayList<>();
        String atStart = new MetricsText("1", "main", "node1").of(Optional.empty(), List.of(), new Tick(0));
        Pattern.compile("# HELP (\\w+) (.*)\n# TYPE \\w+ (\\w+)").matcher(atStart).results()
                .forEach(head -> all.add(new Family("", head.group(1), head.group(3), head.group(2))));
        for (PatroniMetric metric : PatroniMetric.values()) {
            all.add(new Family(metric.name(), metric.text(), metric.type(), metric.help()));
        }
        return all;
    }
}
