package io.matriarch.ha;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * When an operator wants something done. Only the wall clock tells; whoever is later than half as much again as
 * {@code loop_wait} has missed it.
 *
 * @param text as the operator's tool wrote it
 */
record Appointment(Instant at, String text) {

    /** Where the present stands. */
    enum Standing { AHEAD, DUE, MISSED }

    /** Empty for a text that names no moment, such as one without an offset. */
    static Optional<Appointment> parse(String text) {
        try {
            return Optional.of(new Appointment(OffsetDateTime.parse(text.trim().replaceFirst("^(\\S+) (\\S+)$", "$1T$2")).toInstant(), text));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    Standing standing(Facts f) {
        Duration ahead = ahead(f);
        long tolerated = f.settings().loopWait().toSeconds() * 3 / 2;
        return ahead.toMillis() > 0 ? Standing.AHEAD : -ahead.toSeconds() > tolerated ? Standing.MISSED : Standing.DUE;
    }

    /** The time until it is due; negative when it is past. */
    Duration ahead(Facts f) {
        return Duration.between(f.seen().wall(), at);
    }

    /** Decides the same, sooner when it is due sooner, and says that it is awaited. */
    Decision awaiting(Facts f, Decision decision, String action) {
        Duration ahead = ahead(f);
        Decision sooner = decision.withNextAtMost(ahead);
        return ahead.compareTo(f.settings().loopWait()) <= 0 ? sooner : sooner.withNote(
                Decision.Note.info("Awaiting " + action + " at " + text + " (in " + ahead.toSeconds() + " seconds)"));
    }
}
