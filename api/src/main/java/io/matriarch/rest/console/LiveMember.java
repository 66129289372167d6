package io.matriarch.rest.console;

import io.matriarch.cluster.Lsn;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.Tick;
import io.matriarch.loop.NodeStatus;
import io.matriarch.rest.JsonText;
import io.matriarch.rest.RestPorts;
import io.matriarch.rest.StatusDocument;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** What this member tells the consoles of all agents about itself. It never waits, since they would wait for each other. Threads: any. */
final class LiveMember {

    /** The parameter with which an agent says that a page is open, and how many milliseconds old the observation of PostgreSQL may be. */
    static final String MAX_AGE = "max_age";

    private final RestPorts ports;
    private final LiveConsole.Sources sources;
    private final LiveMembers others;
    private final StatusDocument status;

    LiveMember(RestPorts ports, LiveConsole.Sources sources, LiveMembers others) {
        this.ports = ports;
        this.sources = sources;
        this.others = others;
        this.status = new StatusDocument(ports.version(), ports.scope(), ports.name(), ports.program());
    }

    /** The body of {@code GET /console/member}. */
    String document(Optional<Duration> maxAge) {
        Tick now = ports.ticker().now();
        Optional<NodeStatus> known = ports.board().read();
        Duration age = known.map(seen -> now.since(seen.taken())).orElse(Duration.ZERO);
        if (maxAge.isPresent()) {
            known.flatMap(NodeStatus::cluster).ifPresent(others::probe);
            if (age.compareTo(maxAge.get()) > 0) {
                ports.control().wake(); // for the next answer
            }
        }
        Map<String, Object> document = status.of(known, ports.control().scheduledRestart(), now);
        document.put(MemberAnswer.PART, StateDocument.map(MemberAnswer.AGE, age.toMillis(), MemberAnswer.REACHES, others.reached(),
                MemberAnswer.FINDINGS, sources.findings().get().stream().map(Snapshots::document).toList(),
                MemberAnswer.GROUP, sources.group().get().stream().map(GroupPeer::document).toList()));
        return JsonText.write(document);
    }

    /** The position of this member at its last tick; empty while its PostgreSQL does not answer. */
    Optional<Curves.Position> position() {
        return ports.board().read().filter(known -> known.postgres().connectable()).map(known -> {
            PostgresStatus postgres = known.postgres();
            boolean leads = postgres.isRunningPrimary() || known.isLeaderAt(known.taken());
            return new Curves.Position(known.taken(), postgres.position().value(),
                    leads ? Optional.empty() : Optional.of(walEnd(known).value() - postgres.replayed().value()));
        });
    }

    /** How far the leader's WAL had got at least when a status was taken. */
    static Lsn walEnd(NodeStatus known) {
        return known.postgres().position().max(known.postgres().receiver().map(PostgresStatus.Receiver::latestEnd).orElse(Lsn.ZERO))
                .max(known.cluster().map(view -> view.status().optime()).orElse(Lsn.ZERO));
    }
}
