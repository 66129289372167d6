package io.matriarch.simulation;

import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Part;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever two sites have been through, all members follow again, and the site that has all WAL can be promoted. */
@Tag(Part.SIMULATION)
class SiteSequencesTest {

    private static final int STEPS = 6;

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    static LongStream seeds() {
        long usual = Boolean.getBoolean("matriarch.test.long") ? 60 : 1;
        return LongStream.rangeClosed(1, Long.getLong("matriarch.sites.seeds", usual));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aRandomSequenceEndsWithAPromotion(long seed) {
        Chance chance = new Chance(seed);
        try (TwoSites sites = new TwoSites(seed, chance.oneOf(List.of(SyncSettings.Mode.values())))) {
            List<Runnable> steps = List.of(
                    () -> sites.drill(() -> sites.pass(1)),
                    () -> sites.drill(() -> sites.failOver(sites.standby())),
                    () -> sites.drill(() -> sites.failOver(sites.active())),
                    () -> sites.swap(true), () -> sites.swap(false), sites::abort,
                    () -> sites.failOver(sites.active()), () -> sites.failOver(sites.standby()),
                    sites::loseActive, sites::loseStandby);
            sites.start();
            for (int step = 0; step < STEPS; step++) {
                chance.oneOf(steps).run();
                sites.settle();
            }
            sites.loseActive();
            sites.settle();
        }
    }

    @Test
    void aMemberThatMissedTheEndOfADrillDoesNotLead() {
        try (TwoSites sites = new TwoSites(1, SyncSettings.Mode.OFF)) {
            sites.start();
            World site = sites.standby();
            Host leader = TwoSites.leader(site).orElseThrow();
            List<Host> others = site.databases().stream().filter(host -> host != leader).toList();
            sites.drill(() -> site.crash(others.get(0)));
            sites.settle();
            sites.active().hosts().forEach(sites.active()::crash);
            site.boot(others.get(0));
            sites.pass(10);

            site.crash(leader);
            sites.orderPromotion(site, Optional.empty());

            sites.until("the rewound member to lead", others.get(1).server().orElseThrow()::acceptsWrites);
        }
    }
}
