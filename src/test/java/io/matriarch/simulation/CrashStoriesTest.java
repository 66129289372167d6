package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Part;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A primary with much WAL to recover hands over without a loss, or recovers in place. */
@Tag(Part.SIMULATION)
class CrashStoriesTest {

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    @ParameterizedTest
    @CsvSource({"OFF, false", "PRIORITY, false", "PRIORITY, true", "QUORUM, false", "QUORUM, true"})
    void theCandidateGetsTheTailAndTakesOver(SyncSettings.Mode mode, boolean strict) {
        try (Story story = story(mode, strict)) {
            Host old = story.primary();
            Branch branch = server(old).branch();
            story.gap();
            crash(story, true);
            story.pass(5);
            assertNotEquals(old, story.primary(), story::journal);
            assertTrue(story.journal().contains("APPEND_WAL_TAIL"), story::journal);
            assertEquals(0, branch.lost());
            double gap = story.gap();
            assertTrue(gap < 2, () -> gap + " s\n" + story.journal());
            story.whole(30);
        }
    }

    @Test
    void aPostmasterThatRecoversByItselfIsFenced() {
        try (Story story = story(SyncSettings.Mode.OFF, false)) {
            Host old = story.primary();
            server(old).crash().ofBackend();
            story.pass(3);
            assertNotEquals(old, story.primary(), story::journal);
            story.whole(30);
        }
    }

    @Test
    void theSuccessorRecoversInPlaceForTenMinutes() {
        try (Story story = story(SyncSettings.Mode.OFF, false)) {
            crash(story, false);
            story.pass(30);
            Host successor = story.primary();
            assertRecoversInPlace(story);
            story.pass(600);
            crash(story, false);
            story.pass(3);
            assertNotEquals(successor, story.primary(), story::journal);
        }
    }

    @Test
    void aSwitchoverDoesNotCountAsARecentHandOver() {
        try (Story story = story(SyncSettings.Mode.OFF, false)) {
            Host first = story.primary();
            story.nemesis().operator().switchover(Optional.of(story.replicas().get(0).name()));
            story.pass(30);
            Host second = story.primary();
            assertNotEquals(first, second, story::journal);
            crash(story, false);
            story.pass(3);
            assertNotEquals(second, story.primary(), story::journal);
        }
    }

    @Test
    void aCandidateThatDoesNotReplayIsNotPromoted() {
        try (Story story = story(SyncSettings.Mode.OFF, false)) {
            story.replicas().forEach(host -> server(host).replay().stop(20 * Options.SECOND));
            assertRecoversInPlace(story);
        }
    }

    @ParameterizedTest
    @EnumSource(value = SyncSettings.Mode.class, names = {"PRIORITY", "QUORUM"})
    void commitsNeverWaitForTheCrashedPrimary(SyncSettings.Mode mode) {
        try (Story story = story(mode, true)) {
            story.world().crash(story.replicas().get(0));
            story.pass(40);
            assertRecoversInPlace(story);
        }
    }

    private static void assertRecoversInPlace(Story story) {
        Host primary = story.primary();
        Branch branch = server(primary).branch();
        crash(story, false);
        story.until("the same primary", 6, server(primary)::acceptsWrites);
        assertSame(branch, server(primary).branch(), story::journal);
        assertEquals(0, branch.lost());
    }

    /** Kills the postmaster, and leaves WAL on its disk that no standby has. */
    private static void crash(Story story, boolean orphan) {
        PgServer server = server(story.primary());
        server.crash(orphan);
        server.append(4096);
        server.crash().recoversLong();
    }

    private static Story story(SyncSettings.Mode mode, boolean strict) {
        Story story = new Story(1, Options.quiet().with(new SyncSettings(mode, strict, 1, -1)));
        story.pass(15);
        return story;
    }

    private static PgServer server(Host host) {
        return host.server().orElseThrow();
    }
}
