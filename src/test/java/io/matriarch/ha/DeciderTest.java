package io.matriarch.ha;

import static io.matriarch.ha.RuleTable.on;
import static io.matriarch.ha.RuleTable.told;
import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.C;
import static io.matriarch.ha.Situation.NOW;
import static io.matriarch.ha.Situation.replicaAt;
import static io.matriarch.ha.Situation.silent;
import static io.matriarch.ha.Situation.stopped;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.ha.HaMemory.Purpose;
import io.matriarch.ha.PostgresStatus.DataDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** How a cluster comes to be, what keeps its keys in order, and what operators ask of it. */
class DeciderTest {

    private static final Operation STOP = new Operation.Stop(Operation.StopMode.FAST, true, Duration.ofSeconds(60));
    private static final Operation PROMOTE = new Operation.Promote();
    private static final Tick PAST = NOW.plus(Duration.ofSeconds(-1));

    @TestFactory
    Stream<DynamicTest> howAClusterComesToBe() {
        Situation claimed = Situation.nothingYet();
        Situation justUp = Situation.nothingYet();
        justUp.memory = HaMemory.EMPTY;
        claimed.initialize = Optional.of("");
        Situation silent = Situation.nothingYet().member(B, PostgresRole.UNINITIALIZED, Map.of());
        silent.settings = silent.settings.with(settings -> settings.limits = settings.limits.withFounders(3));
        Situation leaderExists = Situation.following().postgres(Situation.directory(DataDirectory.EMPTY));
        Situation clonefrom = Situation.following().postgres(Situation.directory(DataDirectory.EMPTY))
                .member(C, PostgresRole.REPLICA, Map.of("clonefrom", true));
        Situation unlockedEmpty = Situation.unlocked().postgres(Situation.directory(DataDirectory.EMPTY));
        Situation existing = Situation.nothingYet().postgres(Situation.replica());
        Situation existingButClaimed = Situation.nothingYet().postgres(Situation.replica());
        existingButClaimed.initialize = Optional.of("");
        Situation waits = Situation.nothingYet().postgres(Situation.primary()).storeSilent();
        waits.memory = waits.memory.with(m -> {
            m.founder = true;
            m.founding = true;
        });
        return Stream.of(
                on("nothing anywhere", Situation.nothingYet(), Rule.BOOTSTRAP, "ClaimInitialize BeginBootstrap"),
                on("another member has data", Situation.nothingYet().member(B, PostgresRole.DEMOTED, Map.of()),
                        Rule.WAIT_FOR_FOUNDER, ""),
                on("another member has none either", Situation.nothingYet().member(B, PostgresRole.UNINITIALIZED,
                        Map.of()), Rule.BOOTSTRAP, "ClaimInitialize BeginBootstrap"),
                on("just come up: others may have data", justUp, Rule.WAIT_FOR_DATA, ""),
                on("one that is listed has not said yet whether it has data", silent, Rule.WAIT_FOR_DATA, ""),
                on("somebody founds it", claimed, Rule.WAIT_FOR_FOUNDER, ""),
                on("it is being founded here", Situation.nothingYet().running(new Operation.Bootstrap()),
                        Rule.TASK_RUNS, ""),
                on("bootstrap failed", Situation.nothingYet().ended(new Operation.Bootstrap(), false),
                        Rule.BOOTSTRAP_FAILED, "WithdrawInitialize Exit"),
                on("founded, the store is silent", waits, Rule.FOUNDATION_WAITS, ""),
                on("a leader exists", leaderExists, Rule.CLONE, "BeginCloneFrom"),
                on("a replica offers itself", clonefrom, Rule.CLONE, "BeginCloneFrom"),
                on("the cluster exists and nobody leads", unlockedEmpty, Rule.WAIT_FOR_FOUNDER, ""),
                on("data without a key: claim it, let nobody found another", existing, Rule.CLAIM_EXISTING_DATA,
                        "WriteInitialize"),
                on("data, but another founds", existingButClaimed, Rule.WAIT_FOR_FOUNDER, ""));
    }

