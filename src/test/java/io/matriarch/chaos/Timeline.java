package io.matriarch.chaos;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The faults and moments of one cluster in their order, with time stamps like those of the agents. Any thread. */
final class Timeline {

    private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss,SSS");

    private final List<String> lines = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();

    /** A moment of a member, at a time of {@link System#nanoTime}. */
    record Event(Moment moment, String member, long at) {
    }

    synchronized void note(String text) {
        lines.add(STAMP.format(LocalDateTime.now(ZoneId.systemDefault())) + " " + text);
    }

    synchronized void reached(Moment moment, String member) {
        events.add(new Event(moment, member, System.nanoTime()));
        note("  " + moment + " " + member);
    }

    /** Returns the first wanted event after a time of {@link System#nanoTime}. */
    synchronized Optional<Event> first(long since, Predicate<Event> wanted) {
        Event first = null;
        for (int i = events.size() - 1; i >= 0 && events.get(i).at() - since > 0; i--) {
            if (wanted.test(events.get(i))) {
                first = events.get(i);
            }
        }
        return Optional.ofNullable(first);
    }

    synchronized List<Event> events() {
        return List.copyOf(events);
    }

    synchronized List<String> lines() {
        return List.copyOf(lines);
    }
}
