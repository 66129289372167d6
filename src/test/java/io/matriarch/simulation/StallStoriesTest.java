package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Effort;
import io.matriarch.harness.Part;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Volumes that hang and postmasters that freeze. {@code -Dmatriarch.sim.stalls=N} plays N seeds in which both are frequent. */
@Tag(Part.SIMULATION)
class StallStoriesTest {

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    @ParameterizedTest
    @EnumSource(SyncSettings.Mode.class)
    void aVolumeThatHangsCausesAFailoverAfterTtl(SyncSettings.Mode mode) {
        try (Story story = new Story(1, Options.quiet().with(new SyncSettings(mode, false, 1, -1)))) {
            story.pass(15);
            Host old = story.primary();
            hang(story, old, 90, false);
            story.pass(29);
            assertEquals(old, story.primary());
            awaitOtherPrimary(story, old, 7);
            story.pass(45);
            assertEquals(PgServer.Process.DOWN, old.server().orElseThrow().process(), "nothing starts next to the killed processes");
            story.whole(40);
            assertEquals(0, story.world().lostCommits());
        }
    }

    @ParameterizedTest
    @EnumSource(SyncSettings.Mode.class)
    void aPrimaryThatDiesWhileItsVolumeHangsDoesNotKeepTheLock(SyncSettings.Mode mode) {
        try (Story story = new Story(1, Options.quiet().with(new SyncSettings(mode, false, 1, -1)))) {
            story.pass(15);
            Host old = story.primary();
            hang(story, old, 90, false);
            story.pass(6);
            old.server().orElseThrow().kill(false);
            awaitOtherPrimary(story, old, 30);
            story.whole(120);
            assertEquals(0, story.world().lostCommits());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVolumeThatIsFrozenForTenSecondsEveryMinuteMovesNothing(boolean silent) {
        try (Story story = new Story(2)) {
            long locks = story.world().locks().grants();
            for (int minute = 0; minute < 10; minute++) {
                hang(story, story.primary(), 10 + minute % 2 * 15, silent);
                story.pass(60.3);
            }
            assertEquals(locks, story.world().locks().grants(), story::journal);
        }
    }

    @Test
    void storageThatHangsForAllMembersMovesNothing() {
        try (Story story = new Story(3)) {
            long locks = story.world().locks().grants();
            story.world().databases().forEach(host -> hang(story, host, 100, false));
            story.pass(105);
            story.whole(10);
            assertEquals(locks, story.world().locks().grants(), story::journal);
        }
    }

    @Test
    void theLockDoesNotReturnToAVolumeThatHasJustHung() {
        try (Story story = new Story(4, Options.quiet().of(2, 1))) {
            Host first = story.primary();
            hang(story, first, 40, false);
            awaitOtherPrimary(story, first, 36);
            story.whole(40);
            Host second = story.primary();
            hang(story, second, 900, false);
            story.pass(500);
            assertEquals(second, story.primary());
            awaitOtherPrimary(story, second, 110);
        }
    }

    @ParameterizedTest
    @EnumSource(SyncSettings.Mode.class)
    void aFrozenPostmasterCausesAFailoverWithinFifteenSeconds(SyncSettings.Mode mode) {
        try (Story story = new Story(5, Options.quiet().with(new SyncSettings(mode, false, 1, -1)))) {
            story.pass(15);
            Host old = story.primary();
            story.nemesis().disturbances().freezePostmaster(old, 10 * Options.SECOND);
            story.pass(30);
            assertEquals(old, story.primary());
            story.nemesis().disturbances().freezePostmaster(old, 3_600 * Options.SECOND);
            awaitOtherPrimary(story, old, 15);
            story.whole(30);
        }
    }

    @Test
    void frequentStallsAmongOtherFaultsBreachNoInvariant() {
        long seeds = Long.getLong("matriarch.sim.stalls", Effort.of(2, 10));
        List<Simulation.Result> results = LongStream.rangeClosed(1, seeds).parallel()
                .mapToObj(seed -> new Simulation(seed, Options.of(seed).with(new Members(List.of(), List.of(), List.of(), 0,
                        Set.of(Fault.VOLUME_HANG, Fault.POSTMASTER_FREEZE), 30 * Options.SECOND)), Variation.NONE).run()).toList();
        results.forEach(result -> assertEquals(Optional.empty(), result.violation(), result::report));
        assertTrue(results.stream().anyMatch(result -> result.tally().of(new StallsProven().looksAt()) > 0));
    }

    private static void hang(Story story, Host host, int seconds, boolean silent) {
        story.nemesis().disturbances().hang(host, seconds * Options.SECOND, silent);
    }

    private static void awaitOtherPrimary(Story story, Host old, int seconds) {
        story.until("another primary", seconds, () -> story.world().databases().stream()
                .anyMatch(host -> host != old && host.server().orElseThrow().acceptsWrites()));
        assertNotEquals(old, story.primary());
        assertFalse(old.server().orElseThrow().acceptsWrites());
    }
}