    @TestFactory
    Stream<DynamicTest> dataThatCannotBeUsed() {
        Situation wrong = Situation.following();
        wrong.initialize = Optional.of("7000000000000000002");
        Situation wrongStopped = Situation.following().postgres(stopped(PostgresRole.REPLICA, "shut down", false));
        wrongStopped.initialize = wrong.initialize;
        return Stream.of(
                on("another cluster's data, running", wrong, Rule.WRONG_CLUSTER, "BeginStop"),
                on("another cluster's data, stopped", wrongStopped, Rule.WRONG_CLUSTER, "Fence Exit"),
                on("damaged", Situation.following().postgres(Situation.directory(DataDirectory.DAMAGED)),
                        Rule.DATA_DAMAGED, ""),
                on("unreadable", Situation.following().postgres(Situation.directory(DataDirectory.UNREADABLE)),
                        Rule.DATA_UNREADABLE, ""),
                on("the leader's data is gone", Situation.leading()
                        .postgres(Situation.directory(DataDirectory.EMPTY)), Rule.RELEASE_WITHOUT_DATA,
                        "Fence ReleaseLeaderLock"));
    }

    /** Its vote may be what a healthy primary lives by. */
    @Test
    void anAgentWithAVoteStaysWithTheDataOfAnotherCluster() {
        Situation wrong = Situation.following().postgres(stopped(PostgresRole.REPLICA, "shut down", false));
        wrong.initialize = Optional.of("7000000000000000002");
        wrong.settings = wrong.settings.with(settings -> settings.votes = true);
        Decision waits = wrong.decision();
        assertEquals(List.of(), waits.effects());
        assertTrue(waits.problem().orElse("").startsWith("system ID mismatch, node a belongs to a different cluster: 7000000000000000002 != "), waits::reason);
        wrong.intent = new OperatorIntent(false, Optional.empty(), Optional.of(new OperatorIntent.Reinitialize(1, false, false)), false);
        assertEquals(Rule.REINITIALIZE, wrong.decision().rule());
    }

    @TestFactory
    Stream<DynamicTest> thePrimaryKeepsTheKeysInOrder() {
        Situation moved = Situation.leading();
        moved.memory = moved.memory.with(m -> {
            m.upkeep.statusAt = Optional.of(NOW.plus(Duration.ofSeconds(-10)));
            m.upkeep.statusWritten = new Lsn(4000);
        });
        Situation movedLately = Situation.leading();
        movedLately.memory = moved.memory.with(m -> m.upkeep.statusAt = Optional.of(PAST));
        Situation noKeys = Situation.leading();
        noKeys.initialize = Optional.empty();
        noKeys.configRevision = Revision.ABSENT;
        Situation newMember = Situation.leading().member(new MemberName("d-4"),
                PostgresRole.REPLICA, Map.of());
        Situation newHistory = Situation.leading();
        newHistory.history = new TimelineHistory(true,
                List.of(new TimelineHistory.Entry(1, new Lsn(1), "", Optional.empty(), Optional.empty())));
        return Stream.of(
                on("its log moved on", moved, Rule.LEADING, "WriteStatus"),
                on("its log moved on, written a moment ago", movedLately, Rule.LEADING, ""),
                on("keys are lost", noKeys, Rule.LEADING, "WriteInitialize RestoreConfig"),
                on("a member without a slot", newMember, Rule.LEADING, "SyncSlots"),
                on("a history that is not its own", newHistory, Rule.LEADING, "WriteHistory"));
    }

