package io.matriarch.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Events as JSON, to and from. */
class JournalEventTest {

    private static final Instant AT = Instant.parse("2026-12-22T03:04:10.611Z");
    private static final MemberName A = new MemberName("node1");

    private static JournalEvent event(int number) {
        return new JournalEvent(AT.plusSeconds(number), A, "ACQUIRE", "number " + number, Map.of("timeline", 4));
    }

    @Test
    void aLineIsReadAsItWasWritten() {
        JournalEvent event = new JournalEvent(AT, A, "PROMOTE", "J\u00fcrgen's \"node\"", Map.of("others", Map.of("b", "0/5"), "notes", List.of("x")));
        assertEquals("{\"time\":\"2026-12-22T03:04:10.611Z\",\"member\":\"node1\",\"event\":\"PROMOTE\",\"text\":\"J\\u00fcrgen's \\\"node\\\"\",",
                event.line().substring(0, event.line().indexOf("\"facts\"")));
        assertEquals(Optional.of(event), JournalEvent.parse(event.line()));
    }

    @Test
    void terminalsGetNothingToObey() {
        JournalEvent event = new JournalEvent(AT, A, "x", "a\u001b[2J\nb", Map.of("k\r", Map.of("m", List.of("c\u0007d"))));
        assertEquals("a [2J b", event.text());
        assertEquals(Map.of("k ", Map.of("m", List.of("c d"))), event.facts());
    }

    @Test
    void whatIsNoEventIsLeftOut() {
        for (String line : List.of("", "{", "[]", "7", "{\"time\":\"now\",\"member\":\"a\",\"event\":\"E\",\"text\":\"\"}",
                "{\"time\":\"2026-12-22T03:04:10Z\",\"member\":\"a/b\",\"event\":\"E\",\"text\":\"\"}", event(1).line().substring(0, 40))) {
            assertEquals(Optional.empty(), JournalEvent.parse(line), line);
        }
        assertEquals(List.of(event(1), event(2)), JournalEvent.parseAll("[" + event(1).line() + ",{},null," + event(2).line() + "]"));
    }

    @Test
    void theNewestThatFit() {
        List<JournalEvent> events = IntStream.range(0, 1000).mapToObj(JournalEventTest::event).toList();
        String text = JournalEvent.newest(events, 8192);
        assertTrue(text.length() <= 8192 && text.length() > 8000, () -> text.length() + " bytes");
        List<JournalEvent> read = JournalEvent.parseAll(text);
        assertEquals(events.subList(1000 - read.size(), 1000), read);
        assertEquals("[]", JournalEvent.newest(List.of(), 8192));
    }

    @Test
    void largeFactsAreTruncatedOnce() {
        List<String> notes = IntStream.range(0, 100).mapToObj(i -> "\u00e4".repeat(500)).toList();
        JournalEvent large = new JournalEvent(event(2).at(), event(2).member(), "config", "text", Map.of("notes", notes, "epoch", 7));
        assertEquals(7, large.facts().get("epoch"));
        assertEquals(List.of(event(1), large), JournalEvent.parseAll(JournalEvent.newest(List.of(event(1), large), 8192)));
    }
}
