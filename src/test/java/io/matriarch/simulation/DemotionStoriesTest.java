package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.SiteChange;
import io.matriarch.dcs.Dcs;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Effort;
import io.matriarch.harness.Part;
import io.matriarch.site.SiteOrder;
import io.matriarch.site.SiteOrders;
import io.matriarch.site.SiteStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A demotion during which the primary's agent or machine dies, and the way back. */
@Tag(Part.SIMULATION)
class DemotionStoriesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int MOMENTS = 16;
    private static final double BETWEEN_MOMENTS = 0.08;

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    private static void order(Story story, SiteOrder.Action action) {
        Dcs dcs = new StoreDcs(new OperatorStore(story.world().raft()), World.KEYS);
        SiteChange.Demotion demotion = new SiteChange.Demotion(Map.of("restore_command", "false"),
                Duration.ofMillis(300), List.of("http://far:8008"), Map.of());
        story.until("the order " + action, 30, () -> {
            ClusterView view = story.world().keyHistory().view();
            SiteOrder order =
                    SiteOrder.of(action, SiteStatus.of("main", view, Optional.empty()), "s1", "ops").with(demotion);
            if (SiteChange.in(view).filter(change -> change.isOpen() == (action == SiteOrder.Action.DEMOTE))
                    .isPresent()) {
                return true;
            }
            try {
                return dcs.writeSiteChange(SiteOrders.write(view, order, Instant.EPOCH), Optional.empty(), TIMEOUT)
                        .isApplied();
            } catch (SiteOrders.Refused e) {
                throw new AssertionError(e);
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"QUORUM, true", "QUORUM, false", "PRIORITY, true", "OFF, false"})
    void noCommitFollowsTheFinalPositionAndAnAbortKeepsAll(SyncSettings.Mode mode, boolean powerFails) {
        for (int moment = 0; moment < MOMENTS; moment += Effort.stride(3)) {
            try (Story story = new Story(moment, Options.quiet().with(new SyncSettings(mode, false, 1, -1)))) {
                story.pass(10);
                World world = story.world();
                Host primary = story.primary();
                world.disturbed(world.now() + 600 * Options.SECOND);
                order(story, SiteOrder.Action.DEMOTE);
                story.pass(moment * BETWEEN_MOMENTS);
                if (powerFails) {
                    story.nemesis().crash(primary, 40 * Options.SECOND);
                } else {
                    world.killAgent(primary);
                    world.loop().after(Options.SECOND, () -> world.startAgent(primary));
                }
                Supplier<Optional<SiteChange.End>> end =
                        () -> SiteChange.in(world.keyHistory().view()).flatMap(SiteChange::end);
                story.until("the final position", 30, () -> end.get().isPresent());
                long acknowledged = world.writers().acknowledged();
                story.pass(15);
                assertEquals(acknowledged, world.writers().acknowledged());
                Branch last = world.branches().get(world.branches().size() - 1);
                assertEquals(last.timeline(), end.get().orElseThrow().timeline().value());
                assertTrue(last.lastAcknowledged() <= end.get().orElseThrow().position().value());

                long lost = world.lostCommits();
                order(story, SiteOrder.Action.ABORT);
                story.until("a commit", 60, () -> world.writers().acknowledged() > acknowledged);
                assertEquals(lost, world.lostCommits());
                story.whole(90);
            }
        }
    }
}
