package io.matriarch.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Revision;
import io.matriarch.dcs.WriteResult;
import io.matriarch.ha.GuardState;
import io.matriarch.ha.Situation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The lock of a healthy primary goes to another lease when its store does not change the duration of one. */
class LockLeaseTest {

    private static final LeaseId NEXT = new LeaseId(102);
    private final Loops loops = new Loops(Situation.leading().seen());
    private final LeaderLock before = new LeaderLock(Situation.A, Situation.LEASE, new Revision(5));
    private HaLoop loop;

    @BeforeEach
    void leads() {
        loops.keeper.acquired(before, loops.keeper.moment(), Duration.ofSeconds(30));
        loop = loops.loop();
        loops.dcs.stubborn = Situation.LEASE;
    }

    private Optional<LeaderLock> held() {
        return loops.keeper.hold().lock();
    }

    @Test
    void itLastsLongerWhenTheAgentLeavesAPrimaryAndIsNotRenewedAnyMore() {
        loops.keeper.acquired(before, loops.keeper.moment(), loops.settings.leaderLease());
        loops.dcs.stubborn = LeaseId.NONE;
        loops.postgres.status = loops.postgres.status.withGuard(GuardState.armed(before.epoch()));
        loop.leave();
        loop.tick();
        assertTrue(changes().get(0).endsWith(" 10000"), changes()::toString);
        assertEquals(Optional.of(new LeaderLock(Situation.A, NEXT, new Revision(20))), held());
        assertTrue(loops.postgres.calls.contains("arm"), loops.postgres.calls::toString);
        assertTrue(loop.exit().isPresent());
        loops.clock.pass(3000);
        loops.keeper.poll(loops.clock.now());
        assertEquals(0, loops.dcs.renewals.size());
    }

    /** The agent may die before the guard has taken an earlier deadline over. */
    @Test
    void leavingNeverShortensTheLeaseOnWhichTheGuardRelies() {
        loops.postgres.status = loops.postgres.status.withGuard(GuardState.armed(before.epoch()));
        loop.leave();
        loop.tick();
        assertTrue(changes().get(0).endsWith(" 30000"), changes()::toString);
    }

    @ParameterizedTest(name = "a startup of {0} s keeps the lock for {1} ms")
    @CsvSource({"1, 10000", "4, 16000", "13, 30000", "100, 30000"})
    void aSlowMachineKeepsTheLockLongerForTheNextAgent(int startup, int millis) {
        loops.keeper.acquired(before, loops.keeper.moment(), loops.settings.leaderLease());
        loops.dcs.stubborn = LeaseId.NONE;
        loops.postgres.status = loops.postgres.status.withGuard(GuardState.armed(before.epoch()));
        loop.leave(Duration.ofSeconds(startup));
        loop.tick();
        assertTrue(changes().get(0).endsWith(" " + millis), changes()::toString);
    }

    @Test
    void itIsRenewedAgainAndTheAgentStaysWhenTheGuardDoesNotAnswer() {
        loops.dcs.stubborn = LeaseId.NONE;
        loops.postgres.status = loops.postgres.status.withGuard(GuardState.armed(before.epoch()));
        loops.postgres.succeeds = false;
        loop.leave();
        loop.tick();
        assertTrue(loop.exit().isEmpty());
        loops.clock.pass(3000);
        loops.keeper.poll(loops.clock.now());
        assertEquals(1, loops.dcs.renewals.size());
    }

    @Test
    void aShorterLeaseThatWasAskedForBeforeIsNotTakenForTheLongerOne() {
        loops.postgres.status = loops.postgres.status.withGuard(GuardState.armed(before.epoch()));
        loops.dcs.result = FakeDcs.unknown();
        loop.tick();
        loops.dcs.result = FakeDcs.applied();
        loop.leave();
        loop.tick();
        loop.tick();
        assertTrue(loop.exit().isPresent());
        assertTrue(changes().get(changes().size() - 1).endsWith(" 10000"), changes()::toString);
    }

