package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.tools.drill.AgentLaunch;
import io.matriarch.tools.drill.PatientSql;
import io.matriarch.tools.drill.ServerAccount;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The agent as a process: what it is, what it leaves behind, what signals do. The steps build on each other. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ProcessIT {

    private static final String LINE = "\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d,\\d{3} (DEBUG|INFO|WARNING|ERROR|CRITICAL): .*";
    private static final String CUT_OFF = "sh -c 'echo reached > %s; sleep 100; true'";
    private static final String WORK_MEM = "postgresql.parameters.work_mem";

    private TriedAgent first;
    private TriedAgent second;
    private AgentLaunch launch;
    private Path dir;

    @BeforeAll
    void prepare(@TempDir Path temp) throws IOException {
        dir = temp.toRealPath();
        ServerAccount account = ServerAccount.choose();
        account.own(dir);
        launch = AgentLaunch.find(account, dir, text -> { });
        first = TriedAgent.in(dir, "first", launch);
        // An agent may take its time to come back here without its PostgreSQL being ended by the guard.
        first.edit(settings -> settings.change("raft.leader_lease", "30s"));
        second = TriedAgent.in(dir, "second", launch).join(first, "node2");
    }

    @AfterAll
    void stop() {
        second.close();
        first.close();
    }

    @Test
    @Order(1)
    void aFoundingThatWasCutOffIsPutAsideAndDoneAnew() throws IOException {
        Path reached = first.site().dir().resolve("reached");
        first.edit(settings -> settings.add("bootstrap.post_bootstrap", CUT_OFF.formatted(reached)));
        first.start().await("the founding is under way", () -> Files.exists(reached));
        long half = first.node().postmaster().orElseThrow();
        first.kill9();

        first.edit(settings -> settings.remove("bootstrap.post_bootstrap"));
        first.start().awaitWords("the bootstrap of the cluster was interrupted; its incomplete data is now in " + beside(first, "failed"));
        first.awaitPrimary();
        assertFalse(first.node().postmaster().orElseThrow() == half);
        assertEquals(List.of("replicator", "rewinder"), PatientSql.run(first.node().sql(),
                "select rolname from pg_roles where rolname in ('replicator', 'rewinder') order by 1"));
        assertFalse(Files.exists(beside(first, "founding")));
        assertTrue(Files.exists(beside(first, "failed").resolve("PG_VERSION")));
    }

    @Test
    @Order(2)
    void aCloneThatWasCutOffIsDoneAnewAndItsProgramDoesNotGoOn() throws IOException {
        second.edit(settings -> settings.add("postgresql.basebackup", Map.of("max-rate", "32k")));
        second.start().await("the clone is under way", () -> Files.exists(beside(second, "staging").resolve("base")));
        second.kill9();
        long orphan = copying().orElseThrow(() -> new AssertionError("the copy outlives its agent, else this test shows nothing"));

        second.edit(settings -> settings.remove("postgresql.basebackup"));
        second.start().await("the second streams from the first", () -> first.node().sql().streaming().equals(List.of("node2")));
        assertTrue(second.errors().contains("left by an earlier agent: pg_basebackup"), second.errors());
        assertFalse(runs(orphan));
        assertFalse(Files.exists(beside(second, "staging")));
        second.terminate();
        assertEquals(0, second.awaitEnd(TriedAgent.STOP_SECONDS), second.errors());
    }

    @Test
    @Order(3)
    void killedItLeavesPostgresqlRunningWithoutItsPipesAndAdoptsItLater() throws IOException {
        long postmaster = first.node().postmaster().orElseThrow();
        first.kill9();
        assertTrue(first.node().sql().isWritable(), "PostgreSQL runs on");

        assertEquals(1, launch.command().size(), "the launcher script");
        Path link = Files.createSymbolicLink(dir.resolve("link"), Path.of(launch.command().get(0)).toAbsolutePath());
        first.start(List.of(link.toString()), Map.of("PATH", "/nowhere", "JAVA_HOME", System.getProperty("java.home")), true);
        first.awaitPrimary();
        assertEquals(postmaster, first.node().postmaster().orElseThrow(), "the same server");
        assertTrue(Files.readSymbolicLink(Path.of("/proc/" + first.pid() + "/exe")).endsWith("java"), "the process is Java itself");
        assertEquals("", first.output());
        assertEquals(List.of(), first.errors().lines().filter(line -> !line.matches(LINE)).toList());
        Files.delete(link);
    }

    @Test
    @Order(4)
    void aHangupReadsTheConfigurationAgainAndAWrongOneChangesNothing() throws Exception {
        first.edit(settings -> settings.add(WORK_MEM, "7MB"));
        first.hangUp();
        first.await("the parameter is in force", () -> Optional.of(List.of("7MB")).equals(first.node().sql().ask("show work_mem")));

        first.edit(settings -> settings.add("postgresql.pg_ctl_timeout", "soon").change(WORK_MEM, "8MB"));
        first.hangUp();
        first.awaitWords("The configuration was not reloaded, the former one stays in effect: ");
        first.awaitWords("postgresql.pg_ctl_timeout: 'soon' is not valid");
        assertEquals(List.of("7MB"), PatientSql.run(first.node().sql(), "show work_mem"));
    }

    @Test
    @Order(5)
    void aHangupTakesTheLogElsewhere() throws Exception {
        Path directory = first.site().dir().resolve("log");
        first.edit(settings -> settings.remove("postgresql.pg_ctl_timeout").add("log",
                Map.of("dir", directory, "type", "json", "format", List.of(Map.of("levelname", "level"), "message"))));
        String reloaded = "Reloaded the configuration.";
        long before = first.errors().lines().filter(line -> line.endsWith(reloaded)).count();
        first.hangUp();
        Path log = directory.resolve("patroni.log");
        first.await("the reload is told of there", () -> Files.exists(log)
                && read(log).contains("{\"level\": \"INFO\", \"message\": \"" + reloaded + "\"}"));
        assertEquals(before, first.errors().lines().filter(line -> line.endsWith(reloaded)).count(), "and not on standard error");
    }

    @Test
    @Order(6)
    void terminatedItStopsPostgresqlAndItselfHoweverLongThatTakes() throws Exception {
        Path stopped = first.site().dir().resolve("stopped");
        first.edit(settings -> settings.change(WORK_MEM, "9MB")
                .add("postgresql.before_stop", "sh -c 'sleep 16; echo done > " + stopped + "'"));
        first.hangUp();
        first.await("the settings are in force", () -> Optional.of(List.of("9MB")).equals(first.node().sql().ask("show work_mem")));
        first.terminate();
        assertEquals(0, first.awaitEnd(TriedAgent.STOP_SECONDS), first.errors());
        assertTrue(Files.exists(stopped), "it was waited for");
        assertTrue(first.node().postmaster().isEmpty());
        assertTrue(first.node().processes().isEmpty());
    }

    private static List<String> read(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Optional<Long> copying() {
        return ProcessHandle.allProcesses().filter(p -> p.info().commandLine().orElse("").contains("pg_basebackup --pgdata="
                + beside(second, "staging"))).map(ProcessHandle::pid).findFirst();
    }

    private static Path beside(TriedAgent agent, String suffix) {
        return agent.site().dataDir().resolveSibling("data." + suffix);
    }

    /** A process that has ended may stay in the table until its adoptive parent asks for it; then it has no words any more. */
    private static boolean runs(long pid) throws IOException {
        Path words = Path.of("/proc", Long.toString(pid), "cmdline");
        try {
            return Files.readAllBytes(words).length > 0;
        } catch (NoSuchFileException e) {
            return false;
        }
    }
}
