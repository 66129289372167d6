package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.doctor.Failure;
import io.matriarch.doctor.KnownCause;
import io.matriarch.doctor.ServerFacts;
import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Operation.StopMode;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The facts of a member have the errors that its agent or its PostgreSQL has logged, until the cause is removed. */
@Needs(Program.POSTGRES)
class DoctorCausesIT extends TwoMembers {

    private static ServerFacts facts(TestMember member) {
        return member.postgres.facts().server();
    }

    private static Failure await(TestMember member, String activity) {
        TestMember.await("a failure of " + activity, () -> facts(member).failure(activity).isPresent());
        return facts(member).failure(activity).orElseThrow();
    }

    @Test
    void aFailedStartIsFoundInTheLogOfTheCollector() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        a.mustRun(new Operation.Stop(StopMode.FAST, true, START));
        Path file = a.config.dataDir().resolve("postgresql.auto.conf");
        String collector = "logging_collector = on\nlog_filename = 'same.log'\n";
        Path needed = a.config.dataDir().resolve("pg_twophase");
        Path away = a.home.resolve("away");
        Files.move(needed, away);
        for (String format : List.of("stderr", "csvlog")) {
            Files.writeString(file, collector + "log_destination = " + format + "\n");
            LongTaskStatus.Outcome outcome = a.run(new Operation.StartPrimary(START), () -> true);
            assertFalse(outcome.success() || outcome.message().contains("pg_twophase"), outcome.message());
            assertEquals("FATAL:  could not open directory \"pg_twophase\": No such file or directory",
                    facts(a).silence(), format);
        }
        Files.move(away, needed);
        a.mustRun(new Operation.StartPrimary(START));
        assertEquals(Optional.empty(), facts(a).failure(Failure.START));
    }

    @Test
    void aRejectedParameterIsNamedUntilItIsCorrected() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        Map<String, String> wrong = Map.of("work_mem", "64XB", "secret text", "1");
        assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters", wrong))));
        assertEquals("work_mem", facts(a).settings().get(ServerFacts.LEFT_OUT));
        Map<String, String> corrected = Map.of("work_mem", "64MB");
        assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters", corrected))));
        assertFalse(facts(a).settings().containsKey(ServerFacts.LEFT_OUT));
    }

    @Test
    void aFailedCloneAndARefusedReplicaAreExplained() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        a.sql("ALTER ROLE stream PASSWORD 'another'");
        assertFalse(b.run(new Operation.CloneFrom(a.asUpstream(), true), () -> true).success());
        Failure clone = facts(b).whyDown().orElseThrow();
        assertEquals(Optional.of(KnownCause.PASSWORD), clone.known(), clone.error());
        assertEquals("", facts(b).silence(), "a command that waits for a start gives up only on a FATAL line");

        a.sql("ALTER ROLE stream PASSWORD 'st''ream'");
        b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
        b.awaitStreamingFrom(a);
        assertEquals(List.of(), facts(b).failures());

        a.sql("ALTER ROLE stream PASSWORD 'another'");
        a.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_replication");
        TestMember.await("the receiver is refused", () -> facts(b).failure(Failure.STREAMING)
                .filter(failure -> failure.known().equals(Optional.of(KnownCause.PASSWORD))).isPresent());
        a.sql("ALTER ROLE stream PASSWORD 'st''ream'");
        TestMember.await("the error is gone", () -> facts(b).failures().isEmpty());
    }

    @Test
    void aFailedRewindIsNotHiddenByTheCloneThatFailsAfterIt() throws Exception {
        pair();
        b.mustRun(new Operation.Follow(Optional.empty()));
        TestMember.await("no receiver", () -> b.look().receiver().isEmpty());
        a.sql("INSERT INTO t VALUES (7)");
        b.mustRun(new Operation.Promote());
        assertTrue(a.postgres.fence(START));
        b.sql("REVOKE ALL ON FUNCTION pg_read_binary_file(text) FROM rewinder");
        Path closed = Files.createFile(b.config.dataDir().resolve("closed"));
        Files.setPosixFilePermissions(closed, Set.of());
        assertFalse(a.run(new Operation.StartReplica(Optional.of(b.asUpstream()), START), () -> true).success());
        String error = facts(a).whyDown().orElseThrow().error();
        assertTrue(error.contains("\"./closed\": Permission denied") && error.contains("pg_read_binary_file"), error);
        assertEquals(Optional.of(KnownCause.SOURCE_FILE), facts(a).whyDown().orElseThrow().known());

        Files.delete(closed);
        a.mustRun(new Operation.CloneFrom(b.asUpstream(), true));
        a.awaitStreamingFrom(b);
        assertEquals(Optional.empty(), facts(a).failure(Failure.START));
    }

    @Test
    void aRefusalOfTheAgentIsToldFromAServerThatHangs() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        Path file = a.config.dataDir().resolve("pg_hba.conf");
        String rules = Files.readString(file);
        Files.writeString(file, "host shop shop 0.0.0.0/0 md5\n");
        TestMember.signal("HUP", a.postmasterPid());
        Failure refusal = await(a, Failure.LOGIN);
        assertTrue(refusal.error().contains("no pg_hba.conf entry"), refusal.error());
        assertEquals(Optional.of(KnownCause.NO_RULE), refusal.known());

        Files.writeString(file, rules);
        TestMember.signal("HUP", a.postmasterPid());
        TestMember.await("the agent logs in", () -> facts(a).failures().isEmpty());
        a.sql("ALTER ROLE boss PASSWORD 'another'");
        assertEquals(Optional.of(KnownCause.PASSWORD), await(a, Failure.LOGIN).known());
    }

    @Test
    void aMissingArchiveProgramIsQuoted() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        a.mustRun(new Operation.Stop(StopMode.FAST, true, START));
        Files.writeString(a.config.dataDir().resolve("postgresql.auto.conf"),
                "archive_mode = on\narchive_command = 'no-such-program %p'\n");
        a.mustRun(new Operation.StartPrimary(START));
        a.sql("CREATE TABLE archived (); SELECT pg_switch_wal()");
        String error = await(a, Failure.ARCHIVING).error();
        assertTrue(error.contains("exit code 127") && error.contains("no-such-program"), error);
    }

    @Test
    void aLogThatHangsDoesNotHoldUpAFailedStart() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        a.mustRun(new Operation.Stop(StopMode.FAST, true, START));
        Path data = a.config.dataDir();
        Files.writeString(data.resolve("postgresql.auto.conf"), "logging_collector = on\n");
        Path list = data.resolve("current_logfiles");
        Path needed = data.resolve("pg_logical/replorigin_checkpoint");
        replaceByPipe(needed); // holds the start, which fails when the pipe is closed
        assertTrue(a.postgres.begin(new Operation.StartPrimary(START), TestMember.now(), () -> true));
        OutputStream hold = assertTimeoutPreemptively(START, () -> Files.newOutputStream(needed));
        try (hold) {
            TestMember.await("the collector runs", () -> Files.exists(list));
            replaceByPipe(list);
        }
        try {
            TestMember.await("the start fails", () -> !a.postgres.task().orElseThrow().isRunning());
            assertFalse(a.postgres.task().orElseThrow().outcome().orElseThrow().success());
        } finally {
            new RandomAccessFile(list.toFile(), "rw").close(); // releases the reader
        }
    }

    private static void replaceByPipe(Path file) throws Exception {
        Files.deleteIfExists(file);
        assertEquals(0, new ProcessBuilder("mkfifo", "-m", "644", file.toString()).start().waitFor());
    }

    @Test
    void aLogThatHangsHidesNoFacts() throws Exception {
        pair();
        Path pipe = b.config.dataDir().resolve("current_logfiles");
        replaceByPipe(pipe);
        try {
            assertTrue(assertTimeoutPreemptively(Duration.ofSeconds(5), () -> facts(b)).replica());
            assertTrue(a.postgres.fence(START));
            TestMember.await("no receiver", () -> b.look().receiver().isEmpty());
            assertTrue(assertTimeoutPreemptively(Duration.ofSeconds(5), () -> facts(b)).replica());
        } finally {
            new RandomAccessFile(pipe.toFile(), "rw").close(); // releases the reader
            Files.delete(pipe);
        }
    }
}
