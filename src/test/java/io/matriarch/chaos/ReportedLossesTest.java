package io.matriarch.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.lost.KeptWal.Gap;
import io.matriarch.lost.KeptWal.Manifest;
import io.matriarch.lost.LostCommits;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two commits of timeline 1 are lost, at 100 and 200 ms. */
class ReportedLossesTest {

    @ParameterizedTest
    @CsvSource({
        "true,  1, 900, 2, 100, 200, ledger,",
        "true,  1, 900, 1, 100, 100, ledger, RECYCLED",
        "false, 2, 900, 1, 100, 100, ledger, RECYCLED",
        "false, 2, 900, 2, 100, 200, ledger,",
        "false, 1, 150, 2, 100, 200, ledger,",
        "false, 1, 900, 1, 100, 200, ledger,",
        "false, 1, 900, 2, 130, 200, ledger,",
        "false, 1, 900, 2, 100, 170, ledger,",
        "false, 1, 900, 2, 100, 200, stock,"})
    void aReportMustHaveEachCommitOrAGap(boolean passes, int timeline, long end, int count, long first, long last,
            String table, Gap gap) {
        Manifest wal = new Manifest("1", Instant.ofEpochSecond(9), new Timeline(timeline), new Lsn(50),
                new Timeline(timeline), new Lsn(end), new Lsn(end), 16, Optional.ofNullable(gap));
        LostCommits report = new LostCommits(wal, "", count, 0, Optional.of(Instant.ofEpochMilli(first)),
                Optional.of(Instant.ofEpochMilli(last)), List.of("postgres.public." + table), 1, false, false);
        List<Ledger.Commit> lost = Stream.of(100L, 200L).map(at ->
                new Ledger.Commit(at, new Ledger.Reign("n1", 18, 1), at, at * 1_000_000, at * 1_000_000)).toList();

        assertEquals(passes, new ReportedLosses(List.of(report), Instant.EPOCH).omission(lost).isEmpty());
    }
}
