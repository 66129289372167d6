package io.matriarch.tools;

import io.matriarch.cluster.TypedTime;
import io.matriarch.tools.cli.CtlError;
import java.time.Clock;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;

/** Reads the times operators type. */
final class ScheduledTime {

    private ScheduledTime() {
    }

    /**
     * @param clock whose zone is that of a time without an offset
     * @return empty for {@code now} and nothing
     * @throws CtlError when it is not a time
     */
    static Optional<OffsetDateTime> parse(String text, Clock clock) {
        if (text.isEmpty() || text.equalsIgnoreCase("now")) {
            return Optional.empty();
        }
        TypedTime typed = TypedTime.parse(text, LocalDate.now(clock), names(clock)).orElseThrow(() -> new CtlError("Unable to parse scheduled timestamp ("
                + text + "). It should be in an unambiguous format (e.g. ISO 8601)"));
        return Optional.of(typed.offset().map(typed.local()::atOffset)
                .orElseGet(() -> typed.local().atZone(clock.getZone()).toOffsetDateTime()));
    }

    /** What the zone is called in winter and in summer. */
    private static Set<String> names(Clock clock) {
        TimeZone zone = TimeZone.getTimeZone(clock.getZone());
        return new HashSet<>(List.of(zone.getDisplayName(false, TimeZone.SHORT, Locale.ENGLISH),
                zone.getDisplayName(true, TimeZone.SHORT, Locale.ENGLISH)));
    }
}
