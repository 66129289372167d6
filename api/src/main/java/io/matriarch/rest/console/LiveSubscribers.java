package io.matriarch.rest.console;

import io.matriarch.rest.Console;
import io.matriarch.rest.JsonText;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicBoolean;

/** The open pages. All get the same bytes: the document when it says something else than before, and else a sign of life. Threads: any. */
final class LiveSubscribers {

    private static final int MOST = 200;

    private final Set<Console.Subscriber> subscribers = new CopyOnWriteArraySet<>();
    private Map<String, Object> told = Map.of();
    private final AtomicBoolean joined = new AtomicBoolean();

    /** Empty while there are too many. */
    Optional<Console.Subscription> add(Console.Subscriber subscriber) {
        if (subscribers.size() >= MOST) {
            return Optional.empty();
        }
        subscribers.add(subscriber);
        joined.set(true);
        return Optional.of(() -> subscribers.remove(subscriber));
    }

    boolean isEmpty() {
        return subscribers.isEmpty();
    }

    /** Tells everyone; the whole state also when a page has joined. */
    synchronized void tell(Map<String, Object> state, Instant now) {
        Map<String, Object> news = lasting(state);
        boolean changed = joined.getAndSet(false) || !news.equals(told);
        told = news;
        byte[] event = changed ? event("state", now, JsonText.write(state)) : event("alive", now, now.toString());
        subscribers.forEach(subscriber -> subscriber.tell(event, changed));
    }

    /** Without what changes by itself: the last period in the strip ends now, and the first began a day ago. */
    private static Map<String, Object> lasting(Map<String, Object> state) {
        Map<String, Object> lasting = new HashMap<>(state);
        lasting.remove("time");
        lasting.remove("as_of");
        lasting.remove("strip");
        return lasting;
    }

    /** An event whose id is the time of sending, by which the page sets its clock. The data has no line feeds. */
    private static byte[] event(String name, Instant now, String data) {
        return ("event: " + name + "\nid: " + now + "\ndata: " + data + "\n\n").getBytes(StandardCharsets.UTF_8);
    }
}
