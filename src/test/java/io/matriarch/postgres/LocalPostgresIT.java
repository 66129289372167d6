package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.PostgresState;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Operation.StopMode;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.Upstream;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The port on real PostgreSQL: founding, cloning, streaming, promoting, settings. */
@Needs(Program.POSTGRES)
@Tag(Part.DEFAULT)
class LocalPostgresIT extends TwoMembers {

    private static final Map<String, Object> BY_ROLE = Map.of("postgresql", Map.of("use_unix_socket", true,
            "config_base_name", "server", "krbsrvname", "pg", "parameters_replica", Map.of("work_mem", "3MB"), "parameters_primary",
            Map.of("work_mem", "7MB"), "pg_hba_replica", List.of("local all all scram-sha-256", "local replication stream scram-sha-256",
                    "host all all 127.0.0.1/32 scram-sha-256")));

    @Test
    void aPairIsFoundedStreamsAndIsPromoted() throws Exception {
        assertEquals(PostgresStatus.DataDirectory.EMPTY, a.look().dataDirectory());
        assertTrue(b.postgres.applySettings(BY_ROLE));
        pair();
        PostgresStatus primary = a.look();
        assertTrue(primary.isRunningPrimary() && primary.mayWrite());
        assertEquals(1, primary.timeline().value());
        assertEquals(PostgresState.RUNNING, primary.state());
        assertEquals(List.of("2_b"), primary.slots());
        assertEquals("100", a.ask("SHOW max_connections"));
        assertEquals("test", a.ask("SHOW cluster_name"));
        PostgresStatus replica = b.look();
        assertTrue(replica.isRunningReplica() && !replica.mayWrite());
        assertEquals(primary.systemIdentifier(), replica.systemIdentifier());
        assertEquals(Optional.of("127.0.0.1:" + a.config.listenPort()), replica.following());
        assertEquals("streaming", replica.receiver().orElseThrow().status());
        assertEquals("3MB", b.ask("SHOW work_mem"));
        assertEquals(b.config.dataDir().resolve("server.conf").toString(), b.ask("SHOW config_file"));
        assertTrue(b.ask("SHOW primary_conninfo").contains(" krbsrvname=pg "), b.ask("SHOW primary_conninfo"));
        assertEquals("t", b.ask("SELECT client_port = -1 FROM pg_stat_activity WHERE application_name = 'Patroni heartbeat'"));

        a.mustRun(new Operation.Stop(StopMode.FAST, true, START));
        assertEquals(PostgresState.STOPPED, a.look().state());
        b.awaitStatus("nothing more comes", s -> s.receiver().isEmpty());
        assertFalse(b.run(new Operation.Promote(), () -> false).success());
        assertTrue(b.look().isRunningReplica(), "without the permit nothing happens");
        long t = System.nanoTime();
        b.mustRun(new Operation.Promote());
        b.sql("INSERT INTO t VALUES (1)");
        say("promote to first write", t);
        TestMember.await("the settings of a primary", () -> "7MB".equals(b.quietly("SHOW work_mem")));
        assertEquals("0", b.ask("SELECT count(*) FROM pg_hba_file_rules WHERE type = 'local' AND database = '{replication}'"));
        PostgresStatus promoted = b.awaitStatus("primary", PostgresStatus::isRunningPrimary);
        assertEquals(2, promoted.timeline().value());
        assertEquals(Map.of(), promoted.pendingRestart(), "settings of recovery wait for nothing on a primary");
        assertEquals(1, b.postgres.timelineHistory().orElseThrow().entries().size());

        Path base = a.config.dataDir().resolve("postgresql.base.conf");
        String before = Files.readString(base);
        Files.delete(base);
        t = System.nanoTime();
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        assertEquals(before, Files.readString(base), "restored from its copy");
        a.awaitStatus("streams from b", s -> s.receiver().isPresent());
        say("stopped primary rejoins without rewind", t);
        assertEquals(2, a.awaitStatus("timeline 2", s -> s.timeline().value() == 2).timeline().value());
    }

    @Test
    @Tag(Part.LONG)
    void aRunningReplicaFollowsTheNewPrimary() throws Exception {
        pair();
        TestMember c = TestMember.of("c", directory);
        try (c) {
            c.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            c.awaitStreamingFrom(a);
            long postmaster = c.postmasterPid();
            a.mustRun(new Operation.Stop(StopMode.FAST, true, START));
            b.mustRun(new Operation.Promote());
            long t = System.nanoTime();
            c.mustRun(new Operation.Follow(Optional.of(b.asUpstream())));
            say("follow", t);
            c.awaitStreamingFrom(b);
            say("follow until streaming", t);
            assertEquals(postmaster, c.postmasterPid(), "no restart is needed");
            assertEquals(Optional.of("127.0.0.1:" + b.config.listenPort()), c.look().following());
            c.mustRun(new Operation.Follow(Optional.empty()));
            assertEquals(Optional.empty(), c.look().following());
            a.mustRun(new Operation.StartPrimary(START)); // on timeline 1, which c has left without a checkpoint that tells of it
            c.mustRun(new Operation.Follow(Optional.of(a.asUpstream())));
            c.awaitStreamingFrom(a);
        }
    }

