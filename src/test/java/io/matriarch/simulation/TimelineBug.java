package io.matriarch.simulation;

import io.matriarch.ha.SyncSettings;
import io.matriarch.postgres.Postgres;
import java.util.Set;

/** Defects in the handling of timelines. Release 763e0d02 has all of them. */
enum TimelineBug implements Defect {

    /** No placeholders are written, so that PostgreSQL takes the first number that it does not know. */
    NUMBER_NOT_RESERVED(TimelinesAreUnique.class, Fault.LOSS_AFTER_PROMOTION),
    /** The files of a timeline that the WAL has not reached count in a vote, and stay at a start. */
    UNREACHED_TIMELINE_COUNTS(SyncCommitsKept.class, Fault.BREAK_IN_FORK_SEGMENT),
    /**
     * A standby gets its new source first, and is compared with it if it does not stream. The product's decision is
     * told that no mode is synchronous, and that a new source does not answer.
     */
    CONNECTS_BEFORE_COMPARING(ConfirmationsAreTrue.class, Fault.LOSS_AFTER_PROMOTION),
    /** A primary does not recreate the history files that its base backup lacked. */
    HISTORY_NOT_COMPLETED(Liveness.class, Fault.LOSS_AFTER_PROMOTION),
    /** The rules are not told the history of the data, so that a timeline counts without a grant. */
    UNGRANTED_TIMELINE_COUNTS(SyncCommitsKept.class, Fault.PROMOTION_BY_HAND);

    private final Class<?> caughtBy;
    private final Fault fault;

    TimelineBug(Class<?> caughtBy, Fault fault) {
        this.caughtBy = caughtBy;
        this.fault = fault;
    }

    @Override
    public Class<?> caughtBy() {
        return caughtBy;
    }

    @Override
    public Options soundOptions(long seed) {
        return Options.of(seed).of(3, 0).with(Set.of(Fault.REPLICATION_LAG)).failsafe(false)
                .with(new SyncSettings(SyncSettings.Mode.QUORUM, true, 1, -1))
                .with(Members.PLAIN.with(Set.of(fault), 25 * Options.SECOND));
    }

    @Override
    public Postgres postgres(SimulatedPostgres real, Host host) {
        host.server().orElseThrow().timelines().plant(Set.of(this));
        return real;
    }
}
