package io.matriarch.postgres;

import io.matriarch.postgres.StatusDelay.Sign;
import io.matriarch.postgres.StatusDelay.Verdict;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.postgresql.PGConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the signs for {@link StatusDelay}, and ends a session that is stuck. The heartbeat's thread reports, and the
 * loop's thread checks.
 */
final class HeartbeatProgress {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatProgress.class);
    private static final int NEWEST = 100;

    private final StatusDelay delay = new StatusDelay(System.nanoTime());
    private final AtomicBoolean answered = new AtomicBoolean();
    private volatile Query query;
    private volatile boolean logsIn;

    private record Query(Connection session, long backend, long askedAt) {
    }

    void logsIn() {
        logsIn = true;
    }

    void asks(Connection session) throws SQLException {
        query = new Query(session, session.unwrap(PGConnection.class).getBackendPID(), System.nanoTime());
        logsIn = false;
    }

    void ended() {
        query = null;
        logsIn = false;
    }

    void gotStatus() {
        answered.set(true);
    }

    /** Returns whether the server has made progress since the last check. */
    boolean check(ProcessTable.Identity postmaster, boolean suspended) {
        long now = System.nanoTime();
        Query open = query;
        Sign sign = suspended ? Sign.SUSPENDED : sign(postmaster, open);
        Verdict verdict = delay.judge(sign, open == null ? now : open.askedAt, now);
        if (verdict == Verdict.STUCK && open != null) {
            try {
                open.session.abort(Runnable::run);
            } catch (SQLException e) {
                LOG.debug("cannot close the stuck heartbeat connection", e);
            }
        }
        return verdict == Verdict.PROGRESSES;
    }

    private Sign sign(ProcessTable.Identity postmaster, Query open) {
        if (answered.getAndSet(false)) {
            return Sign.ANSWERED;
        }
        boolean runnable = open != null ? state(open.backend) == 'R' : logsIn && mayServeLogin(postmaster);
        return runnable ? Sign.RUNNABLE : Sign.NONE;
    }

    /** The backend of a login is not known yet, so any of the newest children counts. */
    private static boolean mayServeLogin(ProcessTable.Identity postmaster) {
        if (ProcessState.of(postmaster).map(ProcessState::isBlocked).orElse(true)) {
            return false;
        }
        Set<Long> children = ProcessTable.children(postmaster);
        return state(postmaster.pid()) == 'R'
                || children.stream().skip(Math.max(0, children.size() - NEWEST)).anyMatch(child -> state(child) == 'R');
    }

    private static char state(long pid) {
        return ProcessTable.look(pid).flatMap(ProcessTable::progress).map(ProcessTable.Progress::state).orElse('X');
    }
}
