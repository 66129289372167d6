package io.matriarch.ha;

import static io.matriarch.ha.Changes.OTHER_SYSTEM;
import static io.matriarch.ha.Changes.PRIORITY;
import static io.matriarch.ha.Changes.QUORUM;
import static io.matriarch.ha.Changes.ago;
import static io.matriarch.ha.Changes.facts;
import static io.matriarch.ha.Changes.forkedAt;
import static io.matriarch.ha.Changes.notRunning;
import static io.matriarch.ha.Changes.promisedTo;
import static io.matriarch.ha.Changes.remembering;
import static io.matriarch.ha.Changes.shutDown;
import static io.matriarch.ha.Changes.with;
import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.C;
import static io.matriarch.ha.Situation.LEASE;
import static io.matriarch.ha.Situation.NOW;
import static io.matriarch.ha.Situation.replicaAt;
import static io.matriarch.ha.Situation.report;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.PostgresState;
import io.matriarch.cluster.Revision;
import io.matriarch.ha.HaMemory.Purpose;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The conditions under which a server may write, vote or give up the lock, one at a time. */
class WriterSafetyTest {

    private static final LeaderLock LOCK = new LeaderLock(A, LEASE, new Revision(5));
    private static final PostgresStatus ORPHANS = Situation.stopped(PostgresRole.PRIMARY, "in production", true);

    private static void decides(Rule rule, Situation situation) {
        assertEquals(rule, situation.decision().rule());
    }

    private static void fences(Situation situation) {
        assertEquals(new Effect.Fence(), situation.decision().effects().stream().findFirst().orElse(null));
    }

    /** The last proof of a synchronous primary was sent so many seconds ago. */
    private static Situation lapsed(int seconds) {
        Situation situation = Situation.leading().synchronous(PRIORITY, A, 0, B).names("b");
        situation.lock = new LockHold(Optional.of(LOCK), Optional.of(ago(1)),
                Optional.of(new LockHold.Proof(LOCK, ago(seconds))));
        return remembering(situation, m -> m.sync.protects = true);
    }

    @Test
    void onlyARunningPrimaryThatItsStandbysProtectOutlivesItsLease() {
        decides(Rule.LAPSE, lapsed(9));
        List.of(lapsed(10), lapsed(3).lockedBy(B), lapsed(3).running(new Operation.Promote()),
                lapsed(3).postgres(ORPHANS), lapsed(3).names(""), lapsed(3).synchronous(PRIORITY, A, 0),
                lapsed(3).synchronous(PRIORITY, C, 0, B).postgres(Situation.silent(PostgresRole.PRIMARY)))
                .forEach(WriterSafetyTest::fences);
    }

    @Test
    void aLapsedLockIsTakenAgainOnlyForARunningPrimaryOfThisCluster() {
        decides(Rule.ACQUIRE_IN_PLACE, lapsed(3).nobodyLeads());
        decides(Rule.LAPSE, with(lapsed(3), s -> s.memory = facts(s).memory()).storeSilent());
        decides(Rule.LAPSE, lapsed(3).nobodyLeads().postgres(Situation.silent(PostgresRole.PRIMARY)));
        decides(Rule.LAPSE, with(lapsed(3).nobodyLeads(), s -> s.initialize = Optional.of(OTHER_SYSTEM)));
    }

    /** The guard holds an asynchronous primary whose last renewal was sent so many seconds ago. */
    private static Situation suspended(int seconds) {
        return suspended(seconds, 2250);
    }

    private static Situation suspended(int seconds, int provenMillis) {
        Situation situation = Situation.leading().postgres(guardedBy(GuardState.armed(LOCK.epoch()).suspending()));
        situation.lock = new LockHold(Optional.of(LOCK),
                Optional.of(ago(seconds).plus(Duration.ofMillis(provenMillis))), lapsed(seconds).lock.proof());
        return situation;
    }

