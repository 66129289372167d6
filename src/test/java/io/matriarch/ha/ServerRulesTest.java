package io.matriarch.ha;

import static io.matriarch.ha.RuleTable.on;
import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.C;
import static io.matriarch.ha.Situation.NOW;
import static io.matriarch.ha.Situation.replicaAt;
import static io.matriarch.ha.Situation.silent;
import static io.matriarch.ha.Situation.stopped;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.cluster.TimelineGrants.Grant;
import io.matriarch.cluster.Versioned;
import io.matriarch.ha.HaMemory.Purpose;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What becomes of a server that holds the lock or follows: promotion, crash, switchover, following. */
class ServerRulesTest {

    private static final SyncSettings QUORUM = new SyncSettings(SyncSettings.Mode.QUORUM, false, 1, -1);
    private static final Operation STOP = new Operation.Stop(Operation.StopMode.FAST, true, Duration.ofSeconds(60));
    private static final Operation PROMOTE = new Operation.Promote();
    private static final Tick PAST = NOW.plus(Duration.ofSeconds(-1));
    private static final Tick LATER = NOW.plus(Duration.ofSeconds(1));

    @TestFactory
    Stream<DynamicTest> theHolderBecomesPrimary() {
        Situation handedOver = Situation.following().lockedBy(A);
        Situation dropped = Situation.following().lockedBy(A);
        dropped.memory = dropped.memory.with(m -> m.drop(Optional.of(Situation.LEASE)));
        Situation awaiting = Situation.following().lockedBy(A);
        awaiting.lock = new LockHold(awaiting.leader, Optional.empty());
        return Stream.of(
                on("a replica is named in the key", handedOver, Rule.ADOPT_LOCK, "AdoptLeaderLock"),
                on("a replica is named, by a lock it gave up", dropped, Rule.LOCK_PENDING, ""),
                on("a replica awaits the first renewal", awaiting, Rule.LOCK_PENDING, ""),
                on("a replica with a proven lock", Situation.leading().postgres(Situation.replica()), Rule.PROMOTE,
                        "ArmGuard BeginPromote"),
                on("a promotion runs", Situation.leading().postgres(Situation.replica()).running(PROMOTE),
                        Rule.TASK_RUNS, ""),
                on("a promotion failed", Situation.leading().postgres(Situation.replica()).ended(PROMOTE, false),
                        Rule.PROMOTE_BACKOFF, ""),
                on("promotions failed: is there another", Situation.leading().postgres(Situation.replica())
                        .failures(2, PAST), Rule.GIVE_UP_ASKS, "AskPeers"),
                on("promotions failed and another is ready", Situation.leading().postgres(Situation.replica())
                        .failures(2, PAST).asked(Purpose.GIVE_UP).answer(B, replicaAt(5000)), Rule.GIVE_UP_PROMOTION,
                        "Fence ReleaseLeaderLock"),
                on("promotions failed and nobody else is ready", Situation.leading().postgres(Situation.replica())
                        .failures(2, PAST).asked(Purpose.GIVE_UP), Rule.PROMOTE, "ArmGuard BeginPromote"),
                on("a stopped replica got the lock", Situation.leading().postgres(stopped(PostgresRole.REPLICA,
                        "shut down in recovery", false)), Rule.START_READONLY, "DisarmGuard BeginStartReplica"));
    }

    /** An operator wants the server restarted, and nobody has led for so many seconds. */
    private static Situation restartWanted(Situation s, int unlocked) {
        s.memory = s.memory.with(m -> m.unlockedSince = Optional.of(NOW.plus(Duration.ofSeconds(-unlocked))));
        s.intent = new OperatorIntent(false, Optional.of(new OperatorIntent.Restart(5, Duration.ofSeconds(30))), Optional.empty(), false);
        return s;
    }

