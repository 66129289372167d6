package io.matriarch.doctor;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresState;
import io.matriarch.doctor.MeshFacts.Link;
import io.matriarch.ha.PeerReport;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Whether the members reach each other. Who answers nobody is no matter of the network. */
final class MeshChecks {

    private static final Duration EXACT = Duration.ofSeconds(1);

    private MeshChecks() {
    }

    static void look(ClusterFacts cluster, Findings found) {
        cluster.each(MemberFacts::mesh, (name, mesh) -> mesh.links().stream()
                .filter(link -> cluster.members().containsKey(new MemberName(link.member())))
                .forEach(link -> {
                    boolean runs = runs(cluster, new MemberName(link.member()));
                    ports(name, link, runs, found);
                    if (runs && link.postgres().isEmpty()) {
                        login(name, link, "replication", link.replication(), found);
                        login(name, link, "rewind", link.rewind(), found);
                    }
                    link.ahead().map(Duration::ofMillis).filter(ahead -> ahead.compareTo(EXACT) > 0).ifPresent(ahead ->
                            found.add(Check.CLOCK_OFFSET, Severity.WARNING, new MemberName(link.member()), "Its clock is " + Words.time(ahead)
                            + " ahead of that of "
                                    + name + ".", "On both machines: timedatectl set-ntp true"));
                }));
    }

    private static boolean runs(ClusterFacts cluster, MemberName name) {
        Optional<PeerReport> report = Optional.ofNullable(cluster.reports().get(name));
        return report.filter(PeerReport::running).isPresent()
                && cluster.view().member(name).filter(member -> member.record().state().equals(PostgresState.RUNNING.wire())).isPresent();
    }

    private static void ports(MemberName name, Link link, boolean runs, Findings found) {
        Map<String, String> closed = new LinkedHashMap<>();
        closed.put("the REST API", link.rest());
        closed.put("the Raft port", link.raft());
        closed.put("PostgreSQL", runs ? link.postgres() : "");
        closed.values().removeIf(String::isEmpty);
        if (!closed.isEmpty()) {
            found.add(Check.NET_PARTIAL, Severity.CRITICAL, name, "It cannot reach " + String.join(", ", closed.keySet()).replaceFirst(", ([^,]+)$", " and $1") + " of "
                    + link.member() + ", which others reach: " + String.join("; ", closed.values()).replace("; no connection to ", ", ") + ".",
                    "See what is in between, from " + name + ": matriarch setup --check; then open the port in the firewall");
        }
    }

    private static void login(MemberName name, Link link, String user, String problem, Findings found) {
        if (!problem.isEmpty()) {
            found.add(Check.HBA_MESH, Severity.CRITICAL, name, "Its " + user + " user may not log in to " + link.member()
                    + ", which it needs after a failover: "
                    + problem + ".", "Let it in under postgresql.pg_hba, for all members: matriarch edit-config");
        }
    }
}
