package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.SyncSettings;
import io.matriarch.ha.SyncSettings.Mode;
import io.matriarch.harness.Part;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What earlier stalls and overloads mean for the next failover. */
@Tag(Part.SIMULATION)
class SilentHolderStoriesTest {

    private static final long SECOND = Options.SECOND;
    private static final int NIGHTS = 14;
    private static final double DAY_SECONDS = 24.0 * 3600 / SimulatedAgent.HOURS_PASS;

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    @ParameterizedTest
    @EnumSource(names = {"OFF", "QUORUM"})
    void aNodeThatIsLostJustAfterAStallIsReplacedWithinFourSeconds(Mode mode) {
        try (Story story = story(mode)) {
            Host former = story.primary();
            story.nemesis().freezeMachine(former, SECOND);
            story.pass(2);
            assertReplacedAfterPowerLoss(story, former);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"OFF", "QUORUM"})
    void aNodeThatIsLostTwentySecondsAfterAnOverloadIsReplacedWithinFourSeconds(Mode mode) {
        try (Story story = story(mode)) {
            Host former = story.primary();
            story.nemesis().disturbances().starve(List.of(former), 400 * Options.MILLI, 30 * SECOND);
            story.pass(50);
            assertReplacedAfterPowerLoss(story, former);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"QUORUM", "PRIORITY"})
    void aDelayedAgentThatFreezesKeepsTheLockWhileItsMachineAnswers(Mode mode) {
        try (Story story = story(mode)) {
            Host primary = story.primary();
            story.world().freezeAgent(primary, SECOND);
            story.pass(2);
            story.world().freezeAgent(primary, 8 * SECOND);
            story.pass(7);
            assertEquals(primary.name(), story.world().locks().current().orElseThrow().holder());
            story.pass(10);
            assertEquals(primary, story.primary());
        }
    }

    @ParameterizedTest
    @CsvSource({"OFF, 5", "OFF, 15", "QUORUM, 5", "QUORUM, 15"})
    void nightlyStallsOfEveryMachineCostAtMostTwoFailovers(Mode mode, int seconds) {
        try (Story story = story(mode)) {
            int failovers = 0;
            for (int night = 0; night < NIGHTS; night++) {
                Host former = story.primary();
                for (Host replica : story.replicas()) {
                    story.nemesis().freezeMachine(replica, seconds * SECOND);
                    story.pass(seconds + 2);
                }
                story.nemesis().freezeMachine(former, seconds * SECOND);
                story.pass(DAY_SECONDS - 2 * (seconds + 2));
                failovers += story.primary() == former ? 0 : 1;
            }
            assertTrue(failovers <= 2, failovers + " failovers");
        }
    }

    private static void assertReplacedAfterPowerLoss(Story story, Host former) {
        assertEquals(former, story.primary());
        story.nemesis().crash(former, 60 * SECOND);
        story.until("a successor", 4, () -> story.world().databases().stream()
                .anyMatch(host -> host != former && host.server().orElseThrow().acceptsWrites()));
    }

    private static Story story(Mode mode) {
        return new Story(1, Options.quiet().with(new SyncSettings(mode, false, 1, -1)).fitting());
    }
}