    private static PostgresStatus guardedBy(GuardState guard) {
        return Situation.silent(PostgresRole.PRIMARY).withGuard(guard);
    }

    @Test
    void aSuspendedPrimaryIsKeptOnlyWhileItsLeaseMayStillBeRenewed() {
        decides(Rule.SUSPENDED, suspended(14).storeSilent());
        decides(Rule.SUSPENDED, suspended(3).answer(B, replicaAt(5000)));
        List.of(suspended(15), suspended(3).lockedBy(B), suspended(3).nobodyLeads(),
                suspended(3).running(new Operation.Promote()),
                remembering(suspended(3).storeSilent(), m -> m.paused = true),
                suspended(3).storeSilent().answer(C, report(PostgresRole.PRIMARY, 5000, 2, Map.of())),
                suspended(3).postgres(guardedBy(GuardState.armed(LOCK.epoch()))),
                suspended(3).postgres(guardedBy(GuardState.armed(new Revision(4)).suspending())),
                with(suspended(3), s -> s.lock = new LockHold(Optional.empty(), Optional.empty(), s.lock.proof())),
                with(suspended(3), s -> s.lock = new LockHold(Optional.of(LOCK), Optional.empty())))
                .forEach(WriterSafetyTest::fences);
    }

    private static Situation connected(Situation situation) {
        return with(situation, s -> s.contacts = new Contacts(Optional.empty(), Map.of(), true, Set.of()));
    }

    @Test
    void aSuspensionLastsLongerWithAMajorityOrALongerLease() {
        decides(Rule.SUSPENDED, connected(suspended(59).storeSilent()));
        decides(Rule.SUSPENDED, suspended(41, 29_200).storeSilent());
        List.of(connected(suspended(60)), suspended(42, 29_200), connected(suspended(20).nobodyLeads()),
                connected(suspended(20).storeSilent().answer(C, report(PostgresRole.PRIMARY, 5000, 2, Map.of()))))
                .forEach(WriterSafetyTest::fences);
        assertEquals("The suspension reached its limit of 60 s after the last renewal of the leader lock",
                connected(suspended(60)).decision().notes().get(0).text());
    }

    @Test
    void aServerThatIsSuspendedUnderAValidHoldIsNotFrozen() {
        Situation early = remembering(suspended(28, 29_200), m -> m.troubleSince = Optional.of(ago(20)));
        decides(Rule.SUSPENDED, early);
        assertEquals(Optional.empty(), early.decision().memory().troubleSince());
    }

    @Test
    void aServerThatAnswersLateIsNotFrozen() {
        PostgresStatus slow = Situation.silent(PostgresRole.PRIMARY).with(facts -> {
            facts.state = PostgresState.RUNNING;
            facts.vitals = Vitals.UNKNOWN.withSlow(true);
        });
        Situation late = remembering(Situation.leading().postgres(slow), m -> m.troubleSince = Optional.of(ago(20)));
        decides(Rule.PRIMARY_SILENT, late);
        decides(Rule.GIVE_UP_ASKS, late.postgres(slow.with(facts -> facts.vitals = Vitals.UNKNOWN)));
    }

    @Test
    void aSuspensionDoesNotCountAgainstTheVolume() {
        StallClock clock = new StallClock();
        Vitals pending = Vitals.measured(Vitals.UNKNOWN.lastWrite(), Duration.ofSeconds(40), Duration.ZERO);
        PostgresStatus server = guardedBy(GuardState.armed(LOCK.epoch())).with(facts -> facts.vitals = pending);
        HaSettings settings = Situation.leading().seen().settings();
        clock.complete(server, ago(7), Duration.ZERO, Map.of(), settings);
        clock.complete(server.withGuard(server.guard().suspending()), ago(2), Duration.ZERO, Map.of(), settings);
        assertEquals(Duration.ofSeconds(2),
                clock.complete(server, NOW, Duration.ZERO, Map.of(), settings).vitals().withoutProgress());
    }

