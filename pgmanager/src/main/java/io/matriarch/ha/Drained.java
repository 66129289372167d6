package io.matriarch.ha;

import io.matriarch.config.EventNames;
import java.util.Map;

/**
 * The end of a drain. Clients were served until then, so the time without writes counts from here.
 *
 * @param text    how it went, for the journal
 * @param aborted the number of transactions that were still open, and that the shutdown aborts
 */
public record Drained(Tick at, String text, int aborted) {

    /** Its name in the journal. */
    public static final String EVENT = EventNames.DRAINED;
    /** The fact that the event has only if transactions were still open. */
    public static final String ABORTED = "aborted_transactions";

    /** A drain that left no transaction open. */
    public Drained(Tick at, String text) {
        this(at, text, 0);
    }

    /** Returns the facts of the event. */
    public Map<String, Object> facts() {
        return aborted == 0 ? Map.of() : Map.of(ABORTED, aborted);
    }
}
