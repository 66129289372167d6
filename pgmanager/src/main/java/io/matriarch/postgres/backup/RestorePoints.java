package io.matriarch.postgres.backup;

import io.matriarch.cluster.BackupCatalog;
import io.matriarch.cluster.BackupCatalog.Backup;
import io.matriarch.cluster.BackupCatalog.WalRun;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.postgres.Backups;
import io.matriarch.postgres.OperationFailedException;
import io.matriarch.postgres.WalScan;
import io.matriarch.postgres.WalSegments;
import io.matriarch.postgres.copy.CopyDirectory;
import io.matriarch.removal.Removals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the restore points of one name in the archive. PostgreSQL would stop at the first one after the backup, and not
 * say that there are others. Only one segment is on the disk at a time.
 */
final class RestorePoints implements WalScan.Listener {

    private final Repository repository;
    private final BackupCatalog catalog;
    private final Timeline timeline;
    private final CopyDirectory directory;
    private final String name;
    private final WalSegments scratch;
    private final List<Lsn> found = new ArrayList<>();
    private Lsn end = Lsn.ZERO;

    /** The directory must have a restored backup, by which pgBackRest identifies the cluster. */
    RestorePoints(Repository repository, BackupCatalog catalog, Timeline timeline, CopyDirectory directory,
                  String name) {
        this.repository = repository;
        this.catalog = catalog;
        this.timeline = timeline;
        this.directory = directory;
        this.name = name;
        this.scratch = new WalSegments(directory.home(), Math.toIntExact(catalog.segmentBytes()));
    }

    /** The restore points after a backup, oldest first. There is at least one. */
    record Found(Backup backup, List<Lsn> positions) {

        Lsn last() {
            return positions.get(positions.size() - 1);
        }

        Optional<String> advice() {
            if (positions.size() == 1) {
                return Optional.empty();
            }
            List<Lsn> earlier = positions.subList(Math.max(0, positions.size() - 6), positions.size() - 1);
            return Optional.of("The name was used " + positions.size() + " times since backup " + backup.label()
                    + ", and this is the last. For an earlier one, restore to: "
                    + String.join(", ", earlier.stream().map(Lsn::toString).toList()));
        }
    }

    /**
     * Searches backwards from the last of these backups, until the WAL after one has the name.
     *
     * @return empty if the format of the WAL is unknown
     */
    Optional<Found> after(List<Backup> backups) throws IOException, OperationFailedException {
        long limit = Long.MAX_VALUE;
        for (int i = backups.size() - 1; i >= 0; i--) {
            Backup backup = backups.get(i);
            end = catalog.reach(backup, timeline).map(WalRun::to).orElse(Lsn.ZERO);
            if (end.isKnown()) {
                if (!scan(backup.startLsn(), limit)) {
                    return Optional.empty();
                }
                found.removeIf(position -> position.compareTo(backup.stopLsn()) < 0);
                if (!found.isEmpty()) {
                    return Optional.of(new Found(backup, List.copyOf(found)));
                }
                limit = backup.stopLsn().value();
            }
        }
        throw new OperationFailedException("the archive has no such restore point that a backup reaches on timeline "
                + timeline + "; check the name, and see 'matriarch backup list' for the period that can be restored");
    }

    private boolean scan(Lsn from, long limit) throws IOException {
        try (WalScan scan = new WalScan(scratch, timeline, this)) {
            return scan.from(from.value() / scratch.bytes(), limit).isPresent();
        } finally {
            Removals.scratch(scratch.wal());
        }
    }

    /** The segment of a fork is read from the later timeline. */
    @Override
    public void beforeSegment(Lsn start) throws IOException {
        Removals.scratch(scratch.wal());
        if (start.compareTo(end) >= 0) {
            return;
        }
        Timeline holder = CopyForks.holder(catalog, timeline, start);
        Path file = Files.createDirectories(scratch.wal()).resolve(scratch.nameAt(timeline, start));
        try {
            repository.fetch(scratch.nameAt(holder, start), directory.data(), file);
        } catch (Backups.Failure e) {
            throw new IOException("cannot search for the restore point: " + e.getMessage(), e);
        }
    }

    @Override
    public void restorePoint(Lsn position, String itsName) {
        if (itsName.equals(name)) {
            found.add(position);
        }
    }
}
