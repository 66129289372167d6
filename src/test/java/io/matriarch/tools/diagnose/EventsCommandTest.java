package io.matriarch.tools.diagnose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.MemberName;
import io.matriarch.harness.Part;
import io.matriarch.tools.FakeWorld;
import io.matriarch.tools.cli.MemberApi;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What {@code events} prints. */
class EventsCommandTest {

    private static final JournalEvent FIRST = event("a", 1, "ACQUIRE", "took the lock", Map.of("timeline", 4));
    private static final JournalEvent SECOND = event("b", 2, "pause", "changed the configuration: pause", Map.of("by", "admin", "from", "10.0.0.9"));
    private static final JournalEvent THIRD = event("a", 3, "PROMOTE", "promotes", Map.of());
    private final FakeWorld world = new FakeWorld();

    private static JournalEvent event(String member, int second, String name, String text, Map<String, Object> facts) {
        return new JournalEvent(FakeWorld.NOW.plusSeconds(second), new MemberName(member), name, text, facts);
    }

    private static MemberApi.Reply journal(JournalEvent... events) {
        return new MemberApi.Reply(200, JournalEvent.newest(List.of(events), 10_000));
    }

    @BeforeEach
    void twoAnswer() {
        world.journals.put("a", journal(FIRST, SECOND, THIRD));
        world.journals.put("b", journal(FIRST, SECOND));
        world.journals.put("c", new MemberApi.Reply(200, "{\"state\": \"running\"}"));
    }

    @Test
    void eachEventOnce() {
        assertEquals(0, world.run("", "events"));
        assertEquals("""
                2026-11-20 06:02:27.123  a  ACQUIRE  took the lock
                2026-11-20 06:02:28.123  b  pause    changed the configuration: pause (by admin from 10.0.0.9)
                2026-11-20 06:02:29.123  a  PROMOTE  promotes
                """, world.out());
    }

    @Test
    void forPrograms() {
        assertEquals(0, world.run("", "events", "--format", "json", "--limit", "1"));
        assertEquals("[{\"time\": \"2026-11-20T06:02:29.123Z\", \"member\": \"a\", \"event\": \"PROMOTE\", \"text\": \"promotes\", \"facts\": {}}]\n", world.out());
        assertEquals(2, world.run("", "events", "--limit", "-1"));
    }

    @Test
    @Tag(Part.LONG)
    void newEventsFollow() {
        AtomicInteger looks = new AtomicInteger();
        Thread operator = Thread.currentThread();
        world.onRequest = () -> {
            if (looks.incrementAndGet() == 4) { // the second round of the three
                world.journals.put("b", journal(event("b", 4, "FENCE_NO_LOCK", "fences", Map.of())));
            } else if (looks.get() == 10) {
                operator.interrupt();
            }
        };
        world.run("", "events", "--follow", "--format", "tsv", "--limit", "0");
        assertTrue(Thread.interrupted() || looks.get() >= 10);
        assertEquals("2026-11-20T06:02:30.123Z\tb\tFENCE_NO_LOCK\tfences\n", world.out());
    }
}
