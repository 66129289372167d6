package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Rule;
import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Part;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The primary's node is lost while the standbys are slow, or die. */
@Tag(Part.SIMULATION)
class SlowElectionStoriesTest {
    private static final long SECOND = Options.SECOND;
    private static final long LONG = 200 * SECOND;

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    private static Story story(long seed, SyncSettings.Mode mode) {
        return new Story(seed, Options.quiet().of(3, 2).with(new SyncSettings(mode, false, 1, -1)));
    }

    private static long count(Story story, Rule rule) {
        return story.world().journal().rules().getOrDefault(rule, 0L);
    }

    private static void awaitSuccessor(Story story, List<Host> standbys, double seconds) {
        story.until("a new primary", seconds,
                () -> standbys.stream().anyMatch(host -> host.server().orElseThrow().acceptsWrites()));
    }

    @ParameterizedTest
    @CsvSource({"QUORUM, 1500", "QUORUM, 2800", "QUORUM, 4000", "PRIORITY, 4000", "OFF, 4000"})
    void lateAnswersElectUnderTheFirstLock(SyncSettings.Mode mode, int millis) {
        try (Story story = story(1, mode)) {
            List<Host> standbys = story.replicas();
            standbys.forEach(host -> host.answers().slow(millis * Options.MILLI, LONG));
            story.pass(12);
            story.nemesis().crash(story.primary(), LONG);
            awaitSuccessor(story, standbys, 2.5 + 15);
            assertEquals(0, count(story, Rule.RELEASE_WITHOUT_VOTES), story::journal);
        }
    }

    /** Loses the primary, and returns the voter once the other standby has begun to collect the votes. */
    private static Host voterOfAnElection(Story story) {
        List<Host> standbys = story.replicas();
        standbys.forEach(host -> host.answers().slow(900 * Options.MILLI, LONG));
        long before = count(story, Rule.COLLECT_CUTS);
        story.nemesis().crash(story.primary(), LONG);
        story.until("a candidate", 20, () -> count(story, Rule.COLLECT_CUTS) > before);
        return standbys.stream().filter(host -> host != story.primary()).findFirst().orElseThrow();
    }

    /** Four tries of 300 ms, as for a voter that was never slow. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aVoterThatDiesCostsOnlyTheUsualTries(long seed) {
        try (Story story = story(seed, SyncSettings.Mode.QUORUM)) {
            long before = count(story, Rule.COLLECT_CUTS);
            story.nemesis().crash(voterOfAnElection(story), LONG);
            story.until("the release", 20, () -> count(story, Rule.RELEASE_WITHOUT_VOTES) > 0);
            assertEquals(4, count(story, Rule.COLLECT_CUTS) - before, story::journal);
        }
    }

    @Test
    void aVoterThatLivesAndNeverAnswersCostsTtl() {
        try (Story story = story(1, SyncSettings.Mode.QUORUM)) {
            Host voter = voterOfAnElection(story);
            voter.answers().slow(LONG, LONG);
            long asked = story.world().now();
            long ttl = story.world().options().settings().ttl();
            story.until("the release", ttl + 2.0, () -> count(story, Rule.RELEASE_WITHOUT_VOTES) > 0);
            assertTrue(story.world().now() - asked >= (ttl - 1) * SECOND, story::journal);
        }
    }
}
