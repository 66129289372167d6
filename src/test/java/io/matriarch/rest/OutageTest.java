package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.MemberName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OutageTest {

    private static JournalEvent event(long millis, String member, String name) {
        return new JournalEvent(Instant.ofEpochMilli(millis), new MemberName(member), name, name, Map.of());
    }

    @Test
    void theTimeOfADrainIsNoTimeWithoutWrites() {
        List<JournalEvent> events = List.of(event(0, "a", "LEADING"), event(10_000, "a", "SWITCHOVER_STOPS"), event(12_000, "a", "DRAINED"),
                event(12_100, "a", "HAND_OVER"), event(12_400, "b", "LEADING"));
        assertEquals(Duration.ofMillis(400), Outage.in(events).get(0).length());
        assertTrue(Outage.in(events).get(0).isPlanned());
        assertEquals(List.of(Duration.ofMillis(400)), PastSwitchovers.among(events).times());
    }

    @Test
    void aLaterDrainOfTheFormerPrimaryIsOfAnotherStop() {
        List<JournalEvent> events = List.of(event(0, "a", "LEADING"), event(10_000, "a", "SWITCHOVER_STOPS"), event(10_200, "a", "HAND_OVER"),
                event(10_500, "b", "LEADING"), event(20_000, "a", "DRAINED"));
        assertEquals(List.of(Duration.ofMillis(400)), PastSwitchovers.among(events).times());
    }
}