    @TestFactory
    Stream<DynamicTest> pause() {
        Situation handedOver = Situation.following().pausedCluster().lockedBy(A).holding();
        handedOver.memory = handedOver.memory.with(m -> m.adopted = Optional.of(Situation.LEASE));
        handedOver.leader = handedOver.lock.lock();
        Situation past = Situation.leading().pausedCluster().noHold().nobodyLeads();
        past.history = new TimelineHistory(true,
                List.of(new TimelineHistory.Entry(1, new Lsn(1), "", Optional.empty(), Optional.empty())));
        return Stream.of(
                on("primary of a timeline that the cluster has left, nobody leads", past, Rule.PAUSED_PRIMARY, ""),
                on("primary with the lock", Situation.leading().pausedCluster(), Rule.LEADING, ""),
                on("primary without a lock, another leads", Situation.leading().pausedCluster().noHold().lockedBy(B),
                        Rule.PAUSED_PRIMARY, ""),
                on("primary without a lock, nobody leads", Situation.leading().pausedCluster().noHold()
                        .nobodyLeads(), Rule.ACQUIRE_IN_PLACE, "AcquireLeaderLock"),
                on("the leader does not run", Situation.leading().pausedCluster().postgres(stopped(
                        PostgresRole.PRIMARY, "shut down", false)), Rule.PAUSED_RELEASES, "ReleaseLeaderLock"),
                on("the leader's postmaster died and backends live on", Situation.leading().pausedCluster().postgres(stopped(
                        PostgresRole.PRIMARY, "in production", true)), Rule.PAUSED_RELEASES, "Fence ReleaseLeaderLock"),
                on("the leader is being started by hand, and has no pid file yet", Situation.leading().pausedCluster().postgres(stopped(
                        PostgresRole.PRIMARY, "shut down", true)), Rule.PAUSED_WAITS, ""),
                on("the leader became a replica", Situation.leading().pausedCluster()
                        .postgres(Situation.replica()), Rule.PAUSED_RELEASES, "ReleaseLeaderLock"),
                on("the lock was handed to a replica", handedOver, Rule.PROMOTE, "ArmGuard BeginPromote"),
                on("a replica, nobody leads", Situation.unlocked().pausedCluster(), Rule.PAUSED_WAITS, ""),
                on("a replica, nobody leads, it is the candidate", Situation.unlocked().pausedCluster()
                        .failover(B, A), Rule.ACQUIRE, "AcquireLeaderLock"),
                on("a stopped replica", Situation.following().pausedCluster().postgres(stopped(PostgresRole.REPLICA,
                        "shut down in recovery", false)), Rule.PAUSED_STOPPED, ""),
                on("a replica of a new leader", Situation.following().pausedCluster()
                        .postgres(Situation.replicaFollowing(Optional.of("host-c:5432"), false)), Rule.FOLLOW,
                        "BeginFollow"),
                on("switchover without a candidate", Situation.leading().pausedCluster().failover(A, null),
                        Rule.SWITCHOVER_CLEARED, "ClearFailover"),
                on("no data", Situation.following().pausedCluster()
                        .postgres(Situation.directory(DataDirectory.EMPTY)), Rule.PAUSED_EMPTY, ""),
                on("told to end", Situation.leading().pausedCluster().intent(true, false), Rule.SHUTDOWN_PAUSED,
                        "Exit"));
    }

    /** In a pause nothing starts a server but the word of an operator. */
    @TestFactory
    Stream<DynamicTest> operatorsInAPause() {
        PostgresStatus replica = stopped(PostgresRole.REPLICA, "shut down in recovery", false);
        PostgresStatus primary = stopped(PostgresRole.PRIMARY, "shut down", false);
        return Stream.of(
                on("a stopped replica is to run again", restart(Situation.following().pausedCluster().postgres(replica)), Rule.RESTART,
                        "BeginRestart"),
                on("a stopped primary is, and nobody leads", restart(Situation.unlocked().pausedCluster().postgres(primary)), Rule.ACQUIRE,
                        "AcquireLeaderLock"),
                on("it has got the lock", restart(Situation.leading().pausedCluster().postgres(primary)), Rule.RESTART, "BeginRestart"),
                on("a stopped primary is, and another leads", restart(Situation.following().pausedCluster().postgres(primary)),
                        Rule.PAUSED_STOPPED, ""),
                on("a stopped replica is to be made anew", anew(Situation.following().pausedCluster().postgres(replica)), Rule.REINITIALIZE,
                        "BeginReinitialize"),
                on("an empty member is to get data", anew(Situation.following().pausedCluster()
                        .postgres(Situation.directory(DataDirectory.EMPTY))), Rule.REINITIALIZE, "BeginReinitialize"));
    }

