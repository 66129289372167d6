package io.matriarch.doctor;

import java.util.EnumSet;
import java.util.Locale;

/** What is looked for. The ids are part of the interface: scripts and alarms name them. */
public enum Check {
    FAILOVER_NOBODY, FAILOVER_LAG, FAILOVER_REPLAY, FAILOVER_SITE,
    QUORUM_EVEN, QUORUM_MARGIN, PEERS_DIFFER, NET_PARTIAL, RAFT_FSYNC, RAFT_SHARED_DISK, RAFT_SPACE,
    CLOCK_OFFSET, STALL_LEASE, TTL_RULE,
    SLOT_RETAINS, SLOT_UNBOUNDED, DISK_DATA, ARCHIVE_FAILS, ARCHIVE_GAP, BACKUP_OLD, WAL_GONE,
    SENDERS_FEW, STANDBY_PARAMS, REWIND_IMPOSSIBLE, HBA_MESH, PGPASS_SHARED,
    SYNC_MISSING, ASYNC_LOSS, COLLATION, XID_AGE, PAUSE_OLD, RESTART_PENDING,
    POSTGRES_TWICE, AUTO_RESTART, REMOVE_IPC, MEMORY, HUGE_PAGES, CONNECTIONS,
    LB_SLOW, LB_ABSENT, KEEPALIVE, REST_OPEN, SECRETS_READABLE, GUARD_OFF,
    SLOTS_LOGICAL, CONFIG_IGNORED, BOOTSTRAP_DIFFERS, STANDBY_SOURCE,
    REPLICA_DOWN, TIMELINE_BEHIND, VERSIONS_MIXED, DATA_UNUSABLE, POSTMASTER_SILENT, CERT_END, PG_BINARY_NEWER,
    PASSWORD_REJECTED, REPLAY_PAUSED, ROLL_UNFINISHED, TIMELINE_GRANTS, SYNC_COMMIT, PROMOTION_STUCK,
    BACKUP_CONFIG, BACKUP_REPOSITORY, BACKUP_MISSING, BACKUP_GAP, RESTORE_TEST, RESTORE_OPEN;

    /** Returns the number of checks that are run, which depends on whether the cluster has managed backups. */
    public static int count(boolean backups) {
        return values().length - (backups ? 0 : EnumSet.range(BACKUP_CONFIG, RESTORE_OPEN).size());
    }

    /** For example {@code failover-nobody}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
