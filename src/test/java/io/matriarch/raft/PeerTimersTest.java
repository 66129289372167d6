package io.matriarch.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.raft.GroupStatus.Role;
import io.matriarch.raft.PeerTimers.Action;
import io.matriarch.raft.PeerTimers.Repair;
import io.matriarch.raft.PeerTimers.Sight;
import io.matriarch.raft.PeerTimers.Timer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** What a peer does after how long. Times are milliseconds, moved by hand. */
class PeerTimersTest {

    private long now;
    private final PeerTimers timers = new PeerTimers(PeerOptions.standard(), () -> now * 1_000_000, () -> 0.5);

    @Test
    void anEntryThatIsNeverCommittedEndsTheLeadershipEachTimeLater() {
        assertEquals(List.of(3_000L, 9_000L, 21_000L, 45_000L), run(60_000, Action.STEP_DOWN, at -> leader(0, 10, 9)));
        assertTrue(timers.abstains());
    }

    @Test
    void aLeaderThatIsIdleOrGoesOnHoweverSlowlyIsLeftAlone() {
        assertEquals(List.of(), run(60_000, Action.STEP_DOWN, at -> leader(0, 9, 9)));
        assertEquals(List.of(), run(120_000, Action.STEP_DOWN, at -> leader(0, 1_000, at / 3_000)));
    }

    @Test
    void progressRestoresTheFirstPatience() {
        assertEquals(List.of(3_000L, 8_000L), run(9_000, Action.STEP_DOWN, at -> leader(0, 11, at < 5_000 ? 9 : 10)));
    }

    @Test
    void timeWithoutAMajorityIsNoStall() {
        assertEquals(List.of(7_000L), run(9_000, Action.STEP_DOWN, at -> leader(at < 4_000 ? at : 0, 10, 9)));
    }

    @Test
    void aNewTermGetsItsFullTime() {
        timers.next(leader(0, 10, 9));
        now = 60_000;
        assertEquals(List.of(63_000L), run(64_000, Action.STEP_DOWN, at -> new Sight(Role.LEADER, 5, 0, true, 11, 9)));
    }

    @Test
    void aLeaderWaitsLongerOnlyForAMajorityThatAcceptsConnections() {
        timers.next(leader(900, 10, 9));
        assertEquals(5_000, timers.roleTimeoutMillis());
        timers.next(new Sight(Role.LEADER, 1, 900, false, 10, 9));
        assertEquals(1_060, timers.roleTimeoutMillis());
    }

    /** Ratis checks for its majority only while nothing is proposed. */
    @Test
    void aLeaderThatHearsNoMajorityStepsDownAlthoughProposalsKeepComing() {
        assertEquals(List.of(5_800L, 10_800L),
                run(12_000, Action.STEP_DOWN, at -> new Sight(Role.LEADER, 1, at, false, at, 9)));
        assertFalse(timers.abstains());
        assertEquals(List.of(17_000L, 23_000L, 35_000L), run(40_000, Action.STEP_DOWN, at -> leader(at, at, 9)));
    }

    @Test
    void theFirstHeartbeatOfANewLeaderIsNotALateOne() {
        run(5_000, Action.NONE, at -> follower(at, true));
        timers.next(new Sight(Role.FOLLOWER, 2, 5_000, true, -1, 9));
        timers.next(new Sight(Role.FOLLOWER, 2, 0, true, -1, 9));
        assertEquals(1, timers.stretch());
    }

    @Test
    void aLateHeartbeatOfTheSameLeaderStretchesTheTimers() {
        run(1_400, Action.NONE, at -> follower(at, true));
        timers.next(follower(0, true));
        assertTrue(timers.stretch() > 2);
    }

    @Test
    void aFollowerStandsByItselfAfterTheCanvassHasHadItsTime() {
        assertEquals(List.of(1_480L), run(2_000, Action.STAND, at -> follower(at, true)));
    }

    @Test
    void duringAnOutageNobodyStandsForTwentySeconds() {
        assertFalse(run(2_000, Action.FORGET_LEADER, at -> follower(at, false)).isEmpty());
        assertEquals(List.of(20_400L), run(30_000, Action.STAND, at -> follower(at, false)));
    }

    @Test
    void aCandidateWaitsLongerForVotesTheLongerThereIsNoLeader() {
        List<Long> waits = new ArrayList<>();
        for (long silent : List.of(600L, 6_000L, 60_000L)) {
            timers.next(new Sight(Role.CANDIDATE, 2, silent, true, -1, 9));
            waits.add(timers.roleTimeoutMillis());
        }
        assertEquals(List.of(1_060L, 3_000L, 5_000L), waits);
    }

    @Test
    void aGroupThatElectsNobodyReconnectsEverLessOftenAndIsReopenedAfterAMinute() {
        Map<Repair, List<Long>> seconds = repairs(at -> follower(at, true));
        assertEquals(List.of(6L, 9L, 15L, 24L, 33L, 42L, 51L, 60L), seconds.get(Repair.RECONNECT));
        assertEquals(List.of(63L), seconds.get(Repair.REOPEN));
    }

    @Test
    void nothingIsRepairedWhileTermsBegin() {
        assertEquals(Set.of(Repair.NONE), repairs(at -> new Sight(Role.CANDIDATE, at, at, true, -1, 9)).keySet());
    }

    @Test
    void aStarvedPeerKeepsALeaderThatIsLateAndIsQuickAgainAfterwards() {
        for (int i = 0; i < 60; i++) {
            wake(500);
            assertEquals(Action.NONE, timers.next(follower(now % 6_000, true)));
        }
        assertEquals(12 * 350, timers.millis(Timer.FLUSH));
        for (int i = 0; i < 40; i++) {
            wake(5);
        }
        assertEquals(350, timers.millis(Timer.FLUSH));
    }

    @Test
    void aPauseCountsBeforeTheMeasuringThreadRunsAgain() {
        timers.sleeps(400);
        now = 2_000;
        assertTrue(timers.roleTimeoutMillis() > now);
    }

    @Test
    void oneStallIsNoStarvationButThreeDelaysAre() {
        wake(1_000);
        assertTrue(timers.stretch() > 2);
        assertFalse(timers.isStarved());
        wake(100);
        wake(100);
        assertTrue(timers.isStarved());
        now += 16_000;
        assertFalse(timers.isStarved());
    }

    @Test
    void aThreadThatRatisBlocksIsNoPressure() {
        wake(0);
        now += 10_000;
        assertEquals(1, timers.stretch());
    }

    private void wake(long late) {
        timers.sleeps(400);
        now += 400 + late;
        timers.woke();
    }

    private Map<Repair, List<Long>> repairs(LongFunction<Sight> sight) {
        Map<Repair, List<Long>> seconds = new EnumMap<>(Repair.class);
        for (now = 3_000; now < 66_000; now += 3_000) {
            timers.next(sight.apply(now));
            seconds.computeIfAbsent(timers.repair(true), repair -> new ArrayList<>()).add(now / 1_000);
        }
        return seconds;
    }

    /** Returns the moments at which an action was due. */
    private List<Long> run(long until, Action action, LongFunction<Sight> sight) {
        List<Long> due = new ArrayList<>();
        for (; now < until; now += 40) {
            if (timers.next(sight.apply(now)) == action) {
                due.add(now);
            }
        }
        return due;
    }

    private static Sight leader(long silent, long last, long committed) {
        return new Sight(Role.LEADER, 1, silent, true, last, committed);
    }

    private static Sight follower(long silent, boolean reachesMajority) {
        return new Sight(Role.FOLLOWER, 1, silent, reachesMajority, -1, 9);
    }
}
