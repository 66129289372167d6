package io.matriarch.architecture;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.architecture.Sources.SourceFile;
import io.matriarch.cluster.PostgresState;
import io.matriarch.rest.AgentMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Generates metrics.md from the metrics' help texts and comments. */
final class MetricsReference {

    private static final Pattern ETCD_FAMILY = Pattern.compile("\"(\\w+)\",\\s*(?:\"(\\w+)\",\\s*)?\"([^\"]+)\"[,)]");
    private static final Pattern ETCD_LABEL = Pattern.compile("(\\w+)=\\\\\"");
    private static final Pattern LABELLED =
            Pattern.compile("new Measurement\\([\\w.]*Metric\\.(\\w+),\\s*(?:Map\\.of\\(\"(\\w+))?");

    private MetricsReference() {
    }

    static String text(List<SourceFile> sources) {
        MarkdownPage page = new MarkdownPage("Metrics");
        page.block("""
                Each agent serves its own metrics and Patroni's at `GET /metrics` of its REST API. They all have the
                labels `scope` (the cluster) and `name` (the member). [Monitor a cluster](monitoring.md) shows how to
                collect them.

                ## Metrics of Matriarch""");
        own(page, sources);
        page.block("""
                ## Metrics of Patroni

                These have Patroni's names and meanings. `patroni_version` is the compatible version of Patroni.""");
        page.table("Name", "Type", "Meaning");
        AgentMetrics.ofPatroni().forEach(one -> page.row(MarkdownPage.code(one.name()), one.type(), one.help()));
        List<String> states = new ArrayList<>();
        for (PostgresState state : PostgresState.values()) {
            states.add(MarkdownPage.code(states.size() + "=" + state.name().toLowerCase(Locale.ROOT)));
        }
        page.block("`patroni_postgres_state` is -1 if unknown, and otherwise " + String.join(", ", states) + ".");
        page.block("""
                ## Metrics of the etcd API

                A port with [etcd's API](etcd.md) serves these at its own `/metrics`, without `scope` and `name`.""");
        page.table("Name", "Type", "Labels", "Meaning");
        sources.stream().filter(file -> file.room().equals("etcdapi")).forEach(file -> etcd(page, file));
        return page.text();
    }

    private static void own(MarkdownPage page, List<SourceFile> sources) {
        Map<String, String> comments = DocumentedConstant.in(sources, "rest/Measurement").stream()
                .collect(Collectors.toMap(DocumentedConstant::name, DocumentedConstant::text));
        List<MatchResult> uses = sources.stream().filter(file -> file.text().contains("new Measurement("))
                .flatMap(file -> LABELLED.matcher(file.text()).results()).toList();
        for (MatchResult use : uses) {
            String expected = "Labels: `" + (use.group(2) == null ? "" : use.group(2));
            assertTrue(comments.getOrDefault(use.group(1), "").contains(expected),
                    "the comment of Metric." + use.group(1) + " must end with its labels");
        }
        page.table("Name", "Type", "Labels", "Meaning");
        for (AgentMetrics.Family metric : AgentMetrics.own()) {
            String[] comment = comments.getOrDefault(metric.constant(), "").split("Labels: ", 2);
            String labels = comment.length == 2 ? comment[1].replace(".", "") : "";
            String meaning = metric.help() + " " + comment[0];
            page.row(MarkdownPage.code(metric.name()), metric.type(), labels, meaning.strip());
        }
    }

    /** Reads the source, because a running server omits metrics and labels for which it has no values. */
    private static void etcd(MarkdownPage page, SourceFile file) {
        String[] calls = file.text().split("\\.(?:gauge|family)\\(", -1);
        for (int i = 1; i < calls.length; i++) {
            Matcher family = ETCD_FAMILY.matcher(calls[i]);
            assertTrue(family.lookingAt(), file.path() + ": a metric needs a literal name and help text");
            String sharedLabels = calls[i].contains("labels()") ? calls[0] : "";
            String labels = ETCD_LABEL.matcher(calls[i] + sharedLabels).results()
                    .map(label -> MarkdownPage.code(label.group(1))).collect(Collectors.joining(", "));
            String type = family.group(2) == null ? "gauge" : family.group(2);
            page.row(MarkdownPage.code(family.group(1)), type, labels, family.group(3));
        }
    }
}
