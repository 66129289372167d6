package io.matriarch.cluster;

import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * All keys of one cluster, read at one revision.
 *
 * @param revision   revision of the store at which the keys were read
 * @param initialize value of the initialize key: empty while somebody founds the cluster, then the system identifier
 * @param failsafe   members by API URL, as the leader last saw them
 * @param hold       as its key says, under whichever lock it was written
 */
public record ClusterView(Revision revision, Optional<String> initialize, Optional<LeaderLock> leader,
                          SortedMap<MemberName, Member> members, DynamicConfig config,
                          Optional<FailoverRequest> failover, TimelineHistory history, ClusterStatus status,
                          Optional<SyncState> sync, Map<String, String> failsafe, Optional<Hold> hold,
                          Versioned<BackupState> backup, Versioned<RestoreOperation> operation, Versioned<TimelineGrants> timelines,
                          Operations operations, Versioned<LogicalSlots> logicalSlots) {

    /** A view without the key of the logical slots. */
    public ClusterView(Revision revision, Optional<String> initialize, Optional<LeaderLock> leader,
                       SortedMap<MemberName, Member> members, DynamicConfig config, Optional<FailoverRequest> failover,
                       TimelineHistory history, ClusterStatus status, Optional<SyncState> sync,
                       Map<String, String> failsafe, Optional<Hold> hold, Versioned<BackupState> backup,
                       Versioned<RestoreOperation> operation, Versioned<TimelineGrants> timelines,
                       Operations operations) {
        this(revision, initialize, leader, members, config, failover, history, status, sync, failsafe, hold, backup,
                operation, timelines, operations, Versioned.absent());
    }

    /** A view without the keys of other operations than a restore. */
    public ClusterView(Revision revision, Optional<String> initialize, Optional<LeaderLock> leader, SortedMap<MemberName, Member> members,
                       DynamicConfig config, Optional<FailoverRequest> failover, TimelineHistory history, ClusterStatus status,
                       Optional<SyncState> sync, Map<String, String> failsafe, Optional<Hold> hold, Versioned<BackupState> backup,
                       Versioned<RestoreOperation> operation, Versioned<TimelineGrants> timelines) {
        this(revision, initialize, leader, members, config, failover, history, status, sync, failsafe, hold, backup, operation, timelines,
                Operations.NONE);
    }

    /** A view without the timeline key. */
    public ClusterView(Revision revision, Optional<String> initialize, Optional<LeaderLock> leader, SortedMap<MemberName, Member> members,
                       DynamicConfig config, Optional<FailoverRequest> failover, TimelineHistory history, ClusterStatus status,
                       Optional<SyncState> sync, Map<String, String> failsafe, Optional<Hold> hold, Versioned<BackupState> backup,
                       Versioned<RestoreOperation> operation) {
        this(revision, initialize, leader, members, config, failover, history, status, sync, failsafe, hold, backup, operation, Versioned.absent());
    }

    /** A view without backups. */
    public ClusterView(Revision revision, Optional<String> initialize, Optional<LeaderLock> leader, SortedMap<MemberName, Member> members,
                       DynamicConfig config, Optional<FailoverRequest> failover, TimelineHistory history, ClusterStatus status,
                       Optional<SyncState> sync, Map<String, String> failsafe, Optional<Hold> hold) {
        this(revision, initialize, leader, members, config, failover, history, status, sync, failsafe, hold, Versioned.absent(), Versioned.absent());
    }

    /** A view without a hold. */
    public ClusterView(Revision revision, Optional<String> initialize, Optional<LeaderLock> leader, SortedMap<MemberName, Member> members,
                       DynamicConfig config, Optional<FailoverRequest> failover, TimelineHistory history, ClusterStatus status,
                       Optional<SyncState> sync, Map<String, String> failsafe) {
        this(revision, initialize, leader, members, config, failover, history, status, sync, failsafe, Optional.empty());
    }

    public boolean isUnlocked() {
        return leader.isEmpty();
    }

    public boolean isLockedBy(MemberName name) {
        return leader.isPresent() && leader.get().holder().equals(name);
    }

    public Optional<Member> member(MemberName name) {
        return Optional.ofNullable(members.get(name));
    }

    /** Whether cluster management is paused. */
    public boolean isPaused() {
        return config.isPaused();
    }

    /** Whether new connections to the present primary are to wait. */
    public boolean isHeld() {
        return hold.isPresent() && leader.filter(lock -> lock.epoch().equals(hold.get().epoch())).isPresent();
    }
}
