package io.matriarch.simulation;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.postgres.Divergence;
import java.util.Optional;

/**
 * What an agent can tell about two servers. It sees timeline numbers, history files and the first record of its own
 * timeline, and judges by the same {@link Divergence} as on real servers.
 */
final class Comparison {

    /** The checkpoint of a crashed primary lies so far before the end of its WAL. */
    private static final long SINCE_CHECKPOINT = 10_000;

    /** {@code AHEAD} means that the other server is in recovery and lacks local WAL. */
    enum Standing { BEHIND, AHEAD, DIVERGED }

    private Comparison() {
    }

    static boolean isInRecovery(PgServer server) {
        return server.process() != PgServer.Process.PRIMARY;
    }

    static Standing ofStandby(PgServer server, PgServer other) {
        boolean outside = judge(server, Divergence.Kind.REPLICA, other) != Divergence.Verdict.NOT_NEEDED;
        if (!isInRecovery(other)) {
            return outside ? Standing.DIVERGED : Standing.BEHIND;
        }
        boolean hasMore = server.branch().timeline() == other.branch().timeline() && server.end() > other.end();
        return outside || hasMore ? Standing.AHEAD : Standing.BEHIND;
    }

    static Divergence.Verdict ofStopped(PgServer server, PgServer primary) {
        if (server.hasStandbyFile()) {
            return judge(server, Divergence.Kind.REPLICA, primary);
        }
        return judge(server,
                server.isCleanlyStopped() ? Divergence.Kind.STOPPED_PRIMARY : Divergence.Kind.CRASHED_PRIMARY, primary);
    }

    private static Divergence.Verdict judge(PgServer server, Divergence.Kind kind, PgServer other) {
        if (!Branch.related(server.branch(), other.branch()) || hasAnotherFirstRecord(server, other)) {
            return Divergence.Verdict.TWIN;
        }
        long position = switch (kind) {
            case REPLICA -> server.end();
            case STOPPED_PRIMARY -> server.end() - 1;
            case CRASHED_PRIMARY -> server.end() - SINCE_CHECKPOINT;
        };
        Optional<Lsn> end = Optional.of(new Lsn(server.end())).filter(lsn -> kind != Divergence.Kind.REPLICA);
        Divergence.Local local = new Divergence.Local(kind, new Timeline(server.branch().timeline()),
                new Lsn(Math.max(1, position)), end, past(server));
        return Divergence.judge(local, new Timeline(other.branch().timeline()), past(other));
    }

    private static boolean hasAnotherFirstRecord(PgServer server, PgServer other) {
        return other.branch().ancestry()
                .anyMatch(branch -> branch != server.branch() && branch.readsLike(server.branch()));
    }

    private static TimelineHistory past(PgServer server) {
        return server.branch().timeline() == 1 ? TimelineHistory.ABSENT
                : new TimelineHistory(true, server.branch().history());
    }
}
