package io.matriarch.tools.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.RestoreOperation.Target;
import io.matriarch.cluster.RestoreOperation.TargetKind;
import io.matriarch.tools.cli.CtlError;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoreTargetsTest {

    private static final Instant NOW = Instant.parse("2026-12-26T23:30:00Z");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-12-26 10:26+01             | TIME   | 2026-12-26T09:26:00Z
            2026-12-26T10:26:32Z            | TIME   | 2026-12-26T10:26:32Z
            2026-12-26 10:26:32.1234567+00  | TIME   | 2026-12-26T10:26:32.123456Z
            Sat Dec 26 10:26:32 UTC 2026    | TIME   | 2026-12-26T10:26:32Z
            25/12/2026 10:00 UTC            | TIME   | 2026-12-25T10:00:00Z
            02/02/2026 10:00 UTC            | TIME   | 2026-02-02T10:00:00Z
            00:15+01                        | TIME   | 2026-12-26T23:15:00Z
            2026-12-26 10:26:30.123 CET     | TIME   | 2026-12-26T09:26:30.123Z
            2026-12-26 10:26:30.123 -03     | TIME   | 2026-12-26T13:26:30.123Z
            2026-12-26 10:26:30 +0000 UTC   | TIME   | 2026-12-26T10:26:30Z
            2026-10-25 02:30 CEST           | TIME   | 2026-10-25T00:30:00Z
            2026-07-01 10:26 Europe/Berlin  | TIME   | 2026-07-01T08:26:00Z
            Sat Dec 26 10:26:32 EST 2026    | TIME   | 2026-12-26T15:26:32Z
            08:00 asia/tokyo                | TIME   | 2026-12-26T23:00:00Z
            west                            | NAME   | west
            15 minutes ago                  | TIME   | 2026-12-26T23:15:00Z
            1h30m ago                       | TIME   | 2026-12-26T22:00:00Z
            2 days 3 hours ago              | TIME   | 2026-12-24T20:30:00Z
            2 days an hour ago              | TIME   | 2026-12-24T22:30:00Z
            An hour ago                     | TIME   | 2026-12-26T22:30:00Z
            0/03000a60                      | LSN    | 0/3000A60
            12/00000026                     | LSN    | 12/26
            LATEST                          | LATEST | ''
            Before migration                | NAME   | Before migration
            deploy-2026-12-26T10:26         | NAME   | deploy-2026-12-26T10:26
            marketing                       | NAME   | marketing
            name:2026-12-26                 | NAME   | 2026-12-26
            name:latest                     | NAME   | latest
            """)
    void reads(String typed, TargetKind kind, String value) {
        assertEquals(new Target(kind, value), RestoreTargets.parse(typed, NOW));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-12-26 10:26          | has no time zone
            2026-12-26                | has no time zone
            10:26                     | has no time zone
            01/02/2026 10:00 UTC      | either number may be the month
            01/02/2026                | either number may be the month
            12/26                     | a date or an LSN
            2026-12-26 23:31Z         | in the future
            2026-13-26 10:26Z         | looks like a time
            2026-12-26 10:26 XYZ      | looks like a time
            2026-12-25 10-15          | would be read as Friday, 2026-12-25 10:00 at offset -15:00
            2026-12-25T10-05          | is ambiguous
            2026-12-25 10-05 UTC      | is ambiguous
            2026-12-25 10:05-17       | is ambiguous
            2026-12-25 130 UTC        | is ambiguous
            2026-12-25 10:00+01 UTC   | is ambiguous
            2026-12-25 10:00+02 CET   | is ambiguous
            Thu Dec 25 10:00 UTC 2026 | would be read as Friday
            2026-12-26 10:26 IST      | Asia/Kolkata or Asia/Jerusalem
            2026-07-01 10:26 CET      | was not in effect
            2026-10-25 02:30 Europe/Berlin | +02:00 or +01:00
            2026-03-29 02:30 Europe/Berlin | did not occur
            26.12.2026 10:26+01       | looks like a time
            15 minutes                | looks like a time
            1 month ago               | looks like a time
            ten minutes ago           | looks like a time
            yesterday                 | looks like a time
            last friday               | looks like a time
            Dec 32                    | looks like a time
            at 5pm                    | looks like a time
            now                       | looks like a time
            1798280792                | looks like a time
            name:                     | one line of 1 to 63 bytes
            """)
    void refuses(String typed, String reason) {
        String message = assertThrows(CtlError.class, () -> RestoreTargets.parse(typed, NOW)).getMessage();
        assertTrue(message.contains(reason), message);
    }
}