    private static Situation promisedUntil(Tick until) {
        return with(Situation.leading(), s -> s.lock = new LockHold(Optional.of(LOCK), Optional.of(ago(1)),
                Optional.empty(), Optional.of(until)));
    }

    @Test
    void aFailsafePromiseCoversNoPromotionAndEndsWithAnotherHolder() {
        Tick later = NOW.plus(Duration.ofSeconds(1));
        decides(Rule.LAPSE, promisedUntil(later));
        List.of(promisedUntil(NOW), promisedUntil(later).lockedBy(B),
                promisedUntil(later).running(new Operation.Promote())).forEach(WriterSafetyTest::fences);
    }

    private static Situation adopting() {
        return Situation.agentBack().nobodyLeads().asked(Purpose.ADOPTION).answer(B, replicaAt(5000));
    }

    @Test
    void aRestartedAgentKeepsItsPrimaryOnlyIfNothingShowsAnother() {
        decides(Rule.ACQUIRE_IN_PLACE, adopting());
        decides(Rule.ADOPTION_WAITS, adopting().postgres(Situation.silent(PostgresRole.PRIMARY)));
        List.of(adopting().postgres(ORPHANS), adopting().lockedBy(B), adopting().running(new Operation.Promote()),
                adopting().holdingUntil(NOW), forkedAt(adopting(), 5000), adopting().synchronous(QUORUM, B, 1, A, C),
                with(adopting(), s -> s.initialize = Optional.of(OTHER_SYSTEM)),
                adopting().answer(C, report(PostgresRole.PRIMARY, 5000, 1, Map.of())),
                adopting().answer(C, report(PostgresRole.REPLICA, 5000, 2, Map.of())),
                remembering(Situation.agentBack(), m -> m.adopted = Optional.of(LEASE)))
                .forEach(WriterSafetyTest::fences);
    }

    @Test
    void aRestartedAgentRenewsTheLockOfASynchronousPrimary() {
        decides(Rule.ADOPT_LOCK, Situation.agentBack().synchronous(PRIORITY, A, 0, B).names("b"));
    }

    private static Situation askedToVote(MemberName asker, long epoch) {
        return with(Situation.following(), s -> s.intent = new OperatorIntent(false, Optional.empty(), Optional.empty(),
                false, Optional.of(new OperatorIntent.CutRequest(new Revision(epoch), asker))));
    }

    private static boolean votes(Situation situation) {
        return CutRules.decide(facts(situation)).isPresent();
    }

    @Test
    void aMemberVotesOnlyForTheHolderThatTheStoreShowsAndOnlyWhileNothingElseRuns() {
        assertTrue(votes(askedToVote(B, 6)));
        assertTrue(votes(promisedTo(askedToVote(B, 6), Optional.of(B))));
        List.of(askedToVote(B, 5), askedToVote(C, 6), askedToVote(B, 11), askedToVote(B, 6).storeSilent(),
                askedToVote(A, 6).lockedBy(A), askedToVote(B, 6).postgres(Situation.primary()),
                askedToVote(B, 6).postgres(Situation.directory(PostgresStatus.DataDirectory.EMPTY)),
                askedToVote(B, 6).synchronous(QUORUM, B, 1, A, C), promisedTo(askedToVote(B, 6), Optional.of(C)),
                askedToVote(B, 6).running(new Operation.Follow(Optional.empty())))
                .forEach(situation -> assertFalse(votes(situation)));
    }

    /** The view has revision 10. */
    private static Situation cutAt(long epoch, Situation situation) {
        return situation.postgres(situation.postgres.withSync(StandbyNames.NONE, new Revision(epoch)));
    }

    private static Optional<Tick> foreignSince(Situation situation) {
        return facts(situation).memory().sync().foreign();
    }

