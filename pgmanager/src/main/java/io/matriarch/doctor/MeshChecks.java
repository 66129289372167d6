package io.matriarch.doctor;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresState;
import io.matriarch.doctor.MeshFacts.Link;
import io.matriarch.ha.PeerReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Whether the members reach each other. Who answers nobody is no matter of the network. */
final class MeshChecks {

    /** PostgreSQL's SQLSTATE {@code invalid_password}. */
    static final String INVALID_PASSWORD = "28P01";
    private static final Duration EXACT = Duration.ofSeconds(1);

    private MeshChecks() {
    }

    static void look(ClusterFacts cluster, Findings found) {
        cluster.each(MemberFacts::mesh, (name, mesh) -> mesh.links().stream()
                .filter(link -> cluster.members().containsKey(new MemberName(link.member())) || cluster.answersOthers(new MemberName(link.member())))
                .forEach(link -> {
                    boolean runs = runs(cluster, new MemberName(link.member()));
                    if (!RestPortChecks.isBlocked(cluster, new MemberName(link.member()))) {
                        ports(name, link, runs, found);
                    }
                    link.ahead().map(Duration::ofMillis).filter(ahead -> ahead.compareTo(EXACT) > 0).ifPresent(ahead ->
                            found.add(Check.CLOCK_OFFSET, Severity.WARNING, new MemberName(link.member()), "This member's clock is " + Words.time(ahead)
                            + " ahead of the clock of "
                                    + name + ".", Remedy.run("On both machines", "timedatectl set-ntp true")));
                }));
        password(cluster, "replication", Link::replicationState, found);
        password(cluster, "rewind", Link::rewindState, found);
    }

    /** Reports one finding for all links, since a role has one password in the whole cluster. */
    private static void password(ClusterFacts cluster, String user, Function<Link, String> sqlState, Findings found) {
        List<String> rejections = new ArrayList<>();
        cluster.each(MemberFacts::mesh, (name, mesh) -> mesh.links().stream().filter(link -> sqlState.apply(link).equals(INVALID_PASSWORD))
                .forEach(link -> rejections.add(name + " to " + link.member())));
        if (!rejections.isEmpty()) {
            found.add(Check.PASSWORD_REJECTED, Severity.CRITICAL, "PostgreSQL rejects the password of the " + user + " user (" + String.join(", ", rejections)
                    + "), so " + (user.equals("rewind") ? "pg_rewind fails after a failover." : "a replica can neither reconnect nor be reinitialized."),
                    Remedy.run("Set postgresql.authentication." + user + ".password to the role's password in the configuration file of every member, then",
                            "matriarch reload " + Words.shell(cluster.cluster())));
        }
    }

    static boolean runs(ClusterFacts cluster, MemberName name) {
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
            found.add(Check.NET_PARTIAL, Severity.CRITICAL, name, "This member cannot reach " + String.join(", ", closed.keySet()).replaceFirst(", ([^,]+)$",
                    " and $1") + " of "
                    + link.member() + ", which is reachable from elsewhere: " + String.join("; ", closed.values()) + ".",
                    Remedy.run("Repair the link or open the ports in the firewall; to test them", "matriarch setup --check").on(name));
        }
    }
}
