package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Effort;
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
import org.junit.jupiter.params.provider.EnumSource;

/** The primary's tables are changed while pg_upgrade runs. */
@Tag(Part.SIMULATION)
class ChangedDataStoriesTest {
    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    private static UpgradeTrial trial(SyncSettings.Mode mode, Layout layout) {
        UpgradeTrial trial = new UpgradeTrial(1, new SyncSettings(mode, false, 1, -1), layout, Variation.NONE);
        trial.world.upgrades().volume(trial.cast().get(0)).changes = true;
        return trial;
    }

    @ParameterizedTest
    @EnumSource(SyncSettings.Mode.class)
    void aReplicaLeadsWheneverThePrimaryLosesPower(SyncSettings.Mode mode) {
        List<String> moments;
        try (UpgradeTrial trial = trial(mode, Layout.FOLLOWER_AND_HELD)) {
            assertReplaced(trial);
            moments = trial.moments().stream().dropWhile(moment -> !moment.contains("REVERTING")).toList();
        }
        List<SyncSettings.Mode> modes = List.of(SyncSettings.Mode.values());
        for (String moment : Effort.sample(moments, modes.size(), modes.indexOf(mode))) {
            try (UpgradeTrial trial = trial(mode, Layout.FOLLOWER_AND_HELD)) {
                trial.at(moment, () -> trial.strike(Blow.POWER_CUT, trial.cast().get(0), 2));
                assertReplaced(trial);
            }
        }
    }

    @Test
    void aFollowerThatHasNotYetShownItsWalIsAwaited() {
        try (UpgradeTrial trial = trial(SyncSettings.Mode.QUORUM, Layout.ONLY_FOLLOWER)) {
            trial.at("upgrade CONVERT after part 0",
                    () -> trial.strike(Blow.AGENT_KILL, trial.cast().get(1), 20));
            assertReplaced(trial);
            assertEquals(List.of(), trial.operation().proven());
        }
    }

    @ParameterizedTest
    @CsvSource({"50, 1", "100, 0"})
    void aReplicaWithoutTheLastWalDoesNotLead(double followerAway, int leader) {
        try (UpgradeTrial trial = trial(SyncSettings.Mode.OFF, Layout.FOLLOWER_AND_CLONE)) {
            trial.at("upgrade CONFIRMED", () -> {
                trial.strike(Blow.POWER_CUT, trial.cast().get(2), 10);
                trial.at("upgrade ABORTED", () -> trial.strike(Blow.POWER_CUT, trial.cast().get(1), followerAway));
            });
            trial.play(false);
            assertEquals(0, trial.world.lostCommits());
            assertEquals(trial.cast().get(leader).name(), trial.story.primary().name());
        }
    }

    private static void assertReplaced(UpgradeTrial trial) {
        trial.play(false);
        assertNotEquals(trial.cast().get(0).name(), trial.story.primary().name(), trial.story::journal);
        assertTrue(trial.moments().contains("upgrade SET_ASIDE after part 2"), trial.story::journal);
        assertEquals(Optional.empty(), trial.operation().startedSuspect());
        assertEquals(0, trial.world.lostCommits());
    }

    @ParameterizedTest
    @EnumSource(value = Layout.class, names = {"SINGLE_NODE", "ONLY_FOLLOWER"})
    void theChangedDataLeadsIfNoReplicaDoes(Layout layout) {
        try (UpgradeTrial trial = trial(SyncSettings.Mode.QUORUM, layout)) {
            if (!layout.isAlone()) {
                trial.at("upgrade ABORTED", () -> trial.strike(Blow.POWER_CUT, trial.cast().get(1), 100));
            }
            trial.begin();
            assertFalse(trial.conclude());
            assertEquals(trial.story.primary().name(), trial.operation().startedSuspect().orElseThrow().member());
            trial.settle();
            assertEquals(0, trial.world.lostCommits());
        }
    }
}
