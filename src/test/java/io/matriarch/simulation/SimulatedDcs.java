package io.matriarch.simulation;

import io.matriarch.cluster.BackupState;
import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.LogicalSlots;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Member.MemberRecord;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SiteChange;
import io.matriarch.cluster.SyncState;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.dcs.Dcs;
import io.matriarch.dcs.WriteResult;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The store as the agent of one machine talks to it: the real one over a {@link SimulatedStore}. What returns a future
 * completes by a later event, everything else waits. Open for the planted defects, which change one call each.
 */
class SimulatedDcs implements Dcs {

    private final Dcs real;
    private final SimulatedStore store;

    SimulatedDcs(Dcs real, SimulatedStore store) {
        this.real = real;
        this.store = store;
    }

    @Override
    public Optional<ClusterView> view(Duration maximumAge, Duration timeout) {
        return real.view(maximumAge, timeout);
    }

    @Override
    public WriteResult acquireLock(MemberName me, LeaseId lease, Duration duration, Duration timeout) {
        return real.acquireLock(me, lease, duration, timeout);
    }

    @Override
    public WriteResult acquireLock(MemberName me, LeaseId lease, Duration duration, Revision sync, Duration timeout) {
        return real.acquireLock(me, lease, duration, sync, timeout);
    }

    @Override
    public CompletableFuture<WriteResult> renewLock(LeaseId lease, Lsn flushed, Duration duration, Duration timeout) {
        return store.asynchronously(() -> real.renewLock(lease, flushed, duration, timeout));
    }

    @Override
    public CompletableFuture<WriteResult> renewLock(LeaseId lease, Lsn flushed, Duration life, Duration counted,
                                                    Duration limit, Duration timeout) {
        return store.asynchronously(() -> real.renewLock(lease, flushed, life, counted, limit, timeout));
    }

    @Override
    public boolean detectsSilence() {
        return real.detectsSilence();
    }

    @Override
    public WriteResult changeLease(LeaderLock mine, LeaseId next, Duration duration, Duration timeout) {
        return real.changeLease(mine, next, duration, timeout);
    }

    @Override
    public WriteResult releaseLock(LeaderLock mine, Optional<ClusterStatus> finalStatus, Duration timeout) {
        return real.releaseLock(mine, finalStatus, timeout);
    }

    @Override
    public WriteResult handOverLock(LeaderLock mine, MemberName to, LeaseId itsLease, Duration itsDuration,
                                    ClusterStatus finalStatus, Duration timeout) {
        return real.handOverLock(mine, to, itsLease, itsDuration, finalStatus, timeout);
    }

    @Override
    public WriteResult handOverLock(LeaderLock mine, MemberName to, LeaseId itsLease, Duration itsDuration,
                                    Bequest bequest, Duration timeout) {
        return real.handOverLock(mine, to, itsLease, itsDuration, bequest, timeout);
    }

    @Override
    public WriteResult publishMember(MemberName me, MemberRecord record, LeaseId session, Duration ttl,
                                     Duration timeout) {
        return real.publishMember(me, record, session, ttl, timeout);
    }

    @Override
    public CompletableFuture<WriteResult> renewSession(LeaseId session, Duration ttl, Duration timeout) {
        return store.asynchronously(() -> real.renewSession(session, ttl, timeout));
    }

    @Override
    public WriteResult claimInitialize(LeaseId session, Duration timeout) {
        return real.claimInitialize(session, timeout);
    }

    @Override
    public WriteResult writeInitialize(String systemIdentifier, boolean ifAbsent, Duration timeout) {
        return real.writeInitialize(systemIdentifier, ifAbsent, timeout);
    }

    @Override
    public WriteResult withdrawInitialize(Duration timeout) {
        return real.withdrawInitialize(timeout);
    }

    @Override
    public WriteResult writeStatus(LeaderLock mine, ClusterStatus status, Duration timeout) {
        return real.writeStatus(mine, status, timeout);
    }

    @Override
    public WriteResult writeFailsafe(LeaderLock mine, Map<String, String> members, Duration timeout) {
        return real.writeFailsafe(mine, members, timeout);
    }

    @Override
    public WriteResult writeHistory(LeaderLock mine, TimelineHistory history, Duration timeout) {
        return real.writeHistory(mine, history, timeout);
    }

    @Override
    public WriteResult writeTimelines(LeaderLock mine, TimelineGrants grants, Revision expected, Duration timeout) {
        return real.writeTimelines(mine, grants, expected, timeout);
    }

