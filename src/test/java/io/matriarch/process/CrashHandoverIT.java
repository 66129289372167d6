package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.OnDisk;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.AgentLaunch;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.PatientSql;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.RestDoor;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A primary that crashes with much WAL to recover hands over or recovers in place, and no acknowledged row is lost. */
@Needs(Program.POSTGRES)
@Tag(Part.CLUSTERS)
@OnDisk
class CrashHandoverIT {

    @TempDir
    Path temp;

    @Test
    void inAsynchronousModeRowsThatNoReplicaHasSurviveEveryCrash() throws Exception {
        Path dir = temp.toRealPath();
        try (RunningCluster running = start(AgentLaunch.find(ServerAccount.choose(), dir, text -> { }), agent -> { })) {
            LocalAgent first = withWalToRecover(running);
            List<Path> obstacles = running.cluster().agents().stream().map(agent -> agent.site().dataDir().resolve("pgsql_tmp.wal_tail")).toList();
            for (Path inPlaceOfTheFile : obstacles) {
                Files.createDirectory(inPlaceOfTheFile);
            }
            killBackend(running, first);
            assertRecoversInPlace(running, first, "cannot send WAL to");
            for (Path obstacle : obstacles) {
                Files.delete(obstacle);
            }

            killBackend(running, withWalToRecover(running));
            assertHandsOver(running, first, "CRASH_SENDS_WAL");

            LocalAgent second = withWalToRecover(running);
            second.killPostmaster();
            assertRecoversInPlace(running, second, "less than 10 minutes ago");

            LocalAgent third = running.cluster().agents().stream().filter(agent -> agent != first && agent != second).findFirst().orElseThrow();
            makePrimary(running, third);
            withholdRows(running, withWalToRecover(running));
            third.killPostmaster();
            assertHandsOver(running, third, "CRASH_SENDS_WAL");
        }
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES) // includes the build of the release
    void anAgentOfAReleaseWithoutHandOverIsNoCandidateButAcknowledgesTheCommitsOfTheSuccessor() throws Exception {
        ReleasedProgram programs = ReleasedProgram.find(System.getProperty("matriarch.released", "d3a07e19"), temp.toRealPath());
        try (RunningCluster running = start(programs.launch(),
                agent -> ReleasedProgram.use(agent.site(), agent.name().equals("node1") ? programs.current() : programs.released()))) {
            LocalAgent old = running.cluster().agent("node1");
            makePrimary(running, old);
            withholdRows(running, withWalToRecover(running));
            old.killPostmaster();
            assertRecoversInPlace(running, old, "runs a release that cannot take over after a crash");

            LocalAgent upgraded = running.replica();
            programs.replace(upgraded);
            running.awaitWhole();
            running.changeConfig(Map.of("synchronous_mode", "quorum"));
            running.await("two quorum standbys", () -> running.cluster().synchronousReplicas(old).size() == 2);
            withWalToRecover(running).killPostmaster();
            assertHandsOver(running, old, "CRASH_FENCES");
            assertEquals(upgraded, running.primary());
        }
    }

    private RunningCluster start(AgentLaunch launch, RunningCluster.Preparation prepared) throws IOException {
        RunningCluster running = RunningCluster.start(
                ClusterBuilder.in(temp.toRealPath()).launch(launch).replication(Replication.ASYNC), prepared);
        running.writeSlowly();
        return running;
    }

    private static void makePrimary(RunningCluster running, LocalAgent member) {
        running.awaitWhole();
        if (running.primary() != member) {
            RestDoor.Reply reply = member.rest().post("/switchover", Map.of("leader", running.primary().name(), "candidate", member.name())).orElseThrow();
            assertEquals(200, reply.status(), reply::text);
            running.awaitWhole();
        }
    }

    /** Returns the primary once it has more WAL since its checkpoint than the threshold, and every agent knows that this WAL is replayed. */
    private static LocalAgent withWalToRecover(RunningCluster running) {
        running.changeConfig(Map.of("crash_handover_threshold", 1 << 20));
        LocalAgent primary = running.primary();
        running.await("the checkpoint after a promotion", () -> isTrue(primary,
                "SELECT pg_walfile_name(pg_current_wal_lsn()) LIKE lpad(upper(to_hex(timeline_id)), 8, '0') || '%' FROM pg_control_checkpoint()"));
        PatientSql.run(primary.sql(), "SELECT count(pg_logical_emit_message(true, 'x', repeat('x', 1 << 20))) FROM generate_series(1, 4)");
        running.awaitWrites();
        running.await("the position", () -> isTrue(primary, "SELECT count(*) = 2 FROM pg_stat_replication, pg_control_checkpoint() WHERE replay_lsn - redo_lsn > 4 << 20"));
        for (LocalAgent agent : running.cluster().agents()) {
            running.await("a poll of " + agent.name(), () -> agent.rest().get("/patroni?max_age=0&wait=1000").isPresent());
        }
        return primary;
    }

    private static boolean isTrue(LocalAgent agent, String query) {
        return agent.sql().ask(query).equals(Optional.of(List.of("t")));
    }

    /** Suspends the walsenders until the primary has acknowledged rows that no replica has. Returns their process ids. */
    private static List<String> withholdRows(RunningCluster running, LocalAgent primary) {
        running.await("the walsenders", () -> isTrue(primary, "SELECT count(*) = 2 FROM pg_stat_replication"));
        List<String> walSenders = primary.sql().ask("SELECT pid FROM pg_stat_replication").orElseThrow();
        walSenders.forEach(pid -> Shell.must(List.of("kill", "-STOP", pid)));
        running.awaitRows(20);
        running.cluster().agents().stream().filter(agent -> agent != primary).forEach(replica -> assertNotEquals(0, running.lostOn(replica), replica.name()));
        return walSenders;
    }

    /** Kills a walsender while rows are withheld. The one that stays suspended delays the postmaster's own recovery, which would be short here. */
    private static void killBackend(RunningCluster running, LocalAgent primary) {
        long postmaster = primary.postmaster().orElseThrow();
        Shell.must(List.of("kill", "-KILL", withholdRows(running, primary).get(0)));
        running.await("the fence", () -> primary.postmaster().orElse(0) != postmaster);
    }

    private static void assertHandsOver(RunningCluster running, LocalAgent old, String rule) throws IOException {
        running.await("another primary", () -> running.cluster().primary().filter(primary -> primary != old).isPresent());
        running.awaitWrites();
        running.assertNothingLost();
        running.awaitWhole();
        String log = Files.readString(old.site().log());
        String events = old.rest().get("/events").orElseThrow().text();
        assertTrue(events.contains(rule) && events.contains("CRASH_HANDS_OVER") && !log.contains("single user mode"), log + events);
    }

    private static void assertRecoversInPlace(RunningCluster running, LocalAgent primary, String reason) throws IOException {
        running.awaitWrites();
        assertEquals(primary, running.primary());
        running.assertNothingLost();
        running.awaitWhole();
        String log = Files.readString(primary.site().log());
        assertTrue(log.contains("No hand-over after the crash") && log.contains(reason), log);
    }
}
