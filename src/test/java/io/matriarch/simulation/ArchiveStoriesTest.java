package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Effort;
import io.matriarch.harness.Part;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Failovers in a cluster whose archive has WAL that no replica has received. */
@Tag(Part.SIMULATION)
class ArchiveStoriesTest {
    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    @ParameterizedTest
    @CsvSource({"OFF, false, true", "OFF, true, false", "QUORUM, false, false"})
    void onlyAnAsynchronousFailoverReplaysTheUsersArchive(SyncSettings.Mode mode, boolean managed, boolean replays) {
        SimulatedArchive archive = new SimulatedArchive(managed);
        try (Story story = Promotions.story(mode, false, archive)) {
            story.primary().server().orElseThrow().append(Promotions.UNSENT);
            assertEquals(replays, lostByFailover(story, archive) == 0);
        }
    }

    @Test
    void replicasBeyondTheLagLimitCatchUpFromTheManagedRepository() {
        SimulatedArchive archive = new SimulatedArchive(true);
        try (Story story = Promotions.story(SyncSettings.Mode.OFF, false, archive)) {
            for (Host replica : story.replicas()) {
                story.world().operations().streaming().lag(replica.server().orElseThrow(), 60 * Options.SECOND);
            }
            story.primary().server().orElseThrow().append(2 * story.world().options().settings().maximumLag());
            story.pass(15);
            assertEquals(0, lostByFailover(story, archive));
            assertEquals(0, story.world().lostCommits());
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Effort.of(2, 10));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theInvariantsHoldUnderRandomFaults(long seed) {
        Simulation simulation = new Simulation(seed, Options.of(seed), new SimulatedArchive(seed % 2 == 0));
        assertEquals(Optional.empty(), simulation.run().violation());
    }

    /** Crashes the primary once it has archived all WAL, and returns how many bytes its successor lacks. */
    private static long lostByFailover(Story story, SimulatedArchive archive) {
        PgServer former = story.primary().server().orElseThrow();
        long end = former.end();
        archive.store(former);
        Streaming streaming = story.world().operations().streaming();
        for (PgServer replica : streaming.replicasOf(former)) {
            streaming.endReceiver(replica);
            streaming.usualLag(replica);
        }
        Host crashed = story.primary();
        story.world().crash(crashed);
        long lost = end - Promotions.awaitPromotion(story).server().orElseThrow().branch().start();
        story.world().boot(crashed);
        story.whole(90);
        return lost;
    }
}
