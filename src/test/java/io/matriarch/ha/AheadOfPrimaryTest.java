package io.matriarch.ha;

import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.PostgresRole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A replica at position 5000 compares itself with the reports of its primary. */
class AheadOfPrimaryTest {

    private final Situation situation = Situation.following();

    @Test
    void theAlarmNeedsALaterReportAndLastsUntilReplayAdvances() {
        assertEquals(Rule.FOLLOWING, at(0, 4000, 1).rule());
        assertEquals(Rule.FOLLOWING, at(2, 4000, 1).rule(), "the report may be older than the replica's position");
        assertEquals(Rule.AHEAD_OF_PRIMARY, at(10, 4000, 1).rule());

        situation.postgres(Situation.replicaFollowing(Optional.of("host-b:5432"), false));
        at(20, 9000, 1);
        Decision passed = at(60, 9000, 1);
        assertTrue(passed.problem().orElseThrow().contains("0/1388"));
        assertEquals(List.of(), passed.effects().stream().filter(Effect.Begin.class::isInstance).toList());

        situation.postgres(Situation.replica().with(facts -> facts.replayed = new Lsn(9000)));
        assertEquals(Rule.FOLLOWING, at(70, 9000, 1).rule());
    }

    @Test
    void theAlarmOutlastsARestartOfTheReplica() {
        at(0, 4000, 1);
        at(10, 4000, 1);
        situation.postgres(Situation.silent(PostgresRole.REPLICA));
        at(20, 9000, 1);
        situation.postgres(Situation.replica());
        assertEquals(Rule.AHEAD_OF_PRIMARY, at(30, 9000, 1).rule());
    }

    @Test
    void theAlarmDoesNotKeepTheReplicaFromAnotherSource() {
        at(0, 4000, 1);
        assertEquals(Rule.AHEAD_OF_PRIMARY, at(10, 4000, 1).rule());
        situation.postgres(Situation.replicaFollowing(Optional.of("host-c:5432"), false));
        assertEquals(Rule.FOLLOW, at(20, 4000, 1).rule());
    }

    @Test
    void anOldReportIsNoAlarm() {
        at(0, 4000, 1);
        assertEquals(Rule.FOLLOWING, at(10, 5000, 1).rule());
    }

    @Test
    void aPrimaryOnAnotherTimelineIsNoAlarm() {
        at(0, 4000, 2);
        assertEquals(Rule.FOLLOWING, at(10, 4000, 2).rule());
    }

    private Decision at(int second, long position, int timeline) {
        situation.now = NOW.plus(Duration.ofSeconds(second));
        situation.answer(B, Situation.report(PostgresRole.PRIMARY, position, timeline, Map.of()).to(situation.now, Optional.empty()));
        Decision decision = situation.decision();
        situation.memory = decision.memory();
        return decision;
    }
}
