package io.matriarch.ha;

import io.matriarch.cluster.DrainTime;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * What others want of this agent and have not got yet: operators, and a member that has taken the lock. Requests that go
 * through the store are not here.
 *
 * @param shutdown     the process was told to end
 * @param restart      PostgreSQL is to be restarted
 * @param reinitialize the data directory is to be made anew
 * @param reload       configuration files are to be written anew and reloaded
 * @param cut          a member that says it has taken the lock asks for this one's vote
 * @param promise      what this member has promised to one that leads without the store
 * @param scheduledRestart a restart of PostgreSQL at a later time
 * @param leaves       PostgreSQL goes on when the process ends
 * @param startup      the time that this machine has just needed to start a Java process; zero if unknown
 */
public record OperatorIntent(boolean shutdown, Optional<Restart> restart, Optional<Reinitialize> reinitialize,
                             boolean reload, Optional<CutRequest> cut, Optional<Promise> promise,
                             Optional<ScheduledRestart> scheduledRestart, boolean leaves, Duration startup) {

    public static final OperatorIntent NONE = new OperatorIntent(false, Optional.empty(), Optional.empty(), false);

    public OperatorIntent(boolean shutdown, Optional<Restart> restart, Optional<Reinitialize> reinitialize, boolean reload) {
        this(shutdown, restart, reinitialize, reload, Optional.empty());
    }

    public OperatorIntent(boolean shutdown, Optional<Restart> restart, Optional<Reinitialize> reinitialize, boolean reload,
                          Optional<CutRequest> cut) {
        this(shutdown, restart, reinitialize, reload, cut, Optional.empty());
    }

    public OperatorIntent(boolean shutdown, Optional<Restart> restart, Optional<Reinitialize> reinitialize, boolean reload,
                          Optional<CutRequest> cut, Optional<Promise> promise) {
        this(shutdown, restart, reinitialize, reload, cut, promise, Optional.empty());
    }

    public OperatorIntent(boolean shutdown, Optional<Restart> restart, Optional<Reinitialize> reinitialize, boolean reload,
                          Optional<CutRequest> cut, Optional<Promise> promise, Optional<ScheduledRestart> scheduledRestart) {
        this(shutdown, restart, reinitialize, reload, cut, promise, scheduledRestart, false);
    }

    public OperatorIntent(boolean shutdown, Optional<Restart> restart, Optional<Reinitialize> reinitialize, boolean reload,
                          Optional<CutRequest> cut, Optional<Promise> promise, Optional<ScheduledRestart> scheduledRestart, boolean leaves) {
        this(shutdown, restart, reinitialize, reload, cut, promise, scheduledRestart, leaves, Duration.ZERO);
    }

    /** The same with another promise. */
    public OperatorIntent withPromise(Optional<Promise> given) {
        return new OperatorIntent(shutdown, restart, reinitialize, reload, cut, given, scheduledRestart, leaves, startup);
    }

    /** The same with another appointment for a restart. */
    public OperatorIntent withScheduledRestart(Optional<ScheduledRestart> appointment) {
        return new OperatorIntent(shutdown, restart, reinitialize, reload, cut, promise, appointment, leaves, startup);
    }

    /** The process is to end, and PostgreSQL to go on. */
    public OperatorIntent leaving() {
        return leaving(startup);
    }

    /** As {@link #leaving()}, on a machine that has just needed this time to start a Java process. */
    public OperatorIntent leaving(Duration measured) {
        return new OperatorIntent(true, restart, reinitialize, reload, cut, promise, scheduledRestart, true, measured);
    }

    /**
     * Not to take the lock, nor to let anybody else have this member's vote.
     *
     * @param to    empty: this agent is so new that its predecessor may have promised it to somebody
     * @param slots how far the slots of that member were when it asked, by name
     */
    public record Promise(Optional<MemberName> to, Map<String, Lsn> slots) {

        /** One that nothing is known of, or from a member without slots. */
        public Promise(Optional<MemberName> to) {
            this(to, Map.of());
        }
    }

    /**
     * Somebody asks this member to cut itself from every holder before {@code epoch}. It does so only when the store shows
     * a leader lock of exactly this epoch held by {@code asker}, who has not been elected by it yet.
     */
    public record CutRequest(Revision epoch, MemberName asker) {
    }

    /**
     * @param timeout how long the start may take
     * @param drain   how long running transactions may take before the stop
     */
    public record Restart(long id, Duration timeout, Duration drain) {

        public Restart(long id, Duration timeout) {
            this(id, timeout, DrainTime.USUAL);
        }
    }

    /**
     * @param force      cancels a running task first
     * @param fromLeader clone from the leader and from nobody else
     */
    public record Reinitialize(long id, boolean force, boolean fromLeader) {
    }
}
