package io.matriarch.chaos;

import io.matriarch.lost.KeptWal.Manifest;
import io.matriarch.lost.LostCommits;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares lost acknowledged commits with the members' reports.
 *
 * @param origin the time at which {@link System#nanoTime} was zero
 */
record ReportedLosses(List<LostCommits> reports, Instant origin) {

    /** For reading two clocks. It is well below the time between two commits of a client. */
    private static final Duration TOLERANCE = Duration.ofMillis(5);

    /** Returns what the reports leave out without saying that WAL is missing. */
    Optional<String> omission(List<Ledger.Commit> lost) {
        Map<List<Object>, Long> counted = new HashMap<>();
        int expected = 0;
        for (Ledger.Commit commit : lost) {
            List<LostCommits> spanning = reports.stream().filter(report -> spans(report, commit)).toList();
            if (spanning.stream().anyMatch(report -> report.wal().gap().isPresent())) {
                continue;
            }
            List<LostCommits> covering = reports.stream().filter(report -> covers(report, commit)).toList();
            if (covering.isEmpty()) {
                return Optional.of("no report has " + commit + ", sent at " + origin.plusNanos(commit.sent()));
            }
            covering.forEach(report -> counted.merge(report.wal().branch(), report.transactions(), Math::max));
            expected++;
        }
        if (expected < lost.size()) {
            System.out.println((lost.size() - expected) + " of " + lost.size() + " lost commits lie in missing WAL");
        }
        long reported = counted.values().stream().mapToLong(Long::longValue).sum();
        return reported >= expected ? Optional.empty()
                : Optional.of(expected + " commits are lost, but " + reported + " are reported");
    }

    /** The position of a commit is one before its commit record, so it can precede the fork. */
    private boolean spans(LostCommits report, Ledger.Commit commit) {
        Manifest wal = report.wal();
        int timeline = commit.reign().timeline();
        return wal.forkTimeline().value() <= timeline && timeline <= wal.timeline().value()
                && commit.lsn() < wal.end().value() && origin.plusNanos(commit.sent()).isBefore(wal.keptAt());
    }

    private boolean covers(LostCommits report, Ledger.Commit commit) {
        boolean hasTable = report.tables().contains("postgres.public.ledger") || report.otherTables();
        return spans(report, commit) && hasTable && report.transactions() > 0
                && origin.plusNanos(commit.acknowledged()).plus(TOLERANCE).isAfter(report.firstCommit().orElseThrow())
                && origin.plusNanos(commit.sent()).minus(TOLERANCE).isBefore(report.lastCommit().orElseThrow());
    }
}
