package io.matriarch.rest;

import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Drained;
import io.matriarch.ha.Rule;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A time without a primary, as the journals of the members tell it: a change of the leader, or one that came back. Pure.
 *
 * @param from   who led before; empty when that is not known
 * @param began  the last renewal of the lock, or when PostgreSQL stopped; by the clocks of the members
 * @param ended  when writes were accepted again
 * @param events of that time
 */
public record Outage(Optional<MemberName> from, MemberName to, Instant began, Instant ended, List<JournalEvent> events) {

    private static final Set<String> LEADS = Set.of("LEADING", "LEADING_STANDBY");
    private static final Set<String> ENDS = Set.of("START_PRIMARY", "SWITCHOVER_STOPS", "LOCK_LOST", "FENCE_NO_LOCK", "FENCE_NOT_RENEWED",
            "FENCE_STORE_UNREACHABLE", "FENCE_DURING_TASK", "FROZEN_PRIMARY", "RESTART", "SCHEDULED_RESTART", "SHUTDOWN_STOPS");
    private static final Set<String> ORDERS = Set.of("switchover", "failover", "restart");
    private static final Duration AFTERWARDS = Duration.ofSeconds(3);
    /** An order is noted with the time when it came. */
    private static final Duration BEFORE = Duration.ofSeconds(5);

    /** All that are known, oldest first. */
    public static List<Outage> in(List<JournalEvent> events) {
        List<Outage> outages = new ArrayList<>();
        Optional<JournalEvent> last = Optional.empty();
        for (JournalEvent event : events) {
            if (LEADS.contains(event.name())) {
                ended(events, last, event).ifPresent(outages::add);
                last = Optional.of(event);
            }
        }
        return outages;
    }

    private static Optional<Outage> ended(List<JournalEvent> events, Optional<JournalEvent> last, JournalEvent leads) {
        Instant after = last.map(JournalEvent::at).orElse(Instant.MIN);
        List<JournalEvent> between = events.stream().filter(event -> event.at().isAfter(after) && event.at().isBefore(leads.at())).toList();
        Optional<MemberName> from = last.map(JournalEvent::member).or(() -> between.stream().flatMap(event -> fact(event, "former_leader").stream())
                .reduce((first, second) -> second).map(MemberName::new));
        boolean same = from.equals(Optional.of(leads.member()));
        Optional<Instant> began = began(between, from);
        boolean ranOn = began.isEmpty() && same;
        if (from.isEmpty() || ranOn) {
            return Optional.empty(); // the first leader, or an agent that was restarted while PostgreSQL ran on
        }
        Instant start = began.orElse(between.isEmpty() ? leads.at() : between.get(0).at());
        List<JournalEvent> told = events.stream().filter(event -> !event.at().isAfter(leads.at().plus(AFTERWARDS))
                && !event.at().isBefore(ORDERS.contains(event.name()) ? later(after, start.minus(BEFORE)) : start)).toList();
        return Optional.of(new Outage(from, leads.member(), drained(between, from, start).orElse(start), leads.at(), told));
    }

    /** The end of the drain of a stop that was decided at some moment: until then clients were served. */
    static Optional<Instant> drained(List<JournalEvent> events, Optional<MemberName> primary, Instant decided) {
        return events.stream().filter(event -> primary.equals(Optional.of(event.member())) && !event.at().isBefore(decided)
                        && (event.name().equals(Drained.EVENT) || event.name().startsWith("HAND_OVER") || event.name().startsWith("FENCE")
                        || LEADS.contains(event.name())))
                .findFirst().filter(event -> event.name().equals(Drained.EVENT)).map(JournalEvent::at);
    }

    /** An order that came before the leadership that ended has had its effect. */
    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    /** When the one that led stopped to, or renewed its lock for the last time. */
    private static Optional<Instant> began(List<JournalEvent> between, Optional<MemberName> from) {
        Optional<Instant> stopped = between.stream().filter(event -> from.equals(Optional.of(event.member())) && ENDS.contains(event.name()))
                .map(JournalEvent::at).findFirst();
        Optional<Instant> renewed = between.stream().flatMap(event -> fact(event, "renewed").stream()).flatMap(text -> moment(text).stream())
                .max(Instant::compareTo);
        return stopped.isPresent() && renewed.isPresent() && renewed.get().isBefore(stopped.get()) ? renewed : stopped.or(() -> renewed);
    }

