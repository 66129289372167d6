package io.matriarch.ha;

import static io.matriarch.ha.Changes.PRIORITY;
import static io.matriarch.ha.Changes.QUORUM;
import static io.matriarch.ha.Changes.STRICT;
import static io.matriarch.ha.Changes.configured;
import static io.matriarch.ha.Changes.facts;
import static io.matriarch.ha.Changes.forkedAt;
import static io.matriarch.ha.Changes.notRunning;
import static io.matriarch.ha.Changes.promisedTo;
import static io.matriarch.ha.Changes.publishedAt;
import static io.matriarch.ha.Changes.remembering;
import static io.matriarch.ha.Changes.shutDown;
import static io.matriarch.ha.Changes.with;
import static io.matriarch.ha.Changes.withLaterLock;
import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.C;
import static io.matriarch.ha.Situation.LEASE;
import static io.matriarch.ha.Situation.NOW;
import static io.matriarch.ha.Situation.replicaAt;
import static io.matriarch.ha.Situation.report;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.Lineage;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SyncState;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.cluster.UpgradeOperation.Commit;
import io.matriarch.ha.HaMemory.Purpose;
import io.matriarch.harness.SampleUpgrade;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The conditions that keep a member with too little or too old data from becoming the primary, one at a time. */
class RaceSafetyTest {

    private static final PeerReport PRIMARY = report(PostgresRole.PRIMARY, 5000, 1, Map.of());

    private static void races(Rule rule, Situation situation) {
        assertEquals(rule, LeaderRace.decide(facts(situation)).rule());
    }

    /** a was the last primary and is shut down; nobody holds the lock, and b has answered. */
    private static Situation stoppedLast() {
        return Situation.leading().noHold().nobodyLeads().postgres(shutDown()).asked(Purpose.ADOPTION)
                .answer(B, replicaAt(6100));
    }

    @Test
    void theLastPrimaryStartsInPlaceOnlyIfNothingShowsThatAnotherHasLed() {
        races(Rule.ACQUIRE, stoppedLast());
        races(Rule.ACQUIRE, stoppedLast().answer(C, notRunning(PRIMARY)));
        races(Rule.START_ASKS, stoppedLast().asked(Purpose.RACE));
        races(Rule.LOCK_PENDING, stoppedLast().holdingUntil(NOW));
        List.of(stoppedLast().answer(C, PRIMARY), stoppedLast().answer(C, replicaAt(6101)),
                stoppedLast().answer(C, report(PostgresRole.REPLICA, 5000, 2, Map.of())),
                stoppedLast().member(B, PostgresRole.PRIMARY, Map.of()), stoppedLast().synchronous(QUORUM, B, 1, A, C),
                remembering(stoppedLast(), m -> m.formerLeader = Optional.of(B)), forkedAt(stoppedLast(), 6100),
                publishedAt(stoppedLast(), 6101), publishedAt(stoppedLast(), 0),
                stoppedLast().postgres(shutDown().with(f -> f.timeline = new Timeline(2))),
                stoppedLast().postgres(shutDown().with(f -> f.walEnd = Lsn.ZERO)),
                stoppedLast().postgres(Situation.stopped(PostgresRole.PRIMARY, "in production", false)
                        .with(f -> f.walEnd = new Lsn(6100))))
                .forEach(situation -> races(Rule.START_REPLICA, situation));
    }

    @Test
    void theLastPrimaryStartsAsAStandbyIfItMayNotLead() {
        GuardState unguarded = GuardState.NONE.withTrouble(Optional.of("no watchdog"));
        Situation outsider = with(stoppedLast(), s -> s.failsafe = Map.of("b", "http://host-b:8008/patroni"));
        List.of(configured(stoppedLast(), s -> s.nofailover = true),
                stoppedLast().postgres(shutDown().withGuard(unguarded)),
                remembering(stoppedLast(), m -> m.dropped = Optional.of(LEASE)), stoppedLast().failures(1, NOW),
                promisedTo(stoppedLast(), Optional.empty()), configured(outsider, s -> s.failsafe = true),
                stoppedLast().failover(A, B))
                .forEach(situation -> races(Rule.START_REPLICA, situation));
    }

