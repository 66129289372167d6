package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import io.matriarch.ha.Operation;
import io.matriarch.harness.LoopVolume;
import io.matriarch.tls.LogLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Starts and promotions with a WAL archive that hangs, is missing, or has files that are not the cluster's. */
class ClosedGateIT extends ArchivingMembers {

    @Test
    void aSwitchoverAndTheStartsAroundItNeverAskTheArchive() throws Exception {
        hang();
        pair();
        b.mustRun(new Operation.Restart(START));
        b.awaitStreamingFrom(a);
        stop(a);
        b.mustRun(new Operation.Promote());
        b.sql("INSERT INTO t VALUES (1)");
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        awaitRow(a, 1);
        assertEquals(List.of(), calls());
    }

    @Test
    void aReplicaSurvivesAMissingProgramAndAMissingWrapper() throws Exception {
        configure(settings("/nowhere/pgbackrest archive-get %f %p"), a, b);
        pair();
        long postmaster = b.postmasterPid();
        disconnect(b);
        b.postgres.advise(FEEDS);
        Path log = b.home.resolve("data-postgres.log");
        TestMember.await("a call", () -> text(log).contains("/nowhere/pgbackrest"));
        b.postgres.advise(FAILOVER);
        b.awaitStatus("the gate is closed", status -> !status.restores());
        Files.delete(b.home.resolve("data.wal-gate/fetch"));
        b.mustRun(new Operation.Promote());
        b.sql("INSERT INTO t VALUES (1)");
        assertEquals(postmaster, b.postmasterPid());
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Test
    void theHistoryFileOfATrialRestoreIsNeverFetched() throws Exception {
        pair();
        Files.writeString(archive.resolve("00000002.history"), "1\t0/1000100\tbefore 2026-01-01 00:00:00+00\n");
        stop(b);
        b.mustRun(new Operation.StartReplica(Optional.of(a.asUpstream()), START));
        b.awaitStreamingFrom(a);

        disconnect(b);
        b.postgres.advise(FEEDS);
        b.mustRun(new Operation.Restart(START));
        archiveRow(a, 1);
        b.postgres.nudge();
        awaitRow(b, 1);
        assertEquals(new Timeline(1), b.look().timeline());
        assertFalse(Files.exists(wal(b, "00000002.history")));
    }

    @Test
    void aFailoverReplaysTheArchiveUpToTheFirstMissingSegment() throws Exception {
        pair();
        disconnect(b);
        archiveRow(a, 1);
        String last = archiveRow(a, 2);
        assertTrue(a.postgres.fence(Duration.ofSeconds(5)));
        assertEquals(Optional.empty(), b.look().replicationState());
        b.postgres.advise(FAILOVER);
        b.mustRun(new Operation.Promote());
        assertTrue(hasRow(b, 2));
        assertEquals(last, calls().get(calls().size() - 2), calls().toString());
        assertTrue(calls().stream().noneMatch(name -> name.endsWith(".history")), calls().toString());
    }

    @Test
    void aFailoverGivesUpAnArchiveThatHangs() throws Exception {
        pair();
        assertTrue(a.postgres.fence(Duration.ofSeconds(5)));
        hang();
        b.postgres.advise(FAILOVER);
        try (LogLines log = new LogLines(RestoreGate.class.getName())) {
            b.mustRun(new Operation.Promote());
            log.await("WARN", "delivered nothing for 5");
        }
        b.sql("INSERT INTO t VALUES (1)");
        assertEquals(1, calls().size());
    }

    @Test
    void aCutEndsARunningCall() throws Exception {
        pair();
        stop(b);
        recycle(a);
        hang();
        b.mustRun(new Operation.StartReplica(Optional.of(a.asUpstream()), START));
        follow(b, a);
        ProcessTable.Identity call = hangingCall();
        assertTrue(b.postgres.cut(new Revision(7), START).isPresent());
        TestMember.await("the end of the call", () -> !call.isAlive());
        assertFalse(b.look().restores());
    }

    /** A process that writes to a frozen file system cannot be killed, like one that reads from a hanging mount. */
    @Test
    void aCallThatCannotBeKilledDelaysNeitherPromotionNorRestart() throws Exception {
        pair();
        disconnect(b);
        try (LoopVolume mount = LoopVolume.mount(directory.resolve("mount"), 32)) {
            TestMember.giveToPostgres(directory.resolve("mount"));
            beforeEachFetch("echo $$ >" + archive + "/hanging; : >" + directory + "/mount/file");
            mount.freeze();
            ProcessTable.Identity call;
            try {
                b.postgres.advise(FEEDS);
                call = hangingCall();
                TestMember.await("uninterruptible", () -> ProcessTable.progress(call).orElseThrow().state() == 'D');
                b.mustRun(new Operation.Promote());
                b.mustRun(new Operation.Restart(START));
                b.sql("INSERT INTO t VALUES (1)");
                assertTrue(call.isAlive());
            } finally {
                mount.thaw();
            }
            TestMember.await("the end of the call", () -> !call.isAlive());
        }
    }

    @Test
    void aServerThatWasGivenTheCommandItselfIsPromotedWithoutIt() throws Exception {
        pair();
        configure(settings(restoreCommand()), b); // the next agent finds them next to the data
        assertEquals("off", b.postgres.facts().server().settings().get("restores_directly"));
        hang();
        StringBuilder direct = new StringBuilder();
        SettingsFile.append(direct, "restore_command", restoreCommand());
        Files.writeString(b.config.dataDir().resolve("postgresql.conf"), direct, StandardOpenOption.APPEND);
        b.sql("SELECT pg_reload_conf()");
        TestMember.await("reloaded", () -> restoreCommand().equals(b.quietly("SHOW restore_command")));
        assertEquals("on", b.postgres.facts().server().settings().get("restores_directly"));
        b.postgres.close();
        b.postgres = b.reopen();
        b.mustRun(new Operation.Promote());
        assertEquals(List.of(), calls());
    }

    @Test
    void withoutACommandThereIsNoWrapper() throws Exception {
        configure(Map.of("ttl", 30), a, b);
        pair();
        assertEquals("", b.ask("SHOW restore_command"));
        assertFalse(Files.exists(b.home.resolve("data.wal-gate")));
    }

    /** A refusal would look like the end of the archive there. */
    @Test
    void theRecoveryOfABootstrapRunsTheCommandItself() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        stop(a);
        DataDirectory data = new DataDirectory(a.config.dataDir());
        ConfigurationFiles files = new ConfigurationFiles(data, data.path(), all -> all);
        ServerSettings settings = new ServerSettings(a.config, "test", a.asUpstream().name(), settings("other"));
        files.writeForRecovery(settings, Map.of(), Map.of("restore_command", "cp /a/%f %p"));
        assertEquals("cp /a/%f %p", SettingsFile.values(Files.readString(files.main())).get("restore_command"));
    }
}
