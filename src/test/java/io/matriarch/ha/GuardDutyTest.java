package io.matriarch.ha;

import static io.matriarch.ha.Changes.facts;
import static io.matriarch.ha.RuleTable.told;
import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.LEASE;
import static io.matriarch.ha.Situation.NOW;
import static io.matriarch.ha.Situation.replica;
import static io.matriarch.ha.Situation.replicaAt;
import static io.matriarch.ha.Situation.report;
import static io.matriarch.ha.Situation.stopped;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.Member.MemberRecord;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** When the guard is put on watch and taken off, and what follows when it cannot be. */
class GuardDutyTest {

    private static final GuardState UNDER_THE_LOCK = GuardState.armed(new Revision(5));
    private static final GuardState UNDER_ANOTHER = GuardState.armed(new Revision(4));
    private static final String TROUBLE = "Watchdog device is not usable: cannot write to /dev/watchdog";

    private static Situation under(GuardState guard, Situation situation) {
        situation.postgres = situation.postgres.withGuard(guard);
        return situation;
    }

    private static DynamicTest on(String name, GuardState guard, Situation situation, String effects) {
        return DynamicTest.dynamicTest(name, () -> {
            Decision decision = under(guard, situation).decision();
            assertEquals(effects, told(decision), decision.rule() + ": " + decision.reason());
        });
    }

    @TestFactory
    Stream<DynamicTest> aPrimaryUnderALockIsWatched() {
        return Stream.of(
                on("no guard is used", GuardState.NONE, Situation.leading(), ""),
                on("it watches under this lock", UNDER_THE_LOCK, Situation.leading(), ""),
                on("it watches under an earlier lock", UNDER_ANOTHER, Situation.leading(), "ArmGuard"),
                on("founded, and the first lock is there", GuardState.OFF, Situation.leading(), "ArmGuard"),
                on("it is gone", GuardState.LOST, Situation.leading(), "ArmGuard"),
                on("it obeys an agent before this one", GuardState.UNKNOWN, Situation.leading(), "ArmGuard"),
                on("the lock is lost: the fence is enough", GuardState.OFF, Situation.leading().holdingUntil(NOW),
                        "Fence ForgetLeaderLock"),
                on("an adopted server, before the renewal counts", GuardState.UNKNOWN, Situation.agentBack(),
                        "ArmGuard AdoptLeaderLock"),
                on("a promotion arms by itself", GuardState.OFF, Situation.leading().postgres(replica()),
                        "ArmGuard BeginPromote"));
    }

    @TestFactory
    Stream<DynamicTest> aGuardFollowsTheLockToAnotherEpoch() {
        Operation start = new Operation.StartPrimary(Duration.ofMinutes(5));
        Operation restart = new Operation.Restart(Duration.ofMinutes(5));
        return Stream.of(
                on("during a promotion", UNDER_ANOTHER, promoting(), "ArmGuard"),
                on("during a promotion, after an order without an answer", GuardState.UNKNOWN, promoting(), "ArmGuard"),
                on("during a promotion under this lock", UNDER_THE_LOCK, promoting(), ""),
                on("during a crash recovery", UNDER_ANOTHER, starting().running(start), "ArmGuard"),
                on("during a restart", UNDER_ANOTHER, starting().running(restart), "ArmGuard"),
                on("during a recovery that outlasts its operation", UNDER_ANOTHER, starting(), "ArmGuard"),
                on("there, after an order without an answer", GuardState.UNKNOWN, starting(), "ArmGuard"),
                on("a start awaits its guard's first answer itself", GuardState.UNKNOWN, starting().running(start), ""));
    }

    private static Situation promoting() {
        return Situation.leading().postgres(replica()).running(new Operation.Promote());
    }

    private static Situation starting() {
        return Situation.leading().postgres(Situation.silent(PostgresRole.PRIMARY));
    }

    @TestFactory
    Stream<DynamicTest> aReplicaIsNot() {
        return Stream.of(
                on("its guard is off", GuardState.OFF, Situation.following(), ""),
                on("its guard is gone", GuardState.LOST, Situation.following(), ""),
                on("armed for a promotion that did not come", UNDER_THE_LOCK, Situation.following(), "DisarmGuard"),
                on("perhaps armed by an agent before", GuardState.UNKNOWN, Situation.following(), "DisarmGuard"));
    }

