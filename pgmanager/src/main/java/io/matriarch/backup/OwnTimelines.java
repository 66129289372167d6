package io.matriarch.backup;

import io.matriarch.cluster.BackupCatalog;
import io.matriarch.cluster.BackupCatalog.Backup;
import io.matriarch.cluster.BackupCatalog.Branch;
import io.matriarch.cluster.BackupCatalog.Fork;
import io.matriarch.cluster.BackupInventory;
import io.matriarch.cluster.Timeline;
import io.matriarch.config.Internal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells the timelines on which a cluster has run from the others in its repository: those of trial restores, of
 * promotions by hand, and of primaries that nobody followed. It goes by the backups, the history files and the WAL
 * positions. File times are no evidence, since they change when a repository is copied. Pure.
 */
@Internal
public record OwnTimelines(BackupCatalog catalog) {

    /** Evidence that a cluster ran on a timeline at a time: a backup, or the restore that began it. */
    private record InUse(Timeline timeline, Instant at) {
    }

    /** Returns the last timeline of a lost cluster: that of its last backup or restore, and then through failovers. */
    public Timeline last() {
        List<InUse> all = evidence();
        Timeline newest = catalog.newestTimeline();
        return catalog.backups().isEmpty() ? newest : lastAfter(all.get(all.size() - 1).timeline(), newest);
    }

    /** Returns the timelines that may just as well be the last one of a lost cluster. The catalog has a backup. */
    public List<Timeline> rivals() {
        Timeline last = last();
        Backup newest = catalog.backups().get(catalog.backups().size() - 1);
        Set<Timeline> rivals = new TreeSet<>();
        for (Branch branch : catalog.branches()) {
            Timeline other = branch.timeline();
            // the parent went on, as it does next to a trial restore, and also on a primary that a failover cut off
            boolean mayBeFailover = other.compareTo(last) > 0 && root(other).equals(root(last));
            if (mayBeFailover && catalog.backupsOn(other).contains(newest)) {
                rivals.add(other);
            }
        }
        Function<Backup, Optional<String>> owner = owner();
        Optional<Backup> ofPredecessor = catalog.backups().stream()
                .takeWhile(backup -> !owner.apply(backup).equals(owner.apply(newest)))
                .filter(backup -> owner.apply(backup).isPresent()).reduce((earlier, later) -> later);
        if (ofPredecessor.isPresent()) { // the cluster that took the newest backup may have been a trial
            Timeline its = lastAfter(ofPredecessor.get().timeline(), catalog.newestTimeline());
            boolean continued = its.equals(last)
                    || catalog.forks(last).stream().anyMatch(fork -> fork.timeline().equals(its) && !goesOnAfter(fork));
            if (!continued) {
                rivals.add(its);
            }
        }
        return List.copyOf(rivals);
    }

    /**
     * Returns the timeline that was in use at a time, followed through failovers, which may hold its last segment.
     *
     * @param current the cluster's timeline
     */
    public Timeline at(Instant time, Timeline current) {
        List<Timeline> timelines = evidence().stream().map(InUse::timeline).distinct()
                .filter(timeline -> isOwn(timeline, current)).toList();
        Optional<InUse> then = evidence().stream().filter(found -> timelines.contains(found.timeline()))
                .filter(found -> !found.at().isAfter(time)).reduce((earlier, later) -> later);
        if (then.isEmpty() || root(then.get().timeline()).equals(root(current))) {
            return current;
        }
        Timeline root = root(then.get().timeline());
        Timeline highest = Stream.concat(path(current).stream(), timelines.stream())
                .filter(found -> root(found).equals(root)).max(Comparator.naturalOrder()).orElseThrow();
        return lastAfter(highest, current);
    }

    private List<InUse> evidence() {
        List<InUse> all = new ArrayList<>();
        // the start of a backup is known in whole seconds, and must not precede the restore that it follows
        catalog.backups().forEach(backup -> all.add(new InUse(backup.timeline(), backup.started().plusSeconds(1))));
        for (Branch branch : catalog.branches()) {
            branch.restoredAt().ifPresent(at -> all.add(new InUse(branch.timeline(), at)));
        }
        all.sort(Comparator.comparing(InUse::at));
        return all;
    }

    /** A timeline outside the present history is the cluster's only if one of its restores can have given it up. */
    private boolean isOwn(Timeline timeline, Timeline current) {
        List<Timeline> path = path(current);
        if (path.contains(timeline)) {
            return true;
        }
        boolean hasBackups = !owners(List.of(timeline)).isEmpty();
        // the undo of an earlier release looks like a failover, so the backups decide where there are any
        Timeline limit = hasBackups ? current : root(current);
        return timeline.compareTo(limit) < 0 && owners(path).containsAll(owners(List.of(timeline)));
    }

    private Set<Optional<String>> owners(List<Timeline> timelines) {
        return catalog.backups().stream().filter(backup -> timelines.contains(backup.timeline())).map(owner())
                .collect(Collectors.toSet());
    }

    private Function<Backup, Optional<String>> owner() {
        Map<String, Optional<String>> byLabel = new HashMap<>();
        for (BackupInventory.BackupSet set : catalog.inventory().map(BackupInventory::sets).orElse(List.of())) {
            set.labels().forEach(label -> byLabel.putIfAbsent(label, set.owner()));
        }
        return backup -> byLabel.getOrDefault(backup.label(), Optional.empty());
    }

    /** Returns the highest timeline, up to a limit, to which only failovers lead whose parent ends at the fork. */
    private Timeline lastAfter(Timeline start, Timeline limit) {
        List<Timeline> reached = new ArrayList<>(List.of(start));
        for (Branch branch : catalog.branches()) {
            if (branch.restored() || branch.forks().isEmpty() || branch.timeline().compareTo(limit) > 0) {
                continue;
            }
            Fork fork = branch.forks().get(branch.forks().size() - 1);
            if (reached.contains(fork.timeline()) && !goesOnAfter(fork)) {
                reached.add(branch.timeline());
            }
        }
        return reached.get(reached.size() - 1);
    }

    /** The segment of the fork does not count, because a demoted primary completes it at its shutdown. */
    private boolean goesOnAfter(Fork fork) {
        return catalog.wal().stream().filter(run -> run.timeline().equals(fork.timeline()))
                .anyMatch(run -> run.to().value() - catalog.segmentBytes() >= fork.position().value());
    }

    /** Returns the last restored timeline on the way to this one, or else the first timeline. */
    private Timeline root(Timeline timeline) {
        List<Timeline> path = path(timeline);
        Timeline root = path.get(0);
        for (Branch branch : catalog.branches()) {
            if (branch.restored() && path.contains(branch.timeline())) {
                root = branch.timeline();
            }
        }
        return root;
    }

    /** Returns the ancestors of a timeline, oldest first, and then that timeline. */
    private List<Timeline> path(Timeline timeline) {
        List<Timeline> path = new ArrayList<>();
        catalog.forks(timeline).forEach(fork -> path.add(fork.timeline()));
        path.add(timeline);
        return path;
    }
}
