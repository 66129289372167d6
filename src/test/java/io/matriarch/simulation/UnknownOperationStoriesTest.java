package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.OperationHeader;
import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Part;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Operations that a later version has begun. */
@Tag(Part.SIMULATION)
class UnknownOperationStoriesTest {

    private static final String CURRENT = World.KEYS.currentOperation();
    private static final String FORBIDDING = """
            {"format":7,"kind":"upgrade","id":"u1","step":"LINKING","forbids_promotions":true}""";
    private static final String LATER_RESTORE = """
            {"format":2,"kind":"restore","id":"r1","step":"STOPPING"}""";

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    /** The ways in which a cluster would get a new primary. */
    enum Cause {
        NODE_LOST(story -> story.nemesis().crash(story.primary(), 15 * Options.SECOND)),
        ISOLATED(story -> story.nemesis().isolate(story.primary(), 15 * Options.SECOND)),
        ALL_RESTARTED(story -> story.world().databases().forEach(host -> story.nemesis().crash(host, Options.SECOND)));

        @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
        private final Consumer<Story> strike;

        Cause(Consumer<Story> strike) {
            this.strike = strike;
        }
    }

    static Stream<Arguments> cases() {
        return Stream.of(SyncSettings.Mode.values()).flatMap(mode -> Stream.of(Cause.values()).flatMap(cause ->
                Stream.of(Arguments.of(mode, cause, CURRENT, FORBIDDING),
                        Arguments.of(mode, cause, World.KEYS.operation(), LATER_RESTORE))));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void nobodyIsPromotedUntilTheHeaderAllowsIt(SyncSettings.Mode mode, Cause cause, String key, String record) {
        try (Story story = new Story(1, Options.quiet().with(new SyncSettings(mode, false, 1, -1)))) {
            put(story, key, record);
            story.pass(2);
            cause.strike.accept(story);
            story.until("the end of the primary", 15, () -> writable(story).isEmpty());
            staysWithoutPrimary(story);
            put(story, key, OperationHeader.discarded(record, true).orElseThrow());
            story.whole(60);
        }
    }

    @Test
    void aHeaderThatArrivesDuringAFailoverEndsItOrLeavesItsPrimary() {
        int ended = 0;
        for (int hundredths = 0; hundredths < 12; hundredths++) {
            try (Story story = new Story(2)) {
                Host lost = story.primary();
                story.world().crash(lost);
                story.until("a successor", 10, () -> story.world().locks().current().isPresent()
                        && !story.world().locks().isHeldBy(lost.name()));
                story.pass(hundredths / 100.0);
                put(story, CURRENT, FORBIDDING);
                story.pass(2);
                if (writable(story).isEmpty()) {
                    ended++;
                    assertEquals(Optional.empty(), story.world().locks().current(), story::journal);
                    staysWithoutPrimary(story);
                }
                put(story, CURRENT, OperationHeader.discarded(FORBIDDING, true).orElseThrow());
                story.world().boot(lost);
                story.whole(60);
            }
        }
        assertTrue(ended > 0, "no header came before the promotion");
    }

    @Test
    void aRunningPrimaryStaysAndRefusesASwitchover() {
        try (Story story = new Story(3)) {
            Host primary = story.primary();
            put(story, CURRENT, FORBIDDING);
            story.nemesis().operator().switchover(Optional.of(story.replicas().get(0).name()));
            story.pass(20);
            assertEquals(List.of(primary), writable(story), story::journal);
            assertTrue(story.gap() < 1, story::journal);
        }
    }

    @Test
    void aFloorThatNobodyReachesEndsNoPrimaryAndIsDroppedAsALastResort() {
        try (Story story = new Story(5)) {
            Host primary = story.primary();
            String record = """
                    {"kind":"upgrade","step":"DISCARDED","floor":{"id":"u","system_identifier":"%s","timeline":9}}"""
                    .formatted(story.world().keyHistory().view().initialize().orElseThrow());
            put(story, CURRENT, record);
            story.nemesis().operator().switchover(Optional.of(story.replicas().get(0).name()));
            story.pass(20);
            assertEquals(List.of(primary), writable(story), story::journal);
            story.nemesis().crash(primary, 15 * Options.SECOND);
            staysWithoutPrimary(story);
            put(story, CURRENT, OperationHeader.discarded(record, false).orElseThrow());
            story.whole(60);
        }
    }

    @Test
    void neitherAnEarlyStepNorAnUnreadableKeyPreventsAFailover() {
        for (String record : List.of("{\"kind\":\"upgrade\",\"step\":\"PREPARING\"}", "STOPPING", "{\"format\":2}")) {
            try (Story story = new Story(4)) {
                put(story, CURRENT, record);
                story.world().crash(story.primary());
                story.until("another primary", 8, () -> !writable(story).isEmpty());
                assertFalse(story.journal().contains("OPERATION_"), story::journal);
            }
        }
    }

    @Test
    void aRestoreThatBeginsDuringAnotherOperationIsAborted() {
        try (RestoreTrial trial = new RestoreTrial(1, SyncSettings.OFF, RestoreTrial.Layout.BESIDE, Variation.NONE)) {
            put(trial.story(), CURRENT, "{\"kind\":\"upgrade\",\"step\":\"PREPARING\"}");
            trial.play(false);
            assertEquals(Optional.empty(), trial.operation().floor());
            assertTrue(trial.operation().error().orElseThrow().startsWith("the operation 'upgrade' is open"));
            assertEquals(trial.former(), trial.story().primary());
        }
    }

    private static void staysWithoutPrimary(Story story) {
        for (int tenth = 0; tenth < 400; tenth++) {
            story.pass(0.1);
            assertEquals(List.of(), writable(story), story::journal);
        }
    }

    private static List<Host> writable(Story story) {
        return story.world().databases().stream().filter(host -> host.server().orElseThrow().acceptsWrites()).toList();
    }

    private static void put(Story story, String key, String value) {
        story.world().raft().commitAtOnce(new Command.Put(Bytes.of(key), Bytes.of(value), 0, false));
    }
}
