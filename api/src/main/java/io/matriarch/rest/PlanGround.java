package io.matriarch.rest;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Forecast;
import io.matriarch.ha.PeerReport;
import io.matriarch.ha.Tick;
import io.matriarch.loop.PeerReports;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What plans rest on: the keys of a cluster, and what its members say of themselves at one moment. Pure.
 *
 * @param reports   of the members that answer
 * @param documents the same as they came, as JSON values
 */
public record PlanGround(String cluster, ClusterView view, Map<MemberName, PeerReport> reports, Map<MemberName, Map<?, ?>> documents, Instant now) {

    /** All answers are of one moment. */
    static final Tick MOMENT = new Tick(0);

    /**
     * Reads the answers; what is no status document counts as none.
     *
     * @param answers what the members that answer say to {@code GET /patroni}
     */
    public static PlanGround of(String cluster, ClusterView view, Map<MemberName, String> answers, Instant now) {
        Map<MemberName, PeerReport> reports = new TreeMap<>();
        Map<MemberName, Map<?, ?>> documents = new TreeMap<>();
        answers.forEach((name, answer) -> PeerReports.parse(answer, MOMENT).ifPresent(report -> {
            reports.put(name, report);
            documents.put(name, document(answer));
        }));
        return new PlanGround(cluster, view, reports, documents, now);
    }

    static Map<?, ?> document(String answer) {
        try {
            return JsonText.read(answer) instanceof Map<?, ?> map ? map : Map.of();
        } catch (IOException e) {
            return Map.of(); // nested deeper than any member of ours writes it: its report has to do
        }
    }

    Optional<MemberName> leader() {
        return view.leader().map(LeaderLock::holder);
    }

    /** Returns the condition for a predicted failover. Plans do not know the Raft voters, and an unreachable member may be one. */
    String majorityCaveat() {
        boolean complete = reports.keySet().containsAll(view.members().keySet()) && view.status().retainSlots().size() <= view.members().size();
        return complete ? "" : ", provided that the store keeps a majority";
    }

    Forecast forecast() {
        return new Forecast(view, reports, MOMENT, now);
    }

    /** The furthest position that anybody has told of. */
    Lsn end() {
        return reports.values().stream().map(PeerReport::position).reduce(view.status().optime(), Lsn::max);
    }

    /** How much of the log a member lacks. */
    long behind(MemberName name) {
        return Optional.ofNullable(reports.get(name)).map(report -> Math.max(0, end().value() - report.position().value())).orElse(end().value());
    }
}
