package io.matriarch.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.BackupState;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.RestoreOperation.Floor;
import io.matriarch.cluster.RestoreOperation.Order;
import io.matriarch.cluster.RestoreOperation.Step;
import io.matriarch.cluster.RestoreOperation.Target;
import io.matriarch.cluster.RestoreOperation.TargetKind;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SiteChange;
import io.matriarch.cluster.SyncState;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.cluster.Versioned;
import io.matriarch.dcs.Dcs;
import io.matriarch.dcs.WriteResult;
import io.matriarch.harness.SampleSiteChange;
import io.matriarch.harness.SampleUpgrade;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** The part of {@link DcsContract} that covers the keys of backups, restores and upgrades. */
public interface RestoreKeysContract extends LeaderLockContract {

    @Test
    default void theBackupKeyIsWrittenByItsRevisionAndUnderTheGivenLock(TestInfo test) {
        try (Trio trio = Trio.open(this, test)) {
            BackupState state = BackupState.EMPTY.asking("r1", BackupState.Kind.FULL);
            Revision last = assertConditional(trio, (expected, lock) -> trio.member(0).writeBackup(state, expected, lock, Trio.PATIENCE));
            assertEquals(Optional.of(state), trio.view().backup().value());
            assertEquals(last, trio.view().backup().modified());
        }
    }

    @Test
    default void theOperationKeyIsWrittenByItsRevisionAndUnderTheGivenLock(TestInfo test) {
        try (Trio trio = Trio.open(this, test)) {
            Revision last = assertConditional(trio, (expected, lock) -> trio.member(0).writeOperation(restore(), expected, lock, Trio.PATIENCE));
            assertEquals(Optional.of(restore()), trio.view().operation().value());
            assertEquals(last, trio.view().operation().modified());
        }
    }

    @Test
    default void theRecordOfASiteAndTheConfigurationChangeTogetherOrNotAtAll(TestInfo test) {
        try (Trio trio = Trio.open(this, test)) {
            SiteChange change = SampleSiteChange.stopped();
            assertConditional(trio, (expected, lock) -> trio.member(0).writeSiteChange(
                    new SiteChange.Write(change, expected, Optional.empty(), Revision.ABSENT), lock, Trio.PATIENCE));
            SiteChange.Write stale = change.writeAsStandby(trio.view());
            Trio.assertApplied(trio.member(1).writeConfig(Map.of("ttl", 40), Optional.empty(), Trio.PATIENCE));
            Trio.assertRejected(trio.member(0).writeSiteChange(stale, Optional.empty(), Trio.PATIENCE));
            Revision both = Trio.assertApplied(trio.member(0).writeSiteChange(change.writeAsStandby(trio.view()), Optional.empty(), Trio.PATIENCE));
            assertEquals(both, trio.view().config().modified());
            assertEquals(new Versioned<>(Optional.of(change), both), trio.view().operations().site());
        }
    }

    @Test
    default void aRestoreIsCommittedOnlyWithAFreeLockAndAnUnchangedOperation(TestInfo test) {
        try (Trio trio = Trio.open(this, test)) {
            Revision stale = Trio.assertApplied(trio.member(0).writeOperation(restore(), Revision.ABSENT, Optional.empty(), Trio.PATIENCE));
            Revision current = Trio.assertApplied(trio.member(0).writeOperation(restore(), stale, Optional.empty(), Trio.PATIENCE));
            Trio.assertRejected(trio.member(1).commitRestore(commit(stale, Optional.empty()), trio.freshLease(), trio.longLease(), Trio.PATIENCE));
            assertTrue(trio.view().isUnlocked());
            trio.acquire(0, trio.longLease());
            Trio.assertRejected(trio.member(1).commitRestore(commit(current, Optional.empty()), trio.freshLease(), trio.longLease(), Trio.PATIENCE));
            assertEquals(Optional.of(restore()), trio.view().operation().value());
            assertEquals(Optional.empty(), trio.view().initialize());
        }
    }

