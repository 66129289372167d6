package io.matriarch.ha;

import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ArchiveAdviceTest {

    private static final SyncSettings SYNCHRONOUS = SettingsMerge.sync(Map.of("synchronous_mode", true));

    private static ArchiveAdvice of(Situation situation) {
        return ArchiveAdvice.of(situation.seen()).orElseThrow();
    }

    private static Situation farBehind(Situation situation) {
        situation.optime = new Lsn(1L << 30);
        return situation;
    }

    @Test
    void aReplicaCatchesUpFromTheArchiveOnlyIfItCouldNotBeElectedOtherwise() {
        assertTrue(of(farBehind(Situation.unlocked())).feeds());
        assertFalse(of(Situation.unlocked()).feeds());
        assertFalse(of(farBehind(Situation.following())).feeds());
    }

    @Test
    void aMemberThatDoesNotStreamIsFedUpToTheTimelineOfTheCluster() {
        Situation situation = Situation.following();
        situation.settings = situation.settings.with(settings -> settings.nostream = true);
        assertTrue(of(situation).feeds());
        assertEquals(new Timeline(1), of(situation).timeline());
        assertEquals(Optional.empty(), ArchiveAdvice.of(situation.storeSilent().seen()));
    }

    @Test
    void theArchiveMayHaveMoreOnlyAfterAFailoverWithoutASynchronousStandby() {
        assertTrue(of(Situation.unlocked().raced()).mayHaveMore());
        assertFalse(of(Situation.unlocked()).mayHaveMore());
        assertFalse(of(Situation.unlocked().raced().failover(B, A)).mayHaveMore());
        assertFalse(of(Situation.unlocked().raced().synchronous(SYNCHRONOUS, B, 0, A)).mayHaveMore());
        assertTrue(of(Situation.unlocked().raced().synchronous(SYNCHRONOUS, B, 0, A).failover(null, A)).mayHaveMore());
    }
}