    /** The guard may yet apply the order, and gets no renewals until it has answered one. */
    @Test
    void anUnansweredOrderForTheStrictDeadlineIsRepeatedSoon() {
        loops.postgres.status = loops.postgres.status.with(facts -> facts.localCommits = true);
        loops.dcs.stubborn = LeaseId.NONE;
        loops.keeper.acquired(before, loops.keeper.moment(), loops.settings.leaderLease());
        loop.tick();
        Duration soon = Duration.ofMillis(100);
        GuardState armed = GuardState.armed(before.epoch());
        loops.postgres.succeeds = false;
        for (GuardState guard : List.of(armed, GuardState.UNKNOWN)) {
            loops.postgres.status = loops.postgres.status.withGuard(guard);
            loops.postgres.armed.clear();
            assertEquals(soon, loop.tick().since(loops.clock.now()));
            assertEquals(List.of(before.epoch()), loops.postgres.armed);
        }
        loops.postgres.succeeds = true;
        loops.postgres.status = loops.postgres.status.withGuard(armed);
        assertTrue(loop.tick().since(loops.clock.now()).compareTo(soon) > 0);
    }

    @Test
    void anUnansweredOrderBeforeAChangeOfTheLeaseIsRepeatedSoon() {
        loops.postgres.status = loops.postgres.status.withGuard(GuardState.armed(before.epoch()));
        loops.postgres.succeeds = false;
        assertEquals(Duration.ofMillis(100), loop.tick().since(loops.clock.now()));
        assertEquals(List.of(), changes());
    }

    private void formerLeaseIsGone() {
        loops.clock.pass(1000);
        loops.keeper.poll(loops.clock.now());
        loops.dcs.renewals.get(0).complete(new WriteResult.Rejected("the lease is gone"));
    }

    private List<String> changes() {
        return loops.dcs.calls.stream().filter(call -> call.startsWith("changeLease")).toList();
    }

    @Test
    void once() {
        loop.tick();
        assertEquals(Optional.of(new LeaderLock(Situation.A, NEXT, new Revision(20))), held());
        assertTrue(loops.keeper.hold().isValidAt(loops.clock.now()));
        loops.dcs.stubborn = NEXT;
        loop.tick();
        assertEquals(1, changes().size(), "a store may have a least duration of its own");
    }

    @Test
    void theGuardHasTheShorterDeadlineBefore() {
        loops.postgres.status = loops.postgres.status.withGuard(GuardState.armed(before.epoch()));
        loops.dcs.afterWrite = () -> assertTrue(changes().isEmpty() || loops.postgres.calls.contains("arm"), loops.postgres.calls::toString);
        loop.tick();
        assertEquals(1, changes().size());
    }

    @Test
    void anUnknownOutcomeIsAskedForAgainAndTheFormerLeaseMayBeGoneMeanwhile() {
        loops.dcs.result = FakeDcs.unknown();
        loop.tick();
        formerLeaseIsGone();
        assertEquals(Optional.of(before), held());
        loops.dcs.result = FakeDcs.applied();
        loop.tick();
        assertEquals(2, changes().size());
        assertEquals(changes().get(0), changes().get(1), "with the same lease");
        assertEquals(Optional.of(NEXT), held().map(LeaderLock::lease));
    }

    @Test
    void aRefusalLeavesTheLockToItsRenewals() {
        loops.dcs.result = FakeDcs.rejected();
        loop.tick();
        assertEquals(Optional.of(before), held());
        formerLeaseIsGone();
        assertEquals(Optional.empty(), held());
    }

    @Test
    void aLockThatIsNotHeldAnyMoreIsNotExtended() {
        loops.keeper.forget();
        LockLease lease = new LockLease(loops.ports, loops.keeper);
        assertTrue(lease.extend(Situation.leading().seen(), Duration.ofSeconds(10)).isPresent());
        assertEquals(List.of(), changes());
    }

    @ParameterizedTest(name = "given up meanwhile: {0}")
    @CsvSource({"false", "true"})
    void aViewCompletesAChangeWithAnUnknownOutcomeUnlessTheHoldWasGivenUp(boolean givenUp) {
        LockLease lease = new LockLease(new HaPorts(loops.dcs, loops.postgres, loops.ports.peers(), loops.clock,
                () -> Situation.WALL, loops.ports.settings(), () -> Situation.LEASE, loops.board), loops.keeper);
        loops.keeper.acquired(new LeaderLock(Situation.A, NEXT, new Revision(4)), loops.keeper.moment(),
                Duration.ofSeconds(30));
        loops.dcs.result = FakeDcs.unknown();
        assertTrue(lease.extend(Situation.leading().seen(), Duration.ofSeconds(10)).isPresent());
        if (givenUp) {
            loops.keeper.forget();
        }
        lease.seen(Situation.leading().seen().cluster().orElseThrow());
        assertEquals(givenUp ? Optional.empty() : Optional.of(before), held());
    }
}
