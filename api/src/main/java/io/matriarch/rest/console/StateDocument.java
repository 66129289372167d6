package io.matriarch.rest.console;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.FailoverRequest;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Tags;
import io.matriarch.ha.Succession;
import io.matriarch.rest.Evidence;
import io.matriarch.rest.Explanation;
import io.matriarch.rest.Outage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The body of {@code GET /console/state}: everything that the console and {@code matriarch top} show of a cluster at one moment. Pure. */
public final class StateDocument {

    private static final int EVENTS = 50;
    private static final double MILLIS = 1000.0;
    private static final String TO_DO = "To do:";
    private static final String[] LEVELS = {"fine", "degraded", "down"};
    /** One that takes longer is no planned pause any more. */
    private static final Duration MOVING = Duration.ofSeconds(15);

    private final Snapshot snapshot;
    private final Evidence seen;
    private final ClusterView view;
    private final boolean works;
    private final Optional<MemberName> leader;
    private final Optional<Instant> lost;
    private final LeaderHistory history;

    private StateDocument(Snapshot snapshot) {
        this.snapshot = snapshot;
        this.seen = snapshot.seen();
        this.view = seen.view();
        this.works = seen.works();
        this.leader = seen.leader().filter(name -> works);
        this.lost = works ? Optional.empty() : Outage.lastingSince(seen.events()).filter(seen.now()::isAfter);
        this.history = new LeaderHistory(seen.events(), leader, lost, seen.current(), seen.now());
    }

    /** The document as a JSON value. Moments in sentences are written as {@code 2026-12-22T03:04:10Z}. */
    public static Map<String, Object> of(Snapshot snapshot) {
        return new StateDocument(snapshot).document();
    }

    private Map<String, Object> document() {
        Succession.Outlook outlook = seen.outlook();
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("cluster", seen.cluster());
        document.put("served_by", snapshot.server().name().value());
        document.put("time", seen.now().toString());
        document.put("as_of", snapshot.asOf().toString());
        document.put("version", snapshot.server().version());
        document.put("actions", map("allowed", snapshot.server().refusal().isEmpty(), "why_not", snapshot.server().refusal().orElse(null)));
        document.put("verdict", verdict());
        document.put("view", map("quorum", seen.current(), "sentence", seen.current() ? null : snapshot.server().name() + " cannot reach a majority of the agents"
                + (snapshot.asOf().equals(Instant.EPOCH) ? "." : "; what follows is of " + seconds(snapshot.asOf()) + ".")));
        document.put("leader", leader.map(name -> map("name", name.value(), "since", history.since(seen.events(), name).map(Instant::toString).orElse(null),
                "why", history.last(name).map(Outage::cause).orElse(null))).orElse(null));
        document.put("no_primary_since", seen.current() ? lost.map(Instant::toString).orElse(null) : null);
        document.put("moving", moving().map(request -> map("from", request.leader().or(seen::leader).map(MemberName::value).orElse(null), "to",
                request.candidate().map(MemberName::value).orElse(null))).orElse(null));
        document.put("next", leader.map(name -> next(name, outlook)).orElse(null));
        document.put("members", new MemberDocuments(snapshot, outlook.obstacles()).all());
        document.put("group", GroupDocument.of(view, snapshot.answers(), snapshot.server().name()));
        document.put("pause", view.isPaused() ? pause() : null);
        document.put("left_behind", leftBehind());
        document.put("strip", history.strip(seen.now()));
        document.put("outages", history.outages());
        document.put("events", events());
        document.put("findings", findings());
        return document;
    }

    private Map<String, Object> verdict() {
        Explanation explanation = Explanation.of(seen);
        List<String> lines = explanation.lines();
        int end = lines.indexOf(TO_DO);
        List<String> about = lines.subList(1, end < 0 ? lines.size() : end).stream().filter(this::isOfItsOwn).map(line -> line.strip().replaceAll(" +", " ")).toList();
        List<Map<String, Object>> remedies = new ArrayList<>();
        if (end >= 0) {
            lines.subList(end + 1, lines.size()).forEach(line -> remedies.add(Remedy.parse(line.strip()).document()));
        }
        Optional<Instant> since = works ? leader.flatMap(name -> history.since(seen.events(), name)) : lost;
        boolean moves = !works && moving().isPresent() && since.filter(seen.now().minus(MOVING)::isBefore).isPresent();
        return map("level", LEVELS[moves ? 1 : explanation.exitCode()], "sentence", moves ? "Cluster " + seen.cluster() + " switches over. Writes fail for a moment."
                : works || view.members().isEmpty() ? lines.get(0) : seen.current() ? "Cluster " + seen.cluster() + " has NO PRIMARY. Writes fail." : alone(), "since",
                since.map(Instant::toString).orElse(null), "lines", about, "to_do", remedies);
    }

    /** A switchover that was asked for and has not happened yet. */
    private Optional<FailoverRequest> moving() {
        return view.failover().filter(request -> request.scheduledAt().isEmpty() && request.candidate().or(request::leader).isPresent());
    }

