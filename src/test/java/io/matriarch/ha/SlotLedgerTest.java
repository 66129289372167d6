package io.matriarch.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.LogicalSlots;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineGrants;
import io.matriarch.cluster.Versioned;
import io.matriarch.harness.SampleSiteChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader records the re-creation of logical slots. No memory is passed on, as if each tick were a new agent's. */
class SlotLedgerTest {

    private static final Map<String, Object> PERMANENT =
            Map.of("feed", Map.of("database", "shop", "plugin", "pgoutput", "cluster_type", "primary"));

    private final Situation s = Situation.leading();

    private static SlotState slot(String name, boolean lost) {
        return new SlotState(name, Optional.of(new LogicalSlot("shop", "pgoutput")), false, false, new Lsn(9), lost,
                false);
    }

    private static SlotState feed(String mark) {
        return slot("feed", false).withMark(Optional.of(mark));
    }

    /** Applies the write that these slots call for, and returns the names that await an acknowledgment. */
    private Set<String> see(SlotState... slots) {
        s.postgres = s.postgres.withSlots(List.of(slots));
        SlotLedger.update(new Facts(s.seen(), s.memory)).ifPresent(write -> store(write.key()));
        assertEquals(Optional.empty(), SlotLedger.update(new Facts(s.seen(), s.memory)), "one write is enough");
        return stored().unacknowledged().keySet();
    }

    private void store(LogicalSlots slots) {
        s.logicalSlots = new Versioned<>(Optional.of(slots), new Revision(8));
    }

    private LogicalSlots stored() {
        return s.logicalSlots.value().orElse(LogicalSlots.NONE);
    }

    private boolean creates() {
        return s.decision().effects().stream().anyMatch(effect -> effect instanceof Effect.SyncSlots sync
                && sync.steps().stream().anyMatch(SlotStep.CreateLogical.class::isInstance));
    }

    @Test
    void eachLossNeedsItsOwnAcknowledgment() {
        assertEquals(Set.of(), see(feed("1")));
        see(slot("feed", true));
        assertEquals(Set.of(), see());
        assertEquals(Set.of("feed"), see(feed("2")));
        assertTrue(stored().unacknowledged().get("feed").loss().invalidated());
        assertEquals(Set.of("feed"), see());
        store(stored().acknowledging("feed"));
        assertEquals(Set.of("feed"), see(feed("3")));
        store(stored().acknowledging("feed"));
        assertEquals(Set.of(), see(feed("3")));
    }

    @Test
    void anotherMarkIsARecreationExceptAfterAPromotionOrAnUpgrade() {
        see(feed("1"));
        s.postgres = s.postgres.with(facts -> facts.timeline = new Timeline(9));
        see(feed("2"));
        s.postgres = s.postgres.with(facts -> facts.systemIdentifier = Optional.of("43"));
        see(feed("3"));
        assertEquals(Set.of(), see(slot("feed", false)));
        assertEquals(Set.of("feed"), see(feed("4")));
    }

    @Test
    void aServerThatDoesNotAnswerHasLostNothing() {
        see(feed("1"));
        s.postgres = s.postgres.with(facts -> facts.connectable = false);
        see();
        s.postgres = s.postgres.with(facts -> facts.connectable = true);
        assertEquals(Set.of(), see(feed("1")));
    }

    @Test
    void aSlotOfAnOlderLeaderIsCreatedOnlyAfterItsLossIsStored() {
        s.config = Map.of("slots", PERMANENT);
        s.settings = s.settings.with(settings -> settings.slots = SlotSettings.of(s.config));
        assertTrue(creates());
        s.slotPositions = Map.of("feed", new Lsn(5));
        assertFalse(creates());
        see();
        assertTrue(creates());
        assertEquals(Set.of("feed"), see(feed("1")));
    }

    @Test
    void aPromotedSiteLacksTheSlotsOfTheOtherSite() {
        PostgresStatus primary = s.postgres;
        s.config = Map.of("slots", PERMANENT, "standby_cluster", Map.of("host", "far"));
        s.postgres = Situation.replica();
        assertEquals(Set.of(), see());
        s.postgres = primary;
        assertEquals(Set.of("feed"), see(feed("1")));
        String finding = stored().unacknowledged().get("feed").describe("feed");
        assertTrue(finding.contains("other site") && !finding.contains("created again"), finding);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFindingsOfADrillEndWithItsTimelineButTheNextPromotionHasItsOwn(boolean wasLostHere) {
        PostgresStatus primary = s.postgres;
        Timeline drill = new Timeline(7);
        LogicalSlots.Loss loss = new LogicalSlots.Loss(Situation.WALL, false, Optional.of(!wasLostHere));
        store(new LogicalSlots(
                Map.of("feed", new LogicalSlots.Slot(Optional.empty(), Optional.of(loss), Optional.empty()))));
        see(feed("2"));
        store(new LogicalSlots(stored().slots(), Optional.of(
                new LogicalSlots.Primary(Situation.A, Situation.SYSTEM, drill, Optional.empty(), Map.of()))));
        s.config = Map.of("slots", PERMANENT, "standby_cluster", Map.of("host", "far"));
        s.postgres = Situation.replica();
        assertEquals(Set.of("feed"), see(), "a demotion alone clears nothing");
        s.timelines = new Versioned<>(Optional.of(new TimelineGrants(Situation.SYSTEM, drill, drill, List.of())
                .withAbandoned(List.of(new TimelineGrants.Abandoned(drill, Optional.empty())))), new Revision(8));
        assertEquals(wasLostHere ? Set.of("feed") : Set.of(), see());
        s.postgres = primary;
        assertEquals(Set.of("feed"), see(feed("3")));
    }

    @Test
    void theKeyStaysSmallButKeepsFindings() {
        see(feed("1"));
        see(feed("2"));
        for (int i = 0; i < 60; i++) {
            see(slot("a" + i, false));
            see(slot("pg_1_sync_2_3", false));
        }
        assertEquals(Set.of("feed"), see());
        assertEquals(51, stored().slots().size());
    }

    @Test
    void theKeyOfALaterVersionIsNotReplaced() {
        s.logicalSlots = new Versioned<>(Optional.empty(), new Revision(8));
        see(feed("1"));
        assertTrue(s.logicalSlots.isUnreadable());
    }

    @Test
    void aSynchronizedSlotThatIsHiddenDuringADemotionIsNotLost() {
        PostgresStatus primary = s.postgres;
        see(feed("1"));
        s.config = Map.of("slots", PERMANENT, "standby_cluster", Map.of("host", "far"));
        s.operations = SampleSiteChange.stored(SampleSiteChange.stopped());
        s.postgres = Situation.replica().with(facts -> facts.timeline = SampleSiteChange.END.timeline());
        see();
        s.postgres = primary;
        assertEquals(Set.of(), see(feed("1")));
    }
}
