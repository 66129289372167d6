package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.SyncSettings;
import io.matriarch.ha.SyncSettings.Mode;
import io.matriarch.harness.Part;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The primary fails far ahead of its standbys. {@code -Dmatriarch.sim.loads=N} plays N random seeds. */
@Tag(Part.SIMULATION)
class BulkLoadStoriesTest {

    private static final long OUTAGE = 60 * Options.SECOND;

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    @ParameterizedTest
    @CsvSource({"QUORUM, false", "PRIORITY, false", "PRIORITY, true"})
    void aStandbyLeadsBeforeTheLostNodeReturns(Mode mode, boolean strict) {
        try (Story story = loaded(mode, strict)) {
            Host old = story.primary();
            story.nemesis().crash(old, OUTAGE);
            story.until("another primary", 6, () -> hasSuccessor(story, old));
            story.whole(120);
            assertEquals(0, story.world().lostCommits());
        }
    }

    @Test
    void aFrozenPostmasterIsReplaced() {
        try (Story story = loaded(Mode.QUORUM, true)) {
            Host old = story.primary();
            story.nemesis().disturbances().freezePostmaster(old, OUTAGE);
            story.until("another primary", 16, () -> hasSuccessor(story, old));
        }
    }

    @Test
    void aPrimaryWhoseVolumeHangsIsReplaced() {
        try (Story story = loaded(Mode.QUORUM, true)) {
            Host old = story.primary();
            story.nemesis().disturbances().hang(old, OUTAGE, false);
            story.until("another primary", 40, () -> hasSuccessor(story, old));
        }
    }

    @Test
    void aWeakenedSynchronousCommitKeepsTheLimit() {
        try (Story story = loaded(Mode.QUORUM, true)) {
            Host old = story.primary();
            old.server().orElseThrow().commits().awaitFlush(false);
            story.pass(2.5);
            story.nemesis().crash(old, OUTAGE);
            story.pass(30);
            assertFalse(hasSuccessor(story, old));
            story.whole(120);
        }
    }

    static LongStream seeds() {
        return LongStream.iterate(1, seed -> seed + 1).filter(seed -> Options.of(seed).settings().sync().isOn())
                .limit(Long.getLong("matriarch.sim.loads", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void loadsAmongRandomFaultsBreachNoInvariant(long seed) {
        Simulation.Result result = new Simulation(seed, Options.of(seed), new BulkLoads())
                .alongside(world -> BulkLoads.repeat(world, new Chance(-seed))).run();
        assertEquals(Optional.empty(), result.violation(), result::report);
        assertTrue(result.tally().of("bulk loads") > 0);
    }

    private static Story loaded(Mode mode, boolean strict) {
        Story story = new Story(1, Options.quiet().with(new SyncSettings(mode, strict, 1, -1)), new BulkLoads());
        story.pass(15);
        PgServer primary = story.primary().server().orElseThrow();
        BulkLoads.load(story.world(), primary, OUTAGE);
        long end = primary.end();
        story.until("the published load", 13, () -> story.world().keyHistory().view().status().optime().value() >= end);
        return story;
    }

    private static boolean hasSuccessor(Story story, Host old) {
        return story.world().databases().stream()
                .anyMatch(host -> host != old && host.server().orElseThrow().acceptsWrites());
    }
}