    @Override
    public WriteResult writeLogicalSlots(LogicalSlots slots, Revision expected, Optional<LeaderLock> mine,
            Duration timeout) {
        return real.writeLogicalSlots(slots, expected, mine, timeout);
    }

    @Override
    public WriteResult writeSync(LeaderLock mine, SyncState sync, Revision expected, Duration timeout) {
        return real.writeSync(mine, sync, expected, timeout);
    }

    @Override
    public WriteResult deleteSync(LeaderLock mine, Revision expected, Duration timeout) {
        return real.deleteSync(mine, expected, timeout);
    }

    @Override
    public WriteResult writeConfig(Map<String, Object> document, Optional<Revision> expected, Duration timeout) {
        return real.writeConfig(document, expected, timeout);
    }

    @Override
    public WriteResult requestFailover(Optional<MemberName> leader, Optional<MemberName> candidate,
                                       Optional<String> scheduledAt, Duration timeout) {
        return real.requestFailover(leader, candidate, scheduledAt, timeout);
    }

    @Override
    public WriteResult clearFailover(Revision expected, Duration timeout) {
        return real.clearFailover(expected, timeout);
    }

    @Override
    public Duration lasts(LeaseId lease, Duration asked) {
        return real.lasts(lease, asked);
    }

    @Override
    public boolean lastsOtherwise(LeaseId lease, Duration wanted) {
        return real.lastsOtherwise(lease, wanted);
    }

    @Override
    public WriteResult requestSwitchover(MemberName leader, String site, Optional<String> scheduledAt,
                                         Optional<Duration> drain, Duration timeout) {
        return real.requestSwitchover(leader, site, scheduledAt, drain, timeout);
    }

    @Override
    public CompletableFuture<WriteResult> shareEvents(MemberName me, String events, Duration timeout) {
        return store.asynchronously(() -> real.shareEvents(me, events, timeout));
    }

    @Override
    public void forgetEvents(Set<MemberName> of, Duration timeout) {
        real.forgetEvents(of, timeout);
    }

    @Override
    public Map<MemberName, String> sharedEvents(Duration timeout) {
        return real.sharedEvents(timeout);
    }

    @Override
    public boolean reachesMajority() {
        return real.reachesMajority();
    }

    @Override
    public Optional<String> identity() {
        return real.identity();
    }

    @Override
    public AutoCloseable onChange(Runnable hint) {
        return real.onChange(hint);
    }

    @Override
    public void close() {
        real.close();
    }

    @Override
    public WriteResult requestFailover(Optional<MemberName> leader, Optional<MemberName> candidate, Optional<String> scheduledAt,
                                       Optional<Duration> drain, Duration timeout) {
        return real.requestFailover(leader, candidate, scheduledAt, drain, timeout);
    }

    @Override
    public WriteResult writeHold(LeaderLock mine, Revision since, LeaseId lease, Duration duration, Duration timeout) {
        return real.writeHold(mine, since, lease, duration, timeout);
    }

    @Override
    public WriteResult deleteHold(LeaderLock mine, Duration timeout) {
        return real.deleteHold(mine, timeout);
    }

    @Override
    public WriteResult writeBackup(BackupState state, Revision expected, Optional<LeaderLock> mine, Duration timeout) {
        return real.writeBackup(state, expected, mine, timeout);
    }

    @Override
    public WriteResult writeOperation(RestoreOperation operation, Revision expected, Optional<LeaderLock> mine, Duration timeout) {
        return real.writeOperation(operation, expected, mine, timeout);
    }

    @Override
    public WriteResult writeUpgrade(UpgradeOperation upgrade, Revision expected, Optional<LeaderLock> mine, Duration timeout) {
        return real.writeUpgrade(upgrade, expected, mine, timeout);
    }

    @Override
    public WriteResult writeSiteChange(SiteChange.Write write, Optional<LeaderLock> mine, Duration timeout) {
        return real.writeSiteChange(write, mine, timeout);
    }

    @Override
    public WriteResult commitUpgrade(UpgradeCommit commit, LeaseId lease, Duration duration, Duration timeout) {
        return real.commitUpgrade(commit, lease, duration, timeout);
    }

    @Override
    public WriteResult commitRestore(RestoreCommit commit, LeaseId lease, Duration duration, Duration timeout) {
        return real.commitRestore(commit, lease, duration, timeout);
    }
}