    private static Situation restart(Situation s) {
        s.intent = new OperatorIntent(false, Optional.of(new OperatorIntent.Restart(4, Duration.ofSeconds(9))), Optional.empty(), false);
        return s;
    }

    private static Situation anew(Situation s) {
        s.intent = new OperatorIntent(false, Optional.empty(), Optional.of(new OperatorIntent.Reinitialize(5, false, false)), false);
        return s;
    }

    /** Settings that count in one role alone; the server was last given those of a replica. */
    @TestFactory
    Stream<DynamicTest> aServerPromotedByHandGetsTheSettingsOfAPrimary() {
        return Stream.of(
                on("with the lock", givenAsReplica(Situation.leading().pausedCluster()), Rule.LEADING, "ApplySettings"),
                on("while another leads", givenAsReplica(Situation.leading().pausedCluster().noHold().lockedBy(B)), Rule.PAUSED_PRIMARY,
                        "ApplySettings"),
                on("still a replica", givenAsReplica(Situation.following()), Rule.FOLLOWING, ""));
    }

    private static Situation givenAsReplica(Situation s) {
        s.settings = s.settings.with(settings -> settings.byRole = true);
        s.memory = s.memory.with(m -> m.upkeep.applied = new HaMemory.Applied(new Revision(3), Optional.of(PostgresRole.REPLICA)));
        return s;
    }

    @TestFactory
    Stream<DynamicTest> aReplicaThatStandsStillIsToldToGoOn() {
        return Stream.of(
                on("version 15", Situation.following().postgres(Situation.replicaStandingStill(150000).withOutgrown(true)), Rule.FOLLOWING,
                        "ResumeReplay"),
                on("an operator has paused it", Situation.following().postgres(Situation.replicaStandingStill(150000)), Rule.FOLLOWING, ""),
                on("version 13 does not wait", Situation.following().postgres(Situation.replicaStandingStill(130000).withOutgrown(true)),
                        Rule.FOLLOWING, ""),
                on("in a pause it is the operator's", Situation.following().pausedCluster()
                        .postgres(Situation.replicaStandingStill(150000).withOutgrown(true)), Rule.FOLLOWING, ""));
    }

    @TestFactory
    Stream<DynamicTest> whoCommitsWaitForIsLetGoBeforeItStops() {
        SyncSettings on = new SyncSettings(SyncSettings.Mode.PRIORITY, false, 1, -1);
        Situation late = restart(Situation.following().synchronous(on, B, 0, A));
        late.memory = late.memory.with(m -> m.leavesSync = Optional.of(NOW.plus(Duration.ofSeconds(-4))));
        Situation down = restart(Situation.following().synchronous(on, B, 0, A));
        Member b = down.members.get(B);
        down.members.put(B, new Member(B, b.modified(), stopping(b.record())));
        return Stream.of(
                on("restart", restart(Situation.following().synchronous(on, B, 0, A)), Rule.AWAIT_SYNC_RELEASE, ""),
                on("end of the agent", Situation.following().synchronous(on, B, 0, A).intent(true, false), Rule.AWAIT_SYNC_RELEASE, ""),
                on("commits wait for another", restart(Situation.following().synchronous(on, B, 0, C)), Rule.RESTART, "BeginRestart"),
                on("the primary does not let it go", late, Rule.RESTART, "BeginRestart"),
                on("the primary stops, too", down, Rule.RESTART, "BeginRestart"),
                on("the primary itself", restart(Situation.leading().synchronous(on, A, 0, B)), Rule.RESTART, "BeginRestart"));
    }

    private static Member.MemberRecord stopping(Member.MemberRecord r) {
        return new Member.MemberRecord(r.connUrl(), r.apiUrl(), "stopping", r.role(), r.version(), r.xlogLocation(),
                r.receiveLsn(), r.replayLsn(), r.replicationState(), r.timeline(), r.pause(), r.tags(), r.extra());
    }

    @Test
    void theWishToBeLetGoEndsWithTheRestart() {
        Situation s = Situation.following();
        s.memory = s.memory.with(m -> m.leavesSync = Optional.of(PAST));
        assertEquals(Optional.empty(), s.decision().memory().leavesSync());
        assertEquals(Optional.of(PAST), s.running(new Operation.Restart(Duration.ofSeconds(9))).decision().memory().leavesSync());
    }

