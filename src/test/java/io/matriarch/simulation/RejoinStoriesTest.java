package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.RewindAdvice;
import io.matriarch.ha.SyncSettings;
import io.matriarch.ha.SyncSettings.Mode;
import io.matriarch.harness.Part;
import io.matriarch.postgres.RejoinDecision.Finding;
import io.matriarch.postgres.RejoinDecision.Refetch;
import io.matriarch.postgres.RejoinDecision.Repair;
import io.matriarch.postgres.RejoinDecision.Step;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The choices of the product's rejoin decision that random faults reach seldom or never. */
@Tag(Part.SIMULATION)
class RejoinStoriesTest {

    private static final long SECOND = Options.SECOND;

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    @Test
    void aRewindIsPostponedWhileNoOtherStandbyIsSynchronous() {
        try (Story story = Promotions.story(Mode.PRIORITY, false, Variation.NONE)) {
            Host old = story.primary();
            Branch first = server(old).branch();
            story.nemesis().isolate(old, SECOND);
            server(old).append(Promotions.UNSENT);
            story.world().crash(old);
            long end = server(old).end();
            Streaming streaming = story.world().operations().streaming();
            story.replicas().forEach(host -> streaming.lag(server(host), 30 * SECOND));
            Promotions.awaitPromotion(story);
            story.world().boot(old);
            story.until("a postponement", 20, () -> times(story.world(), RewindAdvice.POSTPONE) > 0);
            story.pass(9);
            assertFalse(server(old).isBroken());
            assertEquals(new Branch.Point(first, end), new Branch.Point(server(old).branch(), server(old).end()));
            story.until("the end of the postponement", 15, () -> server(old).branch() != first);
            story.replicas().forEach(host -> streaming.usualLag(server(host)));
            story.whole(90);
        }
    }

    @Test
    void aStandbySiteKeepsItsDataWhileItsSourceIsAStandbyOnAnEarlierTimeline() {
        try (TwoSites sites = new TwoSites(1, Mode.OFF)) {
            sites.start();
            World active = sites.active();
            Host former = TwoSites.leader(active).orElseThrow();
            PgServer late = server(active.databases().stream().filter(host -> host != former).findAny().orElseThrow());
            active.operations().streaming().lag(late, 100 * SECOND);
            sites.pass(2);
            sites.failOver(active);
            PgServer follower = server(TwoSites.leader(sites.standby()).orElseThrow());
            sites.until("the later timeline", () -> follower.branch().timeline() > late.branch().timeline());
            sites.pin(Optional.of(late));
            long restarts = times(active, Step.RESTART);
            long connects = times(active, Step.CONNECT);
            sites.until("a comparison", () -> times(active, Step.CONNECT) > connects);
            assertEquals(restarts, times(active, Step.RESTART));
            Branch.Point kept = new Branch.Point(follower.branch(), follower.end());

            follower.crash(false);

            sites.until("the start", () -> times(active, Finding.ON_LATER_TIMELINE) > 0 && follower.isConnectable());
            assertEquals(kept, new Branch.Point(follower.branch(), follower.end()));
            active.operations().streaming().usualLag(late);
            sites.settle(); // through the remote standby, which catches up
        }
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void damagedWalIsFetchedAgain(Mode mode) {
        try (Story story = Promotions.story(mode, false, Variation.NONE)) {
            PgServer standby = server(story.replicas().get(0));
            standby.replay().stop(5 * SECOND);
            story.pass(1);
            standby.replay().damageNextRecord();
            story.world().operations().streaming().endReceiver(standby);
            long received = standby.end();
            story.until("a replay past the damage", 60, () -> standby.replay().position() > received);
            assertEquals(1, times(story.world(), Refetch.RESTART));
            story.whole(60);
        }
    }

    @Test
    void divergedWalThatWasNotReplayedIsRemovedWithoutARewind() {
        try (Story story = new Story(1, Options.quiet().of(3, 2).with(SyncSettings.OFF))) {
            Host old = story.primary();
            Host ahead = story.replicas().get(0);
            Host next = story.replicas().get(1);
            server(ahead).replay().stop(60 * SECOND);
            story.pass(1);
            story.nemesis().isolate(next, SECOND);
            story.pass(0.5);
            story.world().crash(ahead);
            story.world().crash(old);
            story.isPrimary(next);
            story.pass(5);
            long rewinds = times(story.world(), Repair.REWIND);
            story.world().boot(ahead);
            story.until("streaming", 60, () -> story.world().operations().streaming().isConnected(server(ahead)));
            assertTrue(times(story.world(), Repair.REMOVE_WAL) > 0, story::journal);
            assertEquals(rewinds, times(story.world(), Repair.REWIND));
            story.world().boot(old);
            story.whole(60);
        }
    }

    private static long times(World world, Enum<?> choice) {
        return world.operations().rejoining().times(choice);
    }

    private static PgServer server(Host host) {
        return host.server().orElseThrow();
    }
}
