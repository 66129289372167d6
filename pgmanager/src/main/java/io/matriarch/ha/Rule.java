package io.matriarch.ha;

import io.matriarch.config.Internal;

/**
 * The name of a branch of the {@link Decider}: logged, counted, kept in the journal. Names never change their meaning.
 * The comments below become events.md.
 */
public enum Rule {
    // Safety
    /** The leader lock was lost while PostgreSQL accepts no writes. The agent stops renewing it. */
    LOCK_LOST,
    /** The primary is killed, because the store shows that it does not hold the leader lock. */
    FENCE_NO_LOCK,
    /** The primary is killed, because the lock could not be renewed in time. */
    FENCE_NOT_RENEWED,
    /** The primary is killed, because its lease has expired and the store does not answer. */
    FENCE_STORE_UNREACHABLE,
    /** The lock was lost while a promotion or a start as primary was under way. */
    FENCE_DURING_TASK,
    /** The store shows that this member holds the lock: renew it. */
    ADOPT_LOCK,
    /** A primary was found running; proof of its lock is awaited for a bounded time. */
    ADOPTION_WAITS,
    /** A primary was found running and nobody holds the lock: ask whether another has taken over. */
    ADOPTION_ASKS,
    /** A running primary takes the lock that nobody holds. */
    ACQUIRE_IN_PLACE,
    /** The member waits for the renewal of the lock, or for the expiry of a lock that it must not use any more. */
    LOCK_PENDING,

    /** The lock holder asked for this member's vote. The member stops receiving WAL from every earlier holder. */
    CUT,
    /** The store is unreachable, and every other member has promised not to take the lock. */
    FAILSAFE,
    /** Nobody is seen to hold the lock, and this member has promised not to take it. */
    FAILSAFE_PROMISED,
    /** A primary runs briefly with an unconfirmed lock, because the [cut](concepts.md#terms) protects every commit. */
    LAPSE,
    /**
     * The guard has [suspended the primary](promises.md#network-interruptions) until the lock is renewed. The fact
     * {@code limit_ms} has the time left until it is killed if it is isolated, and {@code unrenewed_ms} the time since
     * the last renewal.
     */
    SUSPENDED,

    // Agent shutdown
    /** The agent exits during a pause. PostgreSQL keeps running, and the lock is not released. */
    SHUTDOWN_PAUSED,
    /** The agent stops PostgreSQL before it exits. */
    SHUTDOWN_STOPS,
    /** The agent cancels a running task before it exits. */
    SHUTDOWN_CANCELS,
    /** PostgreSQL did not stop in time, and is killed. */
    SHUTDOWN_FENCES,
    /** The agent releases the lock and exits. */
    SHUTDOWN_RELEASES,
    /** The agent exits, and has no lock to release. */
    SHUTDOWN_ENDS,
    /**
     * PostgreSQL has stopped, and the agent stays because the stopping primary may need its Raft peer for the majority.
     */
    SHUTDOWN_AWAITS_PRIMARY,
    /** The agent will exit and leave PostgreSQL running, once a task has finished or the lock is confirmed. */
    LEAVE_WAITS,
    /** The agent exits and leaves PostgreSQL running. */
    LEAVE_RUNNING,

    // Long operations
    /** A long task, such as a start or a clone, is running. This is never an event. */
    TASK_RUNS,
    /** A forced reinitialization cancels the running task. */
    CANCEL_FOR_REINITIALIZE,
    /** A start waits for a standby that will not open without another source: stop waiting. */
    CANCEL_WAIT_FOR_STANDBY,

    // Data and identity
    /** The data directory belongs to another cluster. */
    WRONG_CLUSTER,
    /** The lock is released, because the data directory belongs to another cluster. */
    RELEASE_WRONG_CLUSTER,
    /** Two members bootstrapped the cluster. The member that never led takes the data of the other. */
    REPLACE_UNLED,
    /** The leader has no usable data directory. PostgreSQL is killed, and the lock is released. */
    RELEASE_WITHOUT_DATA,
    /** PostgreSQL is killed, because its data directory is gone. */
    FENCE_WITHOUT_DATA,
    /** The data directory is not accessible. */
    DATA_UNREADABLE,
    /** The data directory is not empty, but has no valid system identifier. */
    DATA_DAMAGED,
    /** The cluster is new. This member claims it and runs initdb. */
    BOOTSTRAP,
    /** The bootstrap failed. The agent withdraws its claim and exits. */
    BOOTSTRAP_FAILED,
    /** The bootstrapped primary takes the first lock. */
    FOUNDED,
    /** The bootstrapped primary cannot take the first lock yet. */
    FOUNDATION_WAITS,
    /** This member has no data, and waits for starting members that may have some. */
    WAIT_FOR_DATA,
    /** This member has no data, and there is no member to clone yet. */
    WAIT_FOR_FOUNDER,
    /** This member has no data, and takes a base backup. */
    CLONE,
    /** This member has no data, and uses a configured clone method that needs no leader. */
    CLONE_WITHOUT_LEADER,
    /** There is data and no system identifier in the store. */
    CLAIM_EXISTING_DATA,