    @Test
    void settingsAreTakenOverAndWaitForARestartWhereTheyMust() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters",
                Map.of("max_connections", 55, "work_mem", "5MB", "max_wal_senders", 2, "no_such_thing", 1, "log_connections", "maybe")))));
        PostgresStatus s = a.awaitStatus("pending restart", x -> !x.pendingRestart().isEmpty());
        assertEquals(Map.of("max_connections", List.of("100", "55")), s.pendingRestart());
        TestMember.await("reloaded", () -> "5MB".equals(a.quietly("SHOW work_mem")));
        a.postgres.close();
        a.postgres = a.reopen(); // a new agent that has not read the store yet
        a.mustRun(new Operation.Restart(START));
        assertEquals(Map.of(), a.awaitStatus("primary", PostgresStatus::isRunningPrimary).pendingRestart());
        assertEquals("55", a.ask("SHOW max_connections"));
    }

    @Test
    void aFailedFoundingLeavesAnEmptyDirectory() throws Exception {
        TestMember c = TestMember.of("c", directory, true, Optional.of("exit 3; true"));
        try (c) {
            assertFalse(c.run(new Operation.Bootstrap(), () -> true).success());
            assertEquals(PostgresStatus.DataDirectory.EMPTY, c.look().dataDirectory());
            assertTrue(Files.exists(c.config.dataDir().resolveSibling("data.failed/PG_VERSION")));
        }
    }

    @Test
    void aTakenPortIsNamed() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        a.mustRun(new Operation.Stop(StopMode.FAST, false, START));
        try (java.net.ServerSocket taken = new java.net.ServerSocket(a.config.listenPort(), 1, java.net.InetAddress.getLoopbackAddress())) {
            var outcome = a.run(new Operation.StartPrimary(START), () -> true);
            assertFalse(outcome.success());
            assertTrue(outcome.message().contains("Address already in use"), outcome.message() + taken.getLocalPort());
        }
    }

    @Test
    void aCancelledCloneLeavesNothing() throws Exception {
        try (java.net.ServerSocket silent = new java.net.ServerSocket(0, 10, java.net.InetAddress.getLoopbackAddress())) {
            Upstream mute = new Upstream(new MemberName("mute"), "127.0.0.1", silent.getLocalPort(), Optional.empty(), 0);
            assertTrue(b.postgres.begin(new Operation.CloneFrom(mute, true), TestMember.now(), () -> true));
            assertFalse(b.postgres.begin(new Operation.Promote(), TestMember.now(), () -> true), "one at a time");
            TestMember.await("pg_basebackup runs", () -> ProcessHandle.allProcesses()
                    .anyMatch(p -> ProcessTable.commandLine(p.pid()).contains(b.config.dataDir() + ".staging")));
            b.postgres.cancel(START);
            assertFalse(b.postgres.task().orElseThrow().isRunning());
            assertFalse(b.postgres.task().orElseThrow().succeeded());
            assertTrue(ProcessHandle.allProcesses().noneMatch(p -> ProcessTable.commandLine(p.pid()).contains(b.config.dataDir() + ".staging")));
            assertEquals(PostgresStatus.DataDirectory.EMPTY, b.look().dataDirectory());
            assertFalse(Files.exists(b.config.dataDir().resolveSibling("data.staging")));
        }
    }

    @Test
    void aStoppedReplicaIsNeverStartedAsAPrimary() throws Exception {
        pair();
        b.mustRun(new Operation.Stop(StopMode.FAST, true, START));
        Files.delete(b.config.dataDir().resolve("standby.signal"));
        var outcome = b.run(new Operation.StartPrimary(START), () -> true);
        assertTrue(!outcome.success() && outcome.message().contains("shut down in recovery"), outcome.message());
        assertEquals(PostgresRole.REPLICA, b.look().role());
    }

    @Test
    void aDataDirectoryOfAnotherVersionIsNamed() throws Exception {
        Files.createDirectory(a.config.dataDir());
        Files.writeString(a.config.dataDir().resolve("PG_VERSION"), "9\n");
        String message = assertThrows(PostgresSetupException.class, a::reopen).getMessage();
        assertTrue(message.contains("is of PostgreSQL 9"), message);
    }

    @Test
    void aReplicaWithoutReceiverKnowsItsTimeline() throws Exception {
        pair();
        a.mustRun(new Operation.Stop(StopMode.FAST, true, START));
        b.mustRun(new Operation.Promote());
        a.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), START));
        b.sql("INSERT INTO t VALUES (9)");
        TestMember.await("a record of timeline 2 is replayed", () -> "9".equals(a.quietly("SELECT max(i) FROM t")));
        a.postgres.close();
        b.mustRun(new Operation.Stop(StopMode.IMMEDIATE, false, START));
        a.postgres = a.reopen();
        a.awaitStatus("timeline 2 without a receiver", s -> s.connectable() && s.receiver().isEmpty() && s.timeline().value() == 2);
    }

    @Test
    void aMemberMakesItsSlotBeforeItIsCopied() throws Exception {
        a.mustRun(new Operation.Bootstrap());
        b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
        assertEquals(List.of("2_b"), a.look().slots(), "also under a name that begins with a digit");
    }
}
