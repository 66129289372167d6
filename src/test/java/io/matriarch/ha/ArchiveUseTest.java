package io.matriarch.ha;

import static io.matriarch.ha.Situation.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.ha.ArchiveUse.Archive;
import io.matriarch.ha.ArchiveUse.Supply;
import io.matriarch.harness.SampleStandby;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tries every combination of the facts. The first row that matches has the result; a dot matches both values. */
class ArchiveUseTest {
    private static final String SUPPLY = """
            runs exists otherSite gap bare source replayed tries feeds standbyCluster
            n    .      .         .   .    .      .        .     .     .              NOTHING
            .    n      .         .   .    .      .        .     .     .              NOTHING
            .    .      y         .   .    .      .        .     .     .              NOTHING
            .    .      .         y   .    .      .        .     .     .              GAP
            .    .      .         .   y    n      .        .     .     .              ALL
            .    .      .         .   n    .      n        .     .     .              NOTHING
            .    .      .         .   .    .      .        y     .     .              NOTHING
            .    .      .         .   .    .      .        .     n     n              NOTHING
            .    .      .         .   .    .      .        .     .     .              ALL
            """;
    private static final String REPLAYS = """
            exists lostSite managed standbyCluster mayHaveMore fed
            n      .        .       .              .           .   false
            .      y        .       .              .           .   true
            .      .        n       y              .           .   true
            .      .        .       .              n           .   false
            .      .        y       .              .           n   false
            .      .        .       .              .           .   true
            """;
    private static final String PATIENCE = """
            shortTimeout lostSite standbyCluster
            y            .        .              PT2S
            .            n        n              PT5S
            .            .        .              PT30S
            """;

    /** One combination, as the names of the facts that are true. */
    private record Given(List<String> facts) {
        boolean is(String fact) {
            return facts.contains(fact);
        }

        Archive archive() {
            return new Archive(is("exists"), is("standbyCluster"), is("otherSite"));
        }

        ArchiveAdvice advice() {
            return new ArchiveAdvice(is("feeds"), is("mayHaveMore"), is("lostSite"), Timeline.UNKNOWN,
                    TimelineHistory.ABSENT);
        }

        SampleStandby standby() {
            return new SampleStandby(is("runs"), is("gap"), is("bare"), is("source"), is("replayed"));
        }
    }

    private interface Question {
        Object ask(Given given) throws IOException;
    }

    private static void check(String table, Question question) throws IOException {
        List<List<String>> rows = table.lines().map(line -> List.of(line.split(" +"))).toList();
        List<String> names = rows.get(0);
        for (int combination = 0; combination < (1 << names.size()); combination++) {
            int bits = combination;
            Given given = new Given(names.stream().filter(name -> ((bits >> names.indexOf(name)) & 1) == 1).toList());
            List<String> match = rows.stream().skip(1).filter(row -> names.stream()
                    .noneMatch(name -> row.get(names.indexOf(name)).equals(given.is(name) ? "n" : "y")))
                    .findFirst().orElseThrow();
            assertEquals(match.get(names.size()), question.ask(given).toString(), given::toString);
        }
    }

    @Test
    void whatAStandbyGets() throws IOException {
        check(SUPPLY, given -> ArchiveUse.NONE.tryingSource(NOW).supply(given.archive(), given.advice(),
                given.standby(), NOW.plus(Duration.ofMillis(given.is("tries") ? 2999 : 3000))));
    }

    @Test
    void whetherAPromotionReplays() throws IOException {
        check(REPLAYS, given -> new ArchiveUse(false, given.is("fed"), Optional.empty())
                .replaysBeforePromotion(given.archive(), given.is("managed"), given.advice()));
    }

    @Test
    void howLongAPromotionWaits() throws IOException {
        check(PATIENCE, given -> ArchiveUse.patience(given.archive(), given.advice(),
                Duration.ofSeconds(given.is("shortTimeout") ? 2 : 30)));
    }

    @Test
    void aStandbyDependsOnTheArchiveUntilItStreams() {
        assertFalse(ArchiveUse.NONE.supplied(Supply.NOTHING).fed());
        for (Supply supply : List.of(Supply.GAP, Supply.ALL)) {
            assertTrue(ArchiveUse.NONE.supplied(supply).open());
            ArchiveUse closed = ArchiveUse.NONE.supplied(supply).tryingSource(NOW).supplied(Supply.NOTHING);
            assertFalse(closed.open());
            assertTrue(closed.observed(Situation.replicaFollowing(Optional.empty(), false)).fed());
            assertFalse(closed.observed(Situation.replica()).fed());
        }
    }
}
