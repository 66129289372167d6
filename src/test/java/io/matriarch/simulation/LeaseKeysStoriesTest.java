package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.LeaseKeys;
import io.matriarch.ha.SyncSettings;
import io.matriarch.ha.SyncSettings.Mode;
import io.matriarch.harness.Part;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The operator changes {@code leader_lease} and {@code max_leader_lease} of a running cluster. */
@Tag(Part.SIMULATION)
class LeaseKeysStoriesTest {

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void theLeaseGoesUpAndDownWithoutAFailover(Mode mode) {
        try (Story story = story(mode)) {
            Host primary = story.primary();
            long since = primary.server().orElseThrow().primarySince();
            for (double seconds : new double[] {12, 1.5, 600, 4}) {
                change(story, LeaseKeys.LEASE, seconds, Math.min(seconds, story.world().options().settings().ttl()));
            }
            change(story, LeaseKeys.LEASE, null, 2.5);
            assertEquals(primary, story.primary());
            assertEquals(since, primary.server().orElseThrow().primarySince());
            assertTrue(story.gap() < 1, story::journal);
        }
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aLongLeaseOutlastsAStallAndALimitBringsFastFailoversBack(Mode mode) {
        try (Story story = story(mode)) {
            Host primary = story.primary();
            change(story, LeaseKeys.LEASE, 10, 10);
            story.nemesis().freezeMachine(primary, 7 * Options.SECOND);
            story.pass(12);
            assertEquals(primary, story.primary());
            story.nemesis().operator().change(LeaseKeys.LEASE, null);
            story.pass(5);
            assertTrue(lease(primary) > 7, "the stall has lengthened the lease");
            change(story, LeaseKeys.MOST, 3, 3);
            story.gap();
            story.nemesis().crash(primary, 60 * Options.SECOND);
            story.pass(15);
            assertNotEquals(primary, story.primary());
            assertTrue(story.gap() < 6, story::journal);
        }
    }

    private static Story story(Mode mode) {
        return new Story(1, Options.quiet().with(new SyncSettings(mode, false, 1, -1)).fitting());
    }

    /** Changes a key, and waits until the lock has moved to a lease of the expected length. */
    private static void change(Story story, String key, Object value, double expected) {
        long former = story.world().locks().current().orElseThrow().lease();
        story.nemesis().operator().change(key, value);
        story.until("a lease of " + expected + " s", 20, () -> lease(story.primary()) == expected
                && story.world().locks().current().orElseThrow().lease() != former);
        story.pass(3);
    }

    private static double lease(Host host) {
        return host.agent().orElseThrow().board().read().orElseThrow().lease().lease().toMillis() / 1000.0;
    }
}
