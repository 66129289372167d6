package io.matriarch.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.LogicalSlots;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.SiteChange;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.Versioned;
import io.matriarch.harness.SampleSiteChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A demoted cluster keeps its logical slots for the way back. */
class DemotedSlotsTest {

    private static List<String> dropped(Situation s, int timeline) {
        Optional<LogicalSlot> logical = Optional.of(new LogicalSlot("shop", "pgoutput"));
        s.config = Map.of("standby_cluster", SampleSiteChange.SOURCE,
                "slots", Map.of("feed", Map.of("database", "shop", "plugin", "pgoutput")));
        s.settings = s.settings.with(settings -> {
            settings.slots = SlotSettings.of(s.config);
            settings.standby = StandbyCluster.of(s.config);
        });
        s.postgres = Situation.replica().with(facts -> facts.timeline = new Timeline(timeline)).withSlots(List.of(
                new SlotState("feed", logical, false, false, new Lsn(9), false, false),
                new SlotState("sub", logical, false, false, new Lsn(9), false, true)));
        Facts f = new Facts(s.seen(), s.memory);
        List<SlotStep.Drop> drops = SlotDuty.steps(f, WantedSlots.of(f, f.view().orElseThrow())).stream()
                .filter(SlotStep.Drop.class::isInstance).map(SlotStep.Drop.class::cast).toList();
        drops.forEach(drop -> assertEquals("OTHER_SITE", drop.reason().name()));
        return drops.stream().map(SlotStep::name).toList();
    }

    @Test
    void everyMemberKeepsThemUntilTheOtherSiteIsPromoted() {
        for (Situation s : List.of(Situation.leading(), Situation.following())) {
            for (SiteChange.Step step : Set.of(SiteChange.Step.STOPPED, SiteChange.Step.DECIDED,
                    SiteChange.Step.FINISHED)) {
                s.operations = SampleSiteChange.stored(SampleSiteChange.stopped().at(step));
                assertEquals(List.of(), dropped(s, 1));
                assertEquals(List.of("feed", "sub"), dropped(s, 2));
            }
        }
    }

    @Test
    void aDemotionByTheConfigurationKeepsThemToo() {
        Situation s = Situation.leading();
        s.logicalSlots = new Versioned<>(Optional.of(new LogicalSlots(Map.of(), Optional.of(new LogicalSlots.Primary(
                Situation.A, Situation.SYSTEM, new Timeline(1), Optional.empty(), Map.of())))), new Revision(8));
        assertEquals(List.of(), dropped(s, 1));
        assertEquals(List.of("feed", "sub"), dropped(s, 2));
    }
}