    @Test
    void aFailoverKeyThatAsksForNothingNowDoesNotCostTheUnloggedTables() {
        races(Rule.ACQUIRE, stoppedLast().failover(null, null));
        races(Rule.ACQUIRE, stoppedLast().scheduled("2027-01-01T00:00:00Z"));
    }

    private static Optional<Rule> beforeStart(Situation situation) {
        return StaleData.beforeStart(facts(situation)).map(Decision::rule);
    }

    private static Situation toStart() {
        return Situation.leading().postgres(shutDown()).asked(Purpose.GIVE_UP).answer(B, replicaAt(6100));
    }

    @Test
    void aHolderDoesNotStartDataThatIsOlderThanTheClusters() {
        Optional<Rule> stale = Optional.of(Rule.RELEASE_STALE_DATA);
        assertEquals(Optional.empty(), beforeStart(publishedAt(toStart(), 6100)));
        assertEquals(stale, beforeStart(publishedAt(toStart(), 6101)));
        assertEquals(stale, beforeStart(with(publishedAt(toStart(), 6101), s -> s.history = TimelineHistory.ABSENT)));
        assertEquals(stale, beforeStart(forkedAt(toStart(), 6100)));
        assertEquals(stale, beforeStart(toStart().answer(C, replicaAt(6101))));
        assertEquals(Optional.of(Rule.START_ASKS), beforeStart(toStart().asked(Purpose.RACE)));
        assertEquals(Optional.of(Rule.LOCK_PENDING),
                beforeStart(remembering(toStart().storeSilent(), m -> m.upkeep.statusWritten = Lsn.ZERO)));
    }

    @Test
    void aPositionOfAnotherTimelineDoesNotStopTheOnlyPrimary() {
        assertEquals(Optional.empty(), beforeStart(toStart().storeSilent()));
        assertEquals(Optional.empty(),
                beforeStart(toStart().answer(C, report(PostgresRole.REPLICA, 9000, 2, Map.of()))));
        assertEquals(Optional.empty(), beforeStart(publishedAt(toStart(), 9000)
                .postgres(shutDown().with(f -> f.timeline = new Timeline(2)))));
    }

    private static Situation toPromote() {
        return Situation.leading().postgres(Situation.replica());
    }

    private static Optional<Rule> beforePromotion(Situation situation) {
        return StaleData.beforePromotion(facts(situation)).map(Decision::rule);
    }

    @Test
    void aLockFromBeforeARestartDoesNotPromoteAnOlderTimeline() {
        assertEquals(Optional.of(Rule.RELEASE_STALE_DATA), beforePromotion(forkedAt(toPromote(), 5000)));
        List.of(toPromote().raced(), toPromote().synchronous(QUORUM, B, 1, A, C), toPromote().failures(1, NOW),
                toPromote().failover(null, A), toPromote().postgres(Situation.replicaOnTimeline(2)))
                .forEach(checked -> assertEquals(Optional.empty(), beforePromotion(forkedAt(checked, 5000))));
    }

    @Test
    void theLeaderOfTheSyncKeyNeedsVotesIfItLacksWhatItHasPublished() {
        Situation behind = publishedAt(toPromote().synchronous(PRIORITY, A, 0, B), 5001);
        assertEquals(Optional.of(Rule.RELEASE_STALE_DATA), beforePromotion(behind));
        List.of(toPromote().synchronous(PRIORITY, A, 0), toPromote().synchronous(PRIORITY, B, 0, A),
                toPromote().synchronous(PRIORITY, A, 0, B).failover(null, A))
                .forEach(other -> assertEquals(Optional.empty(), beforePromotion(publishedAt(other, 5001))));
        races(Rule.ACQUIRE, Situation.racing().synchronous(PRIORITY, A, 0, B));
        races(Rule.RACE_NOT_HEALTHIEST, publishedAt(Situation.racing().synchronous(PRIORITY, A, 0, B), 5001));
    }

    @Test
    void checkTimelineKeepsAnOlderTimelineOutOfTheRace() {
        races(Rule.ACQUIRE, forkedAt(Situation.racing(), 5000));
        races(Rule.ACQUIRE, configured(Situation.racing(), s -> s.checkTimeline = true));
        races(Rule.RACE_NOT_HEALTHIEST, configured(forkedAt(Situation.racing(), 5000), s -> s.checkTimeline = true));
    }