    @Test
    void aStoreCountsAsReplacedOnlyWhileItIsSeenBehindTheLastCut() {
        Supplier<Situation> doubted = () -> remembering(Situation.following(),
                m -> m.sync.foreign = Optional.of(ago(5)));
        assertEquals(Optional.of(NOW), foreignSince(cutAt(700, Situation.following())));
        assertEquals(Optional.of(ago(5)), foreignSince(cutAt(700, doubted.get())));
        assertEquals(Optional.of(ago(5)), foreignSince(cutAt(700, doubted.get().storeSilent())));
        assertEquals(Optional.empty(), foreignSince(cutAt(doubted.get().leader.orElseThrow().epoch().value(),
                doubted.get())));
    }

    @Test
    void aLockFromBeforeTheCutShowsAnotherStoreWhateverItsRevision() {
        assertEquals(Optional.of(NOW), foreignSince(cutAt(10, Situation.following())));
    }

    @Test
    void theCutOfAReplacedStoreIsForgottenBeforeTheNewOneIsMade() {
        Situation replaced = remembering(cutAt(700, askedToVote(B, 6)), m -> m.sync.foreign = Optional.of(ago(10)));
        assertEquals("ForgetCut Cut", RuleTable.told(replaced.decision()));
    }

    private static Situation paused(PostgresStatus server) {
        return Situation.unlocked().pausedCluster().postgres(server);
    }

    private static Situation toRestart(Situation situation) {
        situation.intent = new OperatorIntent(false, Optional.of(new OperatorIntent.Restart(1, Duration.ofMinutes(1))),
                Optional.empty(), false);
        return situation;
    }

    @Test
    void inAPauseOnlyTheClustersOwnLatestPrimaryTakesTheLock() {
        Consumer<Situation> foreign = s -> s.initialize = Optional.of(OTHER_SYSTEM);
        decides(Rule.ACQUIRE_IN_PLACE, paused(Situation.primary()));
        List.of(paused(Situation.primary()).lockedBy(B), with(paused(Situation.primary()), foreign),
                forkedAt(paused(Situation.primary()), 5000)).forEach(other -> decides(Rule.PAUSED_PRIMARY, other));
        decides(Rule.ACQUIRE, toRestart(paused(shutDown())));
        List.of(paused(shutDown()).lockedBy(B), with(paused(shutDown()), foreign), forkedAt(paused(shutDown()), 5000),
                paused(shutDown()).synchronous(QUORUM, B, 1, A, C))
                .forEach(other -> decides(Rule.PAUSED_STOPPED, toRestart(other)));
    }

    @Test
    void inAPauseOnlyTheNamedCandidateIsPromoted() {
        Supplier<Situation> named = () -> paused(Situation.replica()).failover(B, A);
        decides(Rule.ACQUIRE, named.get());
        List.of(paused(Situation.replica()), named.get().synchronous(PRIORITY, B, 0, C),
                named.get().postgres(Situation.silent(PostgresRole.REPLICA)),
                with(named.get(), s -> s.initialize = Optional.of(OTHER_SYSTEM)),
                remembering(named.get(), m -> m.noRaceUntil = Optional.of(NOW.plus(Duration.ofSeconds(1)))))
                .forEach(other -> decides(Rule.PAUSED_WAITS, other));
        Supplier<Situation> holder = () -> Situation.leading().pausedCluster().postgres(Situation.replica());
        decides(Rule.PAUSED_RELEASES, holder.get());
        decides(Rule.LOCK_PENDING, holder.get().raced().holdingUntil(NOW));
    }

    @Test
    void inAPauseNothingIsDoneUnderALockThatIsNotProven() {
        Supplier<Situation> unproven = () -> Situation.leading().pausedCluster().holdingUntil(NOW);
        decides(Rule.PAUSED_PRIMARY, unproven.get().failover(A, B));
        decides(Rule.PAUSED_RELEASES, unproven.get().postgres(shutDown()).moving(B, Optional.empty()));
        fences(Situation.leading().pausedCluster().postgres(ORPHANS));
    }

    @Test
    void inAPauseALockThatHasMovedOnStartsNoPrimary() {
        decides(Rule.LOCK_LOST, toRestart(Situation.leading().pausedCluster().postgres(shutDown()).lockedBy(B)));
    }

