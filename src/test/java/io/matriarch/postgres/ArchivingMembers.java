package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.ha.ArchiveAdvice;
import io.matriarch.ha.LongTaskStatus.Outcome;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Operation.StopMode;
import io.matriarch.ha.SlotStep;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;

/** Two members with a common WAL archive, whose {@code restore_command} records its calls and can be made to fail. */
abstract class ArchivingMembers extends TwoMembers {

    static final ArchiveAdvice FAILOVER =
            new ArchiveAdvice(false, true, false, new Timeline(1), TimelineHistory.ABSENT);
    static final ArchiveAdvice FEEDS = new ArchiveAdvice(true, false, false, new Timeline(1), TimelineHistory.ABSENT);

    Path archive;

    @BeforeEach
    void archive() throws IOException {
        archive = Files.createDirectory(directory.resolve("archive"));
        TestMember.giveToPostgres(archive);
        beforeEachFetch("");
        configure(settings(restoreCommand()), a, b);
    }

    String restoreCommand() {
        return "echo %f >>" + archive + "/calls; . " + archive + "/fault; cp " + archive + "/%f \"%p\"";
    }

    Map<String, Object> settings(String restoreCommand) {
        return Map.of("postgresql", Map.of("recovery_conf", Map.of("restore_command", restoreCommand),
                "parameters", Map.of("archive_mode", archiveMode(), "archive_command", archiveCommand(),
                        "wal_keep_size", "16MB")));
    }

    String archiveMode() {
        return "on";
    }

    String archiveCommand() {
        String file = archive + "/%f";
        return "cmp -s %p " + file + " && exit; test ! -f " + file + " && install -m 644 %p " + file;
    }

    static void configure(Map<String, Object> settings, TestMember... members) {
        for (TestMember member : members) {
            assertTrue(member.postgres.applySettings(settings));
        }
    }

    void beforeEachFetch(String shell) throws IOException {
        Files.writeString(archive.resolve("fault"), shell + "\n");
    }

    void hang() throws IOException {
        beforeEachFetch("echo $$ >" + archive + "/hanging; exec sleep 300");
    }

    /** Waits for a call to hang, and returns its process. */
    ProcessTable.Identity hangingCall() {
        TestMember.await("a hanging call", () -> !lines("hanging").isEmpty());
        return ProcessTable.look(Long.parseLong(lines("hanging").get(0))).orElseThrow();
    }

    /** Returns the names that the real command was asked for. */
    List<String> calls() {
        return lines("calls");
    }

    private List<String> lines(String name) {
        try {
            return Files.exists(archive.resolve(name)) ? Files.readAllLines(archive.resolve(name)) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void disconnect(TestMember replica) {
        replica.mustRun(new Operation.Follow(Optional.empty()));
        replica.awaitStatus("no receiver", status -> status.receiver().isEmpty());
    }

    static void stop(TestMember member) {
        member.mustRun(new Operation.Stop(StopMode.FAST, true, START));
    }

    static Outcome.Kind follow(TestMember replica, TestMember source) {
        Outcome outcome = replica.run(new Operation.Follow(Optional.of(source.asUpstream())), () -> true);
        assertTrue(outcome.success(), outcome.message());
        return outcome.kind();
    }

    /** Commits a row, and returns the name of its segment once that is archived. */
    String archiveRow(TestMember primary, int row) throws SQLException {
        primary.sql("INSERT INTO t VALUES (" + row + ")");
        String segment = primary.ask("SELECT pg_walfile_name(pg_switch_wal())");
        TestMember.await("archived", () -> Files.exists(wal(primary, "archive_status/" + segment + ".done")));
        return segment;
    }

    /** Commits rows up to 104, and has the primary remove the WAL from before them. */
    void recycle(TestMember primary) throws SQLException {
        primary.awaitStatus("no replicas", status -> status.replicas().isEmpty());
        for (String slot : primary.look().slots()) {
            assertTrue(primary.postgres.changeSlots(List.of(new SlotStep.Drop(slot, true))));
        }
        primary.awaitStatus("no slots", status -> status.slots().isEmpty());
        String first = archiveRow(primary, 100);
        for (int row = 101; row <= 104; row++) {
            archiveRow(primary, row);
            primary.sql("CHECKPOINT");
        }
        assertEquals("0", primary.ask("SELECT count(*) FROM pg_ls_waldir() WHERE name = '" + first + "'"));
    }

    static void awaitRow(TestMember member, int row) {
        TestMember.await("row " + row + " on " + member.name, () -> hasRow(member, row));
    }

    static boolean hasRow(TestMember member, int row) {
        return "1".equals(member.quietly("SELECT count(*) FROM t WHERE i = " + row));
    }

    static Path wal(TestMember member, String name) {
        return member.config.dataDir().resolve("pg_wal").resolve(name);
    }
}
