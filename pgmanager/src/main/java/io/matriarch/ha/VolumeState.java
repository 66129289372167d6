package io.matriarch.ha;

import io.matriarch.config.Internal;
import java.util.Locale;
import java.util.stream.Stream;

/** The state of the file systems that hold the data directory and {@code pg_wal}, as a test write has found it. */
@Internal
public enum VolumeState {
    /** There is no recent result. Patroni and earlier releases never report one. */
    UNKNOWN,
    WRITABLE,
    FULL,
    /** A write has not returned for {@link Vitals#HANGS_AFTER}. */
    HANGING;

    /** Returns the value in the status document. */
    public String wire() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Reads the value in the status document; a missing or unrecognized value is {@link #UNKNOWN}. */
    public static VolumeState ofWire(String text) {
        return Stream.of(values()).filter(state -> state.wire().equals(text)).findFirst().orElse(UNKNOWN);
    }
}
