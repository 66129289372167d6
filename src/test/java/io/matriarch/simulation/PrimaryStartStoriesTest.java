package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Part;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A stopped primary starts in place if, and only if, nothing shows that it lacks WAL. */
@Tag(Part.SIMULATION)
class PrimaryStartStoriesTest {

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    @ParameterizedTest
    @EnumSource(SyncSettings.Mode.class)
    void aDiskFromBeforeThePublishedPositionLosesNothing(SyncSettings.Mode mode) {
        try (Story story = story(mode)) {
            Host old = story.primary();
            long snapshot = server(old).end();
            story.pass(25);
            assertReplaced(story, old, snapshot);
        }
    }

    @ParameterizedTest
    @EnumSource(SyncSettings.Mode.class)
    void aDiskFromAfterThePublishedPositionLosesNothing(SyncSettings.Mode mode) {
        try (Story story = story(mode)) {
            Host old = story.primary();
            long published = published(story);
            story.until("a new published position", 15, () -> published(story) > published);
            long snapshot = server(old).end();
            story.pass(3);
            assertTrue(published(story) <= snapshot, "only the members can show the loss");
            assertReplaced(story, old, snapshot);
        }
    }

    @ParameterizedTest
    @EnumSource(value = SyncSettings.Mode.class, names = {"PRIORITY", "QUORUM"})
    void aRolledBackPrimaryWaitsForItsSynchronousStandbys(SyncSettings.Mode mode) {
        try (Story story = story(mode)) {
            Host old = story.primary();
            List<Host> replicas = story.replicas();
            long snapshot = server(old).end();
            story.pass(25);
            replicas.forEach(host -> server(host).life().freeze(40 * Options.SECOND));
            rollBack(story, old, snapshot);
            story.pass(30);
            assertFalse(server(old).acceptsWrites(), story::journal);
            story.whole(60);
            assertNotEquals(old, story.primary());
        }
    }

    @Test
    void aSilentMemberDelaysTheStartOnlyBriefly() {
        try (Story story = story(SyncSettings.Mode.OFF)) {
            Host primary = story.primary();
            story.world().crash(story.replicas().get(0));
            story.pass(5);
            server(primary).crash(false);
            story.until("the same primary", 1.5, server(primary)::acceptsWrites);
        }
    }

    @ParameterizedTest
    @EnumSource(SyncSettings.Mode.class)
    void theLastPrimaryStartsInPlaceAfterAnOrderlyStopOfAll(SyncSettings.Mode mode) {
        try (Story story = story(mode)) {
            Host old = story.primary();
            Branch branch = server(old).branch();
            story.replicas().forEach(host -> server(host).life().freeze(Options.SECOND * 20));
            old.agent().orElseThrow().shutdown();
            story.until("a released lock", 15, () -> story.world().locks().current().isEmpty());
            assertResumesAfterReboot(story, old, branch);
        }
    }

    @ParameterizedTest
    @EnumSource(SyncSettings.Mode.class)
    void aShutdownCheckpointThatOutlastsTheLeaseIsCompletedWhenAllAgentsStop(SyncSettings.Mode mode) {
        try (Story story = story(mode)) {
            Host old = story.primary();
            Branch branch = server(old).branch();
            story.world().operatorDeeds().happened();
            server(old).stopFast(Options.SECOND * 25);
            story.world().databases().forEach(host -> host.agent().orElseThrow().shutdown());
            story.until("the exit of the primary", 30, () -> server(old).process() == PgServer.Process.DOWN);
            assertTrue(server(old).isCleanlyStopped(), story::journal);
            assertResumesAfterReboot(story, old, branch);
        }
    }

    private static void assertResumesAfterReboot(Story story, Host old, Branch branch) {
        story.world().hosts().forEach(story.world()::crash);
        story.pass(25);
        story.world().hosts().forEach(story.world()::boot);
        story.whole(30);
        assertEquals(old, story.primary());
        assertSame(branch, server(old).branch(), "the same timeline");
    }

    private static void assertReplaced(Story story, Host old, long snapshot) {
        Branch branch = server(old).branch();
        long replicated = story.replicas().stream().mapToLong(host -> server(host).end()).max().orElseThrow();
        rollBack(story, old, snapshot);
        story.until("a primary", 15, () -> story.world().databases().stream().anyMatch(host -> server(host).acceptsWrites()));
        assertNotEquals(old, story.primary(), story::journal);
        story.whole(30);
        PgServer next = server(story.primary());
        assertTrue(next.branch().follows(branch, next.end()) >= replicated, "the new primary has all that the standbys had");
    }

    /** The machine is back before its lock has expired. */
    private static void rollBack(Story story, Host host, long snapshot) {
        story.world().crash(host);
        server(host).rollBack(snapshot);
        story.world().boot(host);
    }

    private static Story story(SyncSettings.Mode mode) {
        Story story = new Story(1, Options.quiet().with(new SyncSettings(mode, false, 1, -1)));
        story.pass(15);
        return story;
    }

    private static long published(Story story) {
        return story.world().keyHistory().view().status().optime().value();
    }

    private static PgServer server(Host host) {
        return host.server().orElseThrow();
    }
}
