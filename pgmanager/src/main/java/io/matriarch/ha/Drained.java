package io.matriarch.ha;

/**
 * The end of a drain. Clients were served until then, so the time without writes counts from here.
 *
 * @param text how it went, for the journal
 */
public record Drained(Tick at, String text) {

    /** Its name in the journal. */
    public static final String EVENT = "DRAINED";
}