    @Test
    void onlyTheForksOfItsOwnOrLaterTimelinesShortenAPosition() {
        UnaryOperator<Situation> exact = situation -> configured(situation, s -> s.maximumLagOnFailover = 0);
        races(Rule.ACQUIRE, exact.apply(forkedAt(Situation.racing().postgres(Situation.replicaOnTimeline(2)), 100)));
        races(Rule.RACE_NOT_HEALTHIEST, exact.apply(publishedAt(forkedAt(Situation.racing(), 6000), 6000)));
    }

    @Test
    void aRunningPrimaryEndsTheRaceWhetherOrNotTheSyncKeyNamesIt() {
        PeerReport ahead = report(PostgresRole.PRIMARY, 6000, 1, Map.of());
        races(Rule.ACQUIRE, Situation.racing().synchronous(PRIORITY, B, 0, A).answer(B, replicaAt(6000)));
        races(Rule.RACE_NOT_HEALTHIEST, Situation.racing().synchronous(PRIORITY, B, 0, A).answer(B, ahead));
        races(Rule.RACE_NOT_HEALTHIEST, Situation.racing().synchronous(PRIORITY, B, 0, A).answer(C, PRIMARY));
        races(Rule.RACE_NOT_HEALTHIEST, Situation.racing().synchronous(PRIORITY, B, 0, A).answer(C, PRIMARY)
                .answer(B, replicaAt(5000)));
        races(Rule.ACQUIRE, Situation.racing().answer(B, notRunning(PRIMARY)));
    }

    @Test
    void noSecondLockIsTakenWhileOneAwaitsItsProof() {
        races(Rule.LOCK_PENDING, Situation.racing().holdingUntil(NOW));
    }

    @Test
    void aSwitchoverDoesNotHideAMemberWithMoreWal() {
        races(Rule.RACE_NOT_HEALTHIEST, Situation.racing().failover(B, null).answer(C, replicaAt(6000)));
    }

    @Test
    void anUnknownTimelineOrIdentifierDoesNotKeepAMemberOutOfTheRace() {
        Situation unknown = forkedAt(Situation.unlocked().asked(Purpose.RACE), 100)
                .postgres(Situation.replicaOnTimeline(0));
        races(Rule.ACQUIRE, configured(unknown, s -> s.maximumLagOnFailover = 0));
        races(Rule.ACQUIRE, with(Situation.racing(), s -> s.initialize = Optional.empty())
                .postgres(Situation.replica().with(f -> f.systemIdentifier = Optional.empty())));
    }

    @Test
    void aLoserOfTheRaceRestoresOnlySettingsThatItRemembers() {
        Situation loser = with(Situation.racing().answer(C, replicaAt(6000)), s -> {
            s.config = Map.of();
            s.configRevision = Revision.ABSENT;
        });
        assertEquals("", RuleTable.told(LeaderRace.decide(facts(loser))));
        remembering(loser, m -> m.upkeep.config = Map.of("synchronous_mode", true));
        assertEquals("RestoreConfig", RuleTable.told(LeaderRace.decide(facts(loser))));
    }

    @Test
    void aHigherPriorityDoesNotMakeUpForLessWal() {
        races(Rule.ACQUIRE,
                Situation.racing().answer(C, report(PostgresRole.REPLICA, 4999, 1, Map.of("failover_priority", 9))));
    }

    @Test
    void anEmptyFailoverKeyDoesNotLiftTheLimitOfTheLag() {
        races(Rule.RACE_NOT_HEALTHIEST, publishedAt(Situation.racing().failover(null, null), 1L << 30));
    }

    private static Situation failsafe(boolean on, Map<String, String> list) {
        return configured(with(Situation.racing(), s -> s.failsafe = list), s -> s.failsafe = on);
    }

    @Test
    void theFailsafeListKeepsOutStrangersOnlyWhileItCountsAndNoRequestIsDue() {
        Map<String, String> onlyB = Map.of("b", "http://host-b:8008/patroni");
        races(Rule.RACE_NOT_ALLOWED, failsafe(true, onlyB).failover(null, null));
        races(Rule.RACE_NOT_ALLOWED, failsafe(true, onlyB).scheduled("2027-01-01T00:00:00Z"));
        races(Rule.ACQUIRE, failsafe(false, onlyB));
        races(Rule.ACQUIRE, failsafe(true, Map.of()));
    }

