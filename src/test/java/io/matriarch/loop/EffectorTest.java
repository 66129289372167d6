package io.matriarch.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.LogicalSlots;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SiteChange;
import io.matriarch.cluster.SyncState;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.dcs.WriteResult;
import io.matriarch.ha.CutVote;
import io.matriarch.ha.Effect;
import io.matriarch.ha.LockHold;
import io.matriarch.ha.Observation;
import io.matriarch.ha.Operation;
import io.matriarch.ha.RestartConditions;
import io.matriarch.ha.RestoreFiles;
import io.matriarch.ha.ScheduledRestart;
import io.matriarch.ha.Situation;
import io.matriarch.harness.SampleSiteChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What each effect does, and when it did not succeed. */
class EffectorTest {

    private static final LeaderLock LOCK = new LeaderLock(Situation.A, Situation.LEASE, new Revision(5));
    private static final SyncState SYNC = new SyncState(Optional.of(Situation.A), 0, Set.of(Situation.B), Revision.ABSENT);
    private static final ClusterStatus STATUS = ClusterStatus.EMPTY;
    private static final RestoreOperation RESTORE = RestoreOperation.begin("r1", "operator", Situation.WALL, new RestoreOperation.Order(
            new RestoreOperation.Target(RestoreOperation.TargetKind.LATEST, ""), new Timeline(1), "label", Situation.A, false, false, true), Optional.empty());
    private static final UpgradeOperation UPGRADE = UpgradeOperation.begin("u1", "operator", Situation.WALL, new UpgradeOperation.Order(15, 18,
            Optional.empty(), List.of(Situation.A), Situation.A, Optional.empty(), Optional.empty(), Duration.ZERO, List.of(), false,
            List.of()), Optional.empty());
    private static final Effect COMMIT_UPGRADE = new Effect.CommitUpgrade(UPGRADE, new Revision(3), new Lsn(4096),
            TimelineGrants.of("8000", new Timeline(1), Situation.A), Optional.empty());
    private static final Effect COMMIT = new Effect.CommitRestore(RESTORE, new Revision(3),
            new RestoreFiles.Promoted("7000", new Timeline(2), new Lsn(4096), TimelineHistory.ABSENT), Optional.empty());

    private static final Effect SITE_CHANGE = new Effect.WriteSiteChange(
            new SiteChange.Write(SampleSiteChange.stopped(), new Revision(3), Optional.empty(), new Revision(2)));

    private final Observation seen = Situation.leading().seen();
    private final Loops loops = new Loops(seen);
    private final MemberSession session = new MemberSession(loops.ports, loops.keeper);
    private final Effector effector = new Effector(loops.ports, loops.keeper, session, new LockLease(loops.ports, loops.keeper));

    private static Stream<Effect> oneOfEach() {
        return Stream.of(new Effect.AcquireLeaderLock(), new Effect.AdoptLeaderLock(LOCK),
                new Effect.ExtendLeaderLock(Duration.ofSeconds(10)), new Effect.ForgetLeaderLock(), new Effect.ReleaseLeaderLock(Optional.of(STATUS)),
                new Effect.HandOverLeaderLock(Situation.B, STATUS),
                new Effect.AskPeers(Set.of(Situation.C), Set.of(Situation.B), Duration.ofMillis(300), true),
                new Effect.ClaimInitialize(), new Effect.WithdrawInitialize(), new Effect.WriteInitialize("1", true),
                new Effect.RestoreConfig(Map.of("ttl", 30), Revision.ABSENT), new Effect.WriteStatus(STATUS), new Effect.WriteFailsafe(Map.of("a", "http://a")),
                new Effect.WriteHistory(new TimelineHistory(true, java.util.List.of(new TimelineHistory.Entry(1,
                        new io.matriarch.cluster.Lsn(1), "", Optional.empty(), Optional.empty())))),
                new Effect.ClearFailover(new Revision(9)), new Effect.Fence(),
                new Effect.WriteTimelines(TimelineGrants.of("1", new Timeline(1), Situation.A), Revision.ABSENT, true),
                new Effect.ArmGuard(Situation.LEASE, new Revision(5)), new Effect.DisarmGuard(),
                new Effect.Begin(new Operation.Promote()), new Effect.CancelOperation(), new Effect.Nudge(),
                new Effect.SyncSlots(java.util.List.of(new io.matriarch.ha.SlotStep.CreatePhysical("b"))), new Effect.ApplySettings(),
                new Effect.CollectCuts(new Revision(5), Set.of(Situation.A, Situation.B), 2, Duration.ofMillis(300)),
                new Effect.Cut(new Revision(7)), new Effect.ForgetCut(), new Effect.WriteSync(SYNC, new Revision(3)),
                new Effect.DeleteSync(new Revision(3)), new Effect.SetStandbyNames("b"),
                new Effect.SetStandbySlots(List.of("b")),
                new Effect.DropScheduledRestart(new ScheduledRestart(Situation.WALL, "", RestartConditions.NONE, Optional.empty(),
                        Optional.empty(), Map.of())),
                new Effect.RunCallback(io.matriarch.ha.CallbackAction.ON_START, io.matriarch.cluster.PostgresRole.REPLICA),
                new Effect.ReleaseStandbyNames(), new Effect.ResumeReplay(), new Effect.UnblockReplay(),
                new Effect.WriteOperation(RESTORE, new Revision(3)), COMMIT, new Effect.PrepareCopy(RESTORE.id(), RESTORE.order()),
                new Effect.DiscardCopy(), new Effect.DiscardKept(), new Effect.WriteUpgrade(UPGRADE, new Revision(3)), COMMIT_UPGRADE,
                new Effect.CheckUpgrade(UPGRADE.id(), UPGRADE.order(), Optional.empty()), new Effect.UpgradeChore(Effect.UpgradeChore.Chore.CLEAR),
                new Effect.WriteLogicalSlots(LogicalSlots.NONE, Revision.ABSENT, List.of()),
                SITE_CHANGE, new Effect.Exit(1, "bye"));
    }

