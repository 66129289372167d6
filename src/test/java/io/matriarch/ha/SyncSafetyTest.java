package io.matriarch.ha;

import static io.matriarch.ha.Changes.PRIORITY;
import static io.matriarch.ha.Changes.QUORUM;
import static io.matriarch.ha.Changes.STRICT;
import static io.matriarch.ha.Changes.facts;
import static io.matriarch.ha.Changes.remembering;
import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.C;
import static io.matriarch.ha.Situation.LEASE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SyncState;
import io.matriarch.ha.PostgresStatus.Replica;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The conditions that keep the sync key from promising more than the commits keep, one at a time. */
class SyncSafetyTest {

    private static final String TOKEN = "t";

    private static Replica row(String name, String syncState, long flushed, String slot) {
        return new Replica("replicator", name, Optional.of("192.0.2.9"), "streaming", syncState, 1, new Lsn(5000),
                new Lsn(flushed), new Lsn(flushed), slot);
    }

    private static Replica row(String name, String syncState, long flushed) {
        return row(name, syncState, flushed, name);
    }

    private static Situation streaming(Situation situation, Replica... rows) {
        return situation.postgres(situation.postgres.withReplicas(List.of(rows)));
    }

    private static SyncMemory memory(Situation situation) {
        return facts(situation).memory().sync();
    }

    private static Situation waitingForB(int seconds, long mark, Replica row) {
        return streaming(Situation.leading().synchronous(PRIORITY, A, 0).names("b"), row)
                .waited("b", seconds, mark, Set.of());
    }

    @Test
    void aStandbyHasEveryCommitOnlyIfCommitsWaitForItAndItHasPassedTheMark() {
        assertEquals(Set.of(B), memory(waitingForB(5, 4000, row("b", "sync", 4000))).ready());
        List.of(waitingForB(5, 4000, row("b", "sync", 3999)), waitingForB(5, 4000, row("b", "potential", 5000)),
                waitingForB(5, 4000, row("c", "sync", 5000)), waitingForB(5, 0, row("b", "sync", 5000)))
                .forEach(situation -> assertEquals(Set.of(), memory(situation).ready()));
    }

    @Test
    void theMarkIsSetOnlyAfterEveryBackendHasTheNewNames() {
        assertEquals(Lsn.ZERO, memory(waitingForB(0, 0, row("b", "sync", 5000))).mark());
        assertEquals(new Lsn(5000), memory(waitingForB(1, 0, row("b", "sync", 5000))).mark());
    }

    @Test
    void whatIsKnownOfTheStandbysEndsWithTheNamesOrTheServerThatProvedIt() {
        Function<String, Situation> before = names -> Situation.leading().synchronous(QUORUM, A, 0, B)
                .waited(names, 60, 4000, Set.of(B, C));
        assertEquals(Set.of(B), memory(before.apply("ANY 2 (b,c)").names("ANY 1 (b)")).ready());
        assertEquals(Set.of(), memory(before.apply("ANY 1 (b,c)").names("ANY 1 (b)")).ready());
        assertEquals(Set.of(), memory(before.apply("ANY 2 (b,c)").postgres(Situation.replica())).ready());
        PostgresStatus orphans = Situation.stopped(PostgresRole.PRIMARY, "in production", true);
        assertEquals(Set.of(), memory(before.apply("ANY 2 (b,c)").postgres(orphans)).ready());
    }

    private static boolean protects(SyncSettings settings, MemberName leader, String inEffect, String configured) {
        Situation situation = Situation.leading().synchronous(settings, leader, 0, B);
        StandbyNames names = new StandbyNames(inEffect, configured, true);
        return memory(situation.postgres(situation.postgres.withSync(names, Revision.ABSENT))).protects();
    }