    @Test
    void inAPauseAPrimaryThatDoesNotAnswerIsNotMadeToFollow() {
        decides(Rule.PAUSED_WAITS, paused(Situation.silent(PostgresRole.PRIMARY)).lockedBy(B));
    }

    @Test
    void inAPauseTheNamedCandidateDoesNotContestTheLock() {
        decides(Rule.FOLLOWING, paused(Situation.replica()).lockedBy(B).failover(B, A));
    }

    @Test
    void inAPauseAStandbyClusterStopsNoPrimaryAndNeedsAProvenLock() {
        Supplier<Situation> holder = () -> StandbyClusterTest.standby(Situation.leading()).pausedCluster();
        decides(Rule.LEADING, holder.get());
        decides(Rule.LOCK_PENDING, holder.get().postgres(Situation.replica()).holdingUntil(NOW));
    }

    @Test
    void aSwitchoverThatLeftThePrimaryRunningIsForgotten() {
        Decision decision = Situation.leading().moving(B, Optional.empty()).decision();
        assertEquals(Optional.empty(), decision.memory().switchover());
    }

    @Test
    void aSwitchoverNeedsACandidateOnlyInAPause() {
        decides(Rule.SWITCHOVER_ASKS, Situation.leading().failover(A, null));
        decides(Rule.SWITCHOVER_CLEARED, Situation.leading().pausedCluster().failover(A, null));
        decides(Rule.SWITCHOVER_ASKS, Situation.leading().pausedCluster().failover(A, B));
    }

    @Test
    void inAPauseASwitchoverStillWaitsForTheShutdownCheckpoint() {
        decides(Rule.SWITCHOVER_CATCHES_UP,
                Situation.leading().pausedCluster().postgres(shutDown()).moving(B, Optional.empty()));
    }

    @Test
    void inAPauseAServerThatDoesNotAnswerIsLeftAloneAndAStoppedStandbyTakesNoLock() {
        Supplier<Situation> holder = () -> Situation.leading().pausedCluster();
        decides(Rule.PAUSED_WAITS, holder.get().postgres(Situation.silent(PostgresRole.PRIMARY)));
        decides(Rule.RESTART,
                toRestart(paused(Situation.stopped(PostgresRole.REPLICA, "shut down in recovery", false))));
    }

    @Test
    void inAPauseTheNamedHolderIsPromotedAlsoIfItAcceptsNoConnections() {
        PostgresStatus closed = Situation.silent(PostgresRole.REPLICA).with(f -> f.closed = Closed.CONSISTENT);
        decides(Rule.PROMOTE, Situation.leading().pausedCluster().postgres(closed).failover(null, A));
    }

    @Test
    void aStandbyThatIsNotConsistentOrDoesNotAnswerIsNotPromoted() {
        PostgresStatus silent = Situation.silent(PostgresRole.REPLICA);
        decides(Rule.PRIMARY_SILENT, Situation.leading().postgres(silent));
        decides(Rule.RELEASE_INCONSISTENT,
                Situation.leading().postgres(silent.with(f -> f.closed = Closed.INCONSISTENT)));
    }

    @Test
    void onlyTheLeaderOfTheSyncKeyStartsAsAPrimary() {
        decides(Rule.START_READONLY, Situation.leading().postgres(shutDown()).synchronous(QUORUM, B, 1, A, C));
        decides(Rule.START_READONLY,
                Situation.leading().postgres(Situation.stopped(PostgresRole.REPLICA, "shut down in recovery", false)));
    }

    private static boolean givesUp(Situation situation) {
        return Recovery.giveUp(facts(situation.asked(Purpose.GIVE_UP)), Rule.GIVE_UP_START, "").isPresent();
    }

