package io.matriarch.removal;

import io.matriarch.config.Internal;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Takes what this process does to data to the member's journal. Like the log, it belongs to the process: some acts
 * precede the journal, such as the replacement of the Raft log. Any thread.
 */
@Internal
public final class DataEvents {
    private static final int MOST_WAITING = 100;
    private static final Deque<Event> WAITING = new ArrayDeque<>();
    private static Consumer<Event> listener = DataEvents::keep;

    /** An act, with a name in capitals and facts that are JSON values. */
    public record Event(Instant at, String name, String text, Map<String, Object> facts) {
    }

    private DataEvents() {
    }

    /** Does not log, and never waits for a disk. */
    public static synchronized void record(String name, String text, Map<String, ?> facts) {
        listener.accept(new Event(Instant.now(), name, text, new TreeMap<>(facts)));
    }

    /** Passes the events that have waited, and all later ones, to the only listener, which must not block. */
    public static synchronized void sendTo(Consumer<Event> journal) {
        listener = journal;
        WAITING.forEach(journal);
        WAITING.clear();
    }

    private static void keep(Event event) {
        if (WAITING.size() == MOST_WAITING) {
            WAITING.removeFirst();
        }
        WAITING.addLast(event);
    }
}