    @Test
    void theHistoryOfTheLeaderCountsAlsoForWhoFollowsAnother() {
        Situation cascade = Situation.following();
        cascade.settings = cascade.settings.with(s -> s.replicatefrom = Optional.of(C));
        Upstream source = cascade.decision().effects().stream().filter(e -> e instanceof Effect.Begin)
                .map(e -> ((Operation.Follow) ((Effect.Begin) e).operation()).upstream().orElseThrow()).findFirst().orElseThrow();
        assertEquals(C, source.name());
        assertEquals(Optional.of(B), source.leader().map(Upstream::name));
    }

    /** It led last, stands still, and its server goes on: whoever streamed from it would confirm commits that are lost. */
    @Test
    void nobodyReplicatesFromAFormerPrimaryThatDoesNotKnowYet() {
        Situation cascade = Situation.following().member(C, PostgresRole.PRIMARY, Map.of());
        cascade.settings = cascade.settings.with(s -> s.replicatefrom = Optional.of(C));
        assertEquals(Rule.FOLLOWING, cascade.decision().rule());
        cascade.postgres(Situation.replicaFollowing(Optional.of("host-c:5432"), true));
        assertEquals(List.of(new Effect.Begin(new Operation.Follow(Upstreams.of(cascade.members.get(B))))), cascade.decision().effects());
    }

    /** B took the lock at revision 6. A key shows the timeline 0 while its server starts. */
    @ParameterizedTest
    @CsvSource({"0, 4, host-b", "1, 4, host-b", "2, 4, host-b", "3, 4, host-c",
        "0, 7, host-c", "1, 7, host-b", "2, 7, host-c", "3, 7, host-c"})
    void nobodyReplicatesFromAPromotedMemberUntilItHasRejoined(int highest, long written, String source) {
        Situation cascade = afterPromotionOfC().publishing(C, Map.of("highest_timeline", highest))
                .postgres(Situation.replicaFollowing(Optional.empty(), false));
        cascade.members.put(C, new Member(C, new Revision(written), cascade.members.get(C).record()));
        cascade.settings = cascade.settings.with(s -> s.replicatefrom = Optional.of(C));
        Effect.Begin begin = (Effect.Begin) cascade.decision().effects().getFirst();
        assertEquals(source, ((Operation.Follow) begin.operation()).upstream().orElseThrow().host());
    }

    @ParameterizedTest
    @CsvSource({"1, host-b", "3, host-c"})
    void nobodyClonesAPromotedMemberUntilItHasRejoined(int highest, String source) {
        Situation empty = afterPromotionOfC().member(C, PostgresRole.REPLICA, Map.of("clonefrom", true))
                .publishing(C, Map.of("highest_timeline", highest))
                .postgres(Situation.directory(PostgresStatus.DataDirectory.EMPTY));
        Effect.Begin begin = (Effect.Begin) empty.decision().effects().getLast();
        assertEquals(source, ((Operation.CloneFrom) begin.operation()).source().host());
    }

    /** C was granted timeline 2, and the leader B timeline 3. */
    private static Situation afterPromotionOfC() {
        TimelineGrants key = TimelineGrants.of(Situation.SYSTEM, new Timeline(1), A)
                .with(new Grant(new Timeline(2), C, 2)).with(new Grant(new Timeline(3), B, 6));
        Situation situation = Situation.following();
        situation.timelines = new Versioned<>(Optional.of(key), new Revision(7));
        return situation;
    }

    @TestFactory
    Stream<DynamicTest> aReplicaIsRestartedAlthoughNobodyLeads() {
        return Stream.of(
                on("a leader may come at any moment", restartWanted(Situation.unlocked(), 3), Rule.RACE_ASKS, "AskPeers"),
                on("nobody has led for long", restartWanted(Situation.unlocked(), 11), Rule.RESTART, "BeginRestart"),
                on("the store is silent", restartWanted(Situation.following().storeSilent(), 0), Rule.RESTART, "BeginRestart"),
                on("in a pause", restartWanted(Situation.unlocked().pausedCluster(), 3), Rule.RESTART, "BeginRestart"));
    }

