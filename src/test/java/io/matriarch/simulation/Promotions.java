package io.matriarch.simulation;

import io.matriarch.ha.SyncSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The steps that stories about promotions have in common. */
final class Promotions {

    /** More WAL than the clients of a story write, and less than the rest of a segment. */
    static final long UNSENT = 500_000;

    private Promotions() {
    }

    /** Returns a cluster of three whose synchronous standbys have been chosen. */
    static Story story(SyncSettings.Mode mode, boolean strict, Variation variation) {
        Story story = new Story(1, Options.quiet().with(new SyncSettings(mode, strict, 1, -1)), variation);
        story.pass(15);
        return story;
    }

    static Host awaitPromotion(Story story) {
        return await(story, "a promotion", story.world().traps()::ambushAfterPromotion, host -> { });
    }

    /** Returns the next member that is promoted. It writes WAL that nobody receives, and suffers the fault. */
    static Host loseNextPrimary(Story story, Consumer<Host> fault) {
        return await(story, "a promotion", story.world().traps()::ambushAfterPromotion, host -> {
            story.nemesis().isolate(host, Options.SECOND);
            fault.accept(host);
            host.server().orElseThrow().append(UNSENT);
        });
    }

    /** Returns the next standby that receives a part of the segment of a fork. The primary crashes at that moment. */
    static Host breakInForkSegment(Story story) {
        return await(story, "a new timeline", story.world().traps()::ambushInForkSegment, standby -> {
            story.world().operations().streaming().endReceiver(standby.server().orElseThrow());
            story.world().crash(story.primary());
        });
    }

    private static Host await(Story story, String what, Consumer<Consumer<Host>> trap, Consumer<Host> then) {
        List<Host> caught = new ArrayList<>();
        trap.accept(host -> story.world().loop().after(0, () -> {
            caught.add(host);
            then.accept(host);
        }));
        story.until(what, 60, () -> !caught.isEmpty());
        return caught.get(0);
    }

    static void awaitCommits(Story story) {
        long before = story.world().writers().acknowledged();
        story.until("new commits", 90, () -> story.world().writers().acknowledged() > before + 10);
    }

    static void switchTo(Story story, Host candidate) {
        story.world().operatorDeeds().happened();
        story.nemesis().operator().switchover(Optional.of(candidate.name()));
        story.isPrimary(candidate);
        story.pass(15);
    }
}
