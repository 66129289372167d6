package io.matriarch.simulation;

import java.util.ArrayList;
import java.util.List;

/**
 * The short connections of diverged standbys. Such a standby asks for the beginning of its last segment, which the
 * source grants if it has that position under the same timeline number. It then reports its own end of WAL as flushed.
 */
final class DivergedVisits {

    private static final long DURATION = 50 * Options.MILLI;

    private final EventLoop loop;
    private final List<Visit> visits = new ArrayList<>();

    private record Visit(PgServer source, int generation, Walsender row) {
    }

    DivergedVisits(EventLoop loop) {
        this.loop = loop;
    }

    /** Returns whether the source lets a standby in that has WAL which the source never had. */
    static boolean isAdmitted(PgServer standby, PgServer source) {
        Branch mine = standby.branch();
        Branch other = source.branch();
        if (!Branch.related(mine, other) || other.follows(mine, source.end()) >= standby.end()) {
            return false;
        }
        long available = other.timeline() == mine.timeline() ? source.end() : other.switchpoint(mine.timeline());
        return available >= WalDirectory.segmentStart(standby.end())
                && standby.wal().fetch(source.wal(), other.timeline());
    }

    void begin(PgServer source, Walsender row) {
        Visit visit = new Visit(source, source.life().generation(), row);
        visits.add(visit);
        loop.after(DURATION, () -> visits.remove(visit));
    }

    List<Walsender> at(PgServer source) {
        if (visits.isEmpty()) {
            return List.of();
        }
        return visits.stream().filter(visit -> visit.source == source && visit.generation == source.life().generation())
                .map(Visit::row).toList();
    }
}
