package io.matriarch.simulation;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.Vitals;
import io.matriarch.ha.VolumeState;
import java.time.Duration;
import java.util.List;

/** The failures of one server in which no process dies: its data volume hangs, or only its postmaster is frozen. Times are real. */
final class ServerStalls {

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final EventLoop loop;
    private long hangsSince = NEVER;
    private long hangsUntil = NEVER;
    private boolean silences;
    private long stuckUntil = NEVER;
    private long frozenSince = NEVER;
    private long frozenUntil = NEVER;
    private long slowUntil = NEVER;
    private long refusesUntil = NEVER;

    ServerStalls(EventLoop loop) {
        this.loop = loop;
    }

    /** Lets no write return for a while. If {@code silent}, the server answers no query either. A volume that hangs already is left as it is. */
    void hang(long time, boolean silent) {
        if (!hangs()) {
            hangsSince = loop.now();
            hangsUntil = loop.now() + time;
            silences = silent;
        }
    }

    void freezePostmaster(long time) {
        if (!isPostmasterFrozen()) {
            frozenSince = loop.now();
            frozenUntil = loop.now() + time;
        }
    }

    /** Lets the status query of a primary be late for a while, although it makes progress. */
    void answerSlowly(long time) {
        slowUntil = loop.now() + time;
    }

    /** Lets a primary reject the login of its agent for a while. */
    void refuseAgent(long time) {
        refusesUntil = loop.now() + time;
    }

    /** Notes that the processes were killed. Those that wait for the volume remain until it returns. */
    void killed() {
        frozenUntil = NEVER;
        stuckUntil = hangs() ? hangsUntil : NEVER;
    }

    boolean hangs() {
        return loop.now() < hangsUntil;
    }

    boolean isPostmasterFrozen() {
        return loop.now() < frozenUntil;
    }

    boolean hasStuckProcesses() {
        return loop.now() < stuckUntil;
    }

    /** Returns when both failures will have ended. */
    long until() {
        return Math.max(hangsUntil, frozenUntil);
    }

    /** Returns for how long the volume has been hanging; a hang that has ended within {@code grace} still counts. */
    long hungFor(long grace) {
        return loop.now() < hangsUntil + grace ? loop.now() - hangsSince : 0;
    }

    /** Returns the same for the postmaster. */
    long frozenFor(long grace) {
        return loop.now() < frozenUntil + grace ? loop.now() - frozenSince : 0;
    }

    /** Adds to a status what the probes of the agent would find. */
    PostgresStatus observed(PostgresStatus status) {
        return status.with(facts -> {
            facts.vitals = Vitals.measured(status.alive() ? VolumeState.WRITABLE : VolumeState.UNKNOWN, Duration.ofNanos(hungFor(0)),
                    Duration.ofNanos(frozenFor(0)));
            if (hasStuckProcesses()) {
                facts.mayWrite |= status.role() == PostgresRole.PRIMARY;
                facts.walEnd = Lsn.ZERO;
            }
            boolean slow = loop.now() < slowUntil;
            boolean refuses = loop.now() < refusesUntil;
            if (((hangs() && silences) || slow || refuses) && status.isRunningPrimary()) {
                facts.vitals = facts.vitals.withSlow(slow);
                facts.refusesAgent = refuses;
                facts.connectable = false;
                facts.flushed = Lsn.ZERO;
                facts.replicas = List.of();
            }
        });
    }
}