    @TestFactory
    Stream<DynamicTest> aDeadPrimaryComesBackInPlace() {
        PostgresStatus dead = Situation.withAllWal(PostgresRole.PRIMARY, "in production");
        Situation atOnce = Situation.leading().postgres(dead);
        atOnce.settings = atOnce.settings.with(s -> s.primaryStartTimeout = Duration.ZERO);
        Situation atOnceAndReady = Situation.leading().postgres(dead).asked(Purpose.GIVE_UP).answer(B, replicaAt(5000));
        atOnceAndReady.settings = atOnce.settings;
        Situation atOnceAlone = Situation.leading().postgres(dead).asked(Purpose.GIVE_UP);
        atOnceAlone.settings = atOnce.settings;
        Situation tooFar = Situation.leading().postgres(dead).failures(1, PAST).asked(Purpose.GIVE_UP)
                .answer(B, replicaAt(5000));
        tooFar.optime = new Lsn(5000 + 1048577);
        return Stream.of(
                on("the end of its WAL is unknown", Situation.leading().postgres(dead.with(f -> f.walEnd = Lsn.ZERO)),
                        Rule.START_READONLY, "DisarmGuard BeginStartReplica"),
                on("it died under the lock", Situation.leading().readyToStart("in production"), Rule.START_PRIMARY,
                        "ArmGuard BeginStartPrimary"),
                on("it died and backends live on: the start fences them", Situation.leading()
                        .postgres(stopped(PostgresRole.PRIMARY, "in production", true)), Rule.START_PRIMARY,
                        "ArmGuard BeginStartPrimary"),
                on("somebody stopped it", Situation.leading().asked(Purpose.GIVE_UP)
                        .postgres(Situation.withAllWal(PostgresRole.DEMOTED, "shut down")),
                        Rule.START_PRIMARY, "ArmGuard BeginStartPrimary"),
                on("it died and the store is silent", Situation.leading().postgres(dead).storeSilent(),
                        Rule.START_PRIMARY, "ArmGuard BeginStartPrimary"),
                on("the start failed a moment ago", Situation.leading().postgres(dead)
                        .ended(new Operation.StartPrimary(Duration.ofSeconds(9)), false), Rule.START_BACKOFF, ""),
                on("the start failed: is there another", Situation.leading().postgres(dead).failures(1, PAST),
                        Rule.GIVE_UP_ASKS, "AskPeers"),
                on("the start failed and another is ready", Situation.leading().postgres(dead).failures(1, PAST)
                        .asked(Purpose.GIVE_UP).answer(B, replicaAt(5000)), Rule.GIVE_UP_START,
                        "Fence ReleaseLeaderLock"),
                on("the start failed, another is ready and lacks a vote", Situation.leading().postgres(dead).failures(1, PAST)
                        .synchronous(QUORUM, A, 1, B, C).names("ANY 1 (b,c)").asked(Purpose.GIVE_UP).answer(B, replicaAt(5000)),
                        Rule.START_PRIMARY, "ArmGuard BeginStartPrimary"),
                on("the start failed, another is ready and has its vote", Situation.leading().postgres(dead).failures(1, PAST)
                        .synchronous(QUORUM, A, 1, B, C).names("ANY 1 (b,c)").asked(Purpose.GIVE_UP).answer(B, replicaAt(5000))
                        .answer(C, Situation.report(PostgresRole.REPLICA, 4000, 1, Map.of("nofailover", true))),
                        Rule.GIVE_UP_START, "Fence ReleaseLeaderLock"),
                on("the start failed and the other is too far behind", tooFar, Rule.START_PRIMARY,
                        "ArmGuard BeginStartPrimary"),
                on("primary_start_timeout 0: is there another", atOnce, Rule.GIVE_UP_ASKS, "AskPeers"),
                on("primary_start_timeout 0 and another is ready", atOnceAndReady, Rule.GIVE_UP_START,
                        "Fence ReleaseLeaderLock"),
                on("primary_start_timeout 0 and nobody else is ready", atOnceAlone, Rule.START_PRIMARY,
                        "ArmGuard BeginStartPrimary"));
    }

