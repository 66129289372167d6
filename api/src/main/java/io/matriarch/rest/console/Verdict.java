package io.matriarch.rest.console;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.FailoverRequest;
import io.matriarch.cluster.MemberName;
import io.matriarch.rest.Evidence;
import io.matriarch.rest.Explanation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The verdict on top of the console: that of {@code matriarch explain}, corrected where one agent's view of the cluster is partial. Pure. */
final class Verdict {

    private static final String TO_DO = "To do:";
    private static final List<String> LEVELS = List.of("fine", "degraded", "down");
    /** A switchover that stops writes for longer is an outage. */
    private static final Duration SWITCHOVER = Duration.ofSeconds(15);

    private final Snapshot snapshot;
    private final Evidence seen;
    private final MemberName me;
    private final Optional<Instant> since;

    /** @param since when the leader began to lead, or when the last one stopped */
    Verdict(Snapshot snapshot, Optional<Instant> since) {
        this.snapshot = snapshot;
        this.seen = snapshot.seen();
        this.me = snapshot.server().name();
        this.since = since;
    }

    /** A switchover that was asked for and has not happened yet. */
    static Optional<FailoverRequest> switchover(ClusterView view) {
        return view.failover().filter(request -> request.scheduledAt().isEmpty() && request.candidate().or(request::leader).isPresent());
    }

    /** A leader that other members vouch for, although this agent does not reach it, or has lost the store. */
    static Optional<MemberName> leaderOfOthers(Snapshot snapshot) {
        Map<MemberName, MemberAnswer> answers = snapshot.answers();
        if (snapshot.seen().works()) {
            return Optional.empty();
        }
        return snapshot.seen().leader().filter(name -> snapshot.seen().current() && !answers.containsKey(name)
                        && answers.values().stream().anyMatch(answer -> answer.reaches().getOrDefault(name.value(), false)))
                .or(() -> answers.keySet().stream().filter(name -> !snapshot.seen().current() && answers.get(name).text("role").equals(Optional.of("primary"))
                        && answers.get(name).position().isPresent()).findFirst());
    }

    /**
     * The part {@code verdict} of the state.
     *
     * @param lagging members whose lag keeps them from leading
     * @param absent  voters that do not answer and have no member key any more
     */
    Map<String, Object> document(List<MemberName> lagging, List<String> absent) {
        Optional<MemberName> hidden = leaderOfOthers(snapshot);
        if (hidden.isPresent()) {
            return document(1, seen.current() ? me + " does not reach " + hidden.get() + ", which holds the leader lock and answers others."
                    : me + " is cut off from the store. " + hidden.get() + " says that it is the primary.", brokenLinks(), List.of(network()));
        }
        Optional<FailoverRequest> moving = switchover(seen.view()).filter(request -> seen.current() && seen.leader().isPresent());
        if (moving.isPresent() && (seen.works() || since.filter(seen.now().minus(SWITCHOVER)::isAfter).isEmpty())) {
            return document(1, "Cluster " + seen.cluster() + " switches over" + moving.get().candidate().map(name -> " to " + name).orElse("") + ".",
                    List.of("Writes stop for a moment."), List.of());
        }
        Explanation explanation = Explanation.of(seen);
        List<String> all = explanation.lines();
        int end = all.contains(TO_DO) ? all.indexOf(TO_DO) : all.size();
        List<Remedy> remedies = new ArrayList<>(all.stream().skip(end + 1L).filter(line -> !isAboutWork(line)).map(line -> Remedy.parse(line.strip())).toList());
        List<String> warnings = new ArrayList<>(brokenLinks());
        if (!warnings.isEmpty()) {
            remedies.add(0, network());
        }
        if (seen.works()) {
            warnings.addAll(replicas(lagging));
            absent.stream().filter(name -> remedies.stream().noneMatch(remedy -> remedy.text().contains(name))).toList().forEach(name -> remedies.add(
                    new Remedy("bring " + name + " back, whose vote is missing", Optional.of("matriarch raft status"), Optional.empty())));
        }
        List<String> lines = new ArrayList<>(warnings);
        all.subList(1, end).stream().filter(this::isShownNowhereElse).forEach(line -> lines.add(line.strip().replaceAll(" +", " ")
                .replace(" This is what one of them had last:", "")));
        return document(Math.max(explanation.exitCode(), seen.current() && warnings.isEmpty() && remedies.isEmpty() ? 0 : 1), sentence(all.get(0)), lines, remedies);
    }

    private Map<String, Object> document(int level, String sentence, List<String> lines, List<Remedy> remedies) {
        return StateDocument.map("level", LEVELS.get(level), "sentence", sentence, "since", since.map(Instant::toString).orElse(null), "lines", lines,
                "to_do", remedies.stream().map(Remedy::document).toList());
    }

    /** Without a majority here, the silent members may have one, and a primary. */
    private String sentence(String explained) {
        if (seen.works() || seen.view().members().isEmpty()) {
            return explained.replaceFirst("; until then it was .*", ".");
        }
        if (seen.current()) {
            return "Cluster " + seen.cluster() + " has NO PRIMARY. Writes fail.";
        }
        List<String> silent = seen.view().members().keySet().stream().filter(name -> !snapshot.answers().containsKey(name)).map(MemberName::value).toList();
        return silent.isEmpty() ? "The agents of cluster " + seen.cluster() + " have no majority, so it has no primary. Writes fail."
                : me + " does not reach " + String.join(" and ", silent) + ". Unless the others have a majority, cluster " + seen.cluster() + " has no primary.";
    }

    private static Remedy network() {
        return new Remedy("check the network between these members", Optional.of("matriarch doctor"), Optional.empty());
    }

    /** Where views differ: a member does not reach one that is known to be up. */
    private List<String> brokenLinks() {
        Set<String> up = new HashSet<>();
        snapshot.answers().forEach((name, answer) -> up.add(name.value()));
        List<String> links = new ArrayList<>();
        snapshot.answers().forEach((observer, answer) -> answer.reaches().forEach((name, reached) -> {
            if (!reached && up.contains(name)) {
                links.add(observer + " does not reach " + name + ", which is up.");
            }
        }));
        return links;
    }

    private List<String> replicas(List<MemberName> lagging) {
        List<String> lines = new ArrayList<>();
        lagging.forEach(name -> lines.add(name + " is too far behind to take over."));
        snapshot.answers().forEach((name, answer) -> answer.work().ifPresent(work -> lines.add(name + switch (String.valueOf(work.get("what"))) {
            case "clone" -> " is being cloned.";
            case "rewind" -> " is being rewound.";
            default -> answer.isReplayPaused() ? " has a backlog of WAL, and its replay is paused." : " has a backlog of WAL to replay.";
        })));
        return lines;
    }

    /** The PostgreSQL of a member that is cloned or rewound is not meant to run. */
    private boolean isAboutWork(String remedy) {
        return snapshot.answers().entrySet().stream().anyMatch(answer -> answer.getValue().work().isPresent()
                && remedy.strip().startsWith("look at the log of " + answer.getKey() + ","));
    }

    /** Of a cluster that works, other parts of the state tell why its leader leads, what the members do and who would lead next. */
    private boolean isShownNowhereElse(String line) {
        return !seen.works() || (line.startsWith("  ") && Stream.concat(Stream.of("Why", "Cost", "More"), seen.view().members().keySet().stream())
                .noneMatch(label -> line.startsWith("  " + label + "  ")));
    }
}
