package io.matriarch.simulation;

import io.matriarch.cluster.TimelineHistory;
import io.matriarch.ha.ArchiveAdvice;
import io.matriarch.ha.ArchiveUse;
import io.matriarch.ha.ArchiveUse.Archive;
import io.matriarch.ha.ArchiveUse.Supply;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.Tick;
import io.matriarch.harness.SampleStandby;
import io.matriarch.postgres.Postgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives a cluster a WAL archive, which the standbys read as {@link ArchiveUse} decides. It answers at once, and only
 * with WAL of the standby's own timeline. Simulated sources remove no WAL, and every copy comes with its WAL.
 */
final class SimulatedArchive implements Variation {
    private final Archive settings = new Archive(true, false, false);
    private final boolean managed;
    private final Map<Branch, Long> ends = new HashMap<>();

    SimulatedArchive(boolean managed) {
        this.managed = managed;
    }

    @Override
    public Postgres postgres(SimulatedPostgres real, Host host) {
        real.archive(new Access(host.server().orElseThrow()));
        return real;
    }

    /** Archives all WAL of a primary, as {@code archive_timeout} does. */
    void store(PgServer primary) {
        ends.put(primary.branch(), primary.end());
    }

    /** The access of one incarnation of an agent. */
    final class Access {
        private final PgServer server;
        private ArchiveUse use = ArchiveUse.NONE;
        private ArchiveAdvice advice = ArchiveAdvice.NONE;

        private Access(PgServer server) {
            this.server = server;
        }

        void advise(ArchiveAdvice now) {
            advice = now;
        }

        void observed(PostgresStatus status, Tick now) {
            if (status.isRunningPrimary()) {
                store(server);
            }
            use = use.observed(status);
            SampleStandby standby = new SampleStandby(isStandby(), false, false, status.following().isPresent(), true);
            try {
                Supply supply = use.supply(settings, advice, standby, now);
                use = use.supplied(supply);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            if (use.open()) {
                replay();
            }
        }

        void beforePromotion() {
            if (isStandby() && use.replaysBeforePromotion(settings, managed, advice)) {
                replay();
            }
        }

        private boolean isStandby() {
            return server.process() == PgServer.Process.REPLICA && !server.isPromoting() && !server.life().isFrozen();
        }

        /** A timeline that the cluster has left passes only below its last segment. */
        private void replay() {
            long end = ends.getOrDefault(server.branch(), 0L);
            for (TimelineHistory.Entry left : advice.history().entries()) {
                if (left.timeline() == server.branch().timeline()) {
                    end = Math.min(end, WalDirectory.segmentStart(left.switchpoint().value()));
                }
            }
            server.advanceTo(server.branch(), end);
        }
    }
}
