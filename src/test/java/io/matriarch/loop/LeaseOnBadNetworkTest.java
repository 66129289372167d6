package io.matriarch.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.Revision;
import io.matriarch.dcs.WriteResult;
import io.matriarch.ha.Situation;
import io.matriarch.ha.Stalls;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The lease follows the round trip and repeated delays, but not a single interruption. */
class LeaseOnBadNetworkTest {

    private final Loops loops = new Loops(Situation.leading().seen());
    private final LeaseFit fit = new LeaseFit(() -> Instant.EPOCH.plusNanos(loops.clock.now().nanos()));
    private final LeaderLockKeeper keeper = new LeaderLockKeeper(loops.dcs, loops.clock, loops.clock, fit);
    private final List<Stalls> stored = new ArrayList<>();

    @BeforeEach
    void leads() {
        fit.remember(Stalls.NONE, stored::add);
        keeper.permit(loops.clock.now().plus(Duration.ofDays(1)));
        LeaderLock lock = new LeaderLock(Situation.A, Situation.LEASE, new Revision(5));
        keeper.acquired(lock, keeper.moment(), Duration.ofMillis(2500));
        loops.clock.pass(500);
    }

    @ParameterizedTest
    @CsvSource({"2, 2500", "65, 2500", "165, 3000", "400, 4000"})
    void fitsTheRoundTrip(int renewalMillis, long expected) {
        renew(120, renewalMillis);
        assertEquals(expected, lease());
        renew(120, 2);
        assertEquals(expected, lease(), "it does not come and go");
        renew(1300, 2);
        assertEquals(2500, lease());
    }

    @Test
    void oneInterruptionChangesNothingEvenIfItDelaysSeveralRenewals() {
        for (int i = 0; i < 4; i++) {
            keeper.poll(loops.clock.now());
            loops.clock.pass(1200);
        }
        assertEquals(4, loops.dcs.renewals.size());
        loops.dcs.renewals.forEach(renewal -> renewal.complete(FakeDcs.applied()));
        loops.dcs.renewals.clear();
        renew(1, 1200);
        renew(120, 2);
        assertEquals(2500, lease());
        assertEquals(List.of(), stored);
    }

    @Test
    void theThirdDelayOfAnHourLengthensItForThatHour() {
        for (int millis : new int[] {1100, 6000, 1100}) {
            assertEquals(2500, lease());
            renew(1, millis);
            renew(60, 2);
        }
        assertEquals(3500, lease());
        assertEquals(List.of(), stored);
        loops.clock.pass(3_600_000);
        assertEquals(2500, lease());
    }

    @Test
    void slowRenewalsOfAColdAgentAreForgotten() {
        renew(1, 1700);
        fit.started(Duration.ofSeconds(2));
        fit.delays().expired(Duration.ofSeconds(3));
        assertEquals(4000, lease());
        renew(30, 1700);
        assertEquals(10_000, lease());
        renew(250, 2);
        assertEquals(2500, lease());
        assertEquals(List.of(), stored);
    }

    @Test
    void burstsOfDelaysLengthenItAlsoForTheTimeBetweenThem() {
        for (int burst = 0; burst < 3; burst++) {
            renew(4, 1600);
            renew(100, 5);
        }
        assertEquals(5500, lease());
    }

    private void renew(int times, int millis) {
        for (int i = 0; i < times; i++) {
            keeper.poll(loops.clock.now());
            loops.clock.pass(millis);
            loops.dcs.renewals.remove(0).complete(new WriteResult.Applied(new Revision(6)));
            loops.clock.pass(Math.max(0, 500 - millis));
        }
    }

    private long lease() {
        return fit.fitted(loops.settings.with(s -> s.maxLeaderLease = Duration.ofSeconds(10))).lease().toMillis();
    }
}
