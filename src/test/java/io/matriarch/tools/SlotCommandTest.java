package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.LogicalSlots;
import io.matriarch.cluster.LogicalSlotsTest;
import io.matriarch.cluster.Revision;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SlotCommandTest {

    @Test
    void onlyTheNamedSlotIsAcknowledgedAndThatIsRecordedOnce() {
        FakeWorld world = new FakeWorld();
        assertTrue(world.dcs.writeLogicalSlots(LogicalSlotsTest.RECREATED, Revision.ABSENT, Optional.empty(),
                Duration.ofSeconds(5)).isApplied());
        assertEquals(1, world.run("", "slot", "acknowledge", "--slot", "typo"));
        assertEquals(0, world.run("", "slot", "acknowledge", "--slot", "gone"));
        assertEquals(LogicalSlotsTest.RECREATED, LogicalSlots.in(world.view()));
        assertEquals(0, world.run("", "slot", "acknowledge", "batman", "--slot", "feed"), world::err);
        assertEquals(0, world.run("", "slot", "acknowledge", "--slot", "feed"));
        assertEquals(Map.of(), LogicalSlots.in(world.view()).unacknowledged());
        assertEquals(List.of("slot"), world.journal().stream().map(JournalEvent::name).toList());
    }

    @Test
    void aForkIsAcknowledged() {
        FakeWorld world = new FakeWorld();
        assertTrue(world.dcs.writeLogicalSlots(LogicalSlotsTest.FORKED, Revision.ABSENT, Optional.empty(),
                Duration.ofSeconds(5)).isApplied());
        assertEquals(0, world.run("", "slot", "acknowledge", "--slot", "feed"));
        assertTrue(world.out().contains("resumed at 0/20, beyond 0/10"), world::out);
        assertFalse(LogicalSlots.in(world.view()).slots().get("feed").hasFinding());
    }
}