    @Test
    void dataOfAnotherClusterIsNamedInAPause() {
        Situation s = Situation.following().pausedCluster();
        s.initialize = Optional.of("7000000000000000002");
        assertEquals(List.of(Decision.Note.warning("system ID has changed while in paused mode. The agent will exit when resuming unless"
                + " system ID is reset: 7000000000000000002 != " + Situation.SYSTEM)), s.decision().notes());
    }

    @Test
    void membersThatCopyAtTheSameTimeSpread() {
        Situation s = Situation.following().postgres(Situation.directory(DataDirectory.EMPTY)).member(C, PostgresRole.REPLICA, Map.of("clonefrom", "yes"))
                .member(new MemberName("d"), PostgresRole.REPLICA, Map.of("clonefrom", true));
        Set<String> sources = new TreeSet<>();
        for (String name : List.of("x1", "x2", "x3", "x4")) {
            s.settings = s.settings.with(settings -> settings.me = new MemberName(name));
            sources.add(s.decision().reason());
        }
        assertEquals(Set.of("trying to bootstrap from replica 'c'", "trying to bootstrap from replica 'd'"), sources);
    }

    @Test
    void aClusterThatWasFoundedWithoutAConfigurationGetsAnEmptyOne() {
        Situation s = Situation.leading();
        s.configRevision = Revision.ABSENT;
        s.config = Map.of();
        s.settings = s.settings.with(settings -> settings.initialConfig = Map.of());
        Effect empty = new Effect.RestoreConfig(Map.of(), Revision.ABSENT);
        assertFalse(s.decision().effects().contains(empty), "of a lost one another member may remember the content");
        s.memory = s.memory.with(m -> {
            m.founder = true;
            m.founding = false;
        });
        assertTrue(s.decision().effects().contains(empty));
    }

    private static Situation behindStoppingPrimary(int seconds) {
        Situation s = Situation.following().stopping(B).intent(true, false).postgres(stopped(PostgresRole.REPLICA, "shut down in recovery", false));
        s.memory = s.memory.with(m -> m.shutdownSince = Optional.of(NOW.plus(Duration.ofSeconds(-seconds))));
        return s;
    }

    @TestFactory
    Stream<DynamicTest> theEndOfTheProcess() {
        Situation late = Situation.leading().intent(true, false);
        late.memory = late.memory.with(m -> m.shutdownSince = Optional.of(NOW.plus(Duration.ofSeconds(-12))));
        return Stream.of(
                on("primary", Situation.leading().intent(true, false), Rule.SHUTDOWN_STOPS, "BeginStop"),
                on("replica", Situation.following().intent(true, false), Rule.SHUTDOWN_STOPS, "BeginStop"),
                on("stopping", Situation.leading().intent(true, false).running(STOP), Rule.SHUTDOWN_STOPS, ""),
                on("something else runs", Situation.following().intent(true, false)
                        .running(new Operation.Follow(Optional.empty())), Rule.SHUTDOWN_CANCELS, "CancelOperation"),
                on("stopped with the lock", Situation.leading().intent(true, false).postgres(stopped(
                        PostgresRole.DEMOTED, "shut down", false)), Rule.SHUTDOWN_RELEASES, "ReleaseLeaderLock Exit"),
                on("stopped without", Situation.following().intent(true, false).postgres(stopped(
                        PostgresRole.REPLICA, "shut down in recovery", false)), Rule.SHUTDOWN_ENDS, "Exit"),
                on("the primary is stopping", behindStoppingPrimary(299), Rule.SHUTDOWN_AWAITS_PRIMARY, ""),
                on("the primary does not finish", behindStoppingPrimary(300), Rule.SHUTDOWN_ENDS, "Exit"),
                on("it does not stop", late, Rule.SHUTDOWN_FENCES, "Fence"),
                on("the lock is lost while going down", Situation.leading().intent(true, false).holdingUntil(PAST)
                        .running(STOP), Rule.FENCE_NOT_RENEWED, "Fence ForgetLeaderLock CancelOperation"));
    }

