package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Timeline;
import io.matriarch.ha.PeerReport;
import io.matriarch.ha.Tick;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A replica is reinitialized, and a slot dropped, only for a cause that was observed. */
class IrreversibleAdviceTest {

    private final Patient patient = new Patient();

    private void assertNotAdvised(String command) {
        assertFalse(patient.commands().contains(command), patient.commands());
    }

    @Test
    void anOlderTimelineHasManyCauses() {
        patient.reports.put(new MemberName("a"), new PeerReport(new Tick(0), true, PostgresRole.PRIMARY,
                new Lsn(0x3000060), new Timeline(2), false, Map.of()));
        assertNotAdvised("reinit");
    }

    @Test
    void onlyAReplicaThatIsKnownToHaveNoArchiveIsReinitialized() {
        patient.stopAt("c", 0x1FFFF00);
        assertEquals("matriarch reinit main c", patient.commands());
        patient.plant("c", "server.settings.restores", "on");
        assertNotAdvised("reinit");
        patient.forget("c");
        assertNotAdvised("reinit");
    }

    @Test
    void aReplicaThatStreamsIsNotReinitializedForItsSlot() {
        patient.plant("a", "server.slots.0.status", "lost");
        assertNotAdvised("reinit");
    }

    @Test
    void aReplicaWithPausedReplayMayHaveTheWalItself() {
        patient.stopAt("c", 0x1FFFF00);
        patient.plant("c", "server.settings.replay_paused", "on");
        assertNotAdvised("reinit");
    }

    @Test
    void onlyAnInactiveSlotOfNoMemberIsDropped() {
        patient.plant("a", "server.slots.0.retained", 70L << 30);
        patient.plant("a", "server.slots.0.active", false);
        assertNotAdvised("drop");
        patient.plant("a", "server.slots.0.name", "d");
        assertTrue(patient.commands().contains("pg_drop_replication_slot('d')"), patient.commands());
        patient.retainedSlots = List.of("d");
        assertNotAdvised("drop");
        patient.retainedSlots = List.of();
        patient.plant("a", "server.slots.0.active", true);
        assertNotAdvised("drop");
    }

    @Test
    void theProblemOfARunningReplicaIsQuoted() {
        patient.publish("c", "", Map.of(), Map.of("problem", "this replica is ahead of its primary"));
        patient.assertSays("ahead of its primary");
    }
}
