package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.matriarch.tools.cli.CtlError;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduledTimeTest {

    private static final Clock BERLIN = Clock.fixed(Instant.parse("2026-11-20T06:00:00Z"), ZoneId.of("Europe/Berlin"));

    @ParameterizedTest
    @CsvSource({"Sat Nov 21 05:00:00 CET 2026, 2026-11-21T05:00+01:00", "2027-07-01 5:00 CEST, 2027-07-01T05:00+02:00", "5 PM, 2026-11-20T17:00+01:00"})
    void theZoneOfTheOperatorMayBeNamed(String text, String moment) {
        assertEquals(moment, ScheduledTime.parse(text, BERLIN).orElseThrow().toString());
    }

    @Test
    void anotherZoneIsNotGuessed() {
        assertThrows(CtlError.class, () -> ScheduledTime.parse("2026-11-21 05:00 EST", BERLIN));
        assertEquals(Optional.empty(), ScheduledTime.parse("now", BERLIN));
    }
}
