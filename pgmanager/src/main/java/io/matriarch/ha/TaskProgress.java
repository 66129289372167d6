package io.matriarch.ha;

/**
 * The progress of long work on the data directory.
 *
 * @param done  in bytes
 * @param total in bytes; 0 while it is not known
 */
public record TaskProgress(Kind kind, long done, long total) {

    /** The kind of work. */
    public enum Kind { CLONE, REWIND, REPLAY }
}
