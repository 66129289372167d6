package io.matriarch.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.cluster.TimelineHistory.Entry;
import io.matriarch.fuzz.Noise;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HistoriesTest {

    private static final Entry FIRST = new Entry(1, new Lsn(100), "no recovery target specified", Optional.empty(),
            Optional.empty());
    private static final Entry SECOND = new Entry(2, new Lsn(200), "no recovery target specified", Optional.empty(),
            Optional.empty());

    @Test
    void theWorkIsLinearInTheTimelines() {
        TimelineHistory old = new TimelineHistory(true, IntStream.range(1, 5000)
                .mapToObj(n -> new Entry(n, new Lsn(n), "x", Optional.of("then"), Optional.empty())).toList());
        Runnable merge = () -> assertEquals(old, Histories.merge(old, old, new MemberName("a"), Instant.EPOCH, 0));
        merge.run();
        Noise.allocatingAtMost(5000 * 200, merge);
    }

    @Test
    void thePromotionIsWrittenWithItsTimeInMicrosecondsAndItsMember() {
        TimelineHistory merged = Histories.merge(new TimelineHistory(true, List.of(FIRST)), TimelineHistory.ABSENT,
                new MemberName("a"), Instant.parse("2026-01-02T03:04:05.123456789Z"), 0);
        assertEquals(Optional.of("2026-01-02T03:04:05.123456+00:00"), merged.entries().get(0).timestamp());
        assertEquals(Optional.of("a"), merged.entries().get(0).newLeader());
    }

    @Test
    void whatIsKnownOfAnOlderTimelineStays() {
        Entry known = new Entry(1, new Lsn(100), "no recovery target specified", Optional.of("then"), Optional.of("b"));
        TimelineHistory merged = Histories.merge(new TimelineHistory(true, List.of(FIRST, SECOND)),
                new TimelineHistory(true, List.of(known)), new MemberName("a"), Instant.EPOCH, 0);
        assertEquals(known, merged.entries().get(0));
        assertEquals(Optional.of("a"), merged.entries().get(1).newLeader());
    }

    @Test
    void anEntryOfAnotherSwitchpointIsNotTakenForThisOne() {
        Entry other = new Entry(1, new Lsn(101), "x", Optional.of("then"), Optional.of("b"));
        TimelineHistory merged = Histories.merge(new TimelineHistory(true, List.of(FIRST, SECOND)),
                new TimelineHistory(true, List.of(other)), new MemberName("a"), Instant.EPOCH, 0);
        assertEquals(FIRST, merged.entries().get(0));
    }

    @Test
    void theNewestAreKeptWhereNotAllAreWanted() {
        TimelineHistory local = new TimelineHistory(true, List.of(FIRST, SECOND));
        for (int most : List.of(0, 1, 2, 3)) {
            List<Integer> kept = Histories.merge(local, TimelineHistory.ABSENT, new MemberName("a"), Instant.EPOCH, most).entries()
                    .stream().map(Entry::timeline).toList();
            assertEquals(most == 1 ? List.of(2) : List.of(1, 2), kept, "at most " + most);
        }
    }
}
