package io.matriarch.ha;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import io.matriarch.config.Internal;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Long work on the local PostgreSQL: begun by an effect, done by the {@code Postgres} port, observed on later ticks.
 * At most one runs at a time. {@code label} is the name in cycle messages and replies.
 */
public sealed interface Operation {

    String label();

    /**
     * Makes a new cluster with initdb, starts it as primary and runs the bootstrap steps; ends running.
     *
     * @param standby the cluster is to be a standby cluster: its data is copied from there, and it starts in recovery
     */
    record Bootstrap(Optional<StandbyCluster> standby) implements Operation {

        public Bootstrap() {
            this(Optional.empty());
        }

        @Override
        public String label() {
            return standby.isPresent() ? "bootstrap_standby_leader" : "bootstrap";
        }
    }

    /** Takes a base backup into an empty data directory and starts following; ends running. */
    record CloneFrom(Upstream source, boolean sourceIsLeader) implements Operation {
        @Override
        public String label() {
            return "bootstrap from " + (sourceIsLeader ? "leader" : "replica") + " '" + source.name() + "'";
        }
    }

    /** Fills an empty data directory by a way that needs no running member and starts following nobody; ends running. */
    record CloneWithoutLeader() implements Operation {
        @Override
        public String label() {
            return "bootstrap (without leader)";
        }
    }

    /**
     * Fences, then starts as primary in place. Needs the permit: the lock is checked again right before the start.
     *
     * @param timeout when exceeded the operation fails and leaves nothing that may write
     * @param planned whether the server was shut down on purpose
     */
    record StartPrimary(Duration timeout, boolean planned) implements Operation {

        public StartPrimary(Duration timeout) {
            this(timeout, false);
        }

        @Override
        public String label() {
            return planned ? "starting primary" : "starting primary after failure";
        }
    }

    /**
     * Fences what may write, then starts as a replica; with an upstream it first settles a divergence (pg_rewind, or a
     * new base backup with the old directory moved aside). Without one it starts following nobody.
     *
     * @param demoted whether the server was stopped in order, as the primary that it was
     */
    record StartReplica(Optional<Upstream> upstream, Duration timeout, boolean demoted) implements Operation {

        public StartReplica(Optional<Upstream> upstream, Duration timeout) {
            this(upstream, timeout, false);
        }

        @Override
        public String label() {
            return demoted ? "starting after demotion" : "restarting after failure";
        }
    }

    /** Makes the running replica follow another upstream by a reload, after comparing their WAL and settling a divergence. */
    record Follow(Optional<Upstream> upstream, @Internal Duration patience) implements Operation {

        /** How the outcome begins when the upstream cannot send what the replica needs next; then comes its name. */
        public static final String LOG_REMOVED = "the WAL that this replica needs next has been removed from ";

        /** Lets each answer in the comparison take {@code patience}, if that is longer than usual. */
        @Internal
        public Follow {
        }

        public Follow(Optional<Upstream> upstream) {
            this(upstream, Duration.ZERO);
        }

        @Override
        public String label() {
            return "changing primary_conninfo and restarting";
        }
    }

    /**
     * Promotes the running replica. Needs the permit; ends when writes are accepted.
     *
     * @param timeline the number that the new timeline must have; if it is unknown, PostgreSQL chooses
     */
    record Promote(Timeline timeline) implements Operation {

        /** The outcome when the user's command before the promotion failed; nothing was promoted then. */
        public static final String PRE_PROMOTE_FAILED = "Promotion cancelled because the pre-promote script failed";

        public Promote() {
            this(Timeline.UNKNOWN);
        }

        @Override
        public String label() {
            return "promote";
        }
    }

    /**
     * Stops. Ends when no process of the data directory is left.
     *
     * @param checkpointFirst takes a CHECKPOINT before, so that the stop itself is short
     * @param timeout         after it: immediate, then kill
     * @param drain           new connections are held first, and running transactions get so long; empty for neither
     * @param successors      the stop of a primary waits until the most advanced of these standbys has all WAL, and only briefly for
     *                        other standbys; if none of these streams, it waits for every physical standby
     */
    record Stop(StopMode mode, boolean checkpointFirst, Duration timeout, Optional<Duration> drain, Set<MemberName> successors) implements Operation {

        public Stop {
            successors = Collections.unmodifiableSet(new TreeSet<>(successors));
        }

        public Stop(StopMode mode, boolean checkpointFirst, Duration timeout, Optional<Duration> drain) {
            this(mode, checkpointFirst, timeout, drain, Set.of());
        }

        public Stop(StopMode mode, boolean checkpointFirst, Duration timeout) {
            this(mode, checkpointFirst, timeout, Optional.empty());
        }

