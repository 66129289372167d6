package io.matriarch.agent;

import io.matriarch.config.RestApiConfig;
import io.matriarch.doctor.AgentFacts.Certificate;
import io.matriarch.doctor.Finding;
import io.matriarch.ha.Rule;
import io.matriarch.ha.Tick;
import io.matriarch.loop.DecisionJournal;
import io.matriarch.loop.NodeStatus;
import io.matriarch.loop.StatusBoard;
import io.matriarch.loop.Ticker;
import io.matriarch.raft.GroupStatus;
import io.matriarch.raft.GroupStatus.PeerStatus;
import io.matriarch.rest.Measurement;
import io.matriarch.rest.Measurement.Metric;
import io.matriarch.tls.CertificateEnd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** What this agent has to tell {@code /metrics} beyond Patroni's figures. Threads: any. */
final class Figures implements Function<RestApiConfig, List<Measurement>> {

    private static final double MILLIS = 1000.0;
    private static final double NANOS = 1e9;

    private final Ticker ticker;
    private final StatusBoard board;
    private final DecisionJournal journal;
    private final Supplier<Optional<GroupStatus>> group;
    private final Map<String, Path> certificates;
    private final Supplier<List<Finding>> findings;

    /**
     * @param group        the consensus group as the own peer sees it; empty without one
     * @param certificates ports and clients but for the REST API, with the file of the certificate that each shows
     * @param findings     what the doctor found last
     */
    Figures(Ticker ticker, StatusBoard board, DecisionJournal journal, Supplier<Optional<GroupStatus>> group,
            Map<String, Path> certificates, Supplier<List<Finding>> findings) {
        this.ticker = ticker;
        this.board = board;
        this.journal = journal;
        this.group = group;
        this.certificates = Map.copyOf(certificates);
        this.findings = findings;
    }

    @Override
    public List<Measurement> apply(RestApiConfig restapi) {
        List<Measurement> all = new ArrayList<>();
        board.read().ifPresent(status -> loop(all, status, ticker.now()));
        DecisionJournal.Ticks ticks = journal.ticks();
        all.add(Measurement.of(Metric.TICKS, ticks.count()));
        all.add(Measurement.of(Metric.TICK_SECONDS, ticks.time().toNanos() / NANOS));
        Map<Rule, Long> decisions = journal.counts();
        for (Rule rule : Rule.values()) { // from zero on, or the first of its kind would not show as an increase
            all.add(new Measurement(Metric.DECISIONS, Map.of("rule", rule.name()), decisions.getOrDefault(rule, 0L)));
        }
        group.get().flatMap(g -> g.peers().stream().filter(PeerStatus::self).findFirst()).ifPresent(own -> peer(all, own));
        shown(restapi).forEach((where, file) -> end(file).ifPresent(end ->
                all.add(new Measurement(Metric.CERTIFICATE_END, Map.of("of", where), end))));
        findings.get().stream().collect(Collectors.groupingBy(finding -> Map.of("id", finding.check().id(), "severity", finding.severity().word())))
                .keySet().forEach(labels -> all.add(new Measurement(Metric.FINDING, labels, 1)));
        return all;
    }

    /** The certificates that are shown while the REST API serves with this configuration. */
    List<Certificate> ends(RestApiConfig restapi) {
        List<Certificate> ends = new ArrayList<>();
        shown(restapi).forEach((where, file) -> end(file).ifPresent(end -> ends.add(new Certificate(where, file.toString(), end.longValue()))));
        return ends;
    }

    private Map<String, Path> shown(RestApiConfig restapi) {
        Map<String, Path> shown = new TreeMap<>(certificates);
        restapi.tls().ifPresent(tls -> shown.put("restapi", tls.own().certificate()));
        return shown;
    }

    private static void loop(List<Measurement> all, NodeStatus status, Tick now) {
        Duration left = status.lock().validUntil().filter(end -> status.isLeaderAt(now)).map(end -> end.since(now)).orElse(Duration.ZERO);
        all.add(Measurement.of(Metric.LEASE_REMAINING, left.toMillis() / MILLIS));
        all.add(Measurement.of(Metric.LEADER_LEASE, status.lease().lease().toMillis() / MILLIS));
        all.add(Measurement.of(Metric.FAILOVER_DELAY, status.lock().expiry().ifSilent().toMillis() / MILLIS));
        all.add(Measurement.of(Metric.FAILOVER_DELAY_MAX, status.lock().expiry().atMost().toMillis() / MILLIS));
        all.add(Measurement.of(Metric.WORST_STALL, status.lease().worst().map(stall -> stall.without().toMillis()).orElse(0L) / MILLIS));
        all.add(Measurement.of(Metric.TICK_AGE, Math.max(0, now.since(status.taken()).toMillis()) / MILLIS));
    }

    private static void peer(List<Measurement> all, PeerStatus own) {
        all.add(Measurement.of(Metric.RAFT_TERM, own.term()));
        all.add(new Measurement(Metric.RAFT_ROLE, Map.of("role", own.role().name().toLowerCase(Locale.ROOT)), 1));
        if (own.commitIndex() >= 0) {
            all.add(Measurement.of(Metric.RAFT_COMMIT_INDEX, own.commitIndex()));
            all.add(Measurement.of(Metric.RAFT_APPLY_LAG, Math.max(0, own.commitIndex() - own.appliedIndex())));
        }
        own.contactMillis().ifPresent(age -> all.add(Measurement.of(Metric.RAFT_CONTACT_AGE, age / MILLIS)));
    }

    /** The earliest end of a certificate in a file. */
    private static Optional<Double> end(Path file) {
        return CertificateEnd.of(file).map(end -> end.toEpochMilli() / MILLIS);
    }
}
