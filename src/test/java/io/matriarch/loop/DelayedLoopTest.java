package io.matriarch.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import io.matriarch.ha.CutVote;
import io.matriarch.ha.GuardState;
import io.matriarch.ha.LockHold;
import io.matriarch.ha.Observation;
import io.matriarch.ha.Rule;
import io.matriarch.ha.Situation;
import io.matriarch.ha.Stalls;
import io.matriarch.ha.Tick;
import io.matriarch.ha.Vitals;
import io.matriarch.ha.VolumeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A primary's agent whose threads run late. */
class DelayedLoopTest {
    private static final Duration USUAL = Duration.ofMillis(2500);

    private final Loops loops = new Loops(Situation.leading().seen());
    private final LeaderLockKeeper keeper = loops.keeper;
    private final LeaderLock lock = new LeaderLock(Situation.A, Situation.LEASE, new Revision(5));
    private final HaLoop loop = loops.loop();
    private Stalls stored = Stalls.NONE;

    @BeforeEach
    void leads() {
        loops.settings = loops.settings.with(settings -> settings.maxLeaderLease = Duration.ofDays(1));
        loops.postgres.status = loops.postgres.status.withGuard(GuardState.armed(lock.epoch()));
        keeper.fit().remember(Stalls.NONE, stalls -> stored = stalls);
        keeper.acquired(lock, keeper.moment(), USUAL);
        loop.tick();
        loops.dcs.calls.clear();
    }

    @Test
    void theFirstDelayAsksForALongerLifeOnWhichNothingRelies() {
        List<Tick> spared = new ArrayList<>();
        keeper.guard().onOverdue((held, until) -> spared.add(until));
        wakeLate(1, 200);
        Tick sent = loops.clock.now();
        keeper.poll(sent);
        loops.dcs.renewals.get(0).complete(FakeDcs.applied());

        assertEquals(List.of(Duration.ofSeconds(10)), loops.dcs.leasesAskedFor);
        assertEquals(Optional.of(sent.plus(Duration.ofMillis(2250))), keeper.hold().validUntil());
        assertEquals(12, spared.get(0).since(sent).toSeconds());
        keeper.poll(loops.clock.pass(3100));
        assertEquals(USUAL, loops.dcs.leasesAskedFor.get(1));
    }

    @Test
    void aFixedLeaseStaysAndTheStarvationIsKnown() {
        loops.settings = loops.settings.with(settings -> settings.maxLeaderLease = USUAL);
        wakeLate(3, 500);
        loop.tick();
        assertEquals(List.of(USUAL), loops.dcs.leasesAskedFor);
        assertEquals(USUAL, keeper.lease());
        assertTrue(keeper.fit().fitted(loops.settings).isStarved());
    }

    @Test
    void theLeaseOfASuspendedServerGrowsWithoutAnOrderToTheGuard() {
        suspend();
        loop.tick();
        assertEquals(Duration.ofSeconds(20), keeper.lease());
        assertTrue(keeper.hold().isValidAt(loops.clock.now()));
        assertEquals(List.of(), loops.postgres.armed);
    }

    /** The next agent renews early only if the guard names the epoch of the lock. */
    @Test
    void theGuardOfARunningServerLearnsTheEpochOfTheGrownLease() {
        wakeLate(3, 300);
        loop.tick();
        assertEquals(Duration.ofSeconds(10), keeper.lease());
        assertEquals(keeper.hold().lock().orElseThrow().epoch(), loops.postgres.armed.get(0));
    }

    @Test
    void aHangingVolumeIsNoticedAlthoughEachLookTakesLong() {
        wakeLate(3, 650);
        loop.tick();
        Tick hung = loops.clock.now();
        loops.postgres.whileObserved = () -> {
            loops.clock.pass(loops.postgres.lastTimeout.toMillis());
            Vitals vitals = Vitals.measured(VolumeState.WRITABLE, loops.clock.now().since(hung), Duration.ZERO);
            loops.postgres.status = loops.postgres.status.with(facts -> facts.vitals = vitals);
        };
        for (int i = 0; i < 3; i++) {
            keeper.poll(loops.clock.pass(2000));
            loops.dcs.renewals.forEach(renewal -> renewal.complete(FakeDcs.applied()));
            loop.tick();
        }
        assertEquals(Rule.VOLUME_HANGS, loops.board.read().orElseThrow().decision().orElseThrow().rule());
    }

