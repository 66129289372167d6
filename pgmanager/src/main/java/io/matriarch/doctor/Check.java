package io.matriarch.doctor;

import io.matriarch.config.Internal;
import java.util.EnumSet;
import java.util.Locale;

/**
 * What is looked for. The ids are part of the interface: scripts and alarms name them. The comments below become
 * checks.md, with a row for each severity and colon.
 */
public enum Check {
    /** Critical: No member could take over from the primary. Warning: The cluster has a single member. */
    FAILOVER_NOBODY,
    /** Warning: A candidate lags by more than {@code maximum_lag_on_failover}. */
    FAILOVER_LAG,
    /**
     * Warning: A replica would replay WAL for over 10 s before promotion, or runs {@code restore_command} directly.
     * Hint: It has {@code recovery_min_apply_delay}, or [other settings that it can wait
     * for](failures.md#what-a-promotion-or-a-replicas-start-can-wait-for).
     */
    FAILOVER_REPLAY,
    /**
     * Critical: A standby site [could not be promoted](sites.md#test-the-standby-site). Warning: A member lacks the
     * key {@code site}, or the [loss of a site](sites.md#one-cluster-across-zones) would cost the Raft majority, all
     * successors or commits. Hint: No member has a site, or the settings do not promise those commits. Without that
     * key, it warns if all candidates are at the primary's site, by the tag {@code site}, {@code datacenter},
     * {@code dc}, {@code zone}, {@code availability_zone} or {@code region}.
     */
    FAILOVER_SITE,
    /** Warning: The number of Raft voters is even. */
    QUORUM_EVEN,
    /** Warning: The pods of two voters run on one Kubernetes node. */
    @Internal
    QUORUM_NODE,
    /** Critical: A voter is down and another failure would lose the quorum, or the store does not respond. */
    QUORUM_MARGIN,
    /**
     * Warning: A member's {@code raft.partner_addrs} names no other voter, or members list different peers before the
     * group has formed.
     */
    PEERS_DIFFER,
    /**
     * Critical: A member cannot reach the REST API, Raft port or PostgreSQL of another that responds to the command or
     * a third member.
     */
    NET_PARTIAL,
    /** Critical: Another cluster or member answers at the address of a member, a Raft peer or etcd. */
    FOREIGN_ANSWER,
    /** Critical: An agent runs, but no other member reaches its REST API, although they reach its other ports. */
    REST_BLOCKED,
    /**
     * Warning: A small synced write on the Raft disk takes over 20 ms (median of five). Critical: It takes over 1 s.
     */
    RAFT_FSYNC,
    /** Hint: The Raft disk is slow, and also holds the data directory. */
    RAFT_SHARED_DISK,
    /** Critical: Less than 64 MB is free for the Raft log. */
    RAFT_SPACE,
    /** Warning: Two clocks differ by more than 1 s. */
    CLOCK_OFFSET,
    /** Hint: A stall or the network has lengthened the leader lease. Warning: The lease is too short for either. */
    STALL_LEASE,
    /** Hint: The agent is starved of CPU. Warning: Its leader lease is limited to less than it needs. */
    CPU_STARVED,
    /** Critical: The agent can start no thread, as at the [limit on processes](failures.md#the-limit-on-processes). */
    @Internal
    PROCESS_LIMIT,
    /**
     * Warning: {@code ttl} is less than {@code loop_wait + 2 * retry_timeout}. The agents then use shorter intervals.
     */
    TTL_RULE,
    /**
     * Warning: An inactive slot retains over 1 GB of WAL, or any slot over three quarters of
     * {@code max_slot_wal_keep_size}. Or a member of a standby site has [a stale copy of a failover
     * slot](sites.md#swap-the-roles). Critical: A slot of that size exceeds the free space, or the disk fills within a
     * day.
     */
    SLOT_RETAINS,
    /**
     * Hint: [{@code max_slot_wal_keep_size}](slots.md#limit-the-retained-wal) is -1 or exceeds the WAL volume. Warning:
     * It is -1, and a slot belongs to no member, present or absent.
     */
    SLOT_UNBOUNDED,
    /**
     * Critical: A logical slot [was created again](slots.md#a-logical-slot-was-created-again), and that is not
     * acknowledged.
     */
    SLOT_RECREATED,
    /**
     * Warning: Less than 10% and less than 20 GB is free, or the disk fills within a day. A forecast needs growth in
     * each third of the last 30 minutes. Critical: Less than 3% and less than 20 GB is free, less than 512 MB is free,
     * or the disk fills within four hours.
     */
    DISK_DATA,
    /**
     * Critical: The archiver's last attempt failed, or WAL has waited for a minute in which nothing was archived, and
     * {@code backup-repository} does not name the cause.
     */
    ARCHIVE_FAILS,
    /**
     * Critical: [WAL of an earlier primary](archive.md) is lost, cannot be archived, or has the name of another
     * server's, or its backlog fills the WAL volume. Warning: The archive may have that WAL, or the backlog is large.
     */
    ARCHIVE_GAP,
    /**
     * Critical: pgBackRest or WAL-G has no backup from the last two days. Managed backups are not checked here.
     * Warning: The backup tool fails. Hint: No backup tool is known, and not all members are on loopback.
     */
    BACKUP_OLD,
    /**
     * Critical: A replica or slot needs WAL that was removed. Warning: The replica's {@code restore_command} may find
     * that WAL.
     */
    WAL_GONE,
    /**
     * Warning: A logical consumer [may be ahead](slots.md#a-consumer-may-be-ahead-after-a-failover) after a failover.
     * Critical: It resumed beyond the fork, or the slot came back with an undo.
     */
    SLOT_FORKED,
    /**
     * Warning: {@code max_wal_senders} or {@code max_replication_slots} is too low for a base backup, or leaves no slot
     * free for the [drain flag](pools.md#the-drain-flag).
     */
    SENDERS_FEW,
    /** Critical: {@code max_connections} or a similar limit is lower on a replica than on the primary. */
    STANDBY_PARAMS,
    /**
     * Critical: A member lacks the library of an extension, a C function or a preload setting. Warning: It has the tag
     * {@code nofailover}, the library is a slot's plugin, or no member has that of a role, a database or a function
     * outside an extension.
     * Hint: It lacks [another library](monitoring.md#missing-libraries) that the leader has.
     */
    LIBRARY_MISSING,
    /**
     * Warning: The program of a clone method, a callback or a hook is missing, or an absolute path that begins
     * {@code archive_command} or {@code restore_command}. Critical: It is {@code pre_promote} of a candidate.
     */
    PROGRAM_MISSING,
    /** Warning: Data checksums and {@code wal_log_hints} are both off. */
    REWIND_IMPOSSIBLE,
    /**
     * Warning: PostgreSQL's user cannot read [a file in the data directory](operations.md#files-in-the-data-directory),
     * which breaks rewinds and clones from this member.
     */
    @Internal
    FILE_UNREADABLE,
    /**
     * Critical: A member's replication or rewind user cannot log in to another member, or its agent to its own server.
     * Warning: {@code pg_hba.conf} differs from {@code postgresql.pg_hba} without blocking them.
     */
    HBA_MESH,
    /** Warning: Something else writes the agent's password file. */
    PGPASS_SHARED,
    /** Warning: A replica's data checksum setting is not the primary's. */
    CHECKSUMS_DIFFER,
    /**
     * Warning: Synchronous mode has no synchronous standby. Critical: In addition, {@code synchronous_mode_strict} is
     * on, or a statement older than 10 s waits for a standby.
     */
    SYNC_MISSING,
    /** Hint: {@code synchronous_mode} is not set. */
    ASYNC_LOSS,
    /**
     * Warning: glibc or ICU versions differ between members. Critical: A database uses that library, or the version
     * differs from the one that built the indexes.
     */
    COLLATION,
    /** Warning: The transaction ID age exceeds 500 million. Critical: It exceeds 1.5 billion, so wraparound is near. */
    XID_AGE,
    /**
     * Hint: A database's name is not UTF-8, or has a control character. Warning: That database has a logical slot, or
     * the settings of a role or database exceed 32 kB.
     */
    CATALOG_UNREADABLE,
    /** Warning: The cluster has been paused for over an hour. */
    PAUSE_OLD,
    /** Hint: Settings require a restart. */
    RESTART_PENDING,
    /** Critical: The system starts another server on the same data directory or port. */
    POSTGRES_TWICE,
    /** Warning: needrestart may restart the agents. */
    AUTO_RESTART,
    /** Critical: systemd removes the shared memory of the agent's user, which is not a system user. */
    REMOVE_IPC,
    /** Warning: {@code shared_buffers} plus one {@code work_mem} per connection exceeds RAM. */
    MEMORY,
    /** Hint: {@code shared_buffers} is 8 GB or more, and no huge pages are reserved. */
    HUGE_PAGES,
    /**
     * Warning: 90% of the connections are in use.
     * Hint: The primary has over 4,500 sessions.
     */
    CONNECTIONS,
    /** Warning: The fastest load balancer checks less often than every 2.5 s. */
    LB_SLOW,
    /** Hint: No load balancer has checked for ten minutes, despite ten remote sessions. */
    LB_ABSENT,
    /** Hint: There are remote sessions, and {@code tcp_keepalives_idle} exceeds 30 minutes. */
    KEEPALIVE,
    /** Critical: Any client may restart PostgreSQL and change settings. */
    REST_OPEN,
    /** Warning: The configuration or a key is world-readable. */
    SECRETS_READABLE,
    /** Warning: PostgreSQL runs without a guard, or the watchdog is unusable. */
    GUARD_OFF,
    /** Hint: The primary [cannot be suspended](promises.md#when-a-server-cannot-be-suspended). */
    GUARD_SUSPEND,
    /**
     * Warning: A failover would lose a logical slot. Either it is not listed under {@code slots}, or it has
     * {@code failover = true} while a candidate has {@code sync_replication_slots} or {@code hot_standby_feedback} off,
     * or [no complete copy](slots.md#permanent-failover-slots). Warning: From PostgreSQL 17 on, consumers are [not held
     * back](slots.md#hold-back-logical-consumers) in a synchronous mode, or an entry of {@code slots} with
     * {@code failover: true} is not a failover slot. Hint: From PostgreSQL 17 on, another entry of {@code slots} is not
     * a failover slot.
     */
    SLOTS_LOGICAL,
    /**
     * Warning: The agent would report a problem in its file at startup, the dynamic configuration has ignored
     * settings, or PostgreSQL rejects a parameter. The lease keys are ignored with an external etcd, and before 0.5.0.
     * With the embedded store, {@code failsafe_mode} is ignored while a member is absent or older than 0.5.0.
     */
    CONFIG_IGNORED,
    /**
     * Hint: {@code bootstrap.dcs} was edited and reloaded, and differs from the dynamic configuration. An edit while
     * the agent is stopped cannot be distinguished from a later {@code edit-config}, and is not reported.
     */
    BOOTSTRAP_DIFFERS,
    /** Hint: A standby cluster follows a single address. */
    STANDBY_SOURCE,
    /**
     * Warning: A member does not respond, or its PostgreSQL is down or receives no WAL. Critical: That member is the
     * primary.
     */
    REPLICA_DOWN,
    /** Warning: A replica is on an older timeline. */
    TIMELINE_BEHIND,
    /** Hint: Members run different versions of Matriarch or PostgreSQL. */
    VERSIONS_MIXED,
    /**
     * Critical: The data directory is not writable, a [volume is not mounted](volumes.md), or a tablespace lacks its
     * files. A hanging volume counts as not writable.
     */
    DATA_UNUSABLE,
    /** Critical: PostgreSQL runs but accepts no new session. A query timeout is listed as not examined. */
    POSTMASTER_SILENT,
    /**
     * Critical: A configuration file of PostgreSQL has an error that defeats every reload and start, or the start of a
     * server that accepts no session. Warning: The error defeats only a start, or {@code ssl} is on without a
     * certificate.
     */
    PG_CONFIG_REJECTED,
    /** Warning: A certificate expires within 30 days. Critical: It expires within 7 days. */
    CERT_END,
    /** Warning: PostgreSQL's certificate has changed, and the agent [does not reload it](security.md#renewed-files). */
    @Internal
    CERT_NOT_LOADED,
    /** Warning: The installed binaries and the running server differ in version. */
    PG_BINARY_NEWER,
    /**
     * Warning: The agent does not know this [major version](support.md#postgresql). The finding lists the missing
     * guarantees.
     */
    PG_VERSION_UNKNOWN,
    /** Warning: The agent does not know the [magic number of the WAL](support.md#postgresql), so it cannot read it. */
    WAL_FORMAT_UNKNOWN,
    /**
     * Warning: A clone could not keep the [link {@code pg_wal}](volumes.md#wal-on-another-volume). Hint: The next clone
     * cannot keep it.
     */
    WAL_LINK,
    /** Critical: PostgreSQL rejects a member's configured superuser, replication or rewind password. */
    PASSWORD_REJECTED,
    /** Warning: WAL replay is paused on a replica. */
    REPLAY_PAUSED,
    /** Warning: A {@code matriarch roll} was interrupted and not resumed. */
    ROLL_UNFINISHED,
    /**
     * Warning: [Timeline numbers](concepts.md#timelines) can repeat, because a member runs Patroni or an [older
     * version](older-versions.md). Or a member was promoted by hand, or the backup repository has a timeline more than
     * 100 ahead.
     */
    TIMELINE_GRANTS,
    /** Warning: The key {@code history} has over 10,000 entries, and will outgrow the store's limit. */
    HISTORY_LARGE,
    /**
     * Warning: In a synchronous mode, the server, a database or a role has {@code synchronous_commit} set to
     * {@code off}, {@code local} or {@code remote_write}.
     */
    SYNC_COMMIT,
    /**
     * Critical: There is no primary because {@code pre_promote} has failed or the WAL is damaged, or a promotion has
     * run for over 10 s.
     */
    PROMOTION_STUCK,
    /**
     * Warning: {@code ALTER SYSTEM} or the command line [overrides](operations.md#overridden-settings) a configured
     * setting. Hint: Another source does.
     */
    CONFIG_OVERRIDDEN,
    /** Warning: The last run of {@code pre_promote}, {@code before_stop} or {@code on_reload} failed. */
    HOOK_FAILED,
    /**
     * Warning: The last run of the [callback](diagnosis.md#failed-callbacks-and-hooks) {@code on_start},
     * {@code on_stop}, {@code on_restart} or {@code on_role_change} failed. Critical: It was {@code on_start} or
     * {@code on_role_change} on the leader.
     */
    ROLE_HOOK_FAILED,
    /**
     * Warning: pgBackRest ignores one of {@code backup.options}. Critical: The section {@code backup} is invalid, so no
     * backups are taken.
     */
    BACKUP_CONFIG,
    /**
     * Warning: A member cannot use the repository. Critical: That stops the archiver. Or the member is the primary, and
     * the cause is not an unreachable repository, {@code archive_mode} or your own {@code archive_command}. After 30
     * minutes of measurements, the finding says when the disk will be full. Or the store refuses the key
     * {@code backup}.
     */
    BACKUP_REPOSITORY,
    /**
     * Warning: The last backup failed, or one is an hour overdue. Critical: There is no backup, or the name of a
     * database prevents backups.
     */
    BACKUP_MISSING,
    /** Warning: A gap in the archive cuts off older backups. Critical: The gap follows the newest backup. */
    BACKUP_GAP,
    /**
     * Hint: An older backup has found pages with a wrong checksum, or has missing or corrupt files. Warning: No full
     * backup has replaced a backup with such files, or an agent before 0.4.0 would count it as usable. Critical: The
     * newest backup has found such pages, or such files leave no usable backup.
     */
    BACKUP_DAMAGED,
    /**
     * Hint: [Inherited backups](backup.md#choose-how-long-backups-stay) keep all WAL from expiring. Warning: That
     * exceeds the default retention period.
     */
    BACKUP_INHERITED,
    /** Hint: The repository is not encrypted. */
    BACKUP_ENCRYPTION,
    /** Warning: The last restore test failed, or one is an hour overdue. */
    RESTORE_TEST,
    /**
     * Hint: The restore test could not run {@code pg_amcheck}. Warning: It could not check a relation. Critical: It
     * [has found damage](backup.md#find-and-repair-damage).
     */
    AMCHECK,
    /**
     * Hint: A restore is being prepared. Warning: It waits for an operator, or the preparing member is gone. Critical:
     * It stops writes.
     */
    RESTORE_OPEN,
    /**
     * Hint: The kernel refuses real-time priority to the guard (cgroup v1 without a real-time budget), or systemd is
     * older than 244 and leaves the kernel's log readable. Expect both on RHEL 8.
     */
    SERVICE_LIMITED,
    /**
     * Hint: A [long command](operations.md#one-long-command-at-a-time) is running. Warning: A migration or an operation
     * of a later version is open. Critical: That operation lets no member become primary, or its key cannot be read.
     * This check also reports an unfinished [site switchover](sites.md#swap-the-roles).
     */
    OPERATION_OPEN,
    /**
     * Hint: A major upgrade is being planned. Warning: It waits for {@code upgrade finish}. Critical: It stops writes.
     */
    UPGRADE_OPEN,
    /**
     * Critical: The cluster runs on [data that was changed while {@code pg_upgrade}
     * ran](upgrade.md#if-data-is-changed-during-the-upgrade).
     */
    UPGRADE_CHANGED_DATA,
    /** Critical: This cluster and [the other site](sites.md#if-the-primary-site-is-lost) both accept writes. */
    SPLIT_BRAIN,
    /**
     * Warning: The [standby site](sites.md#two-clusters) does not stream. Critical: It reads no archive either, the
     * other site has another system identifier, or a demoted cluster has seen no promotion of the other.
     */
    SITE_LINK,
    /** Warning: The Raft port listens beyond loopback without [TLS](security.md#enable-tls). */
    RAFT_OPEN;

    /** Returns the number of checks that are run, which depends on whether the cluster has managed backups. */
    public static int count(boolean backups) {
        return values().length - (backups ? 0 : EnumSet.range(BACKUP_CONFIG, RESTORE_OPEN).size());
    }

    /** For example {@code failover-nobody}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
