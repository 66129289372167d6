package io.matriarch.config;

/**
 * The names of the events in the journal, except those of rules. Scripts rely on them. The comments below become
 * events.md.
 */
@Internal
public final class EventNames {

    // Events of the server
    /**
     * A planned stop has [drained the sessions](switchover.md#which-sessions-are-terminated). If transactions were
     * still open, the fact {@code aborted_transactions} counts them.
     */
    public static final String DRAINED = "DRAINED";
    /**
     * The [guard](concepts.md#terms) killed PostgreSQL at the leader lock's deadline, or at the end of a suspension. If
     * no agent was running, the next agent records it with the time of the kill.
     */
    public static final String GUARD_KILLED = "GUARD_KILLED";
    /**
     * The lock of a [suspended primary](promises.md#network-interruptions) was renewed, and the same server resumes.
     */
    public static final String SUSPENSION_ENDED = "SUSPENSION_ENDED";
    /**
     * An agent with a Raft peer started on a host that booted after its last event. The fact {@code booted} has the
     * boot time.
     */
    public static final String STARTED_AFTER_REBOOT = "STARTED_AFTER_REBOOT";
    /**
     * An agent with a Raft peer started 10 s or more after the last write to its Raft log. The fact {@code gap_seconds}
     * has that time.
     */
    public static final String STARTED_AFTER_GAP = "STARTED_AFTER_GAP";
    /** A [callback or hook](diagnosis.md#failed-callbacks-and-hooks) failed. Facts: {@code hook}, {@code error}. */
    public static final String HOOK_FAILED = "HOOK_FAILED";
    /** A callback or hook that had failed has succeeded. Fact: {@code hook}. */
    public static final String HOOK_SUCCEEDED = "HOOK_SUCCEEDED";

    // Events of the data
    /** {@code reinit} has copied the data. */
    public static final String REINIT_COPIED = "REINIT_COPIED";
    /** {@code reinit} failed or was cancelled before it had copied the data. */
    public static final String REINIT_FAILED = "REINIT_FAILED";
    /** A diverged member was rewound. Facts: {@code path}, {@code proof}, {@code wal_end}. */
    public static final String DATA_REWOUND = "DATA_REWOUND";
    /** A diverged member discarded WAL that it had not replayed. Facts: {@code path}, {@code proof}. */
    public static final String WAL_DISCARDED = "WAL_DISCARDED";
    /** A member has read the WAL that it gave up. The facts are [a report](diagnosis.md#a-failover-as-json). */
    public static final String LOST_COMMITS = "LOST_COMMITS";
    /** A copy of the WAL that a member gave up could not be begun, or has no readable manifest. */
    public static final String LOST_WAL_NOT_KEPT = "LOST_WAL_NOT_KEPT";
    /** A copy of the WAL that a member gave up was removed after 7 days. Fact: {@code path}. */
    public static final String LOST_WAL_EXPIRED = "LOST_WAL_EXPIRED";
    /**
     * A [removal](removals.md) begins. Facts: {@code path}, {@code proof}. A data directory also has {@code timeline}
     * and {@code wal_end}, which may be {@code unknown}.
     */
    public static final String DATA_REMOVED = "DATA_REMOVED";
    /** The agent refused a removal. The facts are those of {@code DATA_REMOVED}. */
    public static final String REMOVAL_REFUSED = "REMOVAL_REFUSED";
    /** A directory with data, or a damaged Raft log, was renamed. The fact {@code path} has the new name. */
    public static final String DATA_SET_ASIDE = "DATA_SET_ASIDE";
    /**
     * The Raft peer has learnt that [{@code raft force-new-cluster}](group.md#recover-from-quorum-loss) ran
     * {@code age_ms} earlier.
     */
    public static final String RAFT_RECOVERED = "RAFT_RECOVERED";
    /** {@code pg_wal} is now in the data directory, because its former {@code path} cannot be used. */
    public static final String WAL_LINK_LOST = "WAL_LINK_LOST";
    /** The retention has removed backups. The fact {@code backups} has their labels. */
    public static final String BACKUPS_EXPIRED = "BACKUPS_EXPIRED";

    // Events of slots
    /**
     * The slot's {@code wal_status} is {@code lost} on this member. The PostgreSQL log has the cause. Fact:
     * {@code slot}.
     */
    public static final String SLOT_INVALIDATED = "SLOT_INVALIDATED";
    /**
     * A logical slot [was created again](slots.md#a-logical-slot-was-created-again), or its site was promoted. Fact:
     * {@code slot}.
     */
    public static final String SLOT_RECREATED = "SLOT_RECREATED";
    /**
     * A consumer [may have read, or has resumed](slots.md#a-consumer-may-be-ahead-after-a-failover), beyond the fork of
     * the WAL. Facts: {@code slot}, {@code fork}.
     */
    public static final String SLOT_FORKED = "SLOT_FORKED";
    /**
     * The agent dropped an inactive slot, and creates it again if it is needed. Facts: {@code slot},
     * [{@code reason}](events.md#why-a-slot-is-dropped).
     */
    public static final String SLOT_DROPPED = "SLOT_DROPPED";

    // Actions of operators
    /** A switchover was requested or scheduled. The fact {@code asked} has the request. */
    public static final String SWITCHOVER = "switchover";
    /** A manual failover was requested. The fact {@code asked} has the request. */
    public static final String FAILOVER = "failover";
    /** A scheduled switchover was cancelled. */
    public static final String CANCEL_SWITCHOVER = "cancel switchover";
    /** A restart of PostgreSQL was requested or scheduled. */
    public static final String RESTART = "restart";
    /** A scheduled restart was cancelled. */
    public static final String CANCEL_RESTART = "cancel restart";
    /** A new clone of a replica was requested. */
    public static final String REINITIALIZE = "reinitialize";
    /**
     * The dynamic configuration was changed. The fact {@code changes} omits string values, except that of
     * {@code synchronous_mode}.
     */
    public static final String CONFIG = "config";
    /** Automatic failover was paused. */
    public static final String PAUSE = "pause";
    /** Automatic failover was resumed. */
    public static final String RESUME = "resume";
    /** A step in changing the role of a [site](sites.md) was requested. */
    public static final String SITE = "site";
    /** The findings about a slot were acknowledged. Fact: {@code slot}. */
    public static final String SLOT = "slot";
    /** A backup or a restore test was requested. Fact: {@code kind}. */
    public static final String BACKUP = "backup";
    /** A restore was started, confirmed, aborted or finished. Fact: {@code id}. */
    public static final String RESTORE = "restore";
    /** A major upgrade was confirmed, aborted, undone or finished, or its finding was closed. Fact: {@code id}. */
    public static final String UPGRADE = "upgrade";
    /** {@code matriarch operation} discarded a record in the store. Fact: {@code key}. */
    public static final String OPERATION = "operation";

    private EventNames() {
    }
}
