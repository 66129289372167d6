package io.matriarch.simulation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The timelines whose numbers the store cannot keep unique. */
final class UnpromisedTimelines {

    private final Set<Branch> byHand = new HashSet<>();
    private final Set<Branch> unrecorded = new HashSet<>();
    private boolean mixed;

    void promotedByHand(Branch branch) {
        byHand.add(branch);
    }

    boolean isByHand(Branch branch) {
        return byHand.contains(branch);
    }

    /** The store has lost what it knew of these timelines, or could not record them. */
    void unrecorded(List<Branch> branches) {
        unrecorded.addAll(branches);
    }

    /** @param on whether a member runs an agent that knows no grants */
    void mixedVersions(boolean on) {
        mixed = on;
    }

    boolean areVersionsMixed() {
        return mixed;
    }

    boolean contains(Branch branch) {
        return byHand.contains(branch) || unrecorded.contains(branch);
    }
}
