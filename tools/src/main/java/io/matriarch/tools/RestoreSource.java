package io.matriarch.tools;

import io.matriarch.cluster.BackupCatalog;
import io.matriarch.cluster.BackupCatalog.Backup;
import io.matriarch.cluster.BackupCatalog.Branch;
import io.matriarch.cluster.BackupCatalog.WalRun;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.RestoreOperation.Target;
import io.matriarch.cluster.RestoreOperation.TargetKind;
import io.matriarch.cluster.Timeline;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The backup and the timeline from which a target is reached. Pure.
 *
 * @param walBytes the most WAL that is replayed
 * @param later    the backups on the timeline that are known to have ended after the target
 */
record RestoreSource(Target target, Timeline timeline, Backup backup, long walBytes, List<Backup> later) {

    /** How much of the primary's WAL the catalog has. */
    enum Archive {
        /** A running primary of this cluster has archived all its WAL. */
        COMPLETE,
        /** It will do so before the restore begins. */
        EXPECTED,
        /** The catalog is all there is. */
        AS_LISTED
    }

    /**
     * Resolves a target.
     *
     * @param current the timeline for a target that is not a time
     * @param chosen  the timeline that the user has named
     * @throws CtlError if the repository cannot reach the target
     */
    static RestoreSource of(BackupCatalog catalog, Target target, Timeline current, Optional<Timeline> chosen, Archive archive) {
        if (catalog.backups().isEmpty()) {
            throw new CtlError("the repository has no backup. See: matriarch backup list");
        }
        if (chosen.filter(named -> timelines(catalog).noneMatch(named::equals)).isPresent()) {
            throw new CtlError("the repository has no timeline " + chosen.get() + ". It has: " + timelines(catalog).map(Timeline::toString).collect(Collectors.joining(", ")));
        }
        Timeline timeline = chosen.orElseGet(() -> target.kind() == TargetKind.TIME ? timelineAt(catalog, current, Instant.parse(target.value())) : current);
        List<Backup> usable = catalog.backupsOn(timeline).stream().filter(backup -> catalog.reach(backup, timeline).isPresent()).toList();
        if (usable.isEmpty()) {
            throw new CtlError("timeline " + timeline + " has no backup whose WAL is in the archive. See: matriarch backup list");
        }
        Backup backup = usable.stream().filter(found -> endedBefore(found, target)).reduce((older, newer) -> newer).orElseThrow(() -> new CtlError(
                RestoreTargets.describe(target) + " is before the end of the oldest usable backup on timeline " + timeline + ". The earliest target is "
                        + (target.kind() == TargetKind.LSN ? usable.get(0).stopLsn() : BackupText.time(consistent(usable.get(0))))));
        WalRun reach = catalog.reach(backup, timeline).orElseThrow();
        if (isBeyond(target, backup, reach)) {
            refuseGap(catalog, target, timeline, reach, usable);
            refuseAfterEnd(target, timeline, reach, timeline.equals(current) ? archive : Archive.AS_LISTED);
        }
        List<Backup> later = catalog.backupsOn(timeline).stream().filter(found -> endedAfter(found, target)).toList();
        Lsn end = target.kind() == TargetKind.LSN ? Lsn.parse(target.value()) : later.stream().map(Backup::stopLsn).findFirst().orElse(reach.to());
        return new RestoreSource(target, timeline, backup, Math.max(0, end.value() - backup.startLsn().value()), later);
    }

    /** Returns the timeline that led at the time, followed through later failovers, which may hold its last segment. */
    private static Timeline timelineAt(BackupCatalog catalog, Timeline current, Instant time) {
        Set<Timeline> deadEnds = DeadEnds.in(catalog, current);
        Timeline timeline = timelines(catalog).filter(found -> !deadEnds.contains(found))
                .filter(found -> starts(catalog, found).anyMatch(start -> !start.isAfter(time)))
                .max(Comparator.naturalOrder()).orElseGet(() -> catalog.backups().get(0).timeline());
        for (Branch branch : catalog.branches()) {
            if (branch.timeline().compareTo(timeline) > 0 && !deadEnds.contains(branch.timeline())) {
                if (branch.restored() || !branch.forks().get(branch.forks().size() - 1).timeline().equals(timeline)) {
                    break;
                }
                timeline = branch.timeline();
            }
        }
        return timeline;
    }

    private static Stream<Timeline> timelines(BackupCatalog catalog) {
        return Stream.concat(catalog.branches().stream().map(Branch::timeline), catalog.backups().stream().map(Backup::timeline)).distinct().sorted();
    }

    private static Stream<Instant> starts(BackupCatalog catalog, Timeline timeline) {
        return Stream.concat(catalog.branches().stream().filter(branch -> branch.timeline().equals(timeline)).map(Branch::began),
                catalog.backups().stream().filter(backup -> backup.timeline().equals(timeline)).map(Backup::started));
    }

    /** The end of a backup is known in whole seconds. */
    private static Instant consistent(Backup backup) {
        return backup.finished().plusSeconds(1);
    }

    private static boolean endedBefore(Backup backup, Target target) {
        return switch (target.kind()) {
            case TIME -> !consistent(backup).isAfter(Instant.parse(target.value()));
            case LSN -> backup.stopLsn().compareTo(Lsn.parse(target.value())) <= 0;
            default -> true;
        };
    }

    private static boolean endedAfter(Backup backup, Target target) {
        return target.kind() == TargetKind.TIME ? backup.finished().isAfter(Instant.parse(target.value())) : !endedBefore(backup, target);
    }

    /** Checks whether the target may need more WAL than follows the backup. The position of a restore point is unknown. */
    private static boolean isBeyond(Target target, Backup backup, WalRun reach) {
        return switch (target.kind()) {
            case TIME -> Instant.parse(target.value()).isAfter(reach.archived().isAfter(backup.finished()) ? reach.archived() : backup.finished());
            case LSN -> Lsn.parse(target.value()).compareTo(reach.to()) >= 0;
            default -> target.kind() == TargetKind.LATEST;
        };
    }

    private static void refuseGap(BackupCatalog catalog, Target target, Timeline timeline, WalRun reach, List<Backup> usable) {
        if (reach.to().compareTo(catalog.archivedEnd(timeline)) < 0) {
            String next = usable.stream().filter(backup -> backup.stopLsn().compareTo(reach.to()) > 0).findFirst()
                    .map(backup -> ", or a time from " + BackupText.time(consistent(backup)) + " on").orElse("");
            throw new CtlError(RestoreTargets.describe(target) + " is behind a gap: the archive of timeline " + timeline + " breaks off at " + reach.to()
                    + ", archived at " + BackupText.second(reach.archived()) + ". Choose a time or an LSN before that" + next);
        }
    }

    private static void refuseAfterEnd(Target target, Timeline timeline, WalRun reach, Archive archive) {
        if (target.kind() == TargetKind.TIME ? archive == Archive.AS_LISTED : target.kind() == TargetKind.LSN && archive != Archive.EXPECTED) {
            throw new CtlError(RestoreTargets.describe(target) + " is after the end of the archive of timeline " + timeline + " (" + reach.to() + ", archived at "
                    + BackupText.second(reach.archived()) + "). To restore all that is archived, use --to latest --timeline " + timeline);
        }
    }
}
