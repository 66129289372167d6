package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.RestoreOperation.Target;
import io.matriarch.cluster.RestoreOperation.TargetKind;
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
            2026-12-26 10:26 CET      | looks like a time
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
