package io.matriarch.simulation;

import io.matriarch.dcs.Dcs;
import io.matriarch.ha.Decision;
import io.matriarch.ha.Observation;
import io.matriarch.ha.Tick;
import io.matriarch.postgres.Postgres;
import java.time.Duration;
import java.util.function.Function;

/** Where a defect can be planted: what an agent is built of may be wrapped, its decisions may be changed. */
interface Variation {

    /** The agents as they are. */
    Variation NONE = new Variation() { };

    /** @param deadline of the guard that an agent finds when it starts */
    default Tick guardedUntil(Tick deadline) {
        return deadline;
    }

    /** Returns the time for which an agent hears that it is asked for a promise. */
    default Duration promised(Duration asked, Host host) {
        return asked;
    }

    default Dcs dcs(Dcs real, SimulatedStore store, Host host) {
        return real;
    }

    default Postgres postgres(SimulatedPostgres real, Host host) {
        return real;
    }

    default Function<Observation, Decision> decider(Function<Observation, Decision> real, Host host) {
        return real;
    }
}
