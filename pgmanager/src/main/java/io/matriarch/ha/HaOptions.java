package io.matriarch.ha;

import java.time.Duration;
import java.util.Optional;

/**
 * Settings that most clusters leave alone.
 *
 * @param callbacks whether the user wants a command to be run on any {@link CallbackAction}
 * @param standby   what this cluster is a standby cluster of
 * @param slots     what is wanted of replication slots
 * @param leaderless whether a member without data has a way to get some while nobody leads
 * @param limits    how long and how much at most
 * @param byRole    whether any setting of the server counts in one role alone
 * @param votes     whether the store needs this process, which then stays whatever is wrong with its PostgreSQL
 * @param maxLeaderLease how long the lease of the leader key may become where {@link Stalls} ask for it; zero when it is to stay
 * @param site      the data center or availability zone of this member
 * @param fromBackup whether this member would found a cluster from the backups of another
 */
public record HaOptions(boolean callbacks, Optional<StandbyCluster> standby, SlotSettings slots, boolean leaderless,
                        Limits limits, boolean byRole, boolean votes, Duration maxLeaderLease, Optional<String> site,
                        boolean fromBackup) {

    public static final HaOptions NONE = new HaOptions(false, Optional.empty(), SlotSettings.NONE, false, Limits.NONE, false);

    /** Options of a member that founds from no backups. */
    public HaOptions(boolean callbacks, Optional<StandbyCluster> standby, SlotSettings slots, boolean leaderless,
                     Limits limits, boolean byRole, boolean votes, Duration maxLeaderLease, Optional<String> site) {
        this(callbacks, standby, slots, leaderless, limits, byRole, votes, maxLeaderLease, site, false);
    }

    /** Options of a member without a site. */
    public HaOptions(boolean callbacks, Optional<StandbyCluster> standby, SlotSettings slots, boolean leaderless, Limits limits, boolean byRole,
                     boolean votes, Duration maxLeaderLease) {
        this(callbacks, standby, slots, leaderless, limits, byRole, votes, maxLeaderLease, Optional.empty());
    }

    /** Options of a member without a vote, whose lease stays as it is set. */
    public HaOptions(boolean callbacks, Optional<StandbyCluster> standby, SlotSettings slots, boolean leaderless, Limits limits, boolean byRole) {
        this(callbacks, standby, slots, leaderless, limits, byRole, false, Duration.ZERO);
    }

    /** Options without limits. */
    public HaOptions(boolean callbacks, Optional<StandbyCluster> standby, SlotSettings slots, boolean leaderless) {
        this(callbacks, standby, slots, leaderless, Limits.NONE, false);
    }

    /** Options of a cluster whose members copy from each other. */
    public HaOptions(boolean callbacks, Optional<StandbyCluster> standby, SlotSettings slots) {
        this(callbacks, standby, slots, false);
    }

    /** The same options with other limits. */
    public HaOptions withLimits(Limits others) {
        return new HaOptions(callbacks, standby, slots, leaderless, others, byRole, votes, maxLeaderLease, site,
                fromBackup);
    }

    /**
     * Zero stands for no limit.
     *
     * @param primaryStop how long a primary may take to stop before it is killed, where replication is synchronous
     * @param raceBackoff how long a race is put off while the log of the former primary still arrives
     * @param timelines   how many timelines the history key tells of, the newest
     * @param founders    how many members are waited for before a cluster is founded, as the file lists them; 0 when it does not say
     */
    public record Limits(Duration primaryStop, Duration raceBackoff, int timelines, int founders) {

        public static final Limits NONE = new Limits(Duration.ZERO, Duration.ZERO, 0, 0);

        /** The limits of the dynamic configuration, which names no founders. */
        public Limits(Duration primaryStop, Duration raceBackoff, int timelines) {
            this(primaryStop, raceBackoff, timelines, 0);
        }

        /** The same limits with so many founders. */
        public Limits withFounders(int listed) {
            return new Limits(primaryStop, raceBackoff, timelines, listed);
        }
    }
}
