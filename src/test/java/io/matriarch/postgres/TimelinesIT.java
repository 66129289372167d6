package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lineage;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Timeline;
import io.matriarch.ha.CutVote;
import io.matriarch.ha.Operation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Granted timeline numbers, their placeholders, and files of timelines that the data has not reached. */
class TimelinesIT extends ThreeMembers {

    @Test
    void twoPromotionsFromOnePositionTakeTheirOwnNumbersAndTheAbandonedOneIsRewound() throws Exception {
        trio();
        loseA();
        promote(b, 2, 7);
        assertTrue(b.postgres.fence(START));
        promote(c, 3, 9);

        b.mustRun(new Operation.StartReplica(Optional.of(c.asUpstream()), START));

        awaitRows(b, "9");
        assertFalse(wasCloned(b));
        assertTrue(HistoryFiles.isPlaceholder(history(b, 2)), "the file of the abandoned timeline is replaced");
    }

    @Test
    void aRunningStandbyDoesNotAdoptAPlaceholderAndFollowsAcrossSkippedNumbers() throws Exception {
        trio();
        loseA();
        Files.writeString(history(c, 2), HistoryFiles.PLACEHOLDER);
        promote(b, 5, 9);
        assertEquals(List.of(1), parents(b), "skipped numbers are no ancestors");

        c.mustRun(follow(b));

        awaitRows(c, "9");
        c.awaitStatus("on the new timeline", status -> status.timeline().equals(new Timeline(5)));
    }

    @Test
    void aClonedSourceServesTheHistoryFilesThatItsBaseBackupLacked() throws Exception {
        trio();
        loseA();
        promote(b, 3, 8);
        b.mustRun(new Operation.Stop(Operation.StopMode.FAST, false, START));
        b.mustRun(new Operation.StartReplica(Optional.empty(), START));
        promote(b, 5, 9);
        String ancestor = Files.readString(history(b, 3));
        b.mustRun(new Operation.Stop(Operation.StopMode.FAST, false, START));
        for (int timeline = 2; timeline < 5; timeline++) {
            Files.delete(history(b, timeline));
        }
        b.mustRun(new Operation.StartPrimary(START));

        c.mustRun(follow(b));

        awaitRows(c, "8,9");
        assertEquals(ancestor, Files.readString(history(b, 3)));
        assertTrue(HistoryFiles.isPlaceholder(history(b, 4)));
    }

    @Test
    void aStandbyWhoseNewestFileIsAPlaceholderOpensAfterARestart() throws Exception {
        trio();
        c.mustRun(new Operation.Stop(Operation.StopMode.FAST, false, START));
        Files.writeString(history(c, 2), HistoryFiles.PLACEHOLDER);
        a.sql("INSERT INTO t VALUES (1)");

        c.mustRun(new Operation.StartReplica(Optional.of(a.asUpstream()), START));

        awaitRows(c, "1");
    }

    @Test
    void aPlaceholderDoesNotHideTheRealTimelineOfTheSource() throws Exception {
        trio();
        loseA();
        Files.writeString(history(c, 2), HistoryFiles.PLACEHOLDER);
        promote(b, 2, 9);

        c.mustRun(follow(b));

        awaitRows(c, "9");
    }

    @Test
    void aStandbyWhoseLinkBrokeInTheSegmentOfTheForkKeepsEveryCommit() throws Exception {
        trio();
        a.sql("CREATE TABLE filler AS SELECT generate_series(1, 5000); INSERT INTO t VALUES (1)");
        Lsn end = loseA();
        promote(b, 2, 7);
        String segment = new WalSegments(b.config.dataDir(), SEGMENT).nameAt(new Timeline(2), end);
        byte[] begun = Arrays.copyOf(Arrays.copyOf(Files.readAllBytes(wal(b).resolve(segment)), 16_384), SEGMENT);
        Files.write(wal(c).resolve(segment), begun);
        Files.copy(history(b, 2), history(c, 2));
        TestMember.giveToPostgres(wal(c).resolve(segment));
        TestMember.giveToPostgres(history(c, 2));

        Lineage lineage = c.look().lineage();
        CutVote vote = c.postgres.cut(nextEpoch(), START).orElseThrow();
        assertEquals(List.of(new Timeline(1), new Timeline(2)), List.of(lineage.timeline(), lineage.unreached()));
        assertEquals(new Timeline(1), vote.timeline(), "it has nothing of timeline 2");

        assertTrue(c.postgres.fence(START));
        assertEquals(vote.position(), c.postgres.cut(nextEpoch(), START).orElseThrow().position());
        c.mustRun(new Operation.StartReplica(Optional.empty(), START));
        promote(c, 3, 9);
        awaitRows(c, "1,9");
    }

    @Test
    void aLaggingCandidateForgetsAnAbandonedHistoryFile() throws Exception {
        laggingWithAbandonedFile();
        assertEquals(new Timeline(2), c.look().lineage().unreached());

        c.mustRun(new Operation.Restart(START));
        promote(c, 3, 9);

        assertEquals(List.of(1), parents(c), "the history does not run backwards");
        b.mustRun(new Operation.StartReplica(Optional.of(c.asUpstream()), START));
        awaitRows(b, "9");
    }

    @Test
    void aFollowerWithAnAbandonedHistoryFileIsRestartedAndFollows() throws Exception {
        laggingWithAbandonedFile();
        a.mustRun(new Operation.StartReplica(Optional.empty(), START));
        promote(a, 3, 9);

        c.mustRun(follow(a));

        awaitRows(c, "1,9");
    }

    @Test
    void aPromotionThatTakesAnotherNumberLeavesNoPrimary() throws Exception {
        trio();
        loseA();
        promote(b, 2, 7);
        Files.copy(history(b, 2), history(c, 2));
        TestMember.giveToPostgres(history(c, 2));

        assertFalse(c.run(new Operation.Promote(new Timeline(2)), () -> true).success());

        assertFalse(c.look().mayWrite());
    }

    @Test
    void aFormerPrimaryRemembersItsOwnTimelineUntilItHasASource() throws Exception {
        trio();
        loseA();
        promote(b, 2, 7);
        assertTrue(b.postgres.fence(START));
        b.mustRun(new Operation.StartReplica(Optional.empty(), START));
        assertTrue(b.look().lineage().written());
        assertFalse(c.look().lineage().written());

        promote(c, 3, 9);
        b.mustRun(follow(c));

        awaitRows(b, "9");
        assertFalse(b.look().lineage().written());
    }

    /** Leaves {@code c} running before row 1, with the lost timeline of {@code b} as its recovery target. */
    private void laggingWithAbandonedFile() throws Exception {
        trio();
        cut(c);
        a.sql("INSERT INTO t VALUES (1)");
        awaitRows(b, "1");
        assertTrue(a.postgres.fence(START));
        promote(b, 2, 7);
        assertTrue(b.postgres.fence(START));
        Path file = Files.copy(history(b, 2), history(c, 2));
        TestMember.giveToPostgres(file);
        TestMember.await("the new recovery target", () -> {
            c.postgres.nudge();
            return serverLog(c).contains("new target timeline is 2");
        });
    }

    private static List<Integer> parents(TestMember member) {
        return member.look().lineage().forks().stream().map(fork -> fork.timeline()).toList();
    }
}