    @Test
    void standbysProtectAPrimaryOnlyIfItsCommitsWaitForThemNowAndAfterAReload() {
        assertTrue(protects(PRIORITY, A, "b", "b"));
        assertFalse(protects(PRIORITY, A, "", "b"));
        assertFalse(protects(PRIORITY, A, "b", ""));
        assertFalse(protects(PRIORITY, C, "b", "b"));
        assertFalse(protects(SyncSettings.OFF, A, "b", "b"));
        assertFalse(memory(Situation.leading().synchronous(PRIORITY, A, 0).names("b")).protects());
    }

    private static Optional<SyncStep> priority(int quorum, StandbyRule rule, Set<MemberName> confirmed) {
        SyncState key = new SyncState(Optional.of(A), quorum, Set.of(B, C), new Revision(7));
        return PrioritySteps.next(A, key, rule, Set.of(B, C), confirmed);
    }

    @Test
    void aQuorumKeyBecomesAPriorityKeyOnlyWithStandbysThatHaveEveryCommit() {
        StandbyRule both = StandbyRule.all(Set.of(B, C));
        assertEquals(Optional.of(new SyncStep.Key(A, 0, Set.of(B))), priority(1, both, Set.of(B)));
        assertEquals(Optional.of(new SyncStep.Key(A, 0, Set.of(B, C))), priority(1, both, Set.of(B, C)));
        assertEquals(Optional.of(new SyncStep.Key(A, 0, Set.of())),
                priority(0, StandbyRule.any(1, Set.of(B, C)), Set.of(B, C)));
    }

    private static List<Effect> step(Situation situation) {
        return SyncReplication.next(facts(situation)).map(SyncReplication.Move::effects).orElse(List.of());
    }

    private static Effect key(int quorum, Set<MemberName> voters, Revision expected) {
        return new Effect.WriteSync(new SyncStep.Key(A, quorum, voters).state(), expected);
    }

    @Test
    void aMissingKeyIsWrittenWithNoMoreThanTheStandbysAreKnownToHave() {
        Function<Set<MemberName>, Situation> lost = ready -> streaming(Situation.leading().synchronous(QUORUM, null, 0)
                .names("ANY 2 (b,c)"), row("b", "quorum", 10), row("c", "quorum", 10))
                .waited("ANY 2 (b,c)", 60, 4000, ready);
        assertEquals(List.of(key(0, Set.of(B, C), Revision.ABSENT)), step(lost.apply(Set.of(B, C))));
        assertEquals(List.of(key(1, Set.of(B, C), Revision.ABSENT)), step(lost.apply(Set.of(B))));
        assertEquals(List.of(key(0, Set.of(), Revision.ABSENT)), step(lost.apply(Set.of())));
    }

    @Test
    void theLastVoterIsNotPromisedToHaveWhatOnlyTheOtherHasConfirmed() {
        Function<Set<MemberName>, Situation> alone = ready -> streaming(Situation.leading()
                .synchronous(QUORUM, A, 1, B, C).names("ANY 1 (b)"), row("b", "quorum", 10))
                .waited("ANY 1 (b)", 60, 4000, ready);
        assertEquals(List.of(key(0, Set.of(B), new Revision(7))), step(alone.apply(Set.of(B))));
        assertFalse(step(alone.apply(Set.of())).contains(key(0, Set.of(B), new Revision(7))));
    }

    @Test
    void noStepIsTakenFromNamesThatAreNotInEffectEverywhere() {
        Situation unsettled = waitingForB(60, 4000, row("b", "sync", 5000));
        unsettled.postgres(unsettled.postgres.withSync(new StandbyNames("b", "c", true), Revision.ABSENT));
        assertEquals(List.of(new Effect.SetStandbyNames("c")), step(unsettled));
        assertEquals(List.of(), step(waitingForB(0, 4000, row("b", "sync", 5000))));
        assertEquals(List.of(), step(waitingForB(60, 4000, row("b", "sync", 5000)).noHold()));
    }

    /** The key names a as the leader, and commits have waited by these names for so long. */
    private static Situation waiting(SyncSettings settings, String names, int seconds, MemberName... voters) {
        return Situation.leading().synchronous(settings, A, 0, voters).names(names)
                .waited(names, seconds, 4000, Set.of(voters));
    }

