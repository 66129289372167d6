package io.matriarch.simulation;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Revision;
import io.matriarch.dcs.Dcs;
import io.matriarch.dcs.WriteResult;
import java.time.Duration;
import java.util.Set;

/** Defects in how a hold ends. */
enum HoldBug implements Defect {

    /** The hold key stays when its deletion is lost. */
    HOLD_WITHOUT_A_SHORT_LEASE;

    @Override
    public Class<?> caughtBy() {
        return HoldsEnd.class;
    }

    @Override
    public Dcs dcs(Dcs real, SimulatedStore store, Host host) {
        return new SimulatedDcs(real, store) {
            @Override
            public WriteResult writeHold(LeaderLock mine, Revision since, LeaseId lease, Duration duration, Duration timeout) {
                return super.writeHold(mine, since, lease, Duration.ofHours(1), timeout);
            }

            @Override
            public WriteResult deleteHold(LeaderLock mine, Duration timeout) {
                return new WriteResult.Unknown("lost");
            }
        };
    }

    @Override
    public Options soundOptions(long seed) {
        return Options.of(seed).with(Set.of(Fault.RESTART)).every(20 * Options.SECOND);
    }
}
