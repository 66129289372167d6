package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.SyncSettings;
import io.matriarch.ha.SyncSettings.Mode;
import io.matriarch.harness.Part;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The data volume of a synchronous standby hangs. {@code primary_stall_timeout} is 30 s. */
@Tag(Part.SIMULATION)
class StalledStandbyStoriesTest {

    private static final int TIMEOUT = 30;

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    @ParameterizedTest
    @CsvSource({"PRIORITY, false", "PRIORITY, true", "QUORUM, false", "QUORUM, true"})
    void aHealthyReplicaReplacesItAndCanTakeOver(Mode mode, boolean strict) {
        try (Story story = story(mode, strict, 1)) {
            Host stalled = story.host(standbys(story).stream().sorted().findFirst().orElseThrow());
            Host healthy = story.replicas().stream().filter(host -> host != stalled).findFirst().orElseThrow();
            hang(story, List.of(stalled), 200);
            story.until("the replacement", TIMEOUT, () -> standbys(story).equals(Set.of(healthy.name())));
            story.pass(5);
            assertTrue(story.gap() < TIMEOUT, story::journal);
            story.pass(60);
            assertTrue(story.gap() < 1, story::journal);

            story.nemesis().isolate(story.primary(), 60 * Options.SECOND);
            story.isPrimary(healthy);
            story.whole(200);
            assertEquals(0, story.world().lostCommits());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PRIORITY", "QUORUM"})
    void aFreezeForASnapshotChangesNothing(Mode mode) {
        try (Story story = story(mode, false, 1)) {
            Set<MemberName> before = standbys(story);
            hang(story, List.of(story.host(before.stream().sorted().findFirst().orElseThrow())), 10);
            assertStays(story, before, 40);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PRIORITY", "QUORUM"})
    void withoutAReplacementCommitsWaitForTheWholeTimeout(Mode mode) {
        try (Story story = story(mode, false, 2)) {
            Set<MemberName> before = standbys(story);
            hang(story, story.replicas().subList(0, 1), 90);
            assertStays(story, before, TIMEOUT - 1);
            story.until("one standby", 5, () -> standbys(story).equals(Set.of(story.replicas().get(1).name())));
            story.pass(2);
            story.gap();
            story.pass(20);
            assertTrue(story.gap() < 1, story::journal);
            story.until("its return", 60, () -> standbys(story).equals(before));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PRIORITY", "QUORUM"})
    void inStrictModeTheLastStandbysStay(Mode mode) {
        try (Story story = story(mode, true, 1)) {
            Set<MemberName> before = standbys(story);
            hang(story, story.replicas(), 90);
            assertStays(story, before, 100);
            assertTrue(story.gap() > 85, story::journal);
        }
    }

    private static Story story(Mode mode, boolean strict, int nodeCount) {
        Story story = new Story(1, Options.quiet().with(new SyncSettings(mode, strict, nodeCount, -1)));
        story.pass(15);
        story.gap();
        return story;
    }

    private static void hang(Story story, List<Host> hosts, int seconds) {
        hosts.forEach(host -> story.nemesis().disturbances().hang(host, seconds * Options.SECOND, false));
    }

    private static void assertStays(Story story, Set<MemberName> expected, int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            story.pass(0.1);
            assertEquals(expected, standbys(story), story::journal);
        }
    }

    private static Set<MemberName> standbys(Story story) {
        return story.world().keyHistory().view().sync().orElseThrow().standbys();
    }
}