    @TestFactory
    Stream<DynamicTest> nobodyIsInAPause() {
        return Stream.of(
                on("the holder", UNDER_THE_LOCK, Situation.leading().pausedCluster(), "DisarmGuard"),
                on("the holder, off already", GuardState.OFF, Situation.leading().pausedCluster(), ""),
                on("an agent that came back in the pause", GuardState.UNKNOWN, Situation.agentBack().pausedCluster(),
                        "DisarmGuard AdoptLeaderLock"),
                on("an agent that ends in the pause", UNDER_THE_LOCK, Situation.leading().pausedCluster()
                        .intent(true, false), "DisarmGuard Exit"),
                on("after the resume", GuardState.OFF, resumed(), "ArmGuard"));
    }

    private static Situation resumed() {
        Situation s = Situation.leading();
        s.memory = s.memory.with(m -> m.paused = true);
        return s;
    }

    @Test
    void aGuardThatRefusesAPromotionCountsAsAFailedOne() {
        Situation candidate = under(GuardState.OFF, Situation.leading().postgres(replica()));
        Decision decision = candidate.decision();
        HaMemory refused = decision.memory().interrupted(decision.effects());
        assertEquals(1, refused.backoff().failures());
        candidate.memory = refused.interrupted(decision.effects());
        assertEquals(Rule.GIVE_UP_ASKS, candidate.decision().rule(), "another member gets its chance");
        assertEquals(0, decision.memory().interrupted(List.of()).backoff().failures());
    }

    @Test
    void anAdoptionThatTheGuardDelayedIsTriedAgain() {
        Situation back = under(GuardState.UNKNOWN, Situation.agentBack());
        Decision decision = back.decision();
        back.memory = decision.memory().interrupted(decision.effects());
        assertEquals(Rule.ADOPT_LOCK, back.decision().rule());
    }

    @Test
    void withoutItsRequiredWatchdogAMemberNeitherRacesNorFounds() {
        Situation racing = under(GuardState.OFF.withTrouble(Optional.of(TROUBLE)), Situation.racing());
        assertEquals(Rule.RACE_NOT_HEALTHIEST, racing.decision().rule());
        assertTrue(racing.decision().notes().contains(Decision.Note.warning(TROUBLE)));
        Situation founding = under(GuardState.NONE.withTrouble(Optional.of(TROUBLE)), Situation.nothingYet());
        assertEquals(Rule.WAIT_FOR_FOUNDER, founding.decision().rule());
    }

    @TestFactory
    Stream<DynamicTest> withoutItsRequiredWatchdogNobodyLeads() {
        GuardState refusing = GuardState.OFF.withTrouble(Optional.of(TROUBLE));
        GuardState none = GuardState.NONE.withTrouble(Optional.of(TROUBLE));
        return Stream.of(
                on("a running primary", refusing, Situation.leading(), "Fence ReleaseLeaderLock"),
                on("a primary whose guard obeys an agent before", GuardState.UNKNOWN.withTrouble(Optional.of(TROUBLE)), Situation.leading(),
                        "Fence ReleaseLeaderLock"),
                on("a primary without any guard", none, Situation.leading(), "Fence ReleaseLeaderLock"),
                on("a replica that got the lock", refusing, Situation.leading().postgres(replica()), "ReleaseLeaderLock"),
                on("a primary that crashed", none, Situation.leading().postgres(stopped(PostgresRole.PRIMARY, "in production", false)),
                        "ReleaseLeaderLock"),
                on("in a pause it is not needed", refusing, Situation.leading().pausedCluster(), ""),
                on("a server that is stopped is stopped", refusing, Situation.leading().intent(true, false), "ArmGuard BeginStop"));
    }

    /** What the guard adds to a decision with these effects. */
    private static Decision attended(GuardState guard, Situation situation, Effect... effects) {
        Facts facts = facts(under(guard, situation));
        return GuardDuty.attend(facts, facts.decide(Rule.TASK_RUNS, "", Facts.SOON, effects));
    }