    /** The others may have a majority without this one, and a primary. */
    private String alone() {
        List<MemberName> silent = view.members().keySet().stream().filter(name -> !snapshot.answers().containsKey(name)).toList();
        return silent.isEmpty() ? "The agents of cluster " + seen.cluster() + " have no majority, so it has no primary. Writes fail."
                : snapshot.server().name() + " does not reach " + names(silent) + ". Unless they reach each other, cluster " + seen.cluster() + " has no primary.";
    }

    /** Of a cluster that works, other parts of the document tell what its members do and who would lead next. */
    private boolean isOfItsOwn(String line) {
        if (line.startsWith("  More ")) {
            return false;
        }
        return !works || (line.startsWith("  ") && view.members().keySet().stream().noneMatch(name -> line.startsWith("  " + name + "  ")));
    }

    private Map<String, Object> next(MemberName name, Succession.Outlook outlook) {
        Optional<Succession.Cost> cost = outlook.cost();
        List<Map<String, Object>> obstacles = new ArrayList<>();
        outlook.obstacles().forEach((member, why) -> obstacles.add(map("member", member.value(), "why", why)));
        long seconds = cost.map(c -> Math.max(1, Math.round(c.outage().toMillis() / MILLIS))).orElse(0L);
        String sentence = cost.isEmpty() ? "If " + name + " is lost now, nobody can take over."
                : "If " + name + " is lost now, " + outlook.successors().stream().map(MemberName::value).collect(Collectors.joining(" or ")) + " leads after about "
                + seconds + " s. " + (cost.get().lossless() ? "No acknowledged commit is lost."
                : "The commits of the last moments may be lost: replication is asynchronous.");
        return map("sentence", sentence, "successors", outlook.successors().stream().map(MemberName::value).toList(), "seconds", cost.isEmpty() ? null : seconds,
                "lossless", cost.map(Succession.Cost::lossless).orElse(null), "obstacles", obstacles);
    }

    private Map<String, Object> pause() {
        Optional<JournalEvent> begun = seen.events().stream().filter(event -> event.name().equals("pause")).reduce((first, second) -> second);
        return map("since", begun.map(event -> event.at().toString()).orElse(null), "by", begun.flatMap(StateDocument::operator).orElse(null));
    }

    private static Optional<String> operator(JournalEvent event) {
        Object from = event.facts().get("from");
        return from == null ? Optional.empty() : Optional.of(event.facts().getOrDefault("by", "somebody") + " from " + from);
    }

    private List<String> leftBehind() {
        List<String> left = new ArrayList<>();
        view.failover().ifPresent(request -> request.scheduledAt().ifPresent(at -> left.add("switchover" + to(request) + " scheduled at " + at)));
        view.members().forEach((name, member) -> {
            Map<?, ?> status = Optional.ofNullable(snapshot.answers().get(name)).<Map<?, ?>>map(MemberAnswer::status).orElse(member.record().extra());
            if (Boolean.TRUE.equals(status.get("pending_restart"))) {
                left.add("pending restart on " + name + (status.get("pending_restart_reason") instanceof Map<?, ?> reasons && !reasons.isEmpty()
                        ? " (" + reasons.keySet().stream().map(String::valueOf).sorted().collect(Collectors.joining(", ")) + ")" : ""));
            }
            if (status.get("scheduled_restart") instanceof Map<?, ?> restart) {
                left.add("restart of " + name + " scheduled at " + restart.get("schedule"));
            }
            if (Tags.nofailover(member.record().tags())) {
                left.add("tag nofailover on " + name);
            }
        });
        return left;
    }

    private static String to(FailoverRequest request) {
        return request.candidate().map(name -> " to " + name).orElse("");
    }

    /** The newest first. */
    private List<Map<String, Object>> events() {
        List<JournalEvent> newest = new ArrayList<>(seen.events().subList(Math.max(0, seen.events().size() - EVENTS), seen.events().size()));
        Collections.reverse(newest);
        return newest.stream().map(event -> map("time", event.at().toString(), "member", event.member().value(), "event", event.name(), "text", event.text(),
                "by", operator(event).orElse(null))).toList();
    }

    /** Of all members, the worst first. */
    private List<Map<String, Object>> findings() {
        Map<String, Map<String, Object>> findings = new TreeMap<>();
        snapshot.answers().forEach((name, answer) -> answer.findings().forEach(finding -> findings.put(List.of("critical", "warning", "hint")
                .indexOf(String.valueOf(finding.get("severity"))) + " " + finding.get("id") + " " + finding.get("member"), map("id", finding.get("id"), "severity",
                finding.get("severity"), "member", finding.get("member"), "meaning", finding.get("meaning"), "remedy", finding.get("remedy")))));
        return List.copyOf(findings.values());
    }

    private static String names(List<MemberName> members) {
        return members.stream().map(MemberName::value).collect(Collectors.joining(" and "));
    }

    private static String seconds(Instant at) {
        return at.truncatedTo(java.time.temporal.ChronoUnit.SECONDS).toString();
    }

    /** Keys and values in turn; a value may be null. */
    static Map<String, Object> map(Object... pairs) {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            map.put((String) pairs[i], pairs[i + 1]);
        }
        return map;
    }
}
