package io.matriarch.rest;

import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.doctor.Check;
import io.matriarch.doctor.Finding;
import io.matriarch.doctor.Severity;
import io.matriarch.ha.PeerReport;
import io.matriarch.ha.Succession;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The state of a cluster in sentences: the verdict first, then its cause and cost, what each member does, who would lead next, and what to
 * type. Pure.
 *
 * @param exitCode 0 when all is well, 1 when something is to be done, 2 without a primary
 */
public record Explanation(List<String> lines, int exitCode) {

    private static final double MILLIS = 1000.0;
    private static final Duration RECENT = Duration.ofDays(1);
    /** The causes are what the doctor finds that stops a member now, each with what it costs; all else is said by the doctor alone. */
    private static final Map<Check, String> CAUSES = Map.ofEntries(
            Map.entry(Check.DISK_DATA, "A full disk stops PostgreSQL, and destroys no data."),
            Map.entry(Check.DATA_UNUSABLE, "This copy of the data may be lost; those of the others are not."),
            Map.entry(Check.RAFT_SPACE, "That costs a vote, and no data."),
            Map.entry(Check.HBA_MESH, "No data is lost by that, but a replica that may not log in falls behind."),
            Map.entry(Check.NET_PARTIAL, "No data is lost by that, but neither can replicate from the other."),
            Map.entry(Check.WAL_GONE, "No data is lost by that, but this replica is of no use."),
            Map.entry(Check.STANDBY_PARAMS, "No data is lost by that, but this replica falls behind."),
            Map.entry(Check.POSTGRES_TWICE, "A server that no agent manages may take writes, which a failover loses."),
            Map.entry(Check.POSTMASTER_SILENT, "No data is lost by that, but new clients get no answer."),
            Map.entry(Check.QUORUM_MARGIN, "No data is lost by that, but with the next peer the cluster loses its primary."),
            Map.entry(Check.SYNC_MISSING, "No acknowledged commit is lost by that."));
    private static final String WAIT = "wait a few seconds, and ask again: matriarch explain";
    private static final String WRONG_PASSWORD = "password authentication failed";

    public static Explanation of(Evidence seen) {
        return new Writer(seen).explanation();
    }

    /** What is to be done about one member. */
    static List<String> deeds(Evidence seen, MemberName member) {
        Writer writer = new Writer(seen);
        writer.explanation();
        return writer.deeds.entrySet().stream().filter(deed -> deed.getValue().equals(Optional.of(member))).map(deed -> "  " + deed.getKey()).toList();
    }

    private static final class Writer {

        private final Evidence seen;
        private final String cluster;
        private final Map<MemberName, PeerReport> reports;
        private final List<String> lines = new ArrayList<>();
        /** What to do, and about whom. */
        private final Map<String, Optional<MemberName>> deeds = new LinkedHashMap<>();

        Writer(Evidence seen) {
            this.seen = seen;
            this.cluster = seen.cluster();
            this.reports = seen.reports();
        }

        Explanation explanation() {
            if (seen.view().members().isEmpty()) {
                return new Explanation(List.of("The store knows no member of cluster " + cluster + ". Is the name right, and does any agent run?"), 2);
            }
            Succession.Outlook outlook = seen.outlook();
            boolean works = seen.works();
            if (works) {
                working(seen.leader().orElseThrow(), outlook);
            } else {
                broken(outlook);
            }
            findings();
            if (seen.view().isPaused()) {
                deeds.put("matriarch resume: management is paused" + pausedSince() + ", and nobody takes over meanwhile", Optional.empty());
            }
            if (!deeds.isEmpty()) {
                lines.add("To do:");
                deeds.keySet().forEach(deed -> lines.add("  " + deed));
            }
            return new Explanation(lines, works ? Math.min(1, deeds.size()) : 2);
        }

        private void toDo(MemberName about, String deed) {
            deeds.put(deed, Optional.of(about));
        }