    @TestFactory
    Stream<DynamicTest> aFrozenPrimaryGoesWhenAnotherCanTakeOver() {
        PostgresStatus frozen = silent(PostgresRole.PRIMARY);
        return Stream.of(
                on("silent for a moment", Situation.leading().postgres(frozen), Rule.PRIMARY_SILENT, ""),
                on("silent for long", inTrouble(Situation.leading().postgres(frozen)), Rule.GIVE_UP_ASKS, "AskPeers"),
                on("silent for long and another is ready", inTrouble(Situation.leading().postgres(frozen))
                        .asked(Purpose.GIVE_UP).answer(B, replicaAt(5000)), Rule.FROZEN_PRIMARY,
                        "Fence ReleaseLeaderLock"),
                on("silent to the agent alone", inTrouble(Situation.leading().postgres(frozen.withRefusal(true))), Rule.PRIMARY_SILENT, ""),
                on("silent for long and nobody else is ready", inTrouble(Situation.leading().postgres(frozen))
                        .asked(Purpose.GIVE_UP), Rule.NOBODY_ELSE, ""));
    }

    private static Situation inTrouble(Situation s) {
        s.memory = s.memory.with(m -> m.troubleSince = Optional.of(NOW.plus(Duration.ofSeconds(-11))));
        return s;
    }

    @TestFactory
    Stream<DynamicTest> aPlannedMoveOfTheLock() {
        PostgresStatus down = stopped(PostgresRole.DEMOTED, "shut down", false);
        return Stream.of(
                on("asked for: who can take it", Situation.leading().failover(A, B), Rule.SWITCHOVER_ASKS, "AskPeers"),
                on("the candidate is fit", Situation.leading().failover(A, B).asked(Purpose.SWITCHOVER)
                        .answer(B, replicaAt(4000)), Rule.SWITCHOVER_STOPS, "BeginStop"),
                on("manual failover without a leader", Situation.leading().failover(null, B)
                        .asked(Purpose.SWITCHOVER).answer(B, replicaAt(4000)), Rule.SWITCHOVER_STOPS, "BeginStop"),
                on("the candidate does not answer", Situation.leading().failover(A, B).asked(Purpose.SWITCHOVER)
                        .answer(C, replicaAt(5000)), Rule.SWITCHOVER_CLEARED, "ClearFailover"),
                on("any candidate", Situation.leading().failover(A, null).asked(Purpose.SWITCHOVER)
                        .answer(C, replicaAt(5000)), Rule.SWITCHOVER_STOPS, "BeginStop"),
                on("another leader is named", Situation.leading().failover(C, B), Rule.SWITCHOVER_CLEARED,
                        "ClearFailover"),
                on("I am the candidate", Situation.leading().failover(null, A), Rule.SWITCHOVER_CLEARED,
                        "ClearFailover"),
                on("scheduled for later", Situation.leading().scheduled("2026-11-20T06:00:05+00:00"), Rule.LEADING,
                        ""),
                on("scheduled for now", Situation.leading().scheduled("2026-11-20T06:00:00+00:00"),
                        Rule.SWITCHOVER_ASKS, "AskPeers"),
                on("scheduled long ago", Situation.leading().scheduled("2026-11-20T05:59:40+00:00"),
                        Rule.SWITCHOVER_CLEARED, "ClearFailover"),
                on("scheduled without a time zone", Situation.leading().scheduled("2026-11-20T06:00:05"),
                        Rule.SWITCHOVER_CLEARED, "ClearFailover"),
                on("the primary is stopping", Situation.leading().moving(B, Optional.empty()).running(STOP),
                        Rule.TASK_RUNS, ""),
                on("stopped: has the candidate everything", Situation.leading().moving(B, Optional.empty())
                        .ended(STOP, true).postgres(down), Rule.SWITCHOVER_CATCHES_UP, "AskPeers"),
                on("stopped, the candidate is not there yet", Situation.leading().moving(B, Optional.of(LATER))
                        .postgres(down).asked(Purpose.CATCH_UP).answer(B, replicaAt(6000)),
                        Rule.SWITCHOVER_CATCHES_UP, "AskPeers"),
                on("the candidate has everything", Situation.leading().moving(B, Optional.of(LATER)).postgres(down)
                        .asked(Purpose.CATCH_UP).answer(B, replicaAt(6120)), Rule.HAND_OVER,
                        "HandOverLeaderLock DisarmGuard BeginStartReplica"),
                on("the candidate vanished: who else", Situation.leading().moving(B, Optional.of(PAST)).postgres(down)
                        .asked(Purpose.CATCH_UP), Rule.SWITCHOVER_ASKS, "AskPeers"),
                on("the candidate vanished and another has everything", Situation.leading()
                        .moving(B, Optional.of(PAST)).postgres(down).asked(Purpose.SWITCHOVER)
                        .answer(C, replicaAt(6120)), Rule.HAND_OVER,
                        "HandOverLeaderLock DisarmGuard BeginStartReplica"),
                on("nobody has everything", Situation.leading().moving(B, Optional.of(PAST)).postgres(down)
                        .asked(Purpose.SWITCHOVER).answer(C, replicaAt(6000)), Rule.SWITCHOVER_ABANDONED,
                        "ArmGuard BeginStartPrimary ClearFailover"),
                on("it did not stop cleanly", Situation.leading().moving(B, Optional.empty())
                        .postgres(stopped(PostgresRole.PRIMARY, "in production", false)), Rule.SWITCHOVER_ABANDONED,
                        "ArmGuard BeginStartPrimary ClearFailover"),
                on("the stop left something behind", Situation.leading().moving(B, Optional.empty())
                        .postgres(stopped(PostgresRole.DEMOTED, "shut down", true)), Rule.SWITCHOVER_FENCES, "Fence"),
                on("the lock was lost meanwhile", Situation.following().moving(B, Optional.empty()).postgres(down),
                        Rule.START_REPLICA, "DisarmGuard BeginStartReplica"));
    }

