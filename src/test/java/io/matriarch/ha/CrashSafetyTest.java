package io.matriarch.ha;

import static io.matriarch.ha.Changes.QUORUM;
import static io.matriarch.ha.Changes.STRICT;
import static io.matriarch.ha.Changes.facts;
import static io.matriarch.ha.Changes.notRunning;
import static io.matriarch.ha.Changes.remembering;
import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.C;
import static io.matriarch.ha.Situation.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.PostgresState;
import io.matriarch.ha.CrashMemory.Phase;
import io.matriarch.ha.HaMemory.Purpose;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The conditions that keep a hand-over after a crash from losing a commit or blocking writes, one at a time. */
class CrashSafetyTest {

    private static final long END = 700L << 20;
    private static final CrashedWal WAL = new CrashedWal(new Lsn(END), 600L << 20, List.of(), "");

    private static PeerReport report(PostgresRole role, int timeline, Map<String, Object> tags) {
        return Situation.report(role, END, timeline, tags).withSlotCopies(Optional.of(Map.of()));
    }

    private static PeerReport ready() {
        return report(PostgresRole.REPLICA, 1, Map.of());
    }

    private static PeerReport withVolume(VolumeState state) {
        return ready().with(new StallReport(state, false));
    }

    private static Situation crashed() {
        return Situation.leading().postgres(Situation.stopped(PostgresRole.PRIMARY, "in production", false).with(f -> {
            f.state = PostgresState.CRASHED;
            f.handover = HandoverFacts.ofPrimary(Optional.of(WAL));
            f.walEnd = WAL.end();
        }));
    }

    private static Situation choosing(PeerReport answer) {
        return remembering(crashed().asked(Purpose.GIVE_UP).answer(B, answer).answer(C, Situation.replicaAt(END)),
                m -> m.upkeep.crash = CrashMemory.NONE.in(Phase.CHOOSING, NOW));
    }

    private static Situation replaying(PeerReport answer) {
        return remembering(crashed().asked(Purpose.CATCH_UP).answer(B, answer),
                m -> m.upkeep.crash = CrashMemory.NONE.awaiting(B, new Lsn(END - 8), NOW));
    }

    private static Situation server(Situation situation, boolean alive, boolean mayWrite) {
        return situation.postgres(situation.postgres.with(f -> {
            f.alive = alive;
            f.mayWrite = mayWrite;
        }));
    }

    /** {@code NOBODY_ELSE} stands for the recovery in place. */
    private static Rule rule(Situation situation) {
        return CrashHandover.decide(facts(situation), f -> f.decide(Rule.NOBODY_ELSE, "in place", Facts.SOON)).rule();
    }

    @Test
    void aPositionOnAnotherTimelineProvesNothing() {
        for (Function<PeerReport, Situation> phase : phases()) {
            assertEquals(Rule.CRASH_HANDS_OVER, rule(phase.apply(ready())));
            assertEquals(Rule.NOBODY_ELSE, rule(phase.apply(report(PostgresRole.REPLICA, 2, Map.of()))));
        }
    }

    @Test
    void aMemberThatCannotWriteToItsVolumeDoesNotTakeOver() {
        for (Function<PeerReport, Situation> phase : phases()) {
            for (VolumeState state : VolumeState.values()) {
                boolean unusable = state == VolumeState.FULL || state == VolumeState.HANGING;
                assertEquals(unusable ? Rule.NOBODY_ELSE : Rule.CRASH_HANDS_OVER, rule(phase.apply(withVolume(state))));
            }
        }
    }

    private static List<Function<PeerReport, Situation>> phases() {
        return List.of(CrashSafetyTest::choosing, CrashSafetyTest::replaying);
    }

    @Test
    void onlyTheWordOfARunningStandbyThatMayLeadEndsTheWait() {
        assertEquals(Rule.CRASH_ASKS, rule(replaying(notRunning(ready()))));
        assertEquals(Rule.CRASH_ASKS, rule(replaying(report(PostgresRole.PRIMARY, 1, Map.of()))));
        assertEquals(Rule.CRASH_ASKS, rule(replaying(ready().waitingFor(8, Optional.empty()))));
        assertEquals(Rule.NOBODY_ELSE, rule(replaying(report(PostgresRole.REPLICA, 1, Map.of("nofailover", true)))));
    }