    // The race for the leader lock
    /** The lock is free, but this standby is still starting. */
    STARTING_UNLOCKED,
    /** This member may not take the free lock. */
    RACE_NOT_ALLOWED,
    /** This member has just released the lock, and lets the others take it. */
    RACE_BACKOFF,
    /** The lock is free. This member asks the others for their WAL positions. */
    RACE_ASKS,
    /** The lock is free, but this member is not the best candidate. */
    RACE_NOT_HEALTHIEST,
    /** This member waits for the last leader, which may not know that a pause is over. */
    RACE_AWAITS_RESUME,
    /** The lock is free, but the former primary [may take it again](promises.md#a-primary-without-its-agent). */
    RACE_AWAITS_PRIMARY,
    /** The store was unreachable for so long that it has forgotten members, one of which may be ahead. */
    RACE_AWAITS_MEMBERS,
    /** This member lacks a slot, cannot archive or is at another site, and gives an equal one a head start. */
    RACE_YIELDS,
    /** The lock is free, but a recently live member has not reported its WAL position, and may be ahead. */
    RACE_AWAITS_ANSWERS,
    /** This member tries to take the free lock. */
    ACQUIRE,

    // Elections in the synchronous modes
    /** The new lock holder asks the synchronous standbys to stop receiving WAL and to report their positions. */
    COLLECT_CUTS,
    /** Too few synchronous standbys responded: the lock is given up for a while. */
    RELEASE_WITHOUT_VOTES,
    /** A synchronous standby has more WAL, and gets the lock. */
    HAND_OVER_TO_VOTER,
    /** A synchronous standby has more WAL, but may not be promoted: the lock is given up. */
    RELEASE_BEHIND_VOTER,
    /** The elected member writes the sync key and sets its synchronous standbys before the promotion. */
    PREPARE_PROMOTION,
    /** The member that an operator chose first fetches the WAL that it lacks from a synchronous standby. */
    CATCH_UP_WITH_VOTER,
    /** Promoted without knowing every commit, because an operator forces the failover: what may be lost is named. */
    FORCED_PROMOTION,

    // The holder of the lock
    /** Normal operation: this member is the primary and holds the lock. */
    LEADING,
    /** A primary that already ran has got the lock. */
    ACQUIRED_AS_PRIMARY,
    /** The hook {@code pre_promote} failed: the lock is given up for a while. */
    PRE_PROMOTE_FAILED,
    /** The standby has the history file of a timeline that its WAL does not reach: a restart removes it. */
    RESTART_BEFORE_PROMOTION,
    /** A later timeline was granted than the one that the primary writes: it stops, and is promoted again. */
    STOP_WITHOUT_GRANT,
    /** The first promotion after a start with an empty store waits up to 10 s for the backup repository's timelines. */
    @Internal
    PROMOTE_AWAITS_REPOSITORY,
    /** The lock holder promotes its PostgreSQL. */
    PROMOTE,
    /** A promotion failed. The agent waits before the next attempt. */
    PROMOTE_BACKOFF,
    /** Several promotions failed, and the lock is released. */
    GIVE_UP_PROMOTION,
    /** The watchdog device that is required cannot be used: whoever else can lead gets the lock. */
    WATCHDOG_UNUSABLE,
    /** The primary is stopped: ask whether a member has more WAL before starting it. */
    START_ASKS,
    /**
     * The lock holder has [older data than the cluster](failures.md#a-primary-whose-disk-was-rolled-back), and releases
     * the lock.
     */
    RELEASE_STALE_DATA,
    /** PostgreSQL died under the lock: start it in place. */
    START_PRIMARY,
    /** A stopped replica got the lock: start it, then promote. */
    START_READONLY,
    /** A standby that lacks WAL to become consistent got the lock: it cannot be promoted. */
    RELEASE_INCONSISTENT,
    /** The primary is still starting. */
    PRIMARY_STARTS,
    /** The primary does not answer, but keeps the lock for now. */
    PRIMARY_SILENT,
    /** The primary does not answer, or its postmaster is frozen, and another member can take over. */
    FROZEN_PRIMARY,
    /** The primary's data volume completes no write, and the primary keeps the lock for now. */
    VOLUME_HANGS,
    /**
     * The primary's data volume has made no progress for too long: fence, and hand the lock to a member whose volume
     * takes writes.
     */
    STALLED_PRIMARY,
    /** The failing primary asks whether another member can take over. */
    GIVE_UP_ASKS,
    /** The primary does not start, and releases the lock. */
    GIVE_UP_START,
    /** The primary does not come up, and nobody else can take over. */
    NOBODY_ELSE,