    @Test
    void theLockIsGivenUpOnlyIfAnotherMemberCanBeElected() {
        Supplier<Situation> quorum = () -> Situation.leading().synchronous(QUORUM, A, 1, B, C);
        assertTrue(givesUp(quorum.get().answer(B, replicaAt(5000)).answer(C, replicaAt(5000))));
        List.of(quorum.get().answer(B, replicaAt(5000)), Situation.leading().storeSilent(),
                quorum.get().answer(B, replicaAt(5000)).answer(C, notRunning(replicaAt(5000))),
                quorum.get().answer(B, replicaAt(5000)).answer(new MemberName("d"), replicaAt(5000)),
                Situation.leading().synchronous(PRIORITY, A, 0, B).answer(C, replicaAt(5000)),
                Situation.leading().answer(B, report(PostgresRole.PRIMARY, 5000, 1, Map.of())),
                Situation.leading().postgres(Situation.replicaOnTimeline(2)).answer(B, replicaAt(5000)))
                .forEach(situation -> assertFalse(givesUp(situation)));
    }

    /** The primary has stopped for a switchover to b, and the time to wait for b is over. */
    private static Situation switching(PostgresStatus server, Purpose purpose, PeerReport ofB) {
        return Situation.leading().postgres(server).moving(B, Optional.of(NOW)).asked(purpose).answer(B, ofB);
    }

    @Test
    void aSwitchoverHandsOverOnlyToAMemberThatHasTheShutdownCheckpoint() {
        for (Purpose purpose : List.of(Purpose.CATCH_UP, Purpose.SWITCHOVER)) {
            decides(Rule.HAND_OVER, switching(shutDown(), purpose, replicaAt(6001)));
            for (PeerReport unfit : List.of(replicaAt(6000), notRunning(replicaAt(6001)),
                    report(PostgresRole.REPLICA, 6001, 1, Map.of("nofailover", true)))) {
                assertNotEquals(Rule.HAND_OVER, switching(shutDown(), purpose, unfit).decision().rule());
            }
        }
        decides(Rule.SWITCHOVER_FENCES, switching(ORPHANS, Purpose.CATCH_UP, replicaAt(6001)));
    }

    @Test
    void aPrimaryThatWasKilledHandsOverOnlyForAnElection() {
        PostgresStatus killed = Situation.stopped(PostgresRole.PRIMARY, "in production", false);
        decides(Rule.SWITCHOVER_ABANDONED, switching(killed, Purpose.CATCH_UP, replicaAt(9000)));
        decides(Rule.HAND_OVER_TO_ELECT,
                switching(killed, Purpose.CATCH_UP, replicaAt(5000)).synchronous(QUORUM, A, 1, B, C));
        decides(Rule.SWITCHOVER_ABANDONED,
                switching(killed, Purpose.CATCH_UP, notRunning(replicaAt(5000))).synchronous(QUORUM, A, 1, B, C));
    }

    @Test
    void aStartIsEndedForASwitchoverOnlyIfThatIsDueAndTheLockIsProven() {
        Supplier<Situation> starting = () -> Situation.leading().postgres(Situation.silent(PostgresRole.PRIMARY))
                .failover(A, B).asked(Purpose.SWITCHOVER).answer(B, replicaAt(5000));
        assertEquals("Fence ReleaseLeaderLock",
                RuleTable.told(Switchover.whileStarting(facts(starting.get())).orElseThrow()));
        List.of(starting.get().scheduled("2027-01-01T00:00:00Z"), starting.get().holdingUntil(NOW),
                starting.get().pausedCluster(), starting.get().postgres(Situation.silent(PostgresRole.REPLICA)))
                .forEach(other -> assertEquals(Optional.empty(), Switchover.whileStarting(facts(other))));
    }

    @Test
    void theEventOfASuspensionHasTheTimeUntilItsLimit() {
        Situation situation = suspended(3);
        assertEquals(12_000L, new Chronicle().tell(situation.seen(), situation.decision(), Optional.empty(),
                Optional.empty()).orElseThrow().facts().get("limit_ms"));
    }
}