    /** Who looks for failures in the log finds none after a planned switchover. */
    @Test
    void aPrimaryThatStoppedInOrderDoesNotComeBackAfterAFailure() {
        assertEquals("starting after demotion", labelOfStart(stopped(PostgresRole.DEMOTED, "shut down", false)));
        assertEquals("restarting after failure", labelOfStart(stopped(PostgresRole.PRIMARY, "in production", false)));
    }

    @Test
    void aPrimaryThatWasShutDownBeforeTheAgentStartedHasNotFailed() {
        assertEquals("starting primary", Situation.leading().readyToStart("shut down").decision().reason());
        assertEquals("starting primary after failure",
                Situation.leading().readyToStart("in production").decision().reason());
    }

    private static String labelOfStart(PostgresStatus stopped) {
        return Situation.following().postgres(stopped).decision().effects().stream().filter(e -> e instanceof Effect.Begin)
                .map(e -> ((Effect.Begin) e).operation().label()).findFirst().orElseThrow();
    }

    @TestFactory
    Stream<DynamicTest> aReplicaFollows() {
        Situation nowhere = Situation.following().postgres(Situation.replicaFollowing(Optional.empty(), false));
        Situation notStreaming = Situation.following()
                .postgres(Situation.replicaFollowing(Optional.of("host-b:5432"), false));
        Situation unpromoted = Situation.following().member(B, PostgresRole.REPLICA, Map.of())
                .postgres(Situation.replicaFollowing(Optional.of("host-b:5432"), false));
        Situation cascade = Situation.following();
        cascade.settings = cascade.settings.with(s -> s.replicatefrom = Optional.of(C));
        Situation long_ = Situation.following()
                .postgres(Situation.replicaFollowing(Optional.of("host-b:5432"), false));
        long_.memory = long_.memory.with(m -> {
            m.upkeep.notStreamingSince = Optional.of(NOW.plus(Duration.ofSeconds(-4)));
            m.upkeep.nudgedAt = Optional.of(PAST);
        });
        Situation leaderUnknown = Situation.following();
        leaderUnknown.members.remove(B);
        Situation newConfig = Situation.following();
        newConfig.configRevision = new Revision(8);
        return Stream.of(
                on("all is well", Situation.following(), Rule.FOLLOWING, ""),
                on("it follows nobody", nowhere, Rule.FOLLOW, "BeginFollow"),
                on("it follows the former leader", Situation.following()
                        .postgres(Situation.replicaFollowing(Optional.of("host-c:5432"), true)), Rule.FOLLOW,
                        "BeginFollow"),
                on("replicatefrom", cascade, Rule.FOLLOW, "BeginFollow"),
                on("the leader's address is unknown", leaderUnknown, Rule.FOLLOWING, ""),
                on("it does not stream", notStreaming, Rule.NUDGE, "Nudge"),
                on("it does not stream and the leader is not promoted yet", unpromoted, Rule.FOLLOWING, ""),
                on("it has not streamed for seconds", long_, Rule.FOLLOW_AGAIN, "BeginFollow"),
                on("stopped", Situation.following().postgres(stopped(PostgresRole.REPLICA, "shut down in recovery",
                        false)), Rule.START_REPLICA, "DisarmGuard BeginStartReplica"),
                on("stopped, the last start failed", Situation.following().postgres(stopped(PostgresRole.REPLICA,
                        "shut down in recovery", false)).failures(1, LATER), Rule.START_BACKOFF, ""),
                on("starting", Situation.following().postgres(silent(PostgresRole.REPLICA)), Rule.STARTING_REPLICA,
                        ""),
                on("new settings", newConfig, Rule.FOLLOWING, "ApplySettings"),
                on("reload", Situation.following().intent(false, true), Rule.FOLLOWING, "ApplySettings"),
                on("the store is silent", Situation.following().storeSilent(), Rule.STORE_UNREACHABLE, ""));
    }

