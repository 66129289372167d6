package io.matriarch.raft;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.TimeoutExecutor;

/**
 * Sends the log to one follower, on a thread that wakes up only when there is something to send. Ratis wakes it with every
 * answer and every commit as well; and forgets a signal that comes while the thread is about to wait, so that the follower
 * gets the entry with the next heartbeat.
 */
final class FollowerFeed extends GrpcLogAppender {

    private final Signal signal = new Signal();
    private final PeerTimers timers;

    FollowerFeed(RaftServer.Division server, LeaderState leader, FollowerInfo follower, PeerTimers timers, TimeoutExecutor timeouts) {
        super(server, leader, follower);
        this.timers = timers;
        RatisInternals.APPEND_TIMER.set(this, timeouts);
    }

    /**
     * Ratis doubles the heartbeats for a follower that is late. A starved leader sends fewer. After a single stall it
     * must not: that stretch ends between two heartbeats, and the leader would seem to have lost its majority.
     */
    @Override
    public long getHeartbeatWaitTimeMs() {
        long usual = super.getHeartbeatWaitTimeMs();
        long sentAgo = getFollower().getLastHeartbeatSendTime().elapsedTimeMs();
        boolean unanswered = sentAgo < getFollower().getLastRpcResponseTime().elapsedTimeMs();
        return unanswered && timers.isStarved() ? Math.max(usual, timers.electionMillis() / 4 - sentAgo) : usual;
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return signal;
    }

    @Override
    public void notifyLogAppender() {
        if (shouldSendAppendEntries()) {
            signal.signal();
        }
    }

    /** Counts until somebody has waited for it; several that come before count as one. */
    static final class Signal extends AwaitForSignal {

        private final Semaphore given = new Semaphore(0);

        Signal() {
            super("follower feed");
        }

        @Override
        public void await() throws InterruptedException {
            given.acquire();
            given.drainPermits();
        }

        @Override
        public boolean await(long time, TimeUnit unit) throws InterruptedException {
            boolean came = given.tryAcquire(time, unit);
            given.drainPermits();
            return came;
        }

        @Override
        public void signal() {
            given.release();
        }
    }
}
