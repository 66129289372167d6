package io.matriarch.cluster;

import io.matriarch.cluster.BackupCatalog.Backup;
import io.matriarch.cluster.BackupCatalog.WalRun;
import io.matriarch.config.Internal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The archived WAL that recovery to one timeline reads, indexed once for questions about many backups. Pure. */
@Internal
public final class TimelineWal {

    private final Timeline timeline;
    private final long segmentBytes;
    private final Map<Timeline, Lsn> forks = new HashMap<>();
    /** For each position at which that changes, all WAL that follows without a gap. */
    private final NavigableMap<Lsn, Optional<WalRun>> following = new TreeMap<>();
    private final Lsn end;

    TimelineWal(BackupCatalog catalog, Timeline timeline) {
        this.timeline = timeline;
        this.segmentBytes = catalog.segmentBytes();
        catalog.forks(timeline).forEach(fork -> forks.putIfAbsent(fork.timeline(), fork.position()));
        List<WalRun> runs = new ArrayList<>();
        catalog.wal().forEach(run -> within(run).ifPresent(runs::add));
        end = runs.stream().map(WalRun::to).reduce(Lsn.ZERO, Lsn::max);
        for (int i = runs.size() - 1; i >= 0; i--) { // where runs overlap, the first one counts
            WalRun run = runs.get(i);
            if (run.from().compareTo(run.to()) < 0) {
                following.put(run.to(), at(run.to()));
                following.subMap(run.from(), run.to()).clear();
                following.put(run.from(), Optional.of(run));
            }
        }
        for (Map.Entry<Lsn, Optional<WalRun>> entry : following.descendingMap().entrySet()) {
            entry.setValue(entry.getValue().map(this::continued));
        }
    }

    /** Checks whether the timeline can be reached from the backup, given all WAL. */
    public boolean passes(Backup backup) {
        Lsn fork = forks.get(backup.timeline());
        return backup.timeline().equals(timeline) || (fork != null && backup.stopLsn().compareTo(fork) <= 0);
    }

    /** Returns the WAL that follows the backup without a gap; empty if it does not make the backup consistent. */
    public Optional<WalRun> reach(Backup backup) {
        Lsn start = segmentStart(backup.startLsn());
        WalRun reached = continued(new WalRun(backup.timeline(), start, start, backup.finished()));
        return Optional.of(reached).filter(run -> run.to().compareTo(backup.stopLsn()) >= 0);
    }

    /** Returns the end of the last archived segment, whatever is missing before it. */
    public Lsn end() {
        return end;
    }

    private WalRun continued(WalRun run) {
        WalRun rest = at(run.to()).orElse(run);
        Instant archived = rest.archived().isAfter(run.archived()) ? rest.archived() : run.archived();
        return new WalRun(rest.timeline(), run.from(), rest.to(), archived);
    }

    private Optional<WalRun> at(Lsn position) {
        return Optional.ofNullable(following.floorEntry(position)).flatMap(Map.Entry::getValue);
    }

    /**
     * Returns the part of a run that recovery reads. The segment of a fork is read from the later timeline. The time of
     * a shortened run is unknown, and given as the epoch.
     */
    private Optional<WalRun> within(WalRun run) {
        if (run.timeline().equals(timeline)) {
            return Optional.of(run);
        }
        Lsn limit = segmentStart(forks.getOrDefault(run.timeline(), Lsn.ZERO));
        if (run.from().compareTo(limit) >= 0) {
            return Optional.empty();
        }
        boolean endsBeforeFork = run.to().compareTo(limit) <= 0;
        return Optional.of(endsBeforeFork ? run : new WalRun(run.timeline(), run.from(), limit, Instant.EPOCH));
    }

    private Lsn segmentStart(Lsn position) {
        return new Lsn(position.value() / segmentBytes * segmentBytes);
    }
}
