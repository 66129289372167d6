package io.matriarch.ha;

import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.LogicalSlots;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SiteChange;
import io.matriarch.cluster.SyncState;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.config.Internal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One thing to do. Effects of a decision are performed in order; the first that does not succeed ends the round, unless nothing
 * rests on it. Every effect may be repeated, and a decision may be cut off between any two of its effects.
 */
public sealed interface Effect {

    /** Whether what comes next can be decided at once, with what this effect has changed. */
    default boolean changesTheSituation() {
        return !(this instanceof WriteStatus || this instanceof WriteFailsafe || this instanceof WriteHistory || this instanceof SyncSlots
                || this instanceof ApplySettings || this instanceof Nudge || this instanceof ResumeReplay || this instanceof Begin
                || this instanceof AdoptLeaderLock || this instanceof SetStandbyNames || this instanceof UnblockReplay
                || this instanceof SetStandbySlots
                || this instanceof ReleaseStandbyNames || this instanceof ArmGuard || this instanceof DisarmGuard
                || this instanceof DropScheduledRestart || this instanceof RunCallback || this instanceof Exit
                || this instanceof PrepareCopy || this instanceof DiscardCopy || this instanceof DiscardKept || this instanceof WriteTimelines
                || this instanceof CheckUpgrade || this instanceof UpgradeChore || this instanceof WriteLogicalSlots);
    }

    /** Whether something rests on it that comes after it. A lasting trouble with one of the others must not keep the rest from being done. */
    default boolean isAwaited() {
        return !(this instanceof SyncSlots || this instanceof ApplySettings || this instanceof ArmGuard arm && !arm.awaited()
                || this instanceof SetStandbySlots
                || this instanceof DisarmGuard disarm && !disarm.awaited() || this instanceof UnblockReplay
                || this instanceof WriteTimelines write && !write.awaited() || this instanceof WriteLogicalSlots);
    }

    /**
     * Takes the leader lock on a fresh lease and starts renewing it.
     *
     * @param sync only when the sync key still has this revision; empty when the decision did not rest on it
     */
    record AcquireLeaderLock(Optional<Revision> sync) implements Effect {

        public AcquireLeaderLock() {
            this(Optional.empty());
        }
    }

    /** Starts renewing a lock that the store says is ours; it is held once the first renewal succeeded. */
    record AdoptLeaderLock(LeaderLock lock) implements Effect {
    }

    /** Stops renewing without a word to the store: the lock is lost. */
    record ForgetLeaderLock() implements Effect {
    }

    /** Has the lock last for so long without a renewal, with the guard of the primary told, and renews it no more. */
    record ExtendLeaderLock(Duration duration) implements Effect {
    }

    /** Gives the lock up. Only when nothing of the data directory may write any more. */
    record ReleaseLeaderLock(Optional<ClusterStatus> finalStatus) implements Effect {
    }

    /**
     * Gives the lock to another member, with the final status. Only when nothing may write any more.
     *
     * @param sync what the sync key becomes by the same transaction; empty leaves it as it is
     */
    record HandOverLeaderLock(MemberName to, ClusterStatus finalStatus, Optional<WriteSync> sync) implements Effect {

        public HandOverLeaderLock(MemberName to, ClusterStatus finalStatus) {
            this(to, finalStatus, Optional.empty());
        }
    }

    /**
     * Asks members for their status and waits: for everyone in {@code needed}, then a moment for those in
     * {@code welcome}, at most {@code patience}.
     *
     * @param look whether the needed ones are to look at PostgreSQL for it: they may have done so last two seconds ago
     */
    record AskPeers(Set<MemberName> needed, Set<MemberName> welcome, Duration patience, boolean look) implements Effect {
    }

    /**
     * Cuts this member, then has the voters cut themselves from every holder before the held lock and collects their
     * votes. Ends when {@code needed} voters have voted, this member counted when it is one, or after {@code patience}.
     * Succeeds with however many votes there are; they are in the next observation. Fails when this member could not be
     * cut, or does not hold the lock.
     *
     * @param voters members whose votes count, this one perhaps among them
     */
    record CollectCuts(Revision epoch, Set<MemberName> voters, int needed, Duration patience) implements Effect {
    }

    /**
     * Cuts this member from every holder of the lock before {@code epoch}: remembers the epoch and the empty source
     * durably, ends the WAL receiver, sees that none is left, reads the end of the log. The vote is in the next
     * observation and goes to the member that asked. Fails when it could not be made sure.
     */
    record Cut(Revision epoch) implements Effect {
    }

    /** Forgets the epoch of the last cut: the store is another one by now, whose revisions began anew. */
    record ForgetCut() implements Effect {
    }

    /** Writes the sync key when it still has the revision {@code expected} and the lock is held. */
    record WriteSync(SyncState sync, Revision expected) implements Effect {
    }

    /** Deletes the sync key when it still has the revision {@code expected} and the lock is held. */
    record DeleteSync(Revision expected) implements Effect {
    }

    /**
     * Sets {@code synchronous_standby_names} in place of the user's own value, for the running server and every later
     * start, until it is released; empty for none. Whether it is in effect is observed later.
     *
     * @param slots {@code synchronized_standby_slots} for the same reload; absent to leave them as they are
     */
    record SetStandbyNames(String names, Optional<List<String>> slots) implements Effect {

        public SetStandbyNames(String names) {
            this(names, Optional.empty());
        }
    }

    /** Sets {@code synchronized_standby_slots} until the names are released. A user's own value overrides it. */
    @Internal
    record SetStandbySlots(List<String> slots) implements Effect {
    }

    /** Gives {@code synchronous_standby_names} back to the user's own configuration. */
    record ReleaseStandbyNames() implements Effect {
    }