        private void working(MemberName leader, Succession.Outlook outlook) {
            boolean standby = reports.get(leader).role() != PostgresRole.PRIMARY;
            Optional<Outage> last = Outage.in(seen.events()).stream().reduce((first, second) -> second)
                    .filter(outage -> outage.to().equals(leader) && outage.ended().isAfter(seen.now().minus(RECENT)));
            String since = last.filter(Outage::isFailover).map(change -> " since " + seen.time(change.ended()) + "; until then it was "
                    + change.from().map(MemberName::value).orElse("another")).orElse("");
            lines.add("Cluster " + cluster + " works. " + leader + (standby ? " leads this standby cluster" : " is the primary") + since + ".");
            last.ifPresent(outage -> {
                lines.add("  Why   " + outage.cause() + " at " + seen.time(outage.began()) + ".");
                lines.add("  Cost  no write was acknowledged for about " + Evidence.seconds(outage.length()) + ". " + outage.loss());
                lines.add("  More  " + (outage.isFailover() ? "matriarch explain failover" : "matriarch explain " + leader));
            });
            seen.view().members().values().stream().filter(member -> !member.name().equals(leader))
                    .forEach(member -> lines.add("  " + member.name() + "  " + replica(member, reports.get(leader))));
            if (outlook.successors().isEmpty()) {
                lines.add("If " + leader + " is lost now, nobody can take over:");
                obstacles(outlook);
                outlook.obstacles().forEach(this::remedy);
                if (deeds.isEmpty() && !seen.view().isPaused()) {
                    deeds.put(seen.view().members().size() == 1 ? "add a second member" : "remove what keeps the others from leading", Optional.empty());
                }
            } else {
                Succession.Cost cost = outlook.cost().orElseThrow();
                lines.add("If " + leader + " is lost now, " + outlook.successors().stream().map(MemberName::value).collect(Collectors.joining(" or "))
                        + " leads after about " + Math.max(1, Math.round(cost.outage().toMillis() / MILLIS)) + " s. " + (cost.lossless()
                        ? "No acknowledged commit is lost." : "The commits of the last moments may be lost: replication is asynchronous."));
            }
        }

        private String replica(Member member, PeerReport primary) {
            PeerReport report = reports.get(member.name());
            if (report == null) {
                toDo(member.name(), "bring " + member.name() + " back, which does not answer" + member.record().apiUrl().map(url -> " at " + url).orElse("")
                        + ": systemctl start matriarch");
                return "does not answer";
            }
            String problem = member.record().extra().get("problem") instanceof String text ? ": " + text : "";
            if (!report.running()) {
                if (!hasCause(member.name())) {
                    toDo(member.name(), "look at the log of " + member.name() + ", whose PostgreSQL does not run" + problem);
                }
                return member.record().state() + problem;
            }
            long behind = Math.max(0, primary.position().value() - report.position().value());
            String state = member.record().replicationState().orElse(member.record().state());
            boolean streams = state.equals("streaming");
            if (!streams && behind > 0 && !hasCause(member.name())) {
                Optional<String> why = lastOf(member.name(), "REPLACE_LEFT_BEHIND", "CUT_OFF", "FOLLOW_AGAIN", "FOLLOW").map(event -> " (" + event.text() + ")");
                toDo(member.name(), "if " + member.name() + " does not catch up" + why.orElse("") + ", copy it anew from the primary, which loses nothing: matriarch reinit "
                        + cluster + " " + member.name());
            }
            boolean synchronous = seen.view().sync().filter(key -> key.standbys().contains(member.name())).isPresent();
            return (streams || behind == 0 ? state : "does not follow, " + state) + ", " + behind + " bytes behind" + (synchronous ? ", synchronous" : "");
        }

        private void broken(Succession.Outlook outlook) {
            Optional<String> since = Outage.lastingSince(seen.events()).filter(seen.now()::isAfter).map(at -> " for "
                    + Evidence.seconds(Duration.between(at, seen.now())));
            lines.add("Cluster " + cluster + " has NO PRIMARY" + since.orElse("") + ". Writes fail.");
            List<MemberName> silent = seen.view().members().keySet().stream().filter(name -> !reports.containsKey(name)).toList();
            if (!seen.current()) {
                withoutMajority(silent);
                return;
            }
            if (seen.leader().map(reports::get).filter(PeerReport::running).isPresent()) {
                lines.add("  " + seen.leader().orElseThrow() + "  holds the leader lock, and is not promoted yet: " + reports.get(seen.leader().orElseThrow()).unreplayed()
                        + " bytes of its log are still to be replayed");
                deeds.put(WAIT, Optional.empty());
                return;
            }
            seen.leader().ifPresent(name -> lines.add("  " + name + "  holds the leader lock, and " + (reports.containsKey(name)
                    ? "its PostgreSQL is not ready: " + seen.view().member(name).map(member -> member.record().state()).orElse("unknown")
                    + lastOf(name, "START_PRIMARY").map(event -> ". It ended by itself at " + seen.time(event.at())).orElse("")
                    + ". No acknowledged commit is lost once it runs again"
                    : "does not answer")));
            outlook.successors().forEach(name -> lines.add("  " + name + "  can lead, and does so as soon as the lock is free"));
            obstacles(outlook);
            if (!outlook.successors().isEmpty()) {
                deeds.put(WAIT, Optional.empty());
                return;
            }
            silent.forEach(name -> toDo(name, "start " + name + ", which loses nothing: systemctl start matriarch" + host(name)));
            outlook.obstacles().entrySet().stream().filter(entry -> isTagged(entry.getValue())).forEach(entry -> remedy(entry.getKey(), entry.getValue()));
            long end = Math.max(seen.view().status().optime().value(), reports.values().stream().mapToLong(report -> report.position().value()).max().orElse(0));
            reports.entrySet().stream().filter(entry -> entry.getValue().running() && !isTagged(outlook.obstacles().get(entry.getKey())))
                    .filter(entry -> !seen.leader().equals(Optional.of(entry.getKey()))).max(Comparator.comparing(entry -> entry.getValue().position()))
                    .ifPresent(entry -> toDo(entry.getKey(), "or promote " + entry.getKey() + ", which loses the last " + (end - entry.getValue().position().value())
                            + " bytes of the log: matriarch failover " + cluster + " --candidate " + entry.getKey() + " --plan"));
        }

