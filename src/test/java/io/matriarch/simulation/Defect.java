package io.matriarch.simulation;

/** A defect that is planted to see that the simulation finds it, and where to look for it. */
interface Defect extends Variation {

    /** Returns the invariant that has to report this defect, or {@link Liveness}. */
    Class<?> caughtBy();

    /** The scenario of a seed with the faults that matter, coming often. */
    Options soundOptions(long seed);

    /** The same with the defect, when it lies in the options. */
    default Options options(long seed) {
        return soundOptions(seed);
    }
}
