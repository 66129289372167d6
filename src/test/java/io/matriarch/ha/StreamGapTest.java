package io.matriarch.ha;

import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.C;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.PostgresRole;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StreamGapTest {

    private static final PostgresStatus WITHOUT_STREAM = Situation.replicaFollowing(Optional.empty(), false);
    private static final PeerReport PRIMARY = Situation.report(PostgresRole.PRIMARY, 9000, 1, Map.of());

    private final StreamGap gap = new StreamGap();
    private final Situation replica = Situation.following().postgres(WITHOUT_STREAM).answer(B, PRIMARY);

    private boolean after(int seconds) {
        replica.now = replica.now.plus(Duration.ofSeconds(seconds));
        return gap.isTooLong(replica.seen());
    }

    private void lastsForTtl() {
        assertFalse(after(0));
        assertFalse(after(29));
        assertTrue(after(1));
    }

    @Test
    void itEndsWhenTheReplicaKeepsStreaming() {
        lastsForTtl();
        replica.postgres(Situation.replica());
        assertTrue(after(1), "an attempt that fails looks the same for a moment");
        replica.postgres(WITHOUT_STREAM);
        assertTrue(after(1));
        replica.postgres(Situation.replica());
        after(1);
        assertFalse(after(1));
        replica.postgres(WITHOUT_STREAM);
        lastsForTtl();
    }

    @Test
    void aBusyServerThatDoesNotTellKeepsItsVerdict() {
        PostgresStatus busy = Situation.silent(PostgresRole.REPLICA).with(facts -> facts.receiver = Optional.empty());
        for (int i = 0; i < 10; i++) {
            replica.postgres(i % 2 == 0 ? busy : Situation.replica());
            assertFalse(after(20));
        }
        replica.postgres(WITHOUT_STREAM);
        lastsForTtl();
        replica.postgres(busy);
        assertTrue(after(1));
    }

    @Test
    void itBeginsAgainAfterThePrimaryWasDown() {
        lastsForTtl();
        replica.answer(B, Situation.report(PostgresRole.PRIMARY, 0, 1, Map.of()));
        assertFalse(after(1));
        replica.answer(B, PRIMARY);
        lastsForTtl();
    }

    @Test
    void itDoesNotCountWhileThePrimaryIsSilent() {
        lastsForTtl();
        replica.answer(B, PRIMARY.to(replica.now, Optional.of(replica.now)));
        assertFalse(after(1));
        replica.answer(B, PRIMARY);
        assertTrue(after(1));
    }

    @Test
    void itEndsWithTheLeaderLockAndBeginsAgainUnderAnotherLeader() {
        lastsForTtl();
        replica.nobodyLeads();
        assertFalse(after(0));
        assertFalse(after(600));
        replica.lockedBy(C).answer(C, PRIMARY);
        lastsForTtl();
    }

    @Test
    void itEndsWhenThisMemberGetsTheLock() {
        lastsForTtl();
        replica.lockedBy(Situation.A);
        assertFalse(after(0));
    }

    @Test
    void aReplicaThatReplaysTheArchiveNeedsNoStream() {
        replica.postgres(WITHOUT_STREAM.withRestores(true));
        assertFalse(after(0));
        assertFalse(after(600));
    }

    @Test
    void norDoesOneWithTheTagNostream() {
        replica.settings = replica.settings.with(settings -> settings.nostream = true);
        assertFalse(after(0));
        assertFalse(after(600));
    }

    @Test
    void aDelayedReplicaGetsItsDelayInAddition() {
        replica.postgres(WITHOUT_STREAM.with(facts -> facts.applyDelay = Duration.ofMinutes(10)));
        assertFalse(after(0));
        assertFalse(after(629));
        assertTrue(after(1));
    }
}
