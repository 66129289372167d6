package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Effort;
import io.matriarch.harness.Part;
import io.matriarch.postgres.Postgres;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Agents that cannot read the WAL of a stopped primary neither trust its data nor leave the cluster without one. */
@Tag(Part.SIMULATION)
class UnreadableWalStoriesTest {

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    /** After 3 s only the other members show the loss; after 25 s the store does too. */
    @ParameterizedTest
    @CsvSource({"OFF, 3", "OFF, 25", "PRIORITY, 3", "PRIORITY, 25", "QUORUM, 3", "QUORUM, 25"})
    void aPrimaryFromASnapshotIsReplaced(SyncSettings.Mode mode, int ageSeconds) {
        try (Story story = story(mode)) {
            Host old = story.primary();
            long published = published(story);
            story.until("a new published position", 15, () -> published(story) > published);
            long snapshot = server(old).end();
            story.pass(ageSeconds);
            Branch branch = server(old).branch();
            long replicated = story.replicas().stream().mapToLong(host -> server(host).end()).max().orElseThrow();
            story.world().crash(old);
            server(old).rollBack(snapshot);
            story.world().boot(old);
            story.until("a primary", 15,
                    () -> story.world().databases().stream().anyMatch(host -> server(host).acceptsWrites()));
            assertNotEquals(old, story.primary(), story::journal);
            story.whole(30);
            PgServer next = server(story.primary());
            assertTrue(next.branch().follows(branch, next.end()) >= replicated);
        }
    }

    @ParameterizedTest
    @CsvSource({"OFF, true", "OFF, false", "PRIORITY, true", "PRIORITY, false", "QUORUM, true", "QUORUM, false"})
    void aCrashedPrimaryWithAllItsWalIsPromotedAgain(SyncSettings.Mode mode, boolean replicasFrozen) {
        try (Story story = story(mode)) {
            Host old = story.primary();
            Branch branch = server(old).branch();
            if (replicasFrozen) {
                story.replicas().forEach(host -> server(host).life().freeze(20 * Options.SECOND));
            }
            server(old).crash(false);
            long end = server(old).end();
            story.until("the same primary", 5, server(old)::acceptsWrites);
            assertNotEquals(branch, server(old).branch());
            assertEquals(end, server(old).branch().follows(branch, server(old).end()));
            story.whole(60);
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Effort.of(2, 6));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomFaultsBreakNoInvariant(long seed) {
        Simulation.Result result = new Simulation(seed, Options.of(seed), new UnreadableWal()).run();
        assertEquals(Optional.empty(), result.violation(), result::report);
    }

    @ParameterizedTest
    @EnumSource(SyncSettings.Mode.class)
    void theClusterReturnsAfterAPowerCutOfAll(SyncSettings.Mode mode) {
        try (Story story = story(mode)) {
            story.world().hosts().forEach(story.world()::crash);
            story.world().hosts().forEach(story.world()::boot);
            story.whole(60);
        }
    }

    private static Story story(SyncSettings.Mode mode) {
        Story story = new Story(1, Options.quiet().with(new SyncSettings(mode, false, 1, -1)), new UnreadableWal());
        story.pass(15);
        return story;
    }

    private static long published(Story story) {
        return story.world().keyHistory().view().status().optime().value();
    }

    private static PgServer server(Host host) {
        return host.server().orElseThrow();
    }

    private static final class UnreadableWal implements Variation {
        @Override
        public Postgres postgres(SimulatedPostgres real, Host host) {
            server(host).crash().makeWalUnreadable();
            return real;
        }
    }
}