    @Test
    void theLockStaysWhileAnyProcessOfTheServerIsLeft() {
        assertEquals(Rule.NOBODY_ELSE, rule(server(replaying(ready()), true, false)));
        assertEquals(Rule.NOBODY_ELSE, rule(server(replaying(ready()), false, true)));
        assertEquals(Rule.CRASH_FENCES, rule(server(choosing(ready()), true, false)));
        assertEquals(Rule.CRASH_FENCES, rule(server(choosing(ready()), false, true)));
    }

    @Test
    void aHandOverThatMakesNoProgressEndsInARecovery() {
        Tick longAgo = Changes.ago(3);
        assertEquals(Rule.NOBODY_ELSE, rule(remembering(choosing(ready()),
                m -> m.upkeep.crash = CrashMemory.NONE.in(Phase.CHOOSING, longAgo))));
        assertEquals(Rule.NOBODY_ELSE, rule(remembering(replaying(ready().waitingFor(8, Optional.empty())),
                m -> m.upkeep.crash = CrashMemory.NONE.awaiting(B, new Lsn(END - 8), longAgo))));
    }

    @Test
    void aRecoveryInPlaceIsNotInterruptedByAnotherTry() {
        Situation recovering = server(crashed(), true, true);
        assertEquals(Rule.CRASH_ASKS, rule(recovering));
        assertEquals(Rule.NOBODY_ELSE,
                rule(remembering(recovering, m -> m.upkeep.crash = CrashMemory.NONE.in(Phase.DECLINED, NOW))));
    }

    @Test
    void everyMemberIsAskedBecauseTheAnswersAlsoRevealStaleData() {
        for (Situation situation : List.of(server(crashed(), true, true), choosing(ready()).asked(Purpose.RACE))) {
            Decision decision = CrashHandover.decide(facts(situation), Recovery::startAgain);
            assertEquals(Set.of(B, C), ((Effect.AskPeers) decision.effects().get(0)).needed());
        }
    }

    @Test
    void aHandOverEndsWithTheLockOrWhenThePrimaryIsBack() {
        for (Situation over : List.of(replaying(ready()).noHold(), replaying(ready()).postgres(Situation.primary()))) {
            assertEquals(Phase.NONE, facts(over).memory().upkeep().crash().phase());
        }
    }

    @Test
    void onlyTheLeaderOfTheSyncKeyHandsOverWithoutVotesAndOnlyWithAView() {
        assertEquals(Rule.CRASH_FENCES, rule(crashed().synchronous(QUORUM, A, 1, B, C)));
        assertEquals(Rule.NOBODY_ELSE, rule(crashed().synchronous(QUORUM, B, 1, A, C)));
        assertEquals(Rule.NOBODY_ELSE, rule(choosing(ready()).synchronous(QUORUM, C, 1, A, B)));
        assertEquals(Rule.NOBODY_ELSE, rule(crashed().storeSilent()));
        assertEquals(Rule.NOBODY_ELSE, rule(crashed().moving(B, Optional.empty())));
        assertEquals(Rule.NOBODY_ELSE, rule(crashed().failover(A, B)));
    }

    private static boolean isCandidate(Situation situation, PeerReport third) {
        return CrashCandidates.of(facts(situation), WAL, Map.of(B, ready(), C, third), new ArrayList<>()).contains(B);
    }

    @Test
    void theCommitsOfTheSuccessorNeverWaitForTheCrashedPrimary() {
        List<PeerReport> useless = List.of(notRunning(ready()), report(PostgresRole.REPLICA, 1, Map.of("nosync", true)),
                report(PostgresRole.REPLICA, 1, Map.of("nostream", true)));
        for (Situation situation : List.of(crashed().synchronous(QUORUM, A, 1, B, C),
                crashed().synchronous(STRICT, A, 0, B))) {
            assertTrue(isCandidate(situation, ready()));
            useless.forEach(third -> assertFalse(isCandidate(situation, third), third.toString()));
        }
        assertFalse(isCandidate(crashed().synchronous(QUORUM, A, 0, B), ready()));
        assertTrue(isCandidate(crashed().synchronous(Changes.PRIORITY, A, 0, B), useless.get(0)));
    }

    @Test
    void aLockThatWasHandedOverIsNeverAdoptedAgain() {
        Decision decision = CrashHandover.decide(facts(replaying(ready())), Recovery::startAgain);
        assertEquals(Rule.CRASH_HANDS_OVER, decision.rule());
        assertEquals(Optional.of(Situation.LEASE), decision.memory().dropped());
    }
}
