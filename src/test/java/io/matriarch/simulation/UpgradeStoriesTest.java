package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.UpgradeOperation.Step;
import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Part;
import io.matriarch.simulation.OperationTrial.Blow;
import io.matriarch.simulation.UpgradeTrial.Layout;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Major upgrades with faults that last longer than those of {@link OperationTableTest}. */
@Tag(Part.SIMULATION)
class UpgradeStoriesTest {
    private static final SyncSettings QUORUM = new SyncSettings(SyncSettings.Mode.QUORUM, false, 1, -1);
    private static final String COMMITTED = "upgrade COMMITTED";
    private static final double LONG = 120;

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    private static UpgradeTrial trial(Layout layout) {
        return new UpgradeTrial(1, QUORUM, layout, Variation.NONE);
    }

    @Test
    void anAbortAtAnyMomentLosesNothingAndKeepsThePrimary() {
        List<String> moments;
        try (UpgradeTrial trial = trial(Layout.FOLLOWER_AND_HELD)) {
            trial.play(false);
            moments = trial.moments().subList(0, trial.moments().indexOf(COMMITTED));
        }
        for (String moment : moments) {
            try (UpgradeTrial trial = trial(Layout.FOLLOWER_AND_HELD)) {
                trial.at(moment, trial::abort);
                trial.play(false);
                assertEquals(Step.ABORTED, trial.operation().step(), moment);
                assertEquals(0, trial.world.lostCommits(), moment);
                assertEquals(trial.cast().get(0).name(), trial.story.primary().name(), moment);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"QUORUM, 12, 12, 20", "PRIORITY, 12, 12, 20", "QUORUM, 120, 20, 45"})
    void synchronousCommitsWaitForASlowFollowerButNotForEver(SyncSettings.Mode mode, double frozen, double least,
                                                             double most) {
        SyncSettings sync = new SyncSettings(mode, false, 1, -1);
        try (UpgradeTrial trial = new UpgradeTrial(1, sync, Layout.FOLLOWER_AND_HELD, Variation.NONE)) {
            trial.at(COMMITTED, () -> trial.strike(Blow.FREEZE, trial.cast().get(1), frozen));
            trial.begin();
            assertTrue(trial.conclude());
            trial.story.pass(most);
            double gap = trial.story.gap();
            assertTrue(least < gap && gap < most, () -> gap + " s\n" + trial.story.journal());
        }
    }

    @Test
    void whenTheOnlyNewDataIsLostNobodyLeadsUntilTheUndo() {
        try (UpgradeTrial trial = trial(Layout.FOLLOWER_AND_HELD)) {
            trial.at(COMMITTED, () -> trial.strike(Blow.POWER_CUT, trial.cast().get(0), LONG));
            trial.begin();
            trial.awaitCommit();
            trial.story.pass(LONG / 2);
            assertFalse(trial.hasPrimary(), trial.story::journal);
            assertTrue(trial.undo(trial.cast().get(2).name()), trial.story::journal);
            trial.settle();
        }
    }

    @Test
    void aMemberThatWasAwayDoesNotLeadWithItsOldData() {
        try (UpgradeTrial trial = trial(Layout.FOLLOWER_AND_CLONE)) {
            Host away = trial.cast().get(2);
            trial.at("upgrade STOPPING, primary, 0 proofs", () -> trial.strike(Blow.POWER_CUT, away, 60));
            trial.begin();
            assertTrue(trial.conclude(), trial.story::journal);
            trial.story.pass(15);
            assertFalse(away.machine().isAgentRunning());
            trial.strike(Blow.POWER_CUT, trial.cast().get(0), LONG);
            trial.story.until("its return", LONG, away.machine()::isAgentRunning);
            trial.story.isPrimary(trial.cast().get(1));
            trial.awaitHealing();
            trial.awaitPrimary();
            trial.finish();
            trial.settle();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"upgrade CONFIRMED", "upgrade STOPPING, primary stopped, 2 proofs", COMMITTED})
    void aPauseOnlyDelaysIt(String moment) {
        try (UpgradeTrial trial = trial(Layout.FOLLOWER_AND_HELD)) {
            Operator operator = trial.story.nemesis().operator();
            trial.at(moment, () -> {
                operator.change("pause", true);
                trial.world.loop().after(20 * Options.SECOND, operator::resume);
            });
            trial.play(false);
            assertTrue(trial.moments().contains(moment), trial.moments()::toString);
            assertEquals(0, trial.world.lostCommits());
        }
    }

    @Test
    void theHeldMemberDoesNotLeadAfterTheLossOfTheStore() {
        try (UpgradeTrial trial = trial(Layout.FOLLOWER_AND_HELD)) {
            Host held = trial.cast().get(2);
            trial.begin();
            assertTrue(trial.conclude());
            trial.story.pass(10);
            Optional<String> upgraded = trial.world.keyHistory().view().initialize();
            assertTrue(trial.world.loseStore(trial.world.now() + 21 * Options.SECOND));
            trial.cast().forEach(host -> trial.strike(Blow.POWER_CUT, host, host.equals(held) ? 1 : 20));
            trial.awaitHealing();
            trial.awaitPrimary();
            assertNotEquals(held.name(), trial.story.primary().name());
            assertEquals(upgraded, trial.world.keyHistory().view().initialize());
        }
    }
}