    /** Since when nobody has led; empty when that is not known. */
    public static Optional<Instant> lastingSince(List<JournalEvent> events) {
        int last = -1;
        for (int i = 0; i < events.size(); i++) {
            last = LEADS.contains(events.get(i).name()) ? i : last;
        }
        List<JournalEvent> since = events.subList(last + 1, events.size());
        return began(since, last < 0 ? Optional.empty() : Optional.of(events.get(last).member())).or(() -> since.stream()
                .filter(event -> event.name().equals("STORE_UNREACHABLE")).map(JournalEvent::at).findFirst());
    }

    public boolean isFailover() {
        return !from.equals(Optional.of(to));
    }

    public boolean isPlanned() {
        return events.stream().anyMatch(event -> event.name().equals("SWITCHOVER_STOPS"));
    }

    public Duration length() {
        return began.isBefore(ended) ? Duration.between(began, ended) : Duration.ZERO;
    }

    /** What ended the leadership before. */
    public String cause() {
        String before = from.map(MemberName::value).orElse("nobody");
        Optional<JournalEvent> own = events.stream().filter(event -> from.equals(Optional.of(event.member())) && ENDS.contains(event.name())).findFirst();
        if (isPlanned()) {
            Optional<JournalEvent> order = events.stream().filter(event -> ORDERS.contains(event.name())).findFirst();
            return "an operator asked for it" + order.flatMap(event -> fact(event, "from")).map(address -> " from " + address).orElse("");
        }
        return own.filter(event -> event.name().equals("START_PRIMARY")).map(event -> "PostgreSQL of " + before + " ended by itself")
                .or(() -> own.map(event -> before + ": " + event.text())).orElse(before + " stopped renewing the leader lock");
    }

    public String loss() {
        if (!isFailover() || isPlanned()) {
            return "No acknowledged commit is lost.";
        }
        Optional<JournalEvent> won = events.stream().filter(event -> event.member().equals(to) && event.facts().containsKey("position")).findFirst();
        if (won.filter(event -> Boolean.TRUE.equals(event.facts().get("synchronous"))).isPresent()) {
            return "No acknowledged commit is lost: replication is synchronous.";
        }
        long lost = won.flatMap(event -> fact(event, "last_position").flatMap(end -> fact(event, "position").map(has ->
                Lsn.parse(end).value() - Lsn.parse(has).value()))).orElse(0L);
        return lost > 0 ? "At least " + lost + " bytes of the log are lost, and with them the last commits: replication is asynchronous."
                : "The commits of the last moment before may be lost: replication is asynchronous.";
    }

    /** Why another member did not take over. */
    String whyNot(MemberName other) {
        if (events.stream().anyMatch(event -> event.name().startsWith(Rule.HAND_OVER.name()))) {
            return "the lock was handed to " + to + ", without a race";
        }
        Optional<JournalEvent> own = events.stream().filter(event -> event.member().equals(other) && event.name().startsWith("RACE_NOT")).findFirst();
        if (own.isPresent()) {
            return own.get().facts().get("notes") instanceof List<?> notes && !notes.isEmpty() ? String.valueOf(notes.get(0)) : own.get().text();
        }
        if (events.stream().anyMatch(event -> event.member().equals(other) && event.name().equals("ACQUIRE"))) {
            return "it was as far, but " + to + " took the lock first";
        }
        Optional<String> seen = events.stream().filter(event -> event.member().equals(to)).map(event -> event.facts().get("others"))
                .filter(Map.class::isInstance).map(others -> ((Map<?, ?>) others).get(other.value())).filter(String.class::isInstance).map(String.class::cast)
                .reduce((first, second) -> second);
        return seen.map(position -> position.equals("silent") ? "it did not answer" : position.equals("stopped") ? "its PostgreSQL did not run"
                : "it was at " + position + ", and " + to + " took the lock first").orElse("not known");
    }

    private static Optional<String> fact(JournalEvent event, String name) {
        return event.facts().get(name) instanceof String text ? Optional.of(text) : Optional.empty();
    }

    private static Optional<Instant> moment(String text) {
        try {
            return Optional.of(Instant.parse(text));
        } catch (DateTimeException e) {
            return Optional.empty(); // of a journal that another program wrote
        }
    }
}
