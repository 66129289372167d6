package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Sites;
import io.matriarch.config.SyncPlacement;
import io.matriarch.ha.SyncSettings;
import io.matriarch.ha.SyncSettings.Mode;
import io.matriarch.harness.Effort;
import io.matriarch.harness.Part;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Two members at each of two sites, and a witness at a third. */
@Tag(Part.SIMULATION)
class SiteStoriesTest {
    private static final int SEEDS = 5;
    private static final long LONG = 90 * Options.SECOND;
    private static final List<String> TWO_AND_TWO = List.of("east", "east", "west", "west");

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    private static Members at(List<String> sites) {
        return new Members(List.of(), sites.stream().map(site -> site.isEmpty() ? Map.<String, Object>of()
                : Map.<String, Object>of(Sites.FIELD, site)).toList(), List.of(), 0, Set.of(), Options.SECOND);
    }

    private static SyncSettings remoteOnly(Mode mode, boolean strict) {
        return new SyncSettings(mode, strict, 1, -1, Optional.empty(), SyncPlacement.REMOTE_ONLY);
    }

    private static Story story(int seed, SyncSettings sync, List<String> sites) {
        Story story = new Story(seed, Options.quiet().of(4, 1).with(sync).with(at(sites)));
        story.pass(15);
        return story;
    }

    private static Object siteOf(Host host) {
        return host.tags().getOrDefault(Sites.FIELD, "");
    }

    private static List<Host> site(Story story, boolean ofPrimary) {
        Object primary = siteOf(story.primary());
        return story.world().databases().stream().filter(host -> siteOf(host).equals(primary) == ofPrimary).toList();
    }

    private static void awaitWrites(Story story) {
        story.pass(1);
        long before = story.world().writers().acknowledged();
        story.until("a commit", 40, () -> story.world().writers().acknowledged() > before);
    }

    private static void cutOff(Story story, List<Host> lost) {
        for (Host inside : lost) {
            inside.disturbed(story.world().now() + LONG);
            story.world().hosts().stream().filter(host -> !lost.contains(host)).forEach(outside -> {
                story.world().network().cut(inside.id(), outside.id());
                story.world().network().cut(outside.id(), inside.id());
            });
        }
        story.world().loop().after(LONG, story.world().network()::restoreAll);
    }

    @ParameterizedTest
    @CsvSource({"QUORUM, true", "QUORUM, false", "PRIORITY, true", "PRIORITY, false"})
    void eitherSiteIsLostWithoutACommit(Mode mode, boolean powerFails) {
        for (int seed = 1; seed <= Effort.of(1, SEEDS); seed++) {
            try (Story story = story(seed, remoteOnly(mode, false), TWO_AND_TWO)) {
                for (boolean ofPrimary : List.of(true, false, true)) {
                    List<Host> lost = site(story, ofPrimary);
                    if (powerFails) {
                        lost.forEach(host -> story.nemesis().crash(host, LONG));
                    } else {
                        cutOff(story, lost);
                    }
                    awaitWrites(story);
                    assertFalse(lost.contains(story.primary()));
                    story.pass(90);
                    story.whole(90);
                    story.pass(15);
                }
                assertEquals(0, story.world().lostCommits());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"QUORUM, true", "QUORUM, false", "PRIORITY, true", "PRIORITY, false"})
    void strictModeAcknowledgesNothingWhileOneSiteIsLeft(Mode mode, boolean ofPrimary) {
        for (int seed = 1; seed <= Effort.of(1, SEEDS); seed++) {
            try (Story story = story(seed, remoteOnly(mode, true), TWO_AND_TWO)) {
                site(story, ofPrimary).forEach(host -> story.nemesis().crash(host, LONG));
                story.pass(1);
                long before = story.world().writers().acknowledged();
                story.pass(80);
                assertEquals(before, story.world().writers().acknowledged(), story::journal);
                assertTrue(story.primary().server().orElseThrow().acceptsWrites());
                awaitWrites(story);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"QUORUM", "PRIORITY"})
    void aChangeToRemoteOnlyStopsCommitsThatOnlyThisSiteConfirms(Mode mode) {
        try (Story story = story(1, new SyncSettings(mode, true, 1, -1), TWO_AND_TWO)) {
            site(story, false).forEach(host -> story.nemesis().crash(host, LONG));
            story.pass(15);
            awaitWrites(story);
            story.nemesis().operator().change(SyncPlacement.KEY, "remote_only");
            story.pass(5);
            long before = story.world().writers().acknowledged();
            story.pass(50);
            assertEquals(before, story.world().writers().acknowledged(), story::journal);
            awaitWrites(story);
        }
    }

    @Test
    void aMemberWithoutASiteConfirmsNothingAndAsThePrimaryIgnoresSites() {
        try (Story story = story(1, remoteOnly(Mode.QUORUM, false), List.of("east", "west", "west", ""))) {
            Host unplaced = story.world().databases().get(3);
            for (Host next : List.of(story.world().databases().get(0), unplaced)) {
                if (next != story.primary()) {
                    story.nemesis().operator().failover(next.name());
                }
                story.isPrimary(next);
                story.pass(20);
                Set<MemberName> standbys = story.world().keyHistory().view().sync().orElseThrow().standbys();
                assertEquals(next == unplaced ? 3 : 2, standbys.size());
                assertFalse(standbys.contains(unplaced.name()));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"OFF", "QUORUM"})
    void theLossOfThePrimaryAloneKeepsItsSiteUnlessAnotherMemberHasMore(Mode mode) {
        int stayed = 0;
        for (int seed = 1; seed <= 2 * SEEDS; seed++) {
            try (Story story = story(seed, remoteOnly(mode, false), TWO_AND_TWO)) {
                Host old = story.primary();
                Host neighbor = site(story, true).stream().filter(host -> host != old).findFirst().orElseThrow();
                List<Host> replicas = story.replicas();
                story.nemesis().crash(old, LONG);
                story.pass(1);
                long own = neighbor.server().orElseThrow().end();
                boolean isBehind = replicas.stream().anyMatch(host -> host.server().orElseThrow().end() > own);
                awaitWrites(story);
                assertEquals(!isBehind, story.primary() == neighbor, story::journal);
                stayed += isBehind ? 0 : 1;
            }
        }
        assertTrue(stayed >= SEEDS, stayed + " failovers stayed at the site");
    }

    @ParameterizedTest
    @CsvSource({"QUORUM, true", "QUORUM, false", "PRIORITY, true", "PRIORITY, false"})
    void randomFaultsBreakNoInvariant(Mode mode, boolean strict) {
        for (long seed = 1; seed <= Long.getLong("matriarch.sites.seeds", Effort.of(1, 2)); seed++) {
            Options options = Options.of(seed).of(4, 1).with(remoteOnly(mode, strict)).with(at(TWO_AND_TWO));
            Simulation.Result result = new Simulation(seed, options, Variation.NONE).run();
            assertEquals(Optional.empty(), result.violation(), result::report);
        }
    }
}
