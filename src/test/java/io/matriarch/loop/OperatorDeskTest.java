package io.matriarch.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import io.matriarch.ha.Closed;
import io.matriarch.ha.CutVote;
import io.matriarch.ha.Decision;
import io.matriarch.ha.Effect;
import io.matriarch.ha.HandoverFacts;
import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.Observation;
import io.matriarch.ha.Operation;
import io.matriarch.ha.OperatorIntent;
import io.matriarch.ha.OperatorIntent.CutRequest;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.Rule;
import io.matriarch.ha.Situation;
import io.matriarch.ha.Upstream;
import io.matriarch.loop.AgentControl.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import org.junit.jupiter.api.Test;

/** A request that arrives during a round is settled only by a later round, which has observed it. */
class OperatorDeskTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Operation RESTART = new Operation.Restart(PATIENCE);
    private static final Operation REINITIALIZE = new Operation.Reinitialize(new Upstream(Situation.B, "host-b", 5432, Optional.empty(), 0), true);
    private static final OperatorIntent EARLIER = new OperatorIntent(false, Optional.of(new OperatorIntent.Restart(-1, PATIENCE)),
            Optional.of(new OperatorIntent.Reinitialize(-1, false, false)), false);

    /** Runs between the arrival of a request and the wait for its reply. */
    private Runnable rounds;
    private final OperatorDesk desk = new OperatorDesk(() -> rounds.run(), (leader, slots, ttl) -> {
        throw new AssertionError("no promise is asked for");
    }, leader -> false, done -> {
        done.run();
        return true;
    });

    @Test
    void aRestartDoesNotOvertakeAReload() {
        Queue<Runnable> reading = new ArrayBlockingQueue<>(1);
        OperatorDesk slow = new OperatorDesk(() -> { }, (leader, slots, ttl) -> AgentControl.FailsafeAnswer.OFF,
                leader -> false, reading::offer);
        assertEquals(List.of(true, false), List.of(slow.tryReload(), slow.tryReload()));
        assertEquals("a reload still waits for a file; repair it or its mount, and reload again",
                slow.restart(Duration.ZERO, Duration.ZERO, Duration.ZERO).message());
        reading.remove().run();
        assertEquals("restart failed", slow.restart(Duration.ZERO, Duration.ZERO, Duration.ZERO).message(),
                "it is accepted, and no loop performs it");
    }

    @Test
    void aStoppedReplicaInAPauseIsRestarted() {
        Situation stopped = Situation.following().pausedCluster().postgres(Situation.stopped(PostgresRole.REPLICA, "shut down in recovery", false));
        rounds = () -> {
            round(stopped, OperatorIntent.NONE);
            restartSucceeds();
        };
        assertEquals(new Reply(true, "restarted successfully"), desk.restart(PATIENCE, PATIENCE));
    }

    @Test
    void anEarlierRestartIsNotTakenForThisOne() {
        rounds = () -> {
            round(Situation.following(), EARLIER, new Effect.Begin(RESTART));
            round(Situation.following().running(RESTART), desk.intent());
        };
        assertEquals(new Reply(false, "restart already in progress"), desk.restart(PATIENCE, Duration.ZERO, Duration.ZERO));
    }

    @Test
    void anEarlierReinitializationIsNotTakenForThisOne() {
        rounds = () -> {
            round(Situation.following(), EARLIER, new Effect.Begin(REINITIALIZE));
            round(Situation.following().running(REINITIALIZE), desk.intent());
        };
        assertEquals(new Reply(false, "reinitialize already in progress"), desk.reinitialize(false, false, PATIENCE));
    }

    @Test
    void aForcedReinitializationIsNotRefusedInPlaceOfAnEarlierOne() {
        rounds = () -> {
            round(Situation.following().running(RESTART), EARLIER);
            round(Situation.following(), desk.intent(), new Effect.Begin(REINITIALIZE));
        };
        assertEquals(new Reply(true, "reinitialize started"), desk.reinitialize(true, false, PATIENCE));
    }

    @Test
    void aRestartThatIsNotReadyInTimeIsNoSuccess() {
        LongTaskStatus starting = new LongTaskStatus(RESTART, Situation.NOW, Optional.of(
                new LongTaskStatus.Outcome(true, "not yet", LongTaskStatus.Outcome.Kind.STILL_STARTING)));
        rounds = () -> {
            round(Situation.following(), desk.intent(), new Effect.Begin(RESTART));
            Observation s = Situation.following().seen();
            desk.afterRound(new Observation(s.now(), s.wall(), s.cluster(), s.lock(), s.postgres(), s.peers(), Optional.of(starting), desk.intent(),
                    s.settings(), s.memory()), new Decision(Rule.FOLLOWING, "", List.of(), s.memory(), PATIENCE), 0, Map.of());
        };
        assertEquals(new Reply(false, "not yet"), desk.restart(PATIENCE, PATIENCE));
    }

    @Test
    void noOtherRequestDisplacesTheCutThatTheStoreShows() {
        Observation s = Situation.following().seen();
        LeaderLock lock = s.cluster().orElseThrow().leader().orElseThrow();
        CutRequest due = new CutRequest(lock.epoch(), lock.holder());
        CutVote vote = new CutVote(lock.epoch(), new Timeline(2), new Lsn(4096));
        Iterator<CutRequest> later = List.of(new CutRequest(new Revision(Long.MAX_VALUE), lock.holder()), due,
                new CutRequest(lock.epoch(), new MemberName("nobody"))).iterator();
        List<Optional<CutVote>> replies = new ArrayList<>();
        rounds = () -> {
            if (later.hasNext()) {
                replies.add(0, desk.cut(later.next(), Duration.ZERO).vote());
                return;
            }
            round(Situation.following(), desk.intent());
            Decision cut = new Decision(Rule.CUT, "", List.of(new Effect.Cut(lock.epoch())), s.memory(), PATIENCE);
            desk.afterRound(new Observation(s.now(), s.wall(), s.cluster(), s.lock(), s.postgres(), s.peers(),
                    s.task(), desk.intent(), s.settings(), s.memory()), cut, 1, Map.of(s.settings().me(), vote));
        };
        assertEquals(Optional.of(vote), desk.cut(due, Duration.ZERO).vote());
        assertEquals(List.of(Optional.empty(), Optional.of(vote), Optional.empty()), replies);
        assertEquals(Optional.empty(), desk.intent().cut());
    }

    @Test
    void aFailedCutIsRefusedAtOnceOnlyIfTheConfigurationFilesMayDefeatIt() {
        String failed = "the cut has failed; see this agent's log";
        assertEquals(failed, afterFailedCut(Situation.replica().with(facts -> facts.handover =
                new HandoverFacts(Map.of(), false, Optional.empty(), Optional.empty(), true))));
        assertEquals(failed, afterFailedCut(Situation.replica().with(facts -> facts.closed = Closed.CONSISTENT)));
        assertEquals("not cut in time", afterFailedCut(Situation.replica()), "the request is left open");
    }

    private String afterFailedCut(PostgresStatus postgres) {
        Observation s = Situation.following().postgres(postgres).seen();
        LeaderLock lock = s.cluster().orElseThrow().leader().orElseThrow();
        rounds = () -> desk.afterRound(new Observation(s.now(), s.wall(), s.cluster(), s.lock(), s.postgres(),
                s.peers(), s.task(), desk.intent(), s.settings(), s.memory()),
                new Decision(Rule.CUT, "", List.of(), s.memory(), PATIENCE), 0, Map.of());
        return desk.cut(new CutRequest(lock.epoch(), lock.holder()), Duration.ZERO).refusal();
    }

    private void restartSucceeds() {
        round(Situation.following(), desk.intent(), new Effect.Begin(RESTART));
        round(Situation.following().ended(RESTART, true), desk.intent());
    }

    private void round(Situation situation, OperatorIntent observed, Effect... done) {
        Observation s = situation.seen();
        desk.afterRound(new Observation(s.now(), s.wall(), s.cluster(), s.lock(), s.postgres(), s.peers(), s.task(), observed, s.settings(), s.memory()),
                new Decision(Rule.FOLLOWING, "", List.of(done), s.memory(), PATIENCE), done.length, Map.of());
    }
}