    @Test
    void everyTypeOfEffectIsPerformed() {
        assertEquals(Stream.of(Effect.class.getPermittedSubclasses()).collect(Collectors.toSet()),
                oneOfEach().map(Object::getClass).collect(Collectors.toSet()));
        oneOfEach().forEach(effect -> assertEquals(Optional.empty(), effector.perform(effect, seen),
                () -> effect.toString()));
    }

    @Test
    void aWriteThatIsRefusedOrUnknownIsNoSuccess() {
        for (WriteResult result : new WriteResult[] {FakeDcs.rejected(), FakeDcs.unknown()}) {
            loops.dcs.result = result;
            for (Effect effect : new Effect[] {new Effect.AcquireLeaderLock(),
                    new Effect.ReleaseLeaderLock(Optional.empty()), new Effect.HandOverLeaderLock(Situation.B, STATUS),
                    new Effect.ClaimInitialize(), new Effect.WriteInitialize("1", true), new Effect.WriteStatus(STATUS),
                    new Effect.ClearFailover(new Revision(9)), new Effect.RestoreConfig(Map.of(), Revision.ABSENT),
                    new Effect.WriteOperation(RESTORE, new Revision(3)), COMMIT, new Effect.WriteUpgrade(UPGRADE, new Revision(3)), COMMIT_UPGRADE, SITE_CHANGE}) {
                assertTrue(effector.perform(effect, seen).isPresent(), effect + " " + result);
            }
        }
    }

    @Test
    void whatPostgresRefusesIsNoSuccess() {
        loops.postgres.succeeds = false;
        for (Effect effect : new Effect[] {new Effect.Fence(), new Effect.Begin(new Operation.Promote()),
                new Effect.ArmGuard(Situation.LEASE, new Revision(5)), new Effect.SyncSlots(java.util.List.of()),
                new Effect.ApplySettings(), new Effect.ResumeReplay()}) {
            assertTrue(effector.perform(effect, seen).isPresent(), effect.toString());
        }
    }

    @Test
    void theProvenTimeOfAnAcquisitionBeginsBeforeItIsSent() {
        var sent = loops.clock.now();
        loops.dcs.afterWrite = () -> loops.clock.pass(400);
        effector.perform(new Effect.AcquireLeaderLock(), seen);
        assertEquals(Optional.of(sent.plus(Duration.ofMillis(2250))), loops.keeper.hold().validUntil());
        assertEquals(new Revision(20), loops.keeper.hold().lock().orElseThrow().epoch());
    }

    /** Members of Patroni wait for the end of it before they rewind. */
    @Test
    void aPrimaryPublishesThatItsFirstCheckpointIsNotDone() {
        session.publish(seen, Duration.ofSeconds(1));
        session.publish(Situation.leading().postgres(Situation.primary().withAwaitedCheckpoint(true)).seen(), Duration.ofSeconds(1));
        assertEquals(java.util.Arrays.asList(null, false),
                loops.dcs.published.stream().map(record -> record.extra().get("checkpoint_after_promote")).toList());
    }

    @Test
    void anAcquisitionOfUnknownEndIsNoHold() {
        loops.dcs.result = FakeDcs.unknown();
        effector.perform(new Effect.AcquireLeaderLock(), seen);
        assertEquals(LockHold.NONE, loops.keeper.hold());
    }

    @Test
    void everyAcquisitionHasAFreshLease() {
        effector.perform(new Effect.AcquireLeaderLock(), seen);
        LeaseId first = loops.keeper.hold().lock().orElseThrow().lease();
        effector.perform(new Effect.AcquireLeaderLock(), seen);
        assertNotEquals(first, loops.keeper.hold().lock().orElseThrow().lease());
    }

