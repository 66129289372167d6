package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.RestoreOperation.Floor;
import io.matriarch.cluster.RestoreOperation.Former;
import io.matriarch.cluster.RestoreOperation.Step;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.Versioned;
import io.matriarch.ha.Decision;
import io.matriarch.ha.Observation;
import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Part;
import io.matriarch.simulation.OperationTrial.Blow;
import io.matriarch.simulation.RestoreTrial.Layout;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Restores of the whole cluster. */
@Tag(Part.SIMULATION)
class RestoreStoriesTest {

    private static final SyncSettings QUORUM = new SyncSettings(SyncSettings.Mode.QUORUM, false, 1, -1);
    private static final String STOPPING = "restore STOPPING, confirmed";
    private static final String STOPPED = STOPPING + ", primary stopped";
    private static final String COMMITTED = "restore COMMITTED, confirmed, primary stopped";

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    @ParameterizedTest
    @EnumSource(Layout.class)
    void aRestoreIsUndoneAndFinished(Layout layout) {
        try (RestoreTrial trial = new RestoreTrial(1, QUORUM, layout, Variation.NONE)) {
            trial.play(layout != Layout.NO_DATA);
            assertEquals(layout == Layout.NO_DATA ? RestoreTrial.RESTORE : RestoreTrial.UNDO, trial.operation().floor().orElseThrow().id());
        }
    }

    @ParameterizedTest
    @EnumSource(SyncSettings.Mode.class)
    void writesStopForLessThanFiveSeconds(SyncSettings.Mode mode) {
        try (RestoreTrial trial = new RestoreTrial(1, new SyncSettings(mode, false, 1, -1), Layout.BESIDE, Variation.NONE)) {
            trial.play(false);
            double gap = trial.story().gap();
            assertTrue(gap < 5, () -> gap + " s\n" + trial.story().journal());
        }
    }

    @Test
    void anAbortAtAnyMomentLosesNothingAndKeepsThePrimary() {
        List<String> moments;
        try (RestoreTrial trial = new RestoreTrial(1, SyncSettings.OFF, Layout.OVER_OWN_DATA, Variation.NONE)) {
            trial.play(false);
            moments = trial.moments().subList(0, trial.moments().indexOf(COMMITTED));
        }
        for (String moment : moments) {
            try (RestoreTrial trial = new RestoreTrial(1, SyncSettings.OFF, Layout.OVER_OWN_DATA, Variation.NONE)) {
                trial.at(moment, trial.operator()::abort);
                trial.play(false);
                assertEquals(Step.ABORTED, trial.operation().step(), moment);
                assertEquals(0, trial.story().world().lostCommits(), moment);
                assertEquals(trial.former().name(), trial.story().primary().name(), () -> moment + "\n" + trial.story().journal());
            }
        }
    }

    @Test
    void anAbortLosesNothingAlthoughTheReplicasLackTheLastCommits() {
        try (RestoreTrial trial = new RestoreTrial(1, SyncSettings.OFF, Layout.BESIDE, Variation.NONE)) {
            World world = trial.story().world();
            trial.at("restore PREPARING", () -> trial.story().replicas()
                    .forEach(host -> world.operations().streaming().follow(host.server().orElseThrow(), Optional.empty())));
            trial.at("restore prepare", () -> trial.story().replicas().forEach(host -> host.server().orElseThrow().replay().stop(8 * Options.SECOND)));
            trial.at(STOPPED, trial.operator()::abort);
            trial.play(false);
            assertEquals(Step.ABORTED, trial.operation().step());
            assertEquals(0, world.lostCommits(), trial.story()::journal);
        }
    }

    @ParameterizedTest
    @EnumSource(SyncSettings.Mode.class)
    void aPrimaryThatWasAwayDuringTheRestoreKeepsItsDataForTheUndo(SyncSettings.Mode mode) {
        try (RestoreTrial trial = new RestoreTrial(1, new SyncSettings(mode, false, 1, -1), Layout.OVER_THE_ONLY_REPLICA, Variation.NONE)) {
            trial.at("restore prepare", () -> trial.strike(Blow.POWER_CUT, trial.former(), 45));
            trial.play(true);
            assertEquals(trial.former().name(), trial.operation().order().member());
            assertEquals(RestoreTrial.UNDO, trial.operation().floor().orElseThrow().id());
        }
    }

    @Test
    void aMemberThatBecomesPrimaryBeforeItHasGivenUpItsDataReportsAnError() {
        try (RestoreTrial trial = new RestoreTrial(1, SyncSettings.OFF, Layout.OVER_THE_ONLY_REPLICA, Variation.NONE)) {
            trial.strike(Blow.POWER_CUT, trial.former(), 20);
            trial.story().isPrimary(trial.restorer());
            trial.begin();
            assertFalse(trial.conclude());
            assertTrue(trial.operation().error().orElseThrow().contains("is the primary"), trial.operation()::toString);
        }
    }