        private void withoutMajority(List<MemberName> silent) {
            lines.add("  The agents have no majority, without which nobody may lead. No acknowledged commit is lost by that. This is what one of them had last:");
            seen.view().members().keySet().forEach(name -> lines.add("  " + name + "  " + (reports.containsKey(name)
                    ? "answers, and its PostgreSQL " + (reports.get(name).running() ? "can be read" : "does not run") : "does not answer")));
            silent.forEach(name -> toDo(name, "start " + name + ", which loses nothing: systemctl start matriarch" + host(name)));
            deeds.put(silent.isEmpty() ? "let the members reach each other again, on the ports of raft.self_addr: matriarch raft status"
                    : "only if those machines are gone for good, on the node with the most data: matriarch raft force-new-cluster", Optional.empty());
        }

        private String host(MemberName name) {
            return seen.view().member(name).flatMap(member -> member.record().apiUrl()).map(url -> " (on " + URI.create(url).getHost() + ")").orElse("");
        }

        private void obstacles(Succession.Outlook outlook) {
            outlook.obstacles().forEach((name, why) -> lines.add("  " + name + "  cannot lead: " + why));
        }

        private void remedy(MemberName name, String why) {
            if (isTagged(why)) {
                toDo(name, "let " + name + " lead: take nofailover out of the tags in its configuration file, then: matriarch reload " + cluster + " " + name);
            } else if (why.contains("maximum_lag_on_failover")) {
                toDo(name, "or let " + name + " lead in spite of its lag, with a greater maximum_lag_on_failover: matriarch edit-config " + cluster);
            }
        }

        private static boolean isTagged(String obstacle) {
            return "tag nofailover".equals(obstacle);
        }

        private void findings() {
            if (!causes().isEmpty()) {
                lines.add("What is wrong:");
            }
            causes().stream().collect(Collectors.groupingBy(Finding::check, LinkedHashMap::new, Collectors.toList())).forEach((check, found) -> {
                found.forEach(this::cause);
                lines.add("  " + CAUSES.get(check));
            });
        }

        private void cause(Finding finding) {
            String where = finding.member().map(name -> name + ": ").orElse("");
            lines.add("  " + where + finding.meaning());
            if (finding.check() != Check.SYNC_MISSING || deeds.isEmpty()) { // what is to be done about the replicas has been said
                deeds.put(where + (finding.meaning().contains(WRONG_PASSWORD)
                        ? "give it the passwords of the others, under postgresql.authentication in its configuration file, then: matriarch reload " + cluster
                        : finding.remedy()), finding.member());
            }
        }

        private boolean hasCause(MemberName member) {
            return causes().stream().anyMatch(finding -> finding.member().equals(Optional.of(member)));
        }

        private List<Finding> causes() {
            // a silent peer is news only when no member key tells of it: it is a witness, or has been away for longer than ttl
            boolean told = !reports.keySet().containsAll(seen.view().members().keySet())
                    || seen.findings().stream().anyMatch(finding -> finding.check() == Check.NET_PARTIAL);
            return seen.findings().stream().filter(finding -> finding.severity() == Severity.CRITICAL && CAUSES.containsKey(finding.check()))
                    .filter(finding -> finding.check() != Check.QUORUM_MARGIN || !told).toList();
        }

        private String pausedSince() {
            Optional<JournalEvent> begun = seen.events().stream().filter(event -> event.name().equals("pause")).reduce((first, second) -> second);
            return begun.map(event -> " since " + seen.time(event.at()) + " by " + event.facts().getOrDefault("by", "somebody") + " from "
                    + event.facts().getOrDefault("from", "an unknown address")).orElse("");
        }

        private Optional<JournalEvent> lastOf(MemberName name, String... rules) {
            return seen.events().stream().filter(event -> event.member().equals(name) && List.of(rules).contains(event.name()))
                    .reduce((first, second) -> second);
        }
    }
}
