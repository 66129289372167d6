package io.matriarch.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.SyncSettings;
import io.matriarch.harness.Part;
import io.matriarch.simulation.RestoreTrial.Blow;
import io.matriarch.simulation.RestoreTrial.Layout;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Strikes each member, and two or all at once, at each moment of a restore, its undo and its finish. The moments are those of a run without faults.
 * The seed of a row chooses the mode, the kind and length of the fault, and whether the operator aborts as well.
 * By default only {@link Layout#BESIDE} has all its rows; in the other layouts the victims take turns.
 * {@code -Dmatriarch.sim.restores=N} plays the whole table N times with other seeds; {@code -Dmatriarch.sim.seed=N} plays one row.
 */
@Tag(Part.SIMULATION)
class RestoreTableTest {

    private static final List<SyncSettings> MODES = List.of(SyncSettings.OFF, SyncSettings.OFF, new SyncSettings(SyncSettings.Mode.PRIORITY, false, 1, -1),
            new SyncSettings(SyncSettings.Mode.QUORUM, false, 1, -1), new SyncSettings(SyncSettings.Mode.QUORUM, true, 1, -1));
    /** Shorter than the lease, shorter than the life of a primary without it, and longer than a member key. */
    private static final List<Double> LENGTHS = List.of(0.5, 6.0, 35.0);
    private static final List<List<Integer>> GROUPS = List.of(List.of(0, 1), List.of(0, 2), List.of(1, 2), List.of(0, 1, 2));
    private static final int MOST_REPORTS = 2;

    @BeforeAll
    static void quiet() {
        Quiet.loop();
    }

    @ParameterizedTest
    @EnumSource(Layout.class)
    @Timeout(value = 1, unit = TimeUnit.HOURS) // the number of rounds is open
    void noFaultAtAnyMomentBreachesAnInvariant(Layout layout) {
        List<String> moments = moments(layout);
        assertTrue(moments.contains(RestoreTrial.RESTORE + " INSTALL after part 2"), moments::toString);
        List<String> failures = new ArrayList<>();
        int victims = layout == Layout.SINGLE_NODE ? 1 : 4;
        int number = List.of(Layout.values()).indexOf(layout);
        long seed = number * 1_000_000L;
        boolean whole = layout == Layout.BESIDE || Integer.getInteger("matriarch.sim.restores") != null;
        Long only = Long.getLong("matriarch.sim.seed");
        int played = 0;
        for (int round = 0; round < Integer.getInteger("matriarch.sim.restores", 1); round++) {
            for (String moment : moments) {
                for (int victim = 0; victim < victims; victim++) {
                    seed++;
                    if (only != null ? only == seed : whole || victim == (moments.indexOf(moment) + number) % victims) {
                        played++;
                        play(seed, layout, moment, victim, failures);
                    }
                }
            }
        }
        System.out.println(layout + ": " + played + " rows at " + moments.size() + " moments");
        assertEquals(List.of(), failures);
    }

    /** The undo is the same in most layouts, and is played in those that change it. */
    private static List<String> moments(Layout layout) {
        List<String> moments = new ArrayList<>();
        for (boolean undo : layout == Layout.BESIDE || layout == Layout.NO_SPACE || layout == Layout.SINGLE_NODE ? List.of(false, true) : List.of(false)) {
            try (RestoreTrial trial = new RestoreTrial(1, SyncSettings.OFF, layout, Variation.NONE)) {
                trial.play(undo);
                trial.moments().stream().filter(moment -> !moments.contains(moment)).forEach(moments::add);
            }
        }
        return moments;
    }

    /** @param victim a position in {@link RestoreTrial#cast}, or 3 for several members */
    private static void play(long seed, Layout layout, String moment, int victim, List<String> failures) {
        Chance chance = new Chance(seed * 0x9E3779B97F4A7C15L + 7);
        boolean spare = layout != Layout.SINGLE_NODE && layout != Layout.OVER_THE_ONLY_REPLICA;
        SyncSettings sync = chance.oneOf(MODES.stream().filter(mode -> spare || !mode.strict()).toList());
        Blow blow = chance.oneOf(List.of(Blow.values()));
        double seconds = chance.oneOf(LENGTHS);
        List<Integer> struck = victim < 3 ? List.of(victim) : chance.oneOf(GROUPS);
        boolean abort = layout != Layout.NO_DATA && chance.happens(0.15);
        boolean undo = layout != Layout.NO_DATA && (moment.startsWith(RestoreTrial.UNDO) || (!moment.contains("FINISHED") && chance.happens(0.4)));
        try (RestoreTrial trial = new RestoreTrial(seed, sync, layout, Variation.NONE)) {
            trial.at(moment, () -> {
                if (abort) {
                    trial.operator().abort();
                }
                struck.forEach(index -> trial.strike(blow, trial.cast().get(index), seconds));
            });
            trial.play(undo);
        } catch (AssertionError | RuntimeException e) {
            List<String> lines = String.valueOf(e).lines().toList();
            String row = "seed " + seed + ": " + sync + ", " + blow + " of " + struck + " for " + seconds + " s at '" + moment + "'" + (abort ? ", abort" : "")
                    + (undo ? ", undo" : "") + ": " + lines.stream().filter(line -> line.contains("BREACH")).findFirst().orElse(lines.get(0));
            System.out.println(row);
            if (failures.size() < MOST_REPORTS) {
                e.printStackTrace(System.out);
            }
            failures.add(row);
        }
    }
}