    @Test
    void aReplicaThatIsFrozenWhileItsSourceSetsItsDataAsideFollowsTheRestore() {
        try (RestoreTrial trial = new RestoreTrial(1, SyncSettings.OFF, Layout.BESIDE, Variation.NONE)) {
            trial.at("restore prepare", () -> trial.strike(Blow.FREEZE, trial.cast().get(2), 12));
            trial.play(false);
            assertEquals(trial.restorer().name(), trial.story().primary().name());
        }
    }

    /** The aborted undo has given the kept data a timeline above the floor. */
    @Test
    void keptDataThatAnAbortedUndoHasPromotedNeverLeads() {
        try (RestoreTrial trial = new RestoreTrial(1, SyncSettings.OFF, Layout.NO_SPACE, Variation.NONE)) {
            trial.at("undo PROMOTE after part 2", trial.operator()::abort);
            trial.begin();
            assertTrue(trial.conclude());
            assertFalse(trial.undo());
            trial.finish();
            trial.story().until("data on the former primary", 30, trial.former().server().orElseThrow()::isPresent);
            trial.strike(Blow.POWER_CUT, trial.story().primary(), 30);
            trial.settle();
            assertEquals(RestoreTrial.RESTORE, trial.operation().floor().orElseThrow().id());
        }
    }

    @Test
    void aCommittedRestoreWhoseDataIsLostIsReplaced() {
        try (RestoreTrial trial = new RestoreTrial(1, QUORUM, Layout.NO_DATA, Variation.NONE)) {
            trial.begin();
            assertTrue(trial.conclude());
            trial.story().whole(60);
            trial.loseAllData();
            trial.begin("again", trial.operation().order());
            assertTrue(trial.conclude());
            trial.finish();
            trial.settle();
            assertEquals("again", trial.operation().floor().orElseThrow().id());
        }
    }

    @Test
    void aMissingFloorIsFound() {
        assertFound(next -> next.floor = next.floor.map(floor -> new Floor(floor.id(), floor.systemIdentifier(), new Timeline(1), floor.replaced())),
                SyncSettings.OFF, trial -> trial.at(COMMITTED, () -> trial.strike(Blow.POWER_CUT, trial.restorer(), 30)));
    }

    @Test
    void aCommitThatDoesNotWaitForASilentPrimaryIsFound() {
        assertFound(next -> next.former = next.former.map(former -> new Former(former.member(), former.timeline(), true)),
                QUORUM, trial -> trial.at(STOPPING, () -> {
                    trial.strike(Blow.AGENT_KILL, trial.former(), 30);
                    PgServer replica = trial.cast().get(2).server().orElseThrow();
                    replica.timelines().plant(Set.of(TimelineBug.CONNECTS_BEFORE_COMPARING)); // as an older agent, which does not end the receiver
                    replica.replay().stop(15 * Options.SECOND); // its WAL receiver keeps confirming commits
                }));
    }

    /** Plays one fault with the real rules, and again with agents that misread the operation key. */
    private static void assertFound(Consumer<RestoreOperation.Draft> bug, SyncSettings sync, Consumer<RestoreTrial> fault) {
        try (RestoreTrial trial = new RestoreTrial(1, sync, Layout.BESIDE, Variation.NONE)) {
            fault.accept(trial);
            trial.play(false);
        }
        try (RestoreTrial trial = new RestoreTrial(1, sync, Layout.BESIDE, misreading(bug))) {
            fault.accept(trial);
            assertThrows(AssertionError.class, () -> trial.play(false), trial.story()::journal);
            assertEquals(Optional.of(RestoredDataLeads.class), trial.story().world().foundBy(), trial.story()::journal);
        }
    }

    private static Variation misreading(Consumer<RestoreOperation.Draft> bug) {
        return new Variation() {
            @Override
            public Function<Observation, Decision> decider(Function<Observation, Decision> real, Host host) {
                return seen -> real.apply(new Observation(seen.now(), seen.wall(), seen.cluster().map(view -> new ClusterView(view.revision(), view.initialize(),
                        view.leader(), view.members(), view.config(), view.failover(), view.history(), view.status(), view.sync(), view.failsafe(), view.hold(),
                        view.backup(), new Versioned<>(view.operation().value().map(restore -> restore.with(bug)),
                                view.operation().modified()), view.timelines(), view.operations())),
                        seen.lock(), seen.postgres(), seen.peers(), seen.task(), seen.intent(), seen.settings(), seen.memory(), seen.cuts(), seen.restore()));
            }
        };
    }
}
