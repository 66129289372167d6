package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Effort;
import io.matriarch.harness.Part;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The simulation can fail: the invariant that each planted defect names finds it within a few seeds. The full run also
 * checks that the seed is clean without the defect.
 */
@Tag(Part.SIMULATION)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PlantedBugsTest {

    private static final int MOST_SEEDS = 60;
    /** The search begins with the seed that found the bug last. Run this class by name to see the current seeds. */
    private static final Map<String, Integer> KNOWN = Map.ofEntries(
            Map.entry("ACQUIRE_WITHOUT_COMPARE", 21),
            Map.entry("BACKENDS_OVERLOOKED", 2),
            Map.entry("CONNECTS_BEFORE_COMPARING", 13),
            Map.entry("CUT_EPOCH_LOST", 21),
            Map.entry("EXPIRED_TOO_EARLY", 2),
            Map.entry("GUARD_KEEPS_THE_LATER_DEADLINE", 78),
            Map.entry("LAST_PAGE_NOT_READ", 2),
            Map.entry("LATE_PROMOTE", 28),
            Map.entry("LEADER_DROPS_SLOTS_BY_ITS_TAGS", 2),
            Map.entry("LONGER_LEASE_COUNTS_BEFORE_IT_IS_APPLIED", 22),
            Map.entry("LSN_COMPARED_BEFORE_THE_CUT", 19),
            Map.entry("PERMIT_OLDER_THAN_A_STALL", 128),
            Map.entry("POSITIONS_NOT_COMPARED", 35),
            Map.entry("PROMISE_ENDS_TOO_EARLY", 10),
            Map.entry("PUBLISHED_POSITION_IS_THE_END_OF_WAL", 2),
            Map.entry("RENEWALS_CHANGE_THE_LEASE", 2),
            Map.entry("SHORTER_LEASE_THAN_THE_GUARD_RELIES_ON", 7),
            Map.entry("SLOTS_NAMED_LIKE_MEMBERS", 14),
            Map.entry("SLOW_IS_ABSENT", 9),
            Map.entry("START_OUTLIVES_A_FENCE", 39),
            Map.entry("STRANGERS_CONFIRM", 6),
            Map.entry("TAGS_IGNORED", 13),
            Map.entry("UNKNOWN_RENEWAL_IS_SUCCESS", 3),
            Map.entry("UNREACHED_TIMELINE_COUNTS", 5));

    private final Set<String> found = new ConcurrentSkipListSet<>();

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    static Stream<Defect> defects() {
        return Stream.of(PlantedBug.values(), MembersBug.values(), LeaseBug.values(), HoldBug.values(), StallBug.values(), CrashBug.values(),
                TimelineBug.values())
                .flatMap(Arrays::stream);
    }

    @AfterAll
    void table() {
        System.out.println("planted bugs found: " + found.size() + " of " + defects().count()
                + System.lineSeparator() + String.join(System.lineSeparator(), found));
    }

    /** Few seeds stop a voter's replay just when the primary's agent fails, or promote a clone while a member is away. These defects have stories. */
    static Stream<Defect> foundBySeeds() {
        return defects().filter(bug -> bug != PlantedBug.RELOAD_ONLY_CUT && bug != TimelineBug.HISTORY_NOT_COMPLETED);
    }

    @Test
    void aHistoryThatIsNotCompletedIsFound() {
        AssertionError stuck = assertThrows(AssertionError.class, () -> TimelineStoriesTest.returnToAClonedPrimary(TimelineBug.HISTORY_NOT_COMPLETED));
        assertTrue(stuck.getMessage().startsWith("a whole cluster did not come"), stuck::getMessage);
        found.add(String.format("  %-40s by its story", TimelineBug.HISTORY_NOT_COMPLETED));
    }

    @Test
    void aCutByAReloadAloneIsFound() {
        stopReplayAndFreezeThePrimarysAgent(Variation.NONE);
        AssertionError breach = assertThrows(AssertionError.class, () -> stopReplayAndFreezeThePrimarysAgent(PlantedBug.RELOAD_ONLY_CUT));
        assertTrue(breach.getMessage().contains("BREACH I2 synchronous commits kept"), breach::getMessage);
        found.add(String.format("  %-40s by its story", PlantedBug.RELOAD_ONLY_CUT));
    }

    /** Only the voter that loses the race goes on confirming, so each replica takes its turn. */
    private static void stopReplayAndFreezeThePrimarysAgent(Variation variation) {
        stopReplayAndFreezeThePrimarysAgent(variation, 0);
        stopReplayAndFreezeThePrimarysAgent(variation, 1);
    }

    private static void stopReplayAndFreezeThePrimarysAgent(Variation variation, int replica) {
        try (Story story = Promotions.story(SyncSettings.Mode.QUORUM, false, variation)) {
            Host primary = story.primary();
            story.replicas().get(replica).server().orElseThrow().replay().stop(40 * Options.SECOND);
            primary.disturbed(story.world().now() + 40 * Options.SECOND);
            story.world().freezeAgent(primary, 40 * Options.SECOND);
            story.pass(20);
        }
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @MethodSource("foundBySeeds")
    void isFound(Defect bug) {
        Optional<Simulation.Result> breached = Optional.empty();
        long first = KNOWN.getOrDefault(bug.toString(), 1);
        for (long seed = first; seed < first + MOST_SEEDS && breached.isEmpty(); seed++) {
            Simulation.Result played = new Simulation(seed, bug.options(seed), bug).run();
            assertNotEquals(Optional.of(SimulatedAgent.class), played.foundBy(), played::report); // a crash proves no invariant
            breached = Optional.of(played).filter(result -> result.foundBy().equals(Optional.of(bug.caughtBy())));
        }
        assertTrue(breached.isPresent(), bug + " was not found by " + bug.caughtBy().getSimpleName() + " in " + MOST_SEEDS + " seeds");
        Simulation.Result result = breached.get();
        String what = result.violation().orElseThrow();
        this.found.add(String.format("  %-40s seed %2d  %s", bug, result.seed(), what.substring(0, Math.min(100, what.length()))));
        if (Effort.isFull()) {
            Options options = bug.soundOptions(result.seed());
            Simulation.Result sound = new Simulation(result.seed(), options, Variation.NONE).run();
            assertEquals(Optional.empty(), sound.violation(), sound::report);
        }
    }
}
