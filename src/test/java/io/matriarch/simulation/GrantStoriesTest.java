package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.cluster.Versioned;
import io.matriarch.ha.SyncSettings.Mode;
import io.matriarch.harness.Part;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The timeline key never costs the primary, whatever has become of it, and older agents can do without it. */
@Tag(Part.SIMULATION)
class GrantStoriesTest {

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    /** Returns a cluster that runs on timeline 3, after a promotion to timeline 2 that nobody else has seen. */
    private static Story afterASkippedNumber(Mode mode, Variation variation) {
        Story story = Promotions.story(mode, false, variation);
        story.nemesis().operator().switchover(Optional.empty());
        Promotions.loseNextPrimary(story, host -> story.nemesis().isolate(host, 20 * Options.SECOND));
        story.pass(20);
        settle(story);
        assertEquals(3, timeline(story));
        return story;
    }

    private static int timeline(Story story) {
        return story.primary().server().orElseThrow().branch().timeline();
    }

    private static void settle(Story story) {
        story.whole(90);
        story.pass(15);
    }

    private static void failOver(Story story) {
        Host old = story.primary();
        story.world().crash(old);
        Promotions.awaitCommits(story);
        story.world().boot(old);
        settle(story);
    }

    private static void keyShowsThePrimary(Story story) {
        TimelineGrants key = TimelineGrants.in(story.world().keyHistory().view()).orElseThrow();
        assertEquals(timeline(story), key.current().value());
        assertEquals(story.primary().name(), key.last().orElseThrow().member());
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aLostStoreLearnsTheTimelineFromTheNextPrimary(Mode mode) {
        try (Story story = afterASkippedNumber(mode, Variation.NONE)) {
            story.nemesis().strike(Fault.STORE_LOSS);
            story.pass(25);
            settle(story);
            keyShowsThePrimary(story);
            failOver(story);
            assertEquals(5, timeline(story));
            assertEquals(List.of(), story.world().branches().stream().filter(branch -> branch.lost() > 0)
                    .filter(branch -> mode != Mode.OFF).toList());
        }
    }

    /** What the key holds at the moment of a failover. */
    enum Damage { ABSENT, FOREIGN, OUTDATED, UNREADABLE }

    @ParameterizedTest
    @EnumSource(Damage.class)
    void aFailoverWorksWithAKeyThatIs(Damage damage) {
        for (Mode mode : Mode.values()) {
            try (Story story = afterASkippedNumber(mode, Variation.NONE)) {
                Host old = story.primary();
                Bytes key = Bytes.of(World.KEYS.timeline());
                Function<String, Command> put = text -> new Command.Put(key, Bytes.of(text), 0, false);
                String system = old.server().orElseThrow().systemIdentifier().orElseThrow();
                story.world().raft().commitAtOnce(switch (damage) {
                    case ABSENT -> new Command.DeleteRange(key, Bytes.EMPTY, false);
                    case FOREIGN -> put.apply(Versioned.text(TimelineGrants.of("42", new Timeline(70), old.name())));
                    case OUTDATED -> put.apply(Versioned.text(TimelineGrants.of(system, new Timeline(1), old.name())));
                    case UNREADABLE -> put.apply("{slipped");
                });
                failOver(story);
                assertEquals(4, timeline(story));
                if (damage != Damage.UNREADABLE) { // that may be the key of a later version
                    keyShowsThePrimary(story);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aPromotionByHandInAPauseBecomesAGrant(Mode mode) {
        try (Story story = Promotions.story(mode, false, Variation.NONE)) {
            Host old = story.primary();
            Host chosen = story.replicas().get(0);
            story.world().operatorDeeds().happened();
            story.nemesis().operator().change("pause", true);
            story.pass(5);
            old.server().orElseThrow().stopFast(100 * Options.MILLI);
            story.pass(2);
            assertTrue(PromotionFaults.promoteByHand(story.world(), chosen));
            story.isPrimary(chosen);
            story.nemesis().operator().resume();
            settle(story);
            assertEquals(chosen, story.primary());
            assertEquals(2, timeline(story));
            keyShowsThePrimary(story);
            failOver(story);
        }
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aForcedFailoverPromotesDataWithoutAGrant(Mode mode) {
        try (Story story = Promotions.story(mode, false, Variation.NONE)) {
            Host old = story.primary();
            Host stray = story.replicas().get(0);
            // Otherwise the third member is elected while the chosen one is still fenced.
            story.nemesis().disturbances().retag(story.replicas().get(1), Map.of("nofailover", true));
            story.pass(15);
            story.nemesis().isolate(stray, Options.SECOND);
            assertTrue(PromotionFaults.promoteByHand(story.world(), stray));
            story.pass(0.9);
            story.world().crash(old);
            story.pass(15); // a failover can be forced only to a member that runs
            story.nemesis().operator().failover(stray.name());
            story.until("the chosen primary", 60, () -> story.world().locks().isHeldBy(stray.name())
                    && stray.server().orElseThrow().acceptsWrites());
            story.world().boot(old);
            settle(story);
            keyShowsThePrimary(story);
        }
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aDowngradeAndAnUpgradeAfterASkippedNumberSurviveAFailoverInEachState(Mode mode) {
        MixedVersions versions = new MixedVersions();
        try (Story story = afterASkippedNumber(mode, versions)) {
            for (boolean old : List.of(true, false)) {
                for (Host host : story.world().databases()) {
                    versions.install(story, host, old);
                    int before = timeline(story);
                    failOver(story);
                    assertEquals(before + 1, timeline(story), "no number is skipped");
                }
            }
            keyShowsThePrimary(story);
        }
    }

    @Test
    void noNumberIsSkippedWhileAMemberIsAnOlderAgent() {
        MixedVersions versions = new MixedVersions();
        try (Story story = Promotions.story(Mode.QUORUM, false, versions)) {
            Host candidate = story.replicas().get(0);
            versions.install(story, story.replicas().get(1), true);
            story.world().operatorDeeds().happened();
            story.nemesis().operator().switchover(Optional.of(candidate.name()));
            Promotions.loseNextPrimary(story, story.world()::crash);
            Promotions.awaitCommits(story);
            assertEquals(2, timeline(story));
            story.world().boot(candidate);
            settle(story);
        }
    }
}
