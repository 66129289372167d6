package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Effort;
import io.matriarch.harness.Part;
import io.matriarch.router.Routes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Somebody dies at each moment of a hold, and a router that has no clock to end it leads to a primary again. */
@Tag(Part.SIMULATION)
class HoldStoriesTest {

    private static final Duration FOR_EVER = Duration.ofDays(1);
    private static final long LONG = 100 * Options.SECOND;

    enum Blow { NONE, AGENT, AGENT_COMES_BACK, NODE, POSTGRES, FREEZE, ISOLATION, CANDIDATE }

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    @ParameterizedTest
    @EnumSource
    void connectionsAreLetGo(Blow blow) {
        for (int tenths = 0; tenths < 10; tenths += Effort.stride(3)) {
            play(blow, true, tenths);
            play(blow, false, tenths);
        }
    }

    @Test
    void aRouterWhoseOwnHoldHasExpiredDoesNotLeadIntoTheStoppingPrimary() {
        try (Story story = new Story(1, PlantedBug.guarded(Options.quiet()))) {
            SimulatedRouter router = new SimulatedRouter();
            Host primary = story.primary();
            story.nemesis().operator().switchover(Optional.of(story.replicas().get(0).name()));
            story.until("the hold", 5, () -> {
                router.ask(story.world());
                return router.primary(story.world(), FOR_EVER).targets().isEmpty();
            });
            story.pass(0.02); // others can read the hold before the primary has ended the pass that wrote it
            story.until("the new primary", 20, () -> {
                router.ask(story.world());
                List<Routes.Target> targets = router.primary(story.world(), Duration.ZERO).targets();
                assertTrue(targets.stream().noneMatch(target -> target.member().equals(primary.name().value())), story::journal);
                return !targets.isEmpty();
            });
        }
    }

    private static void play(Blow blow, boolean switchover, int tenths) {
        try (Story story = new Story(tenths + 1L, PlantedBug.guarded(Options.quiet()))) {
            World world = story.world();
            SimulatedRouter router = new SimulatedRouter();
            Supplier<Routes.Choice> choice = () -> {
                router.ask(world);
                return router.primary(world, FOR_EVER);
            };
            Host primary = story.primary();
            Host candidate = story.replicas().get(0);
            if (switchover) {
                story.nemesis().operator().switchover(Optional.of(candidate.name()));
            } else {
                primary.agent().orElseThrow().restart(Duration.ofSeconds(30));
            }
            story.until("the hold", 5, () -> choice.get().whyNone().contains("about to stop"));
            assertTrue(primary.server().orElseThrow().acceptsWrites(), "the hold comes before the stop");
            story.pass(tenths / 10.0);
            strike(story, blow, primary, candidate);
            story.pass(20);
            assertEquals("go to " + story.primary().name(), choice.get().toString(), story::journal);
            assertTrue(story.primary().server().orElseThrow().acceptsWrites(), story::journal);
        }
    }

    private static void strike(Story story, Blow blow, Host primary, Host candidate) {
        switch (blow) {
            case NONE -> { }
            case AGENT -> story.world().killAgent(primary);
            case AGENT_COMES_BACK -> {
                story.world().killAgent(primary);
                story.pass(0.1);
                story.world().startAgent(primary);
            }
            case NODE -> story.world().crash(primary);
            case POSTGRES -> primary.server().orElseThrow().kill(false);
            case FREEZE -> story.nemesis().freezeMachine(primary, LONG);
            case ISOLATION -> story.nemesis().isolate(primary, LONG);
            case CANDIDATE -> story.world().crash(candidate);
        }
    }
}
