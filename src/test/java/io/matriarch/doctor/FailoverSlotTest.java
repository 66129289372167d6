package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A slot with {@code failover = true} survives only if the replicas synchronize it. */
class FailoverSlotTest {

    private final Patient patient = new Patient();

    @Test
    void bothSettingsAreNeededOnEveryCandidate() {
        patient.plant("a", "server.slots", List.of(Map.of("name", "feed", "logical", true, "kept", true)));
        patient.plant("a", "server.settings.max_slot_wal_keep_size", "1024");
        patient.plant("b", "server.settings.sync_replication_slots", "off");
        patient.plant("c", "server.settings.sync_replication_slots", "off");
        assertEquals(List.of("warning slots-logical a"), patient.summary());
        patient.assertSays("sync_replication_slots is off on b, c");
        patient.plant("b", "server.settings.sync_replication_slots", "on");
        patient.tag("c", Map.of("nofailover", true));
        assertEquals(List.of(), patient.summary());
        patient.plant("b", "server.settings.hot_standby_feedback", "off");
        patient.assertSays("hot_standby_feedback is off on b");
    }
}