    private static List<Effect> names(String text) {
        return List.of(new Effect.SetStandbyNames(text));
    }

    @Test
    void aStandbyThatDoesNotComeBackIsGivenUpAfterAMomentUnlessTheModeIsStrict() {
        assertEquals(List.of(), step(waiting(PRIORITY, "b", 2)));
        assertEquals(names(""), step(waiting(PRIORITY, "b", 3)));
        assertEquals(names(StandbyRule.PLACEHOLDER.value()), step(waiting(STRICT, "b", 3)));
    }

    @Test
    void aLostPrimaryIsNotWaitedForWhenAnotherStandbyStreams() {
        Situation situation = streaming(waiting(STRICT, "b", 1, B), row("c", "async", 5000));
        assertEquals(List.of(), step(situation), "b is a replica, and may connect at any moment");

        situation.member(B, PostgresRole.PRIMARY, Map.of());
        assertTrue(step(situation).contains(key(0, Set.of(), new Revision(7))), step(situation).toString());
        assertEquals(List.of(), step(waiting(STRICT, "b", 1).member(B, PostgresRole.PRIMARY, Map.of())));
    }

    @Test
    void aStandbyThatIsGoneLeavesTheKeyUnlessTheModeIsStrict() {
        assertEquals(List.of(new Effect.ArmGuard(LEASE, new Revision(5)), key(0, Set.of(), new Revision(7))),
                step(waiting(PRIORITY, "b", 60, B)));
        assertEquals(List.of(), step(waiting(STRICT, "b", 60, B)));
    }

    @Test
    void theKeyOfAnotherLeaderIsReplacedBeforeAnyStandbyHasCaughtUp() {
        Situation situation = streaming(waiting(PRIORITY, "b", 60), row("b", "sync", 10));
        assertEquals(List.of(key(0, Set.of(), new Revision(7))), step(situation.synchronous(PRIORITY, C, 0, B)));
    }

    @Test
    void theKeyPromisesLessBeforeCommitsStopWaitingForAStranger() {
        String names = "ANY 2 (b,\"c (no member)\")";
        Situation situation = streaming(waiting(QUORUM, names, 60, B, C), row("b", "quorum", 5000));
        assertEquals(List.of(Effect.WriteSync.class), step(situation).stream().map(Object::getClass).toList());
    }

    @Test
    void aVoterThatTheKeyCountsOnNeedNotCatchUpBeforeAnotherLeaves() {
        Situation situation = streaming(waiting(QUORUM, "ANY 2 (b,c)", 60), row("b", "quorum", 10))
                .synchronous(QUORUM, A, 0, B, C);
        assertEquals(List.of(key(0, Set.of(B), new Revision(7))), step(situation));
    }

    @Test
    void commitsMoveToAVoterThatIsLeftWhenAllNamedStandbysAreGone() {
        MemberName d = new MemberName("d");
        Situation situation = streaming(waiting(QUORUM, "ANY 2 (b,c)", 60), row("d", "async", 5000))
                .member(d, PostgresRole.REPLICA, Map.of()).synchronous(QUORUM, A, 3, B, C, d, new MemberName("e"));
        assertTrue(step(situation).contains(key(0, Set.of(), new Revision(7))), step(situation).toString());
        assertEquals(names("ANY 1 (d)"), step(situation.synchronous(QUORUM, A, 0)));
    }

    @Test
    void aStrictPrimaryWithoutStandbysStillWritesTheKey() {
        assertEquals(List.of(key(0, Set.of(), Revision.ABSENT)),
                step(waiting(STRICT, StandbyRule.PLACEHOLDER.value(), 60).synchronous(STRICT, null, 0)));
    }

    @Test
    void aStandbyEntersAPriorityKeyOnlyWhileCommitsWaitForIt() {
        Function<String, Situation> ready = state -> streaming(waiting(PRIORITY, "b", 60), row("b", state, 5000))
                .waited("b", 60, 4000, Set.of(B));
        assertEquals(List.of(key(0, Set.of(B), new Revision(7))), step(ready.apply("sync")));
        assertEquals(List.of(), step(ready.apply("potential")));
    }

