package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The findings about {@code max_slot_wal_keep_size}. The WAL volume has 93 GB, of which 56 GB are free. */
class SlotLimitTest {

    private static final String LIMIT = "server.settings.max_slot_wal_keep_size";

    private final Patient patient = new Patient();

    @Test
    void noLimitIsAHintIfOnlyMembersHaveSlots() {
        List.of("a", "b", "c").forEach(member -> patient.plant(member, LIMIT, "-1"));
        assertEquals(List.of("hint slot-unbounded a"), patient.summary());
        patient.assertSays("max_slot_wal_keep_size=28GB");
    }

    @Test
    void aLimitBeyondAMembersVolumeIsNone() {
        patient.plant("b", LIMIT, "100000");
        assertEquals(List.of("hint slot-unbounded b"), patient.summary());
    }

    @Test
    void aSlotNearTheLimitIsAWarningEvenIfItIsActive() {
        patient.plant("a", LIMIT, "1000");
        patient.plant("a", "server.slots.0.retained", 700L << 20);
        assertEquals(List.of(), patient.summary());
        patient.plant("a", "server.slots.0.retained", 800L << 20);
        assertEquals(List.of("warning slot-retains a"), patient.summary());
    }

    @Test
    void theAdviceForASmallReplicaInvalidatesNoSlotOfThePrimary() {
        patient.plant("b", "disks.volumes.1.total", 20L << 30);
        patient.plant("b", "disks.volumes.1.free", 10L << 30);
        patient.assertSays("max_slot_wal_keep_size=6GB");
        patient.plant("a", "server.slots.0.retained", 15L << 30);
        assertEquals(List.of("hint slot-unbounded b"), patient.summary());
        assertEquals("", patient.commands());
    }
}
