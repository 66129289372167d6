package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.Member.MemberRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A delayed replica that was restarted receives no WAL until it has replayed what is on its disk. */
class ReplayDelayTest {

    private final Patient patient = new Patient();

    private void restartWithDelay() {
        patient.plant("c", "server.settings.recovery_min_apply_delay", "14400000");
        patient.stopAt("c", 0x1FFFF00);
        patient.publish("c", "", Map.of(), Map.of());
    }

    @Test
    void itIsNeitherDownNorStranded() {
        restartWithDelay();
        assertEquals(List.of("hint failover-replay c"), patient.summary());
        patient.assertSays("recovery_min_apply_delay is 4 h");
    }

    @Test
    void theDelayDoesNotHideThatItWaitsForWal() {
        restartWithDelay();
        patient.plant("c", "server.settings.awaits_wal", "on");
        assertEquals(List.of("critical wal-gone c", "hint failover-replay c"), patient.summary());
    }

    @Test
    void thePrimaryKnowsTheDelayFromTheMemberKey() {
        restartWithDelay();
        patient.publish("c", "", Map.of(), Map.of(MemberRecord.APPLY_DELAY, 14_400_000));
        patient.forget("c");
        assertEquals(List.of(), patient.toldBy("a"));
    }

    @Test
    void theReplicaItselfReportsThatItGetsNoWal() {
        restartWithDelay();
        patient.plant("c", "server.settings.awaits_wal", "on");
        patient.reports.clear();
        assertEquals(List.of(Check.REPLICA_DOWN, Check.FAILOVER_REPLAY), patient.toldBy("c"));
    }
}
