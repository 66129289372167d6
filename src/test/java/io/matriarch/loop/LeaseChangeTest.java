package io.matriarch.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Revision;
import io.matriarch.dcs.WriteResult;
import io.matriarch.ha.GuardState;
import io.matriarch.ha.HaMemory;
import io.matriarch.ha.Observation;
import io.matriarch.ha.OperatorIntent;
import io.matriarch.ha.Situation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a change of the lease begins and ends, and when the guard learns of it. One step at a time, without a loop. */
class LeaseChangeTest {

    private static final Duration USUAL = Duration.ofMillis(2500);
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final LeaderLock FIRST = new LeaderLock(Situation.A, new LeaseId(70), new Revision(4));
    /** The lock that the store's view shows, with the lease that each change asks for. */
    private static final LeaderLock MOVED = new LeaderLock(Situation.A, Situation.LEASE, new Revision(5));
    private static final LeaderLock LATER = new LeaderLock(Situation.A, new LeaseId(90), new Revision(30));

    private final Loops loops = new Loops(Situation.leading().seen());
    private final LeaderLockKeeper keeper = loops.keeper;
    private final LockLease lease = new LockLease(new HaPorts(loops.dcs, loops.postgres, loops.ports.peers(),
            loops.clock, () -> Situation.WALL, loops.ports.settings(), MOVED::lease, loops.board), keeper);
    private OperatorIntent intent = OperatorIntent.NONE;

    enum Store { EMBEDDED, ETCD }

    private void holds(Store store, Duration duration, GuardState guard) {
        loops.settings = loops.settings.with(s -> s.maxLeaderLease = store == Store.EMBEDDED ? LONG : Duration.ZERO);
        loops.postgres.status = loops.postgres.status.withGuard(guard);
        keeper.acquired(FIRST, keeper.moment(), duration);
        keeper.permit(loops.clock.now().plus(LONG));
    }

    private Observation seen() {
        return new Observation(loops.clock.now(), Situation.WALL, loops.dcs.view, keeper.hold(), loops.postgres.status,
                Map.of(), Optional.empty(), intent, loops.settings, HaMemory.EMPTY, Map.of());
    }

    private void asksForAShorterLeaseWithoutAnAnswer(Store store) {
        holds(store, LONG, GuardState.armed(FIRST.epoch()));
        loops.dcs.result = FakeDcs.unknown();
        assertTrue(lease.adjust(seen()));
        assertFalse(lease.retry(seen()));
    }

    private void assertThatARejectedRenewalEndsTheHold() {
        keeper.poll(loops.clock.pass(1000));
        assertTrue(keeper.hold().isValidAt(loops.clock.now()));
        loops.dcs.renewals.get(0).complete(FakeDcs.rejected());
        assertEquals(Optional.empty(), keeper.hold().lock());
    }

    /** The answer comes so late that less than half of the new lease is left. */
    @ParameterizedTest(name = "{0}, the agent leaves: {1}")
    @CsvSource({"ETCD, false, true", "EMBEDDED, true, true", "EMBEDDED, false, false"})
    void lateInTheNewLeaseTheGuardGetsAnOrderOnlyIfThatCannotWait(Store store, boolean leaves, boolean ordered) {
        asksForAShorterLeaseWithoutAnAnswer(store);
        loops.clock.pass(1500);
        loops.dcs.result = new WriteResult.Applied(MOVED.epoch());
        assertTrue(lease.retry(seen()), "the next tick is due at once");
        loops.postgres.armed.clear();
        intent = leaves ? OperatorIntent.NONE.leaving() : OperatorIntent.NONE;

        assertEquals(ordered, lease.adjust(seen()), "an order outdates the observation");

        assertEquals(ordered ? List.of(MOVED.epoch()) : List.of(), loops.postgres.armed);
    }

    @Test
    void onlyAChangeOutdatesTheObservationOfAServerWithoutAGuard() {
        holds(Store.ETCD, LONG, GuardState.NONE);
        assertTrue(lease.adjust(seen()));
        assertFalse(lease.adjust(seen()));
    }

    @Test
    void theLossOfTheNewLeaseEndsTheHoldBeforeTheNextTick() {
        holds(Store.ETCD, LONG, GuardState.NONE);
        lease.adjust(seen());
        assertEquals(Optional.of(MOVED.lease()), keeper.hold().lock().map(LeaderLock::lease));

        assertThatARejectedRenewalEndsTheHold();
    }

    /** The store may yet apply the shorter lease, and give the lock to another member at its end. */
    @Test
    void whileAChangeIsUnansweredARenewalCountsOnlyForTheShorterLease() {
        asksForAShorterLeaseWithoutAnAnswer(Store.EMBEDDED);
        lease.adjust(seen());
        keeper.poll(loops.clock.pass(1000));
        loops.dcs.renewals.get(0).complete(new WriteResult.Applied(FIRST.epoch()));

        assertTrue(keeper.hold().isValidAt(loops.clock.now()));
        assertFalse(keeper.hold().isValidAt(loops.clock.now().plus(USUAL)));
    }

    @Test
    void anUnansweredChangeDoesNotHideTheLossOfALaterLock() {
        asksForAShorterLeaseWithoutAnAnswer(Store.ETCD);
        keeper.forget();
        keeper.acquired(LATER, keeper.moment(), USUAL);
        lease.adjust(seen());

        assertThatARejectedRenewalEndsTheHold();
    }

    @Test
    void aChangeThatAViewShowsTooLateDoesNotHideTheLossOfALaterLock() {
        asksForAShorterLeaseWithoutAnAnswer(Store.ETCD);
        keeper.forget();
        lease.seen(loops.dcs.view.orElseThrow());
        keeper.acquired(LATER, keeper.moment(), USUAL);

        assertThatARejectedRenewalEndsTheHold();
    }

    /** The store says that the lease lasts otherwise than the holder thinks, so any new one may be shorter. */
    @ParameterizedTest(name = "{0}, {1} ms wanted after {2} ms")
    @CsvSource({"EMBEDDED, 2501, 0, true", "EMBEDDED, 2500, 0, false", "EMBEDDED, 9000, 2400, false",
        "ETCD, 9000, 0, false"})
    void onlyALongerLeaseForAValidLockOfTheEmbeddedStoreNeedsNoAnswerOfTheGuard(Store store, long wanted, long age,
            boolean changes) {
        holds(store, USUAL, GuardState.UNKNOWN);
        loops.dcs.stubborn = FIRST.lease();
        loops.settings = loops.settings.with(s -> s.leaderLease = Duration.ofMillis(wanted));
        loops.clock.pass(age);

        lease.adjust(seen());

        assertEquals(Optional.of(changes ? MOVED.lease() : FIRST.lease()), keeper.hold().lock().map(LeaderLock::lease));
    }
}
