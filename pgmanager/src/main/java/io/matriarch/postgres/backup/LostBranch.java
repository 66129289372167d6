package io.matriarch.postgres.backup;

import io.matriarch.cluster.BackupCatalog;
import io.matriarch.cluster.BackupCatalog.Backup;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.RestoreOperation.Target;
import io.matriarch.cluster.Timeline;
import io.matriarch.lost.KeptWal;
import io.matriarch.lost.KeptWal.Manifest;
import io.matriarch.postgres.OperationFailedException;
import io.matriarch.postgres.PgBackRestConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * How a copy reaches the commits that a failover gave up: from a backup before the fork, through the archive, and then
 * through the WAL that this member has kept. That WAL is only read. Pure.
 *
 * @param end    where the member's WAL ended
 * @param others the other timelines of which the member keeps WAL
 * @param archiveFirst whether a kept segment may be cut short, and the archive's is known to be of the same history
 */
record LostBranch(KeptWal kept, Lsn end, Backup backup, List<Timeline> others, boolean archiveFirst) {

    /**
     * Chooses the WAL and the backup.
     *
     * @param all    newest first
     * @param wanted unknown for the newest
     */
    static LostBranch choose(List<KeptWal> all, Timeline wanted, BackupCatalog catalog)
            throws OperationFailedException {
        List<Timeline> timelines = all.stream().map(kept -> kept.manifest().timeline()).distinct().toList();
        Optional<Manifest> newest = all.stream().map(KeptWal::manifest)
                .filter(manifest -> !wanted.isKnown() || manifest.timeline().equals(wanted)).findFirst();
        if (newest.isEmpty()) {
            String which = all.isEmpty() ? "from before a rewind or a clone"
                    : "of timeline " + wanted + ", only of " + timelines;
            throw new OperationFailedException("it keeps no WAL " + which + ". See: matriarch explain failover");
        }
        if (!newest.get().systemIdentifier().equals(catalog.systemIdentifier())) {
            throw new OperationFailedException("the kept WAL has another system identifier than the backups, as after"
                    + " a major upgrade");
        }
        // a repeated rejoin may have found less WAL than the first attempt
        List<KeptWal> copies = all.stream().filter(kept -> kept.manifest().branch().equals(newest.get().branch()))
                .toList();
        KeptWal best = Collections.max(copies, Comparator.comparing(kept -> keptEnd(kept.manifest())));
        Manifest manifest = best.manifest();
        boolean needsArchive = keptEnd(manifest).compareTo(manifest.fork()) <= 0;
        if (needsArchive && isUsedByCluster(manifest, catalog)) {
            throw new OperationFailedException("the WAL after the fork at " + manifest.fork() + " was not kept, and"
                    + " timeline " + manifest.timeline() + " in the archive may be another server's");
        }
        return new LostBranch(best, newest.get().end().max(manifest.end()), backupBefore(manifest, catalog),
                timelines.stream().filter(timeline -> !timeline.equals(manifest.timeline())).toList(),
                manifest.gap().isPresent() && !isUsedByCluster(manifest, catalog));
    }

    private static Lsn keptEnd(Manifest manifest) {
        return manifest.gap().isEmpty() ? manifest.end() : manifest.keptTo();
    }

    private static boolean isUsedByCluster(Manifest manifest, BackupCatalog catalog) {
        Timeline newest = catalog.newestTimeline();
        return newest.equals(manifest.timeline()) || catalog.forks(newest).stream().anyMatch(fork ->
                fork.timeline().equals(manifest.timeline()) && fork.position().compareTo(manifest.fork()) > 0);
    }

    private static Backup backupBefore(Manifest manifest, BackupCatalog catalog) throws OperationFailedException {
        List<Backup> before = catalog.backupsOn(manifest.forkTimeline()).stream()
                .filter(backup -> backup.stopLsn().compareTo(manifest.fork()) <= 0).toList();
        if (before.isEmpty()) {
            throw new OperationFailedException("the repository has no backup from before the fork at "
                    + manifest.fork() + " on timeline " + manifest.forkTimeline() + ". See: matriarch backup list");
        }
        return catalog.soundest(before.get(before.size() - 1), manifest.forkTimeline());
    }

    /** Returns a route that fails unless replay passes the fork and reaches the end of what was kept. */
    CopyRecovery.Route route(String fromArchive) {
        String file = PgBackRestConfig.shell(List.of(kept.wal().toString())) + "/%f";
        String command = archiveFirst ? fromArchive + " || cp " + file + " \"%p\""
                : "if test -f " + file + "; then cp " + file + " \"%p\"; else " + fromArchive + "; fi";
        Lsn required = keptEnd(kept.manifest()).max(new Lsn(kept.manifest().fork().value() + 1));
        return new CopyRecovery.Route(Target.LOST_COMMITS, kept.manifest().timeline(), command, backup.startLsn(),
                required);
    }

    /** Describes a copy that has replayed up to this position. */
    List<String> remarks(Lsn reached) {
        String branch = "timeline " + kept.manifest().timeline() + " after the fork at " + kept.manifest().fork();
        List<String> lines = new ArrayList<>();
        if (reached.compareTo(end) >= 0) {
            lines.add("The copy has all that this member had of " + branch + ".");
        } else {
            lines.add("Warning: the copy is INCOMPLETE. Of " + branch + ", it lacks the commits from " + reached
                    + " to " + end + ", because WAL was not kept and could not be fetched from the archive.");
        }
        if (!others.isEmpty()) {
            lines.add("This member also keeps WAL of the timelines " + others + "; choose one with --timeline.");
        }
        return lines;
    }
}