    @Test
    void aLockIsNotRenewedAnyMoreOnceItIsBeingGivenAway() {
        for (Effect effect : new Effect[] {new Effect.ReleaseLeaderLock(Optional.empty()),
                new Effect.HandOverLeaderLock(Situation.B, STATUS)}) {
            loops.keeper.acquired(LOCK, loops.keeper.moment(), Duration.ofMillis(2500));
            loops.dcs.afterWrite = () -> assertEquals(LockHold.NONE, loops.keeper.hold());
            effector.perform(effect, seen);
        }
    }

    @Test
    void theSyncKeyIsHandedOverInTheSameWrite() {
        effector.perform(new Effect.HandOverLeaderLock(Situation.B, STATUS,
                Optional.of(new Effect.WriteSync(SYNC, new Revision(3)))), seen);
        assertTrue(loops.dcs.calls.contains("handOverLock b with " + SYNC.standbys() + " at 3"), loops.dcs.calls.toString());
        assertFalse(loops.dcs.calls.stream().anyMatch(c -> c.startsWith("writeSync")), loops.dcs.calls.toString());
    }

    @Test
    void aHandOverOfUnknownEndIsRepeated() {
        loops.dcs.result = FakeDcs.unknown();
        effector.perform(new Effect.HandOverLeaderLock(Situation.B, STATUS), seen);
        assertEquals(4, loops.dcs.calls.stream().filter(c -> c.equals("handOverLock b")).count());
    }

    @Test
    void whoIsCutIsNotCutAgainForALateVote() {
        Effect.CollectCuts collect = new Effect.CollectCuts(LOCK.epoch(), Set.of(Situation.A, Situation.B), 2,
                Duration.ofMillis(300));
        effector.perform(collect, seen);
        assertEquals(Set.of(Situation.A), effector.cuts().keySet());
        loops.votes.put(Situation.B, new CutVote(LOCK.epoch(), new io.matriarch.cluster.Timeline(1),
                new io.matriarch.cluster.Lsn(4000)));
        effector.perform(collect, seen);
        assertEquals(Set.of(Situation.A, Situation.B), effector.cuts().keySet());
        assertEquals(1, loops.postgres.calls.stream().filter(call -> call.startsWith("cut")).count());
        assertEquals(2, loops.asked.stream().filter(call -> call.startsWith("cut")).count());
    }

    @Test
    void aServerIsStartedWithTheSettingsOfTheStore() {
        Effect start = new Effect.Begin(new Operation.StartPrimary(Duration.ofSeconds(60)));
        effector.perform(start, Situation.leading().postgres(Situation.stopped(io.matriarch.cluster.PostgresRole.PRIMARY, "shut down", false)).seen());
        assertEquals(java.util.List.of("applySettings", "begin " + new Operation.StartPrimary(Duration.ofSeconds(60)).label()),
                loops.postgres.calls.stream().filter(call -> !call.equals("onExit")).toList());
        loops.postgres.calls.clear();
        effector.perform(start, Situation.nothingYet().seen());
        assertFalse(loops.postgres.calls.contains("applySettings"), "the store says nothing yet");
    }

    @Test
    void theStepBeforeWritesIsPermittedOnlyUnderAProvenLock() {
        effector.perform(new Effect.Begin(new Operation.Promote()), seen);
        assertFalse(loops.postgres.permit.orElseThrow().getAsBoolean());
        loops.keeper.acquired(LOCK, loops.keeper.moment(), Duration.ofMillis(2500));
        assertTrue(loops.postgres.permit.orElseThrow().getAsBoolean());
        loops.clock.pass(2250);
        assertFalse(loops.postgres.permit.orElseThrow().getAsBoolean());
    }

    @Test
    void aClaimOfUnknownEndIsLeftToDieWithItsSession() {
        LeaseId before = session.lease();
        effector.perform(new Effect.ClaimInitialize(), seen);
        assertEquals(before, session.lease());
        loops.dcs.afterWrite = () -> loops.dcs.result = FakeDcs.unknown();
        effector.perform(new Effect.ClaimInitialize(), seen);
        assertNotEquals(before, session.lease());
    }

    @Test
    void onlyACommitOfARestoreThatIsAppliedGivesTheLock() {
        loops.dcs.result = FakeDcs.unknown();
        effector.perform(COMMIT, seen);
        assertEquals(LockHold.NONE, loops.keeper.hold());
        loops.dcs.result = FakeDcs.applied();
        effector.perform(COMMIT, seen);
        assertEquals(new Revision(20), loops.keeper.hold().lock().orElseThrow().epoch());
        assertTrue(loops.dcs.calls.contains("commitRestore at " + new Lsn(4096)), loops.dcs.calls.toString());
    }
}
