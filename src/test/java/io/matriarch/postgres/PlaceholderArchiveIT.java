package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Timeline;
import io.matriarch.ha.Operation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The archive of a cluster that has skipped timeline numbers. */
class PlaceholderArchiveIT extends ArchivingMembers {

    private static final String ABANDONED = "1\t0/1000100\tno recovery target specified\n";

    private String mode = "on";
    private boolean overwrites;

    @Override
    String archiveMode() {
        return mode;
    }

    @Override
    String archiveCommand() {
        return "echo %f >>" + archive + "/pushed; "
                + (overwrites ? "install -m 644 %p " + archive + "/%f" : super.archiveCommand());
    }

    private List<String> pushedHistory() throws Exception {
        return Files.readAllLines(archive.resolve("pushed")).stream().filter(name -> name.endsWith("history")).toList();
    }

    private void switchOverTo(int timeline) {
        stop(a);
        b.mustRun(new Operation.Promote(new Timeline(timeline)));
    }

    private void awaitArchived(String name) {
        TestMember.await(name, () -> Files.exists(archive.resolve(name)));
    }

    @Test
    void aStandbyThatHasOnlyTheArchiveGetsPastSkippedNumbers() throws Exception {
        pair();
        switchOverTo(4);
        archiveRow(b, 9);
        configure(Map.of("standby_cluster", Map.of("restore_command", restoreCommand())), a);
        a.mustRun(new Operation.StartReplica(Optional.empty(), START));
        awaitRow(a, 9);
        assertEquals(List.of("00000004.history", "00000003.history", "00000002.history"), pushedHistory());
    }

    @Test
    void aStandbyStreamsPastTwoPromotionsInOneSegment() throws Exception {
        pair();
        stop(b);
        a.sql("INSERT INTO t VALUES (11)");
        for (int timeline : List.of(2, 4)) {
            a.postgres.fence(START); // a clean stop would begin a new segment
            a.mustRun(new Operation.StartReplica(Optional.empty(), START));
            a.mustRun(new Operation.Promote(new Timeline(timeline)));
            a.sql("CHECKPOINT; INSERT INTO t VALUES (" + (timeline + 10) + ")");
        }
        hang();

        b.mustRun(new Operation.StartReplica(Optional.of(a.asUpstream()), START));

        TestMember.await("the last row", () -> {
            b.postgres.nudge();
            return hasRow(b, 14);
        });
        archiveRow(a, 15);
        List<String> pushed = Files.readAllLines(archive.resolve("pushed"));
        assertFalse(pushed.stream().anyMatch(name -> name.matches("00000002\\p{XDigit}{16}")), pushed.toString());
    }

    /** A successor that was lost, or a replica promoted by hand, has archived its own end of the same segment. */
    @Test
    void aPartialSegmentThatTheArchiveHasDoesNotBlockArchiving() throws Exception {
        pair();
        a.sql("INSERT INTO t VALUES (1)");
        awaitRow(b, 1);
        String partial = a.ask("SELECT pg_walfile_name(pg_current_wal_lsn())") + ".partial";
        Files.writeString(archive.resolve(partial), "of another promotion");
        a.postgres.fence(START);

        b.mustRun(new Operation.Promote(new Timeline(3)));

        TestMember.await("the partial segment", () -> Files.exists(wal(b, "archive_status/" + partial + ".done")));
        archiveRow(b, 9);
        assertEquals("of another promotion", Files.readString(archive.resolve(partial)));
        byte[] control = Files.readAllBytes(b.config.dataDir().resolve("global/pg_control"));
        ArchiveBacklog backlog = new ArchiveBacklog(new DataDirectory(b.config.dataDir()),
                ControlLayout.read(control).orElseThrow());
        TestMember.await("an empty backlog", () -> !Files.exists(backlog.file(partial, ArchiveBacklog.State.WAITING)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNameThatTheArchiveHasIsLeftAlone(boolean commandOverwrites) throws Exception {
        overwrites = commandOverwrites;
        configure(settings(restoreCommand()), a, b);
        pair();
        Files.writeString(archive.resolve("00000003.history"), ABANDONED);
        switchOverTo(4);
        awaitArchived("00000002.history");
        archiveRow(b, 9);
        assertEquals(ABANDONED, Files.readString(archive.resolve("00000003.history")));
        assertFalse(pushedHistory().contains("00000003.history"));
    }

    @Test
    void anArchiveThatCannotBeReadIsNotTakenToLackTheName() throws Exception {
        overwrites = true;
        configure(settings(restoreCommand()), a, b);
        pair();
        Files.writeString(archive.resolve("00000003.history"), ABANDONED);
        beforeEachFetch("exit 1");
        switchOverTo(4);
        TestMember.await("a lookup", () -> calls().contains("00000004.history"));
        beforeEachFetch("");
        awaitArchived("00000002.history");
        assertEquals(ABANDONED, Files.readString(archive.resolve("00000003.history")));
    }

    @Test
    void aStandbyThatArchivesIsNotBlockedByAPlaceholder() throws Exception {
        mode = "always";
        configure(settings(restoreCommand()), a, b);
        pair();
        Files.writeString(archive.resolve("00000002.history"), ABANDONED);
        switchOverTo(3);
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        String segment = archiveRow(b, 9);
        TestMember.await("archived by the standby", () -> {
            a.quietly("SELECT pg_reload_conf()"); // an archiver that has met the placeholder sleeps for a minute
            return Files.exists(wal(a, "archive_status/" + segment + ".done"));
        });
        assertTrue(HistoryFiles.isPlaceholder(wal(a, "00000002.history")));
        try (Stream<Path> marks = Files.list(wal(a, "archive_status"))) {
            assertFalse(marks.anyMatch(mark -> mark.toString().endsWith(".history.ready")));
        }
        assertEquals(ABANDONED, Files.readString(archive.resolve("00000002.history")));
    }
}