    @Test
    default void theCommitOfARestoreReplacesTheKeysThatDescribeTheData(TestInfo test) {
        try (Trio trio = Trio.open(this, test)) {
            Trio.assertApplied(trio.member(0).writeInitialize("6000", true, Trio.PATIENCE));
            Trio.assertApplied(trio.member(0).requestFailover(Optional.empty(), Optional.of(Trio.C), Optional.empty(), Trio.PATIENCE));
            SyncState sync = new SyncState(Optional.of(Trio.B), 0, Set.of(), Revision.ABSENT);
            Dcs.RestoreCommit commit = commit(Revision.ABSENT, Optional.of(sync));
            LeaseId lease = trio.freshLease();
            LeaderLock lock = new LeaderLock(Trio.B, lease, Trio.assertApplied(trio.member(1).commitRestore(commit, lease, trio.longLease(), Trio.PATIENCE)));
            ClusterView view = trio.view();
            assertEquals(Optional.of(lock), view.leader());
            assertEquals(Optional.of(commit.operation()), view.operation().value());
            assertEquals(Optional.of("7000"), view.initialize());
            assertEquals(commit.status(), view.status());
            assertEquals(commit.history(), view.history());
            assertEquals(Optional.of(Trio.B), view.sync().flatMap(SyncState::leader));
            assertEquals(Optional.empty(), view.failover().flatMap(request -> request.candidate()));

            Trio.assertApplied(trio.member(1).releaseLock(lock, Optional.empty(), Trio.PATIENCE));
            Trio.assertApplied(trio.member(1).commitRestore(commit(view.operation().modified(), Optional.empty()), trio.freshLease(), trio.longLease(),
                    Trio.PATIENCE));
            assertEquals(Optional.empty(), trio.view().sync());
        }
    }

    @Test
    default void anUpgradeIsCommittedOnlyWithAFreeLockAndAnUnchangedRecord(TestInfo test) {
        try (Trio trio = Trio.open(this, test)) {
            Revision current = assertConditional(trio, (expected, lock) -> trio.member(0).writeUpgrade(SampleUpgrade.begun(), expected, lock, Trio.PATIENCE));
            UpgradeOperation committed = SampleUpgrade.committed("6000", "7000");
            Function<Revision, WriteResult> commit = expected -> trio.member(1).commitUpgrade(new Dcs.UpgradeCommit(committed, expected, Trio.B,
                    Trio.status(4096), TimelineGrants.of("7000", new Timeline(1), Trio.B), Optional.empty()), trio.freshLease(), trio.longLease(), Trio.PATIENCE);
            Trio.assertRejected(commit.apply(current));
            Trio.assertApplied(trio.member(0).releaseLock(trio.view().leader().orElseThrow(), Optional.empty(), Trio.PATIENCE));
            Trio.assertRejected(commit.apply(Revision.ABSENT));
            Trio.assertApplied(commit.apply(current));
            ClusterView view = trio.view();
            assertEquals(Optional.of(Trio.B), view.leader().map(LeaderLock::holder));
            assertEquals(Optional.of(committed), UpgradeOperation.in(view));
            assertEquals(Optional.of("7000"), view.initialize());
            assertEquals(Trio.status(4096), view.status());
        }
    }

    /** Returns the revision of the last write that was applied. */
    private static Revision assertConditional(Trio trio, BiFunction<Revision, Optional<LeaderLock>, WriteResult> write) {
        Revision first = Trio.assertApplied(write.apply(Revision.ABSENT, Optional.empty()));
        Trio.assertRejected(write.apply(Revision.ABSENT, Optional.empty()));
        LeaderLock lock = trio.acquire(0, trio.longLease());
        Trio.assertRejected(write.apply(first, Optional.of(new LeaderLock(Trio.A, trio.freshLease(), lock.epoch()))));
        Revision second = Trio.assertApplied(write.apply(first, Optional.of(lock)));
        Trio.assertRejected(write.apply(first, Optional.of(lock)));
        return Trio.assertApplied(write.apply(second, Optional.empty()));
    }

    private static RestoreOperation restore() {
        return RestoreOperation.begin("r1", "operator", Instant.parse("2030-01-02T03:04:05Z"),
                new Order(new Target(TargetKind.LATEST, ""), new Timeline(1), "label", Trio.B, false, false, true), Optional.empty());
    }

    private static Dcs.RestoreCommit commit(Revision expected, Optional<SyncState> sync) {
        return new Dcs.RestoreCommit(restore().with(next -> {
            next.step = Step.COMMITTED;
            next.floor = Optional.of(new Floor("r1", "7000", new Timeline(2), Optional.of("6000")));
        }), expected, Trio.status(4096), Trio.history(), sync);
    }
}