    /**
     * The primary adjusts synchronous replication. If it writes the sync key, the event has the fact {@code standbys}.
     * Of many in a row, the first and the last seven are kept.
     */
    SYNC_STEP,

    // The hand-over after a crash
    /** The primary has crashed. Its agent asks the replicas for their state. */
    CRASH_ASKS,
    /** Crash recovery would take long: kill what is left of the server, so that its WAL is final. */
    CRASH_FENCES,
    /** The agent sends the candidate the remaining WAL of the crashed primary. */
    CRASH_SENDS_WAL,
    /** The candidate has replayed all WAL of the crashed primary and gets the lock. */
    CRASH_HANDS_OVER,
    /** The candidate appends the WAL that the crashed primary has sent. */
    APPEND_WAL_TAIL,

    // Switchover and manual failover
    /** The leader asks the candidates for their state. */
    SWITCHOVER_ASKS,
    /** The leader drops a request without carrying it out. */
    SWITCHOVER_CLEARED,
    /** The primary drains its sessions and stops. */
    SWITCHOVER_STOPS,
    /** The agent kills the processes that the stop left behind. */
    SWITCHOVER_FENCES,
    /** The leader waits for the candidate to replay its backlog, or to receive the shutdown checkpoint. */
    SWITCHOVER_CATCHES_UP,
    /** The primary starts again, because it did not stop cleanly or no candidate received all WAL in time. */
    SWITCHOVER_ABANDONED,
    /** The lock goes to the candidate, with the position of the shutdown. */
    HAND_OVER,
    /** The primary had to be killed: the lock goes to a candidate that the votes of the others may elect. */
    HAND_OVER_TO_ELECT,

    // Standby clusters
    /** The standby cluster is new. This member claims it and clones the remote server. */
    BOOTSTRAP_STANDBY_LEADER,
    /** Normal operation: this member leads a standby cluster and follows the remote server. */
    LEADING_STANDBY,
    /** The holder of the lock of a standby cluster is a primary: it has to become a replica of the remote server. */
    DEMOTE_CLUSTER,
    /** The lock holder starts PostgreSQL as a replica of the remote server. */
    START_STANDBY_LEADER,
    /** The lock of the standby cluster goes to the candidate. */
    HAND_OVER_STANDBY,
    /** The holder of the lock records a step of a demotion or of a site switchover. */
    SITE_RECORDS,
    /** The cluster was promoted after a position that this member has not reached. */
    SITE_LACKS_WAL,
    /** The cluster is no standby cluster any more, and the former primary has not started as its standby leader yet. */
    SITE_CANCELS_START,

