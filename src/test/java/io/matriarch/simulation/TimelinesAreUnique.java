package io.matriarch.simulation;

import io.matriarch.ha.Decision;
import io.matriarch.ha.Rule;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * I5: no two promotions give their timelines the same number. That is not promised for a promotion by hand, for one
 * among mixed versions or while the initialize key is damaged, or for a number that the store has lost.
 */
final class TimelinesAreUnique implements Invariant {

    /** The members whose latest promotion could not be granted. */
    private final Set<Host> ungranted = new HashSet<>();

    @Override
    public String name() {
        return "I5 timeline numbers are unique";
    }

    @Override
    public String looksAt() {
        return "promotions";
    }

    @Override
    public void decided(World world, Host host, Decision decision) {
        if (decision.rule() != Rule.PROMOTE) {
            return;
        }
        Optional<String> cluster = world.keyHistory().view().initialize();
        if (world.unpromised().areVersionsMixed() || !cluster.equals(host.server().orElseThrow().systemIdentifier())) {
            ungranted.add(host);
        } else {
            ungranted.remove(host);
        }
    }

    @Override
    public void promoted(World world, Host host) {
        Branch promoted = host.server().orElseThrow().branch();
        if (ungranted.contains(host)) {
            world.unpromised().unrecorded(List.of(promoted));
        }
        for (Branch earlier : world.branches()) {
            if (earlier.timeline() != promoted.timeline() || !Branch.related(earlier, promoted)) {
                continue;
            }
            if (world.unpromised().contains(earlier) || world.unpromised().contains(promoted)) {
                world.tally().count("timeline numbers repeated where that is not promised", 1);
            } else {
                world.violated(this, host.name() + " was promoted to timeline " + promoted.timeline() + ", as "
                        + earlier.writer() + " was before");
            }
        }
    }
}
