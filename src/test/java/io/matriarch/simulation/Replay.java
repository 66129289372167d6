package io.matriarch.simulation;

import java.util.Optional;

/** How far a replica has replayed the log that it has. */
final class Replay {

    private final PgServer server;
    private final EventLoop loop;
    private long stuckUntil;
    private long stuckAt;
    /** Where the replay stood when the processes ended, if WAL was left to replay. */
    private Optional<Branch.Point> endedAt = Optional.empty();
    private Optional<Branch.Point> damage = Optional.empty();

    Replay(PgServer server, EventLoop loop) {
        this.server = server;
        this.loop = loop;
    }

    /** It stops for a while, as in a recovery conflict or when an operator paused it; receiving goes on. */
    void stop(long nanos) {
        stuckUntil = loop.now() + nanos;
        stuckAt = server.end();
    }

    /** Damages the next record of a replay that has stopped. Only a restart makes PostgreSQL fetch it again. */
    void damageNextRecord() {
        damage = Optional.of(new Branch.Point(server.branch(), position()));
        stuckUntil = Long.MAX_VALUE;
    }

    boolean isAtDamage() {
        return damage.isPresent() && isStuck();
    }

    /** The end of the WAL that can be read. */
    long validEnd() {
        return within(damage);
    }

    /** The position that the control file of a standby has. */
    long minimumRecoveryPoint() {
        return server.process() == PgServer.Process.DOWN ? within(endedAt) : position();
    }

    private long within(Optional<Branch.Point> limit) {
        return limit.filter(point -> point.branch() == server.branch())
                .map(point -> Math.min(point.lsn(), server.end())).orElse(server.end());
    }

    /** The processes have ended. */
    void ended() {
        boolean hasBacklog = stuckUntil > loop.now() && server.isPresent() && stuckAt > server.branch().start();
        endedAt = hasBacklog ? Optional.of(new Branch.Point(server.branch(), stuckAt)) : Optional.empty();
        release();
    }

    /** A start replays all valid WAL, and forgets what follows it. */
    void launched() {
        if (validEnd() < server.end()) {
            server.rollBack(validEnd());
        }
        damage = Optional.empty();
        endedAt = Optional.empty();
    }

    /** Nothing holds it up any more. */
    void release() {
        stuckUntil = 0;
    }

    boolean isStuck() {
        return server.process() == PgServer.Process.REPLICA && stuckUntil > loop.now();
    }

    long stuckUntil() {
        return stuckUntil;
    }

    /** The end of what is replayed. */
    long position() {
        return isStuck() ? Math.min(stuckAt, server.end()) : server.end();
    }
}