    @Test
    void theGuardStaysOnWatchWhileTheServerWritesOrMayBeginTo() {
        List.of(Situation.leading().noHold(), promoting().noHold(),
                Situation.leading().postgres(replica()).holdingUntil(NOW),
                Situation.leading().postgres(stopped(PostgresRole.PRIMARY, "in production", true)).pausedCluster())
                .forEach(situation -> assertEquals("", told(attended(UNDER_THE_LOCK, situation))));
    }

    @Test
    void aPrimaryGetsANewGuardDuringAnOperationButNotAheadOfAFence() {
        Situation restarting = Situation.leading().running(new Operation.Restart(Duration.ofMinutes(5)));
        assertEquals("ArmGuard", told(attended(GuardState.LOST, restarting)));
        assertEquals("Fence", told(attended(GuardState.LOST, Situation.leading(), new Effect.Fence())));
    }

    @Test
    void onlyAnAdoptionAndAnExitWaitForTheAnswerOfTheGuard() {
        assertEquals(new Effect.ArmGuard(LEASE, new Revision(5), true),
                under(GuardState.UNKNOWN, Situation.agentBack()).decision().effects().get(0));
        assertEquals(new Effect.DisarmGuard(true),
                under(UNDER_THE_LOCK, Situation.leading().pausedCluster().intent(true, false)).decision().effects()
                        .get(0));
        assertEquals(new Effect.ArmGuard(LEASE, new Revision(5), false),
                under(GuardState.LOST, Situation.leading().intent(true, false)).decision().effects().get(0));
    }

    @Test
    void troubleWithTheWatchdogEndsNoOperationNoWatchedPrimaryAndNoStandbyLeader() {
        Optional<String> trouble = Optional.of(TROUBLE);
        Situation standbyLeader = StandbyClusterTest.standby(Situation.leading().postgres(replica()));
        assertEquals("", told(attended(GuardState.NONE.withTrouble(trouble), promoting())));
        assertEquals("", told(attended(UNDER_THE_LOCK.withTrouble(trouble), Situation.leading())));
        assertEquals("", told(attended(GuardState.NONE.withTrouble(trouble), standbyLeader)));
    }

    @Test
    void troubleWithTheWatchdogDoesNotReplaceAnotherEndOfTheLead() {
        for (Effect end : List.of(new Effect.Fence(), new Effect.ReleaseLeaderLock(Optional.empty()),
                new Effect.HandOverLeaderLock(B, ClusterStatus.EMPTY))) {
            GuardState none = GuardState.NONE.withTrouble(Optional.of(TROUBLE));
            assertEquals(List.of(end), attended(none, Situation.leading(), end).effects());
        }
    }

    @Test
    void whyItDoesNotLeadIsSaid() {
        Decision decision = under(GuardState.OFF.withTrouble(Optional.of(TROUBLE)), Situation.leading()).decision();
        assertEquals(Rule.WATCHDOG_UNUSABLE, decision.rule());
        assertTrue(decision.notes().contains(Decision.Note.warning(TROUBLE)));
    }

    @Test
    void aFormerLeaderThatSaidItIsPausedIsHeardBeforeARace() {
        Situation racing = lastWordOfB(Situation.racing(), true);
        assertEquals(Rule.RACE_AWAITS_RESUME, racing.decision().rule());
        assertEquals(Rule.ACQUIRE, lastWordOfB(Situation.racing(), false).decision().rule());
        Situation heard = lastWordOfB(Situation.racing(), true).answer(B, replicaAt(5000));
        assertEquals(Rule.ACQUIRE, heard.decision().rule());
        Situation alive = lastWordOfB(Situation.racing(), true).answer(B, report(PostgresRole.PRIMARY, 5000, 1, Map.of()));
        assertEquals(Rule.RACE_NOT_HEALTHIEST, alive.decision().rule());
        Situation named = lastWordOfB(Situation.racing(), true).failover(null, A);
        assertEquals(Rule.ACQUIRE, named.decision().rule(), "the operator knows better");
    }

    private static Situation lastWordOfB(Situation situation, boolean paused) {
        MemberName b = B;
        MemberRecord r = situation.members.get(b).record();
        situation.members.put(b, new Member(b, new Revision(4), new MemberRecord(r.connUrl(), r.apiUrl(), r.state(), r.role(),
                r.version(), r.xlogLocation(), r.receiveLsn(), r.replayLsn(), r.replicationState(), r.timeline(), paused,
                r.tags(), r.extra())));
        return situation;
    }
}