    @Test
    void theFormerLeaderStepsBackOnlyForAMemberThatCanTakeTheLock() {
        races(Rule.ACQUIRE, Situation.racing().failover(A, null)
                .answer(C, report(PostgresRole.REPLICA, 5000, 1, Map.of("nofailover", true))));
        races(Rule.ACQUIRE, with(Situation.racing().failover(A, C), s -> s.members.remove(C)));
        races(Rule.ACQUIRE, Situation.racing().synchronous(PRIORITY, A, 0, B).failover(A, C)
                .answer(B, notRunning(replicaAt(5000))));
    }

    @Test
    void theLeaderOfAQuorumKeyNeedsNoAnswers() {
        races(Rule.ACQUIRE, Situation.unlocked().asked(Purpose.RACE).synchronous(QUORUM, A, 1, B, C));
    }

    @Test
    void aFounderWaitsNeitherForItselfNorForAnIdentifierThatIsThere() {
        Supplier<Situation> founder = () -> remembering(Situation.racing(), m -> m.founder = true);
        races(Rule.ACQUIRE, founder.get());
        races(Rule.CLAIM_EXISTING_DATA, with(founder.get(), s -> s.initialize = Optional.of("")));
    }

    @Test
    void aStandbyClusterNeitherStartsAPrimaryInPlaceNorChecksTheTimeline() {
        races(Rule.START_REPLICA, StandbyClusterTest.standby(stoppedLast()));
        races(Rule.ACQUIRE, StandbyClusterTest.standby(
                configured(forkedAt(Situation.racing(), 5000), s -> s.checkTimeline = true)));
    }

    @Test
    void dataIsNotCalledStaleBeforeItsTimelineAndItsEndAreKnown() {
        assertEquals(Optional.empty(), beforePromotion(toPromote().postgres(Situation.replicaOnTimeline(0))));
        Situation replaying = toPromote().postgres(Situation.replica().withReplayOfOwnLog(true));
        assertEquals(Optional.of(Rule.STARTING_REPLICA),
                beforePromotion(publishedAt(replaying.synchronous(PRIORITY, A, 0, B), 5001)));
    }

    private static Optional<Rule> election(Situation situation) {
        return Election.beforePromotion(facts(situation), situation.lock.lock().orElseThrow()).map(Decision::rule);
    }

    @Test
    void aSyncKeyFromBeforeTheLockElectsNobody() {
        Supplier<Situation> leader = () -> toPromote().synchronous(PRIORITY, A, 0, B).names("b");
        assertEquals(Optional.empty(), election(leader.get()));
        assertEquals(Optional.of(Rule.LOCK_PENDING), election(withLaterLock(leader.get())));
        assertEquals(Optional.of(Rule.LOCK_PENDING),
                election(withLaterLock(toPromote().synchronous(PRIORITY, null, 0))));
        assertEquals(Optional.of(Rule.LOCK_PENDING),
                election(withLaterLock(toPromote().synchronous(SyncSettings.OFF, A, 0, B))));
        assertEquals(Optional.empty(), election(withLaterLock(toPromote())));
        assertEquals(Optional.empty(), election(toPromote().storeSilent()));
    }

    @Test
    void aSyncKeyRulesAsLongAsItNamesStandbysAlsoWhenTheModeIsOff() {
        Situation off = toPromote().synchronous(SyncSettings.OFF, B, 0, C);
        assertEquals(Optional.of(Rule.COLLECT_CUTS), election(off));
        assertEquals(Optional.of(new Revision(7)), Election.compared(facts(off)));
        assertEquals(Optional.of(Revision.ABSENT), Election.compared(facts(toPromote().synchronous(QUORUM, null, 0))));
        assertTrue(Election.isLeader(facts(toPromote().synchronous(SyncSettings.OFF, B, 0))));
        assertFalse(Election.isLeader(facts(toPromote().synchronous(PRIORITY, B, 0))));
    }

    @Test
    void theCandidateVotesTooAndTheVotesOfAnEarlierLockDoNotCount() {
        Supplier<Situation> outsider = () -> toPromote().synchronous(QUORUM, B, 0, C).vote(C, 1, 5000);
        assertEquals(Optional.of(Rule.COLLECT_CUTS), election(outsider.get()));
        assertEquals(Optional.of(Rule.COLLECT_CUTS),
                election(remembering(outsider.get(), m -> m.sync.round = new SyncMemory.Round(new Revision(4), 4))));
    }