    @TestFactory
    Stream<DynamicTest> whatOperatorsAsk() {
        Situation restartPrimary = Situation.leading();
        restartPrimary.intent = new OperatorIntent(false, Optional.of(new OperatorIntent.Restart(4,
                Duration.ofSeconds(9))), Optional.empty(), false);
        Situation restartReplica = Situation.following();
        restartReplica.intent = restartPrimary.intent;
        Situation again = Situation.leading();
        again.intent = restartPrimary.intent;
        again.memory = again.memory.with(m -> m.upkeep.restartTried = 4);
        Situation anew = Situation.following();
        anew.intent = new OperatorIntent(false, Optional.empty(), Optional.of(new OperatorIntent.Reinitialize(5, false,
                false)), false);
        Situation anewDamaged = Situation.following().postgres(Situation.directory(DataDirectory.DAMAGED));
        anewDamaged.intent = anew.intent;
        Situation forced = Situation.following().running(new Operation.Follow(Optional.empty()));
        forced.intent = new OperatorIntent(false, Optional.empty(), Optional.of(new OperatorIntent.Reinitialize(5,
                true, false)), false);
        return Stream.of(
                on("restart of the primary", restartPrimary, Rule.RESTART, "BeginRestart"),
                on("restart of a replica", restartReplica, Rule.RESTART, "BeginRestart"),
                on("a restart is begun once", again, Rule.LEADING, ""),
                on("reinitialize", anew, Rule.REINITIALIZE, "BeginReinitialize"),
                on("reinitialize damaged data", anewDamaged, Rule.REINITIALIZE, "BeginReinitialize"),
                on("reinitialize by force", forced, Rule.CANCEL_FOR_REINITIALIZE, "CancelOperation"));
    }

    @Test
    void aReinitializationFromTheLeaderIsABaseBackup() {
        for (boolean fromLeader : List.of(false, true)) {
            Situation s = Situation.following();
            s.intent = new OperatorIntent(false, Optional.empty(), Optional.of(new OperatorIntent.Reinitialize(5, false, fromLeader)), false);
            assertEquals(List.of(fromLeader), s.decision().effects().stream().filter(Effect.Begin.class::isInstance)
                    .map(e -> ((Operation.Reinitialize) ((Effect.Begin) e).operation()).baseBackup()).toList());
        }
    }

    @TestFactory
    Stream<DynamicTest> sentencesOperatorsSearchFor() {
        return Map.of(
                "no action. I am (a), the leader with the lock", Situation.leading(),
                "no action. I am (a), a secondary, and following a leader (b)", Situation.following(),
                "demoting self because I do not have the lock and I was a leader", Situation.leading().lockedBy(B),
                "demoted self because failed to update leader lock in DCS", Situation.leading().holdingUntil(PAST),
                "promoted self to leader by acquiring session lock",
                Situation.leading().raced().postgres(Situation.replica()),
                "promoted self to leader because I had the session lock",
                Situation.leading().postgres(Situation.replica()),
                "acquired session lock as a leader", Situation.leading().raced(),
                "switchover: demoting myself", Situation.leading().failover(A, B).asked(Purpose.SWITCHOVER)
                        .answer(B, replicaAt(5000)),
                "system ID mismatch, node a belongs to a different cluster: 6000000000000000001 != " + Situation.SYSTEM,
                ofOther(Situation.following())).entrySet().stream()
                .map(e -> DynamicTest.dynamicTest(e.getKey(),
                        () -> assertEquals(e.getKey(), e.getValue().decision().reason())));
    }

    @Test
    void aNumberThatIsNoSystemIdentifierStopsNobody() {
        Situation replica = Situation.following();
        replica.initialize = Optional.of("0");
        assertEquals(Rule.FOLLOWING, replica.decision().rule());
        Situation primary = Situation.leading();
        primary.initialize = Optional.of("0");
        assertTrue(primary.decision().effects().stream().anyMatch(e -> e instanceof Effect.WriteInitialize));
    }

    private static Situation ofOther(Situation s) {
        s.initialize = Optional.of("6000000000000000001");
        return s;
    }
}
