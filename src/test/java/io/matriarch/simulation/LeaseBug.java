package io.matriarch.simulation;

import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Lsn;
import io.matriarch.dcs.Dcs;
import io.matriarch.dcs.WriteResult;
import io.matriarch.ha.SyncSettings;
import io.matriarch.postgres.Postgres;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Defects in how the lease of the leader lock gets longer and shorter. */
enum LeaseBug implements Defect {

    /** The lease gets shorter while the guard still relies on the longer one. */
    GUARD_KEEPS_THE_LATER_DEADLINE(OneWriter.class, Set.of(Fault.MACHINE_FREEZE, Fault.AGENT_KILL)) {
        @Override
        public Postgres postgres(SimulatedPostgres real, Host host) {
            host.server().flatMap(PgServer::guard).orElseThrow().make(SimulatedGuard.Sense.LATEST, SimulatedGuard.Trigger.LEVEL);
            return real;
        }
    },

    /** The lease that this machine needs counts before the lock is on one. */
    LONGER_LEASE_COUNTS_BEFORE_IT_IS_APPLIED(OneValidHold.class, Set.of(Fault.MACHINE_FREEZE, Fault.ISOLATION)) {
        @Override
        public Dcs dcs(Dcs real, SimulatedStore store, Host host) {
            return new SimulatedDcs(real, store) {
                @Override
                public Duration lasts(LeaseId lease, Duration asked) {
                    return host.stalls().worst().isEmpty() ? asked : LONGEST;
                }
            };
        }
    },

    /** The holder tells the store less than it counts on. */
    TELLS_LESS_THAN_IT_COUNTS(OneValidHold.class, Set.of(Fault.ISOLATION)) {
        @Override
        public Dcs dcs(Dcs real, SimulatedStore store, Host host) {
            return new SimulatedDcs(real, store) {
                @Override
                public CompletableFuture<WriteResult> renewLock(LeaseId lease, Lsn flushed, Duration life,
                                                                Duration counted, Duration limit, Duration timeout) {
                    return super.renewLock(lease, flushed, life, counted.dividedBy(4), limit, timeout);
                }
            };
        }
    },

    /** In failsafe mode, a promise ends while the primary still counts on it. */
    PROMISE_ENDS_TOO_EARLY(OneValidHold.class, Set.of(Fault.LOSS)) {
        @Override
        public Duration promised(Duration asked, Host host) {
            return asked.dividedBy(10);
        }

        @Override
        public Options soundOptions(long seed) {
            return super.soundOptions(seed).with(Set.of(Fault.LOSS, Fault.ISOLATION))
                    .failsafe(Options.Failsafe.EMBEDDED);
        }
    },

    /** Renewals say how long the lease is: after a longer one comes a shorter one, and the holder counts by the former. */
    RENEWALS_CHANGE_THE_LEASE(OneWriter.class, Set.of(Fault.ISOLATION)) {
        @Override
        public Dcs dcs(Dcs real, SimulatedStore store, Host host) {
            return new ChangesByRenewals(real, store);
        }
    };

    private static final Duration LONGEST = Duration.ofSeconds(10);

    @SuppressWarnings("ImmutableEnumChecker") // a copy that cannot be changed
    private final Set<Fault> faults;
    private final Class<?> caughtBy;

    LeaseBug(Class<?> caughtBy, Set<Fault> faults) {
        this.caughtBy = caughtBy;
        this.faults = Collections.unmodifiableSet(new LinkedHashSet<>(faults));
    }

    @Override
    public Class<?> caughtBy() {
        return caughtBy;
    }

    @Override
    public Options soundOptions(long seed) {
        return PlantedBug.guarded(Options.of(seed).with(faults).every(5 * Options.SECOND).with(SyncSettings.OFF).fitting());
    }

    private static final class ChangesByRenewals extends SimulatedDcs {

        private boolean longer;
        private Duration last = Duration.ZERO;

        private ChangesByRenewals(Dcs real, SimulatedStore store) {
            super(real, store);
        }

        @Override
        public CompletableFuture<WriteResult> renewLock(LeaseId lease, Lsn flushed, Duration duration, Duration counted,
                                                        Duration limit, Duration timeout) {
            longer = !longer;
            Duration asked = longer ? LONGEST : duration;
            return super.renewLock(lease, flushed, asked, timeout).thenApply(result -> {
                last = result.isApplied() ? asked : last;
                return result;
            });
        }

        @Override
        public Duration lasts(LeaseId lease, Duration asked) {
            return last;
        }
    }
}
