package io.matriarch.simulation;

import io.matriarch.ha.Decision;
import io.matriarch.ha.Observation;
import io.matriarch.ha.StallReport;
import io.matriarch.ha.Vitals;
import io.matriarch.ha.VolumeState;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Defects in the rules for a volume that hangs and a postmaster that is frozen. */
enum StallBug implements Defect {

    /** A volume is given up long before the timeout. */
    SLOW_VOLUME_IS_DEAD(seen -> withVitals(seen, known -> new Vitals(known.lastWrite(), known.writePending(), known.postmasterFrozen(),
            known.withoutProgress().multipliedBy(5), known.stalledRecently()))),

    /** A server that waits for its volume is taken for a frozen one. */
    HANG_IS_SILENCE(seen -> withVitals(seen, known -> Vitals.UNKNOWN)),

    /** The volume of the candidate is not considered. */
    ANY_VOLUME_WILL_DO(seen -> PlantedBug.withPeers(seen, report -> report.with(new StallReport(VolumeState.WRITABLE,
            report.stalls().stalledRecently() && report.stalls().volume() != VolumeState.HANGING)))),

    /** The lock may return to a member whose volume has just hung. */
    STALLS_FORGOTTEN(seen -> PlantedBug.withPeers(seen, report -> report.with(new StallReport(report.stalls().volume(), false))));

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    private final UnaryOperator<Observation> distortion;

    StallBug(UnaryOperator<Observation> distortion) {
        this.distortion = distortion;
    }

    @Override
    public Class<?> caughtBy() {
        return StallsProven.class;
    }

    @Override
    public Function<Observation, Decision> decider(Function<Observation, Decision> real, Host host) {
        return distortion.andThen(real);
    }

    @Override
    public Options soundOptions(long seed) {
        return Options.of(seed).with(Set.<Fault>of()).with(new Members(List.of(), List.of(), List.of(), 0, Set.of(Fault.VOLUME_HANG), 25 * Options.SECOND));
    }

    private static Observation withVitals(Observation seen, UnaryOperator<Vitals> change) {
        return new Observation(seen.now(), seen.wall(), seen.cluster(), seen.lock(), seen.postgres().with(facts -> facts.vitals = change.apply(facts.vitals)),
                seen.peers(), seen.task(), seen.intent(), seen.settings(), seen.memory(), seen.cuts());
    }
}