    @Test
    void onlyAFailoverForcesAndOnlyTheLeaderOfTheKeyHasAVoterElected() {
        assertFalse(Election.isForced(facts(toPromote().failover(B, A))));
        assertFalse(Election.mayElect(facts(Situation.leading().synchronous(QUORUM, C, 0, B)), B));
        assertFalse(Election.mayTry(facts(Situation.racing().synchronous(QUORUM, B, 0, C).failover(B, null)), A));
    }

    @Test
    void theKeyOfAPromotionPromisesNoStandbyThatMayLackACommit() {
        Facts afterQuorum = facts(toPromote().synchronous(STRICT, B, 1, A, C));
        SyncState key = Election.key(afterQuorum).orElseThrow();
        assertEquals(Set.of(), Election.promoted(afterQuorum, key).voters());
        Facts own = facts(toPromote().synchronous(PRIORITY, A, 0, B));
        assertEquals(List.of(), Election.keyOfPromotion(own));
        Facts behind = facts(publishedAt(toPromote().synchronous(PRIORITY, B, 0, A), 5001));
        assertTrue(Election.keyOfPromotion(behind).get(0) instanceof Effect.WriteStatus);
    }

    @Test
    void commitsWaitForTheVotersOfTheKeyFromTheFirstOneOn() {
        Facts quorum = facts(toPromote().synchronous(QUORUM, A, 1, B, C));
        assertEquals(StandbyRule.any(1, Set.of(B, C)), Election.names(quorum, Election.key(quorum)));
        for (StandbyNames names : List.of(new StandbyNames("b", "b", false), new StandbyNames("b", "", true))) {
            Situation situation = toPromote().synchronous(PRIORITY, A, 0, B);
            assertEquals(Optional.of(Rule.PREPARE_PROMOTION),
                    election(situation.postgres(situation.postgres.withSync(names, Revision.ABSENT))));
        }
        Situation stopped = Situation.leading().postgres(shutDown()).synchronous(PRIORITY, A, 0, B);
        Optional<Effect> waitForB = Optional.of(new Effect.SetStandbyNames("b"));
        assertEquals(waitForB, Election.beforeStart(facts(stopped)));
        assertEquals(waitForB, Election.beforeStart(facts(remembering(stopped, m -> m.sync.known = stopped.sync)
                .storeSilent())));
    }

    @Test
    void aMemberThatDoesNotLeadByTheKeyCannotPassItOn() {
        Facts facts = facts(Situation.leading().synchronous(PRIORITY, C, 0, A));
        assertEquals(List.of(new Effect.HandOverLeaderLock(B, ClusterStatus.EMPTY)),
                Election.toSuccessor(facts, B, ClusterStatus.EMPTY));
    }

    @Test
    void aFailoverToAnotherMemberDoesNotForceThisOne() {
        assertFalse(Election.isForced(facts(toPromote().failover(null, C))));
    }

    private static Situation unreadable(Situation situation, SyncSettings settings) {
        return with(situation.synchronous(settings, null, 0),
                s -> s.sync = Optional.of(new SyncState(Optional.empty(), 0, Set.of(), new Revision(7))));
    }

    @Test
    void anUnreadableKeyCallsForNoVotesFromAPrimaryOrWhileTheModeIsOff() {
        assertTrue(Election.isLeader(facts(unreadable(Situation.leading(), QUORUM))));
        assertTrue(Election.isLeader(facts(unreadable(toPromote(), SyncSettings.OFF))));
    }

    @Test
    void commitsWaitForWhomTheNewKeyNamesAlsoIfTheOldOneNamedNoVoterOrNoLeader() {
        Facts noVoter = facts(toPromote().synchronous(QUORUM, B, 0));
        assertEquals(StandbyRule.any(1, Set.of(B)), Election.names(noVoter, Election.key(noVoter)));
        Facts noLeader = facts(unreadable(toPromote(), QUORUM).member(B, PostgresRole.UNINITIALIZED, Map.of()));
        assertEquals(StandbyRule.any(1, Set.of(C)), Election.names(noLeader, Election.key(noLeader)));
    }