    @Test
    void aSuspensionOutlastsAChangeWithAnUnknownOutcomeAtASlowPace() {
        suspend();
        loops.dcs.result = FakeDcs.unknown();
        loop.tick();
        loops.dcs.renewals.get(0).complete(FakeDcs.rejected());
        loops.dcs.calls.clear();

        assertEquals(Duration.ofMillis(1500), loop.tick().since(loops.clock.now()));
        assertEquals("view 12000 within 8000", loops.dcs.calls.get(0));
        assertEquals(Optional.of(lock), keeper.hold().lock());
        assertFalse(keeper.hold().isValidAt(loops.clock.now()));
    }

    @Test
    void aLateAnswerDoesNotCountForALockThatWasForgottenAndAdopted() {
        keeper.poll(loops.clock.pass(500));
        keeper.forget();
        keeper.adopt(lock, loops.clock.now(), USUAL);
        loops.dcs.renewals.get(0).complete(FakeDcs.applied());
        assertFalse(keeper.hold().isValidAt(loops.clock.now()));
    }

    /** A lease may have grown to a long ttl, and a starved guard may have missed the new agent's first question. */
    @Test
    void anAdoptedLockOutlastsTheDeadlineThatTheGuardKeeps() {
        keeper.forget();
        loops.postgres.guardDeadline = Optional.of(loops.clock.boot().plus(Duration.ofSeconds(53)));
        loops.loop().tick();
        assertTrue(loops.dcs.leasesAskedFor.get(0).toSeconds() > 53, loops.dcs.leasesAskedFor::toString);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 2"})
    void onlyADelayedAgentWaitsForALateGuard(int delays, int seconds) {
        loops.clock.pass(2300);
        wakeLate(delays, 300);
        keeper.delays().answered(Duration.ofSeconds(1));
        loop.tick();
        assertEquals(Duration.ofSeconds(seconds), loops.postgres.patienceWithGuard);
    }

    @Test
    void renewalsGoOnDuringASlowTick() {
        wakeLate(1, 500);
        keeper.poll(loops.clock.now());
        keeper.poll(loops.clock.pass(25_000));
        assertEquals(2, loops.dcs.renewals.size());
        keeper.poll(loops.clock.pass(30_000));
        assertEquals(2, loops.dcs.renewals.size(), "a loop that hangs still loses the lock");
    }

    @Test
    void starvationLeavesNoStallBehind() {
        stall();
        wakeLate(5, 300);
        stall();
        assertEquals(30_000, fittedMillis());
        loops.clock.pass(121_000);
        assertEquals(2500, fittedMillis());
        assertEquals(Stalls.NONE, stored);
    }

    @Test
    void aStallIsRememberedAsSoonAsStarvationNoLongerLengthensTheLease() {
        wakeLate(5, 300);
        for (int second = 0; second < 16; second++) {
            keeper.delays().runs(loops.clock.pass(1000));
        }
        stall();
        assertEquals(Stalls.Cause.STOOD_STILL, stored.worst().get(0).cause());
    }

    @Test
    void aStoppedClockLengthensTheLeaseAgainWithinTheHour() {
        keeper.delays().ended(Duration.ZERO, USUAL);
        assertEquals(6000, fittedMillis());
        keeper.delays().ended(Duration.ZERO, Duration.ofSeconds(6));
        assertEquals(11_500, fittedMillis());
    }

    @ParameterizedTest
    @CsvSource({"150, 2500", "260, 10000"})
    void aCandidateKeepsItsVotesUnlessItsLeaseIsFarTooShort(int delayMillis, int leaseMillis) {
        wakeLate(3, delayMillis);
        Observation seen = Situation.leading().seen();
        Map<MemberName, CutVote> votes = Map.of(Situation.A, new CutVote(lock.epoch(), new Timeline(1), Lsn.ZERO));
        new LockLease(loops.ports, keeper).adjust(new Observation(loops.clock.now(), seen.wall(), seen.cluster(),
                keeper.hold(), Situation.replica(), seen.peers(), seen.task(), seen.intent(), loops.settings,
                seen.memory(), votes));
        assertEquals(leaseMillis, keeper.lease().toMillis());
    }

    @Test
    void stallsInQuickSuccessionAreRemembered() {
        for (int i = 0; i < 4; i++) {
            stall();
        }
        assertFalse(keeper.fit().fitted(loops.settings).isStarved());
        loops.clock.pass(121_000);
        assertEquals(4500, fittedMillis());
        assertEquals(Stalls.Cause.STOOD_STILL, stored.worst().get(0).cause());
    }

    @Test
    void smallDelaysDoNotLengthenTheLease() {
        wakeLate(100, 80);
        assertEquals(2500, fittedMillis());
        assertEquals(USUAL, keeper.delays().life(USUAL));
    }

    @ParameterizedTest
    @CsvSource({"300, 5000", "1600, 5000", "1700, 10000", "3400, 20000", "7000, 30000"})
    void underOverloadTheLeaseIsInProportionToTheLongestGap(int gapMillis, int leaseMillis) {
        keeper.delays().renewed(Duration.ofMillis(gapMillis), Duration.ofMillis(gapMillis));
        assertEquals(2500, fittedMillis(), "one gap is no overload");
        wakeLate(3, 150);
        assertEquals(leaseMillis, fittedMillis());
    }

    @Test
    void aSlowStoreLengthensTheLeaseLessThanStarvation() {
        for (int i = 0; i < 3; i++) {
            loops.clock.pass(3000);
            keeper.delays().answered(Duration.ofSeconds(3));
        }
        assertEquals(10_000, fittedMillis());
    }

    @Test
    void theLeaseDoesNotShrinkDuringAnOverloadButFifteenSecondsAfterIt() {
        wakeLate(3, 300);
        loop.tick();
        wakeLate(200, 150);
        assertEquals(10_000, fittedMillis());
        loops.clock.pass(14_900);
        assertEquals(10_000, fittedMillis());
        loops.clock.pass(200);
        assertEquals(2500, fittedMillis());
        assertEquals(Duration.ZERO, keeper.delays().tickPause());
    }

    @Test
    void theExtraLifeStaysForTheNextOverload() {
        wakeLate(3, 300);
        loops.clock.pass(110_000);
        assertEquals(loops.settings.ttl(), keeper.delays().life(USUAL));
        assertTrue(keeper.fit().fitted(loops.settings).isStarved());
        loops.clock.pass(11_000);
        assertEquals(USUAL, keeper.delays().life(USUAL));
    }

    @Test
    void aStarvedReplicaWouldTakeTheLockOnALeaseThatNeedsNoChangeInItsElection() {
        keeper.forget();
        wakeLate(3, 260);
        assertEquals(10_000, fittedMillis());
    }

    @Test
    void aStallOfOneSecondLeavesTheLeaseOfAPrimaryAlone() {
        keeper.wokeLate(Duration.ZERO);
        loops.clock.pass(1500);
        keeper.wokeLate(Duration.ofSeconds(1));
        assertEquals(2500, fittedMillis());
    }

    @ParameterizedTest
    @CsvSource({"true, 2500", "false, 30000"})
    void aRenewalTellsWhatIsCountedAndTheHoldShowsWhenAFailoverWouldBegin(boolean probed, int ifSilentMillis) {
        loops.dcs.detectsSilence = probed;
        wakeLate(1, 500);
        wakeLate(1, 260);
        keeper.poll(loops.clock.now());
        loops.dcs.renewals.get(0).complete(FakeDcs.applied());
        assertEquals(List.of(USUAL), loops.dcs.leasesCounted);
        assertEquals(new LockHold.Expiry(Duration.ofMillis(ifSilentMillis), loops.settings.ttl()),
                keeper.hold().expiry());
    }

    @Test
    void aRenewalCountsOnWhatTheGuardStillReliesOn() {
        keeper.endsNotBefore(loops.clock.boot().plus(Duration.ofSeconds(9)));
        wakeLate(1, 500);
        keeper.poll(loops.clock.now());
        assertEquals(List.of(Duration.ofMillis(8500)), loops.dcs.leasesCounted);
    }

    private long fittedMillis() {
        return keeper.fit().fitted(loops.settings).lease().toMillis();
    }

    private void suspend() {
        wakeLate(5, 600);
        loops.postgres.status = loops.postgres.status.withGuard(GuardState.armed(lock.epoch()).suspending());
    }

    private void stall() {
        wakeLate(1, 3000);
        keeper.delays().runs(loops.clock.now());
    }

    private void wakeLate(int times, int millis) {
        for (int i = 0; i < times; i++) {
            loops.clock.pass(millis);
            keeper.wokeLate(Duration.ofMillis(millis));
        }
    }
}
