package io.matriarch.raft;

import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;

/**
 * Lengthens the timeouts of Ratis by the {@link ElectionPace}. They are fixed in Ratis, so peers that need longer for
 * an answer would never elect a leader, or keep one. Only a candidate and a leader wait longer: a follower notices a
 * dead leader as soon as ever. No safety property depends on these timeouts. Threads: any.
 */
final class ElectionTimeouts {

    private static final String CONSEQUENCE = "overloaded peers take longer to elect a Raft leader";

    private final ElectionPace pace = new ElectionPace();
    private RaftServer.Division adjusted;
    private FinalField sleepThreshold;
    private volatile int factor = 1;

    /** To be called about once a second, with the group as it is open now. */
    synchronized void adjust(RaftServer.Division division, boolean hearsLeader) {
        if (!division.equals(adjusted)) {
            adjusted = division;
            sleepThreshold = FinalField.of(division.getClass(), "sleepDeviationThreshold", CONSEQUENCE);
            FinalField.of(division.getClass(), "divisionProperties", CONSEQUENCE)
                    .set(division, new Lengthened(division, division.properties()));
        }
        pace.observe(division.getInfo().getCurrentTerm(), System.nanoTime());
        pace.observeLeader(hearsLeader, System.nanoTime());
        factor = pace.factor();
        // A follower that wakes up later than this does not stand for election, and on a busy machine it always does.
        sleepThreshold.set(division, RaftServerConfigKeys.SLEEP_DEVIATION_THRESHOLD_DEFAULT.multiply(factor));
        if (factor > 1) {
            endFirstElection(division);
        }
    }

    synchronized boolean isElecting() {
        return pace.isElecting(System.nanoTime());
    }

    synchronized boolean permitsReopening() {
        return pace.permitsReopening(System.nanoTime());
    }

    /** Until it has seen a leader, a peer that has just started uses shorter timeouts of another setting. */
    private static void endFirstElection(RaftServer.Division division) {
        try {
            Field first = division.getClass().getDeclaredField("firstElectionSinceStartup");
            first.setAccessible(true);
            ((AtomicBoolean) first.get(division)).set(false);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Ratis is not supported: " + CONSEQUENCE, e);
        }
    }

    private final class Lengthened implements DivisionProperties {

        private final RaftServer.Division division;
        private final DivisionProperties usual;

        Lengthened(RaftServer.Division division, DivisionProperties usual) {
            this.division = division;
            this.usual = usual;
        }

        @Override
        public TimeDuration minRpcTimeout() {
            return usual.minRpcTimeout();
        }

        @Override
        public TimeDuration maxRpcTimeout() {
            boolean awaitsAnswers = division.getInfo().isCandidate() || division.getInfo().isLeader();
            return awaitsAnswers ? usual.maxRpcTimeout().multiply(factor) : usual.maxRpcTimeout();
        }

        @Override
        public TimeDuration rpcSleepTime() {
            return usual.rpcSleepTime();
        }

        @Override
        public TimeDuration rpcSlownessTimeout() {
            return usual.rpcSlownessTimeout();
        }
    }
}
