package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member's file sets a parameter that only the dynamic configuration may set. */
class IgnoredParameterTest {

    private final Patient patient = new Patient();

    private void plant(String local, String cluster) {
        patient.plant("b", "agent.ignored_parameters", List.of(Map.of("place", "parameters.max_connections",
                "name", "max_connections", "local", local, "cluster", cluster)));
    }

    @Test
    void bothValuesAndTheCommandAreShownUntilTheyAgree() {
        plant("500", "100");
        assertEquals(List.of("warning config-ignored b"), patient.summary());
        patient.assertSays("max_connections is 500 in this member's configuration, but the cluster uses 100");
        assertEquals("matriarch edit-config main -p max_connections=500", patient.commands());
        plant("500", "500");
        assertEquals(List.of(), patient.summary());
    }

    @ParameterizedTest
    @CsvSource({"'', 100", "50, 100", "512MB, 1GB", "replica, logical", "off, on"})
    void aLowerValueOrOneThatIsNotAllowedIsNotProposed(String local, String cluster) {
        plant(local, cluster);
        assertEquals("matriarch reload main", patient.commands());
    }
}