    // Replicas
    /** Normal operation: this member is a replica of the lock holder. */
    FOLLOWING,
    /** The holder of the lock is one that this member was cut from: nothing is followed until there is a later one. */
    CUT_OFF,
    /** A new lock holder may ask for this synchronous standby's WAL position, and is not followed until then. */
    AWAIT_CUT,
    /** The agent starts PostgreSQL as a replica. */
    START_REPLICA,
    /** A start failed. The agent waits before the next attempt. */
    START_BACKOFF,
    /** The replica is still starting. */
    STARTING_REPLICA,
    /** The replica changes its upstream server. */
    FOLLOW,
    /** The agent waits before it tries again to change the upstream server. */
    FOLLOW_BACKOFF,
    /** The upstream is right and nothing streams: settle a divergence if there is one. */
    FOLLOW_AGAIN,
    /** The replica has no source, because it may have WAL that the holder of the lock lacks. */
    AWAIT_COMPARISON,
    /** The upstream is right and ready and nothing streams yet: have PostgreSQL try at once. */
    NUDGE,
    /** The replica is reinitialized, because its upstream has removed WAL that no other source provides. */
    REPLACE_LEFT_BEHIND,
    /** Several clones in a row have outlasted the WAL that the source retains: wait for an operator. */
    CLONES_SUSPENDED,
    /** Data that an upgrade or its undo has given up stays in the data directory, and blocks the clone. */
    UPGRADE_KEEPS_IN_PLACE,
    /** The replica has more WAL than its primary on the same timeline: raise an alarm and keep the data. */
    AHEAD_OF_PRIMARY,
    /** The primary has logical slots that this replica is to have too. */
    COPY_LOGICAL_SLOTS,

    // Requests of operators
    /** PostgreSQL is restarted on request. */
    RESTART,
    /** The replica is cloned again on request. */
    REINITIALIZE,
    /** The server is to stop, and commits wait for this member: the primary is asked to wait for others. */
    AWAIT_SYNC_RELEASE,
    /** The time of a scheduled restart has come, and its conditions are met. */
    SCHEDULED_RESTART,

    // Restore
    /** The member stops its replica, whose data becomes the copy. */
    RESTORE_OVER_OWN_DATA,
    /** The restore is confirmed, and the primary stops. */
    RESTORE_STOPS,
    /** The stopped primary releases the lock. */
    RESTORE_RELEASES,
    /** The restored copy is promoted, without access for clients. */
    RESTORE_PROMOTES,
    /** The store records that the restored copy is now the cluster's data. */
    RESTORE_COMMITS,
    /** The restored copy is moved into the data directory. */
    RESTORE_INSTALLS,
    /** The copy could not be promoted: the cluster continues with its data. */
    RESTORE_ABORTS,
    /** The former primary sets its data aside for an undo. */
    RESTORE_KEEPS,
    /** The local data is from before the last restore, and may not lead. */
    RESTORE_SUPERSEDED,
    /** This member waits for a step of the restore. */
    RESTORE_WAITS,

    // Major upgrade
    /** The upgrade or its undo is confirmed, and the primary stops. */
    UPGRADE_STOPS,
    /** The stopped primary releases the lock. */
    UPGRADE_RELEASES,
    /** A replica shows that it has all WAL of the old version. */
    UPGRADE_PROVES,
    /** The primary's data is converted to the new version. */
    UPGRADE_CONVERTS,
    /** The store records that the converted data is now the cluster's data. */
    UPGRADE_COMMITS,
    /** The converted data is moved into the data directory. */
    UPGRADE_INSTALLS,
    /** The upgrade cannot continue, and is aborted. */
    UPGRADE_ABORTS,
    /** The member returns to its old data, because the upgrade cannot continue. */
    UPGRADE_REVERTS,
    /** The local data is of the version that the cluster has left, and may not lead. */
    UPGRADE_SUPERSEDED,
    /** Data of the old version is linked to the new catalogs. */
    UPGRADE_LINKS,
    /** Data of the version that the cluster has left is replaced by a base backup. */
    UPGRADE_REPLACES,
    /** The replica with the old data commits the undo. */
    UPGRADE_UNDOES,
    /** This member waits for a step of the upgrade or its undo. */
    UPGRADE_WAITS,

    // An operation of a later version
    /** The lock is released, because that operation forbids promotions or the local data is from before it. */
    OPERATION_RELEASES,
    /** This member waits, because that operation forbids promotions or the local data is from before it. */
    OPERATION_WAITS,

    // Pause
    /** The primary keeps running without a confirmed lock. */
    PAUSED_PRIMARY,
    /** This member releases the lock during a pause. */
    PAUSED_RELEASES,
    /** PostgreSQL is not running, and the agent does not start it. */
    PAUSED_STOPPED,
    /** The agent takes no action, even if PostgreSQL does not answer. */
    PAUSED_WAITS,
    /** The data directory is empty, and the agent does not clone. */
    PAUSED_EMPTY,

    // The store
    /** The store has no quorum or is unreachable, and this member has no primary to fence. */
    STORE_UNREACHABLE
}
