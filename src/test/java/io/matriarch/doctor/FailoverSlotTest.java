package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SyncState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A slot with {@code failover = true} survives only if the replicas synchronize it. */
class FailoverSlotTest {

    private final Patient patient = new Patient();

    private void synchronous(String standbySlots) {
        patient.config.put("synchronous_mode", "on");
        patient.sync = Optional.of(new SyncState(Optional.of(new MemberName("a")), 0, Set.of(new MemberName("b")),
                new Revision(3)));
        patient.plant("a", "server.settings.synchronized_standby_slots", standbySlots);
    }

    @Test
    void consumersThatWaitForNoStandbyAreReported() {
        synchronous("");
        assertEquals(List.of(), patient.summary());
        patient.plant("a", "server.slots", List.of(Map.of("name", "feed", "logical", true, "kept", true)));
        assertEquals(List.of("warning slots-logical a"), patient.summary());
        patient.assertSays("manage_synchronized_standby_slots=true");
        patient.plant("a", "server.settings.synchronized_standby_slots", "c");
        patient.assertSays("lists too few of the synchronous standbys");
        patient.plant("a", "server.settings.synchronized_standby_slots", "c, \"b\"");
        assertEquals(List.of(), patient.summary());
    }

    @Test
    void aPermanentSlotThatWasNotConvertedIsReported() {
        synchronous("b");
        patient.plant("a", "server.slots", List.of(Map.of("name", "feed", "logical", true, "active", true)));
        patient.config.put("slots", Map.of("feed", Map.of("database", "shop", "plugin", "pgoutput")));
        assertEquals(List.of("hint slots-logical a"), patient.summary());
        patient.config.put("slots", Map.of("feed", Map.of("database", "shop", "plugin", "pgoutput", "failover", true)));
        assertEquals(List.of("warning slots-logical a"), patient.summary());
        patient.assertSays("is not a failover slot");
    }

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

    @Test
    void aCopyOnAReplicaOfAStandbySiteIsReported() {
        patient.config.put("standby_cluster", Map.of("host", "far"));
        patient.plant("b", "server.slots", List.of(Map.of("name", "feed", "logical", true, "kept", true)));
        patient.assertSays("copy of the failover slot feed");
    }

    @Test
    void aCopyOnAStandbyLeaderThatDoesNotSynchronizeIsReported() {
        patient.config.put("standby_cluster", Map.of("restore_command", "false"));
        patient.plant("a", "server.slots", List.of(Map.of("name", "feed", "logical", true, "kept", true)));
        patient.assertSays("copy of the failover slot feed");
    }

    @Test
    void aCandidateWithoutACompleteCopyIsReported() {
        patient.plant("a", "server.slots", List.of(Map.of("name", "feed", "logical", true, "kept", true)));
        MemberName b = new MemberName("b");
        patient.reports.put(b, patient.reports.get(b).withSlotCopies(Optional.of(Map.of())));
        assertEquals(List.of("warning slots-logical b"), patient.summary());
        patient.assertSays("Let the consumer read");
        patient.reports.put(b, patient.reports.get(b).withSlotCopies(Optional.of(Map.of("feed", true))));
        assertEquals(List.of(), patient.summary());
    }
}