    @Test
    void theKeyOfAMemberThatIsAloneStillCallsForAVote() {
        SyncState alone = new SyncState(Optional.empty(), 0, Set.of(A), new Revision(7));
        assertEquals(new SyncStep.Key(A, 0, Set.of()),
                Election.promoted(facts(toPromote().synchronous(QUORUM, null, 0)), alone));
    }

    @Test
    void aPromotionWaitsForTheSyncKeyAndForNamesThatAreNotInEffectYet() {
        assertEquals(Optional.of(Rule.LOCK_PENDING), election(toPromote().synchronous(QUORUM, null, 0).storeSilent()));
        PostgresStatus reloading = Situation.replica().withSync(new StandbyNames("", "b", true), Revision.ABSENT);
        assertEquals(Optional.of(Rule.PREPARE_PROMOTION),
                election(toPromote().synchronous(PRIORITY, A, 0, B).postgres(reloading)));
    }

    @Test
    void aPrimaryStartsWithoutASyncKey() {
        assertEquals(Optional.empty(), Election.beforeStart(facts(toStart().synchronous(PRIORITY, null, 0))));
    }

    @Test
    void aFormerPrimaryBehindTheStoreIsNotPromotedWhileTheOtherMembersAreAbsent() {
        Situation alone = toPromote().asked(Purpose.GIVE_UP).postgres(Situation.replica()
                .with(f -> f.lineage = new Lineage(new Timeline(1), List.of(), true, Timeline.UNKNOWN)));
        alone.members.keySet().retainAll(List.of(A));
        assertEquals(Optional.empty(), beforePromotion(publishedAt(alone, 5000)));
        assertEquals(Optional.of(Rule.RELEASE_STALE_DATA), beforePromotion(publishedAt(alone, 9_000_000)));
    }

    @Test
    void aPrimaryWithAnUnknownEndOfWalStartsAsAStandbyUnlessItHasJustCrashed() {
        PostgresStatus unknown = shutDown().with(f -> f.walEnd = Lsn.ZERO);
        assertEquals("DisarmGuard BeginStartReplica",
                RuleTable.told(StaleData.beforeStart(facts(toStart().postgres(unknown))).orElseThrow()));
        assertEquals(Optional.empty(), beforeStart(toStart().postgres(unknown.with(f -> f.mayWrite = true))));
    }

    @Test
    void aFormerPrimaryThatKeptItsLockAsksWhetherAMemberHasMoreWal() {
        Situation former = toPromote().postgres(Situation.replica()
                .with(f -> f.lineage = new Lineage(new Timeline(1), List.of(), true, Timeline.UNKNOWN)));
        assertEquals(Optional.of(Rule.START_ASKS), beforePromotion(former));
        assertEquals(Optional.empty(), beforePromotion(former.asked(Purpose.GIVE_UP).answer(B, replicaAt(5000))));
        assertEquals(Optional.of(Rule.RELEASE_STALE_DATA), beforePromotion(former.answer(C, replicaAt(5001))));
    }

    /** The upgraded data is in place, no primary has run with it, and the end of its WAL is unknown. */
    private static Optional<Rule> beforeFirstStart(String clusterState) {
        UpgradeOperation upgrade = SampleUpgrade.committed(Changes.OTHER_SYSTEM, Situation.SYSTEM).with(next ->
                next.commit = Optional.of(new Commit(Situation.WALL, new Lsn(6000), Optional.empty(),
                        Optional.empty())));
        Observation s = toStart().upgrading(upgrade)
                .postgres(Situation.stopped(PostgresRole.PRIMARY, clusterState, false)).seen();
        UpgradeFiles installed = new UpgradeFiles(upgrade.id(), UpgradeFiles.Phase.INSTALLED, Optional.empty(), false,
                Optional.empty(), Optional.empty(), Optional.empty());
        Observation seen = new Observation(s.now(), s.wall(), s.cluster(), s.lock(), s.postgres(), s.peers(), s.task(),
                s.intent(), s.settings(), s.memory(), s.cuts(), s.restore(), installed);
        return StaleData.beforeStart(new Facts(seen, seen.memory())).map(Decision::rule);
    }

    @Test
    void upgradedDataStartsAsThePrimaryWithoutAKnownEndOfWalOnlyAfterACleanShutdown() {
        assertEquals(Optional.empty(), beforeFirstStart("shut down"));
        assertEquals(Optional.of(Rule.START_READONLY), beforeFirstStart("in production"));
    }
}