    @Test
    void inQuorumModeThePlaceholderGivesWayToAStandbyAndToNobodyOnlyIfThereIsNone() {
        String placeholder = "ANY 1 (" + StandbyRule.PLACEHOLDER + ")";
        assertEquals(names(""), step(waiting(QUORUM, placeholder, 60)));
        assertEquals(names("ANY 1 (b)"), step(streaming(waiting(QUORUM, placeholder, 60), row("b", "async", 5000))));
    }

    @Test
    void inQuorumModeCommitsWaitForAnyOfTheVotersAndForNoStranger() {
        Function<String, Situation> settled = names -> streaming(waiting(QUORUM, names, 60, B), row("b", "sync", 5000));
        assertEquals(List.of(), step(settled.apply("ANY 1 (b)")));
        assertEquals(names("ANY 1 (b)"), step(settled.apply("b")));
        assertEquals(names("ANY 1 (b)"), step(settled.apply("ANY 1 (b,\"c (no member)\")")));
    }

    @Test
    void aStandbyThatMayNotLeadJoinsTheQuorumOnlyIfItIsNeeded() {
        Map<String, Object> nofailover = Map.of("nofailover", true);
        Situation spare = waiting(QUORUM, "ANY 1 (b)", 60, B).member(C, PostgresRole.REPLICA, nofailover);
        assertEquals(List.of(), step(streaming(spare, row("b", "quorum", 5000), row("c", "async", 5000))));
        Situation needed = waiting(QUORUM, "", 60).member(C, PostgresRole.REPLICA, nofailover);
        assertEquals(names("ANY 1 (c)"), step(streaming(needed, row("c", "async", 5000))));
    }

    @Test
    void theKeyOfAnotherLeaderProtectsNoPrimaryEvenIfCommitsWaitForItsVoters() {
        assertFalse(memory(Situation.leading().synchronous(QUORUM, B, 1, A, C).names("ANY 1 (b,c)")).protects());
    }

    @Test
    void aNameCountsOnceAndOnlyIfAMemberCanHaveIt() {
        assertEquals(StandbyRule.any(1, Set.of(B)), StandbyRule.parse("ANY 2 (b,b)"));
        assertEquals(StandbyRule.any(1, Set.of(B)), StandbyRule.parse("ANY 3 (b,\"\",\"x/y\")"));
    }

    private static Situation named(boolean misled, String names, Replica... rows) {
        return remembering(streaming(Situation.leading().synchronous(PRIORITY, A, 0, B).names(names), rows),
                m -> m.sync.naming = new SyncMemory.Naming(Optional.of(TOKEN), misled, Set.of(), Optional.empty()));
    }

    private static SyncMemory.Naming naming(Situation situation) {
        return ApplicationNames.of(situation.seen()).plain(situation.seen()).memory().sync().naming();
    }

    @Test
    void aForeignConfirmationIsRememberedUntilTheKeyIsSeenToPromiseNothing() {
        assertTrue(naming(named(true, "")).misled());
        assertTrue(naming(named(true, "").storeSilent()).misled());
        assertFalse(naming(named(true, "").synchronous(PRIORITY, A, 0)).misled());
        assertFalse(naming(named(true, "").synchronous(PRIORITY, C, 0, B)).misled());
    }

    @Test
    void aForeignConfirmationDoesNotStopThePrimaryFromWritingAMissingKey() {
        Situation situation = named(true, "").synchronous(PRIORITY, null, 0);
        assertEquals(List.of(key(0, Set.of(), Revision.ABSENT)), step(situation));
    }

    @Test
    void afterAForeignConfirmationAKeyThatPromisesNothingIsNotWrittenAgain() {
        assertEquals(List.of(), step(named(true, "").synchronous(PRIORITY, A, 0)));
    }