    /** Claims the right to found the cluster. */
    record ClaimInitialize() implements Effect {
    }

    record WithdrawInitialize() implements Effect {
    }

    record WriteInitialize(String systemIdentifier, boolean ifAbsent) implements Effect {
    }

    /** Writes the config key, which is absent, or was not readable when it had the revision expected. */
    record RestoreConfig(Map<String, Object> document, Revision expected) implements Effect {
    }

    record WriteStatus(ClusterStatus status) implements Effect {
    }

    /** Writes with whom this member may lead on when the store is away: members by API URL. */
    record WriteFailsafe(java.util.Map<String, String> members) implements Effect {
    }

    /** Reads the local timeline history and writes the history key when it differs. */
    record WriteHistory(TimelineHistory known) implements Effect {
    }

    /**
     * Writes the timeline key if it still has the revision {@code expected} and the lock is held.
     *
     * @param awaited whether nothing that follows may be done without it
     */
    @Internal
    record WriteTimelines(TimelineGrants key, Revision expected, boolean awaited) implements Effect {
    }

    /** Writes the key of the logical slots as the lock holder. The events enter the journal if that succeeds. */
    @Internal
    record WriteLogicalSlots(LogicalSlots key, Revision expected, List<JournalEvent> events) implements Effect {
    }

    record ClearFailover(Revision expected) implements Effect {
    }

    /** Writes the operation key if it still has the revision {@code expected}, and the lock, if this member has one, is held. */
    @Internal
    record WriteOperation(RestoreOperation operation, Revision expected) implements Effect {
    }

    /** Makes the promoted copy the cluster's data in the store, takes the leader lock and starts renewing it. */
    @Internal
    record CommitRestore(RestoreOperation operation, Revision expected, RestoreFiles.Promoted data, Optional<SyncState> sync) implements Effect {
    }

    /** Has the copy of a restore made in the background. */
    @Internal
    record PrepareCopy(String id, RestoreOperation.Order order) implements Effect {
    }

    /** Has the copy of a restore removed in the background. */
    @Internal
    record DiscardCopy() implements Effect {
    }

    /** Has the data from before all restores removed in the background. */
    @Internal
    record DiscardKept() implements Effect {
    }

    /** Writes the record of an upgrade on the same conditions as {@link WriteOperation}. */
    @Internal
    record WriteUpgrade(UpgradeOperation upgrade, Revision expected) implements Effect {
    }

    /** Makes the data that {@code timelines} names the cluster's in the store, takes the leader lock and starts renewing it. */
    @Internal
    record CommitUpgrade(UpgradeOperation upgrade, Revision expected, Lsn checkpoint, TimelineGrants timelines, Optional<SyncState> sync) implements Effect {
    }

    /**
     * Has this member checked for an upgrade in the background.
     *
     * @param primary empty on the primary itself
     */
    @Internal
    record CheckUpgrade(String id, UpgradeOperation.Order order, Optional<Upstream> primary) implements Effect {
    }

    /** Has work done in the background for an upgrade. */
    @Internal
    record UpgradeChore(Chore chore) implements Effect {
        /** The kinds of work. */
        public enum Chore {
            /** Repeats the queries of the primary's check. A prompt and a backup may lie between that and the stop. */
            RECHECK,
            /** Rebuilds the planner's statistics. */
            ANALYZE, ANALYZE_AND_UPDATE_EXTENSIONS,
            /** Removes the old data directory, whose tables the new one has taken over. */
            REMOVE_SPENT,
            /** Cancels a check, and removes all files of the upgrade. */
            CLEAR
        }
    }

    /** Writes the record of the cluster's role, perhaps with the config key, if neither has changed and the lock is held. */
    @Internal
    record WriteSiteChange(SiteChange.Write write) implements Effect {
    }

    /** Kills every process of the data directory that may write, now: stop, kill, scan until none is left. */
    record Fence() implements Effect {
    }

    /**
     * Has the guard watch PostgreSQL under this lock until it is told otherwise.
     *
     * @param awaited whether nothing that follows may be done without it
     */
    record ArmGuard(LeaseId lease, Revision epoch, boolean awaited) implements Effect {

        public ArmGuard(LeaseId lease, Revision epoch) {
            this(lease, epoch, true);
        }
    }

    /** @param awaited whether nothing that follows may be done without it */
    record DisarmGuard(boolean awaited) implements Effect {

        public DisarmGuard() {
            this(true);
        }
    }

    /** Begins a long operation. */
    record Begin(Operation operation) implements Effect {
    }

    /** Cancels the running operation and waits until it is over. */
    record CancelOperation() implements Effect {
    }

    /** Forgets an appointment for a restart: it was kept, missed, or is needless. */
    record DropScheduledRestart(ScheduledRestart restart) implements Effect {
    }

    /** Makes a replica that should stream retry its connection at once. */
    record Nudge() implements Effect {
    }

    /** Has a replica go on replaying that stands still on request. */
    record ResumeReplay() implements Effect {
    }

    /** Terminates the sessions that block WAL replay on this replica, if there are any. */
    @Internal
    record UnblockReplay() implements Effect {
    }

    /** Changes the replication slots of the local server. */
    record SyncSlots(java.util.List<SlotStep> steps) implements Effect {

        public SyncSlots {
            steps = java.util.List.copyOf(steps);
        }
    }

    /** Writes configuration files that changed and reloads. */
    record ApplySettings() implements Effect {
    }

    /** Has the user's command for an action run, if there is one. Does not wait for anything and always succeeds. */
    record RunCallback(CallbackAction action, PostgresRole role) implements Effect {
    }

    /** Ends the process with a message and an exit code. */
    record Exit(int code, String message) implements Effect {
    }
}