    /** What is left of a cluster without a majority can be read. */
    @TestFactory
    Stream<DynamicTest> aServerThatWasEndedComesBackWithoutTheStore() {
        PostgresStatus killed = stopped(PostgresRole.PRIMARY, "in production", false);
        PostgresStatus replica = stopped(PostgresRole.REPLICA, "in archive recovery", false);
        Situation agentIsNew = Situation.following().postgres(killed).storeSilent();
        agentIsNew.memory = HaMemory.EMPTY;
        return Stream.of(
                on("a former primary", Situation.leading().noHold().postgres(killed).storeSilent(), Rule.START_REPLICA,
                        "DisarmGuard BeginStartReplica"),
                on("processes of it are left", Situation.leading().noHold().postgres(stopped(PostgresRole.PRIMARY, "in production", true))
                        .storeSilent(), Rule.FENCE_STORE_UNREACHABLE, "Fence ForgetLeaderLock"),
                on("its lock still stands", Situation.leading().postgres(killed).storeSilent(), Rule.START_PRIMARY,
                        "ArmGuard BeginStartPrimary"),
                on("the last start failed", Situation.leading().noHold().postgres(killed).failures(1, LATER).storeSilent(),
                        Rule.START_BACKOFF, ""),
                on("a replica, which may have a primary yet", Situation.following().postgres(replica).storeSilent(), Rule.START_REPLICA,
                        "DisarmGuard BeginRestart"),
                on("it was stopped in a pause", Situation.following().pausedCluster().postgres(killed).storeSilent(),
                        Rule.STORE_UNREACHABLE, ""),
                on("the agent does not know whether there is a pause", agentIsNew, Rule.STORE_UNREACHABLE, ""));
    }
}
