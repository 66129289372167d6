package io.matriarch.tools;

import io.matriarch.cluster.BackupCatalog;
import io.matriarch.cluster.BackupCatalog.Branch;
import io.matriarch.cluster.Timeline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the timelines in a repository that the cluster has passed by: skipped numbers, promotions by hand, and
 * primaries that were lost before another member followed them. What a restore has given up is no dead end. Pure.
 */
final class DeadEnds {

    private DeadEnds() {
    }

    /** The first timeline and each restore begin a tree of failovers. Only the path to its last timeline has led. */
    static Set<Timeline> in(BackupCatalog catalog, Timeline current) {
        Set<Timeline> deadEnds = new HashSet<>();
        Map<Timeline, Timeline> lastByRoot = new HashMap<>(Map.of(root(catalog, current), current));
        for (Branch branch : catalog.branches()) {
            deadEnds.add(branch.timeline());
            boolean placeholder = branch.forks().isEmpty();
            if (!placeholder) {
                lastByRoot.merge(root(catalog, branch.timeline()), branch.timeline(),
                        (earlier, later) -> earlier.equals(current) ? earlier : later);
            }
        }
        for (Timeline last : lastByRoot.values()) {
            path(catalog, last).forEach(deadEnds::remove);
        }
        return deadEnds;
    }

    /** Returns the last restored timeline on the way to this one, or else the first timeline. */
    private static Timeline root(BackupCatalog catalog, Timeline timeline) {
        List<Timeline> path = path(catalog, timeline);
        Timeline root = path.get(0);
        for (Branch branch : catalog.branches()) {
            if (branch.restored() && path.contains(branch.timeline())) {
                root = branch.timeline();
            }
        }
        return root;
    }

    /** Returns the ancestors of a timeline, oldest first, and then that timeline. */
    private static List<Timeline> path(BackupCatalog catalog, Timeline timeline) {
        List<Timeline> path = new ArrayList<>();
        catalog.forks(timeline).forEach(fork -> path.add(fork.timeline()));
        path.add(timeline);
        return path;
    }
}