        @Override
        public String label() {
            return "demote";
        }
    }

    /**
     * Stops and starts in the same role. A primary needs the permit before the start.
     *
     * @param drain as with a {@link Stop}
     */
    record Restart(Duration timeout, Optional<Duration> drain) implements Operation {

        /** The outcome when the server runs and is not ready in time; it goes on starting. */
        public static final String STILL_STARTING = "postgres is still starting";

        public Restart(Duration timeout) {
            this(timeout, Optional.empty());
        }

        @Override
        public String label() {
            return "restart";
        }
    }

    /**
     * Stops a replica, gives it the logical slots of the primary as they are there, and starts it again. Nothing is stopped
     * when the primary has none of them.
     *
     * @param slots wanted, by name; others of the same name are not taken, unless their database was renamed
     */
    record CopyLogicalSlots(Map<String, LogicalSlot> slots, Upstream primary) implements Operation {

        public CopyLogicalSlots {
            slots = Collections.unmodifiableMap(new TreeMap<>(slots));
        }

        @Override
        public String label() {
            return "copy_logical_slots";
        }
    }

    /**
     * Stops, moves the data directory aside and clones.
     *
     * @param baseBackup whether the copy is to be a base backup, whatever other ways are configured
     * @param ordered    whether an operator asked for it: then the old data may go first where the disk has no room for both
     */
    record Reinitialize(Upstream source, boolean sourceIsLeader, boolean baseBackup, boolean ordered) implements Operation {

        /** A reinitialization that no operator has ordered. */
        public Reinitialize(Upstream source, boolean sourceIsLeader, boolean baseBackup) {
            this(source, sourceIsLeader, baseBackup, false);
        }

        public Reinitialize(Upstream source, boolean sourceIsLeader) {
            this(source, sourceIsLeader, false, false);
        }

        @Override
        public String label() {
            return "reinitialize";
        }
    }

    /**
     * Sends a standby the WAL that it lacks from this fenced primary, after syncing and verifying it. Changes nothing here.
     *
     * @param epoch of the leader lock that this member holds
     */
    @Internal
    record SendWalTail(Upstream to, Revision epoch, Timeline timeline, Lsn end) implements Operation {

        @Override
        public String label() {
            return "sending WAL after a crash";
        }
    }

    /** Appends the WAL that a {@link SendWalTail} has delivered, if it was sent under the lock of this epoch, and discards it otherwise. */
    @Internal
    record AppendWalTail(Revision epoch) implements Operation {

        @Override
        public String label() {
            return "appending the WAL of a crashed primary";
        }
    }

    /**
     * A step of the restore with this id. Each can be repeated after a crash, and leaves no server running in the data directory.
     *
     * @param highest for a promotion, the timeline above which the new one has to lie
     */
    @Internal
    record RestoreStep(Kind kind, String id, Timeline highest) implements Operation {

        /** The steps. */
        public enum Kind {
            /** Makes the data directory the copy, which is then to be prepared. */
            GIVE_UP,
            /** Promotes the ready copy in private, and shuts it down. */
            PROMOTE,
            /** Keeps the data directory, if there is one, and moves the promoted copy into its place. */
            INSTALL,
            /** Moves the data directory aside, as kept data. */
            KEEP
        }

        @Override
        public String label() {
            return "restore";
        }
    }

    /**
     * A step of the major upgrade with this id. Each leaves no server running in the data directory.
     *
     * @param primary for {@code LINK}, the server that has the new catalogs; for a removal, the one that must answer
     */
    @Internal
    record UpgradeStep(Kind kind, String id, Optional<Upstream> primary) implements Operation {
        /** The steps. */
        public enum Kind {
            /** Moves the data of the stopped primary aside, and runs {@code pg_upgrade --link} on it. */
            CONVERT,
            /** Does the same for the follower, with the primary's result. After a failure, the old data is back. */
            LINK,
            /** Moves the converted data into the data directory. */
            INSTALL,
            /** Removes the converted data, and puts the old data back. */
            REVERT,
            /** Stops the server, and records that its data is superseded. */
            RETIRE,
            /** Removes superseded data. Its configuration files are kept for the clone. */
            REMOVE,
            /** Keeps superseded data as a reinitialization does, or fails if a clone would then be impossible. */
            SET_ASIDE,
            /** Does the same on an operator's order, but removes the data instead of failing. */
            REPLACE
        }

        public UpgradeStep(Kind kind, String id) {
            this(kind, id, Optional.empty());
        }

        @Override
        public String label() {
            return "upgrade";
        }
    }

    /** PostgreSQL's own ways to stop. */
    enum StopMode { SMART, FAST, IMMEDIATE }
}
