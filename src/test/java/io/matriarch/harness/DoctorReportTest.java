package io.matriarch.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DoctorReportTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "Error: no such file", "Cluster demo: UNKNOWN. No member could be examined.\n"})
    void aFailedCommandIsNoReport(String output) {
        assertThrows(AssertionError.class, () -> DoctorReport.of(output));
    }

    @Test
    void aReportCoversOnlyTheExaminedMembers() {
        String output = """
                Cluster demo: 1 warning from 90 checks on 1 member.

                Not examined:
                  b: no answer in time.
                """;
        assertEquals(output, DoctorReport.covering("a", output));
        assertThrows(AssertionError.class, () -> DoctorReport.covering("b", output));
    }
}