    @Test
    void aNameThatAStrangerSharesIsNeverWaitedFor() {
        Replica stranger = row("b", "async", 5000, "");
        Situation follower = streaming(Situation.leading().noHold().synchronous(PRIORITY, A, 0, B), stranger);
        Decision waitForB = new Decision(Rule.SYNC_STEP, "", List.of(new Effect.SetStandbyNames("b")), follower.memory,
                Facts.SOON);
        assertEquals(List.of(new Effect.SetStandbyNames("\"b (no member)\"")),
                ApplicationNames.of(follower.seen()).applied(waitForB).effects());
        assertEquals(List.of(new Effect.SetStandbyNames(PrivateName.of(B, TOKEN))),
                ApplicationNames.of(named(false, "", stranger).seen()).applied(waitForB).effects());
    }

    @Test
    void withoutSlotsANameStaysSharedWhileEitherOfItsBearersIsLeft() {
        Situation left = Changes.configured(named(false, "", row("b", "async", 5000, "")), s -> s.useSlots = false);
        assertEquals(Set.of(), naming(left).shared());
        remembering(left, m -> m.sync.naming = new SyncMemory.Naming(Optional.of(TOKEN), false, Set.of(B),
                Optional.empty()));
        assertEquals(Set.of(B), naming(left).shared());
        assertEquals(Set.of(), naming(streaming(left)).shared());
    }

    @Test
    void aKeyMayPromiseLessBeforeAnyVoterHasCaughtUp() {
        MemberName d = new MemberName("d");
        Situation situation = streaming(waiting(QUORUM, "ANY 2 (b,c,d)", 60), row("b", "quorum", 10),
                row("c", "quorum", 10), row("d", "quorum", 10)).member(d, PostgresRole.REPLICA, Map.of());
        assertEquals(List.of(key(2, Set.of(B, C, d), new Revision(7))),
                step(situation.synchronous(QUORUM, A, 1, B, C, d)));
    }

    @Test
    void aNewStandbyRaisesTheQuorumBeforeItMayConfirmCommits() {
        StandbyRule onlyB = StandbyRule.any(1, Set.of(B));
        SyncStep.Key wider = new SyncStep.Key(A, 1, Set.of(B, C));
        assertEquals(wider, QuorumSteps.admitting(A, new SyncStep.Key(A, 0, Set.of(B)).state(), onlyB, Set.of(B, C)));
        assertEquals(new SyncStep.Names(StandbyRule.any(1, Set.of(B, C))),
                QuorumSteps.admitting(A, wider.state(), onlyB, Set.of(B, C)));
    }

    @Test
    void theLeaderOfTheKeyCountsAmongThoseThatMayLackACommit() {
        StandbyRule onlyB = StandbyRule.any(1, Set.of(B));
        assertTrue(onlyB.keeps(new SyncStep.Key(A, 0, Set.of(B)).state(), A));
        assertFalse(onlyB.keeps(new SyncStep.Key(C, 0, Set.of(B)).state(), A));
    }

    @Test
    void theUsersOwnNamesAreSatisfiedOnlyByEnoughStandbysThatTheyName() {
        assertTrue(StandbyRule.isSatisfiedBy("", List.of()));
        assertTrue(StandbyRule.isSatisfiedBy("B", List.of(B)));
        assertTrue(StandbyRule.isSatisfiedBy("ANY 2 (*)", List.of(B, C)));
        assertFalse(StandbyRule.isSatisfiedBy("b", List.of(C)));
        assertFalse(StandbyRule.isSatisfiedBy("ANY 2 (b,c)", List.of(B)));
    }

    @Test
    void aPrimaryThatAwaitsItsNamesOrAStandbyIsNotSettled() {
        for (int seconds : List.of(0, 2)) {
            Facts waits = facts(waiting(PRIORITY, "b", seconds));
            assertEquals(Optional.of(Facts.SOON), SyncReplication.next(waits).map(SyncReplication.Move::next));
        }
    }
}
