package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.doctor.Check;
import io.matriarch.harness.DoctorReport;
import io.matriarch.harness.Part;
import io.matriarch.tools.InProcess;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The doctor finds nothing in a healthy cluster, also after procedures of the manual. */
@Tag(Part.CLUSTERS)
class DoctorIT {

    /** These describe the machine that runs the test, and what it lacks: a load balancer and tuned keepalives. */
    private static final EnumSet<Check> OF_THE_MACHINE = EnumSet.of(Check.RAFT_FSYNC, Check.RAFT_SHARED_DISK, Check.RAFT_SPACE, Check.DISK_DATA,
            Check.CPU_STARVED,
            Check.CLOCK_OFFSET, Check.STALL_LEASE, Check.MEMORY, Check.HUGE_PAGES, Check.REMOVE_IPC, Check.AUTO_RESTART, Check.SERVICE_LIMITED, Check.KEEPALIVE,
            Check.LB_ABSENT, Check.LB_SLOW);
    private static final int UNKNOWN = 3;

    record Output(int exitCode, String text) {
    }

    @Test
    void aHealthyClusterHasNoFindingAfterANodeLostItsDiskAndAfterASwitchover(@TempDir Path dir) throws Exception {
        try (RunningCluster running = RunningCluster.start(ClusterBuilder.in(dir))) {
            running.writeSlowly();
            running.changeConfig(Map.of("postgresql", Map.of("parameters", Map.of("max_slot_wal_keep_size", "1GB"))));
            LocalAgent node = running.replica();
            awaitNoFinding(running, node);
            assertQueriesNeedNoEnvironment(node, running.primary());

            node.killNode();
            running.await("PostgreSQL is gone", () -> node.postmaster().isEmpty());
            Files.move(node.site().dir().resolve("raft"), dir.resolve("lost-raft"));
            Files.move(node.site().dataDir(), dir.resolve("lost-data"));
            node.start();
            awaitNoFinding(running, node);

            LocalAgent before = running.primary();
            running.await("a switchover", () -> !running.primary().equals(before) || matriarch(node, "switchover", "--force").text().contains("Successfully"));
            awaitNoFinding(running, node);
        }
    }

    @Test
    void aLibraryThatOneNodeLacksIsNamedUntilItIsInstalled(@TempDir Path dir) throws Exception {
        try (RunningCluster running = RunningCluster.start(ClusterBuilder.in(dir),
                agent -> YamlSettings.edit(agent, settings -> settings
                        .put("postgresql.parameters.dynamic_library_path", "$libdir:" + agent.site().dir())))) {
            running.awaitWhole();
            LocalAgent primary = running.primary();
            LocalAgent replica = running.replica();
            String libdir = sql(primary, "postgres", "SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR'").text();
            Path library = Path.of(libdir.lines().toList().get(1), "pg_trgm.so");
            for (LocalAgent agent : running.cluster().agents()) {
                if (!agent.equals(replica)) {
                    Files.copy(library, agent.site().dir().resolve("own.so"));
                }
            }
            assertEquals(0, sql(primary, "postgres", "CREATE DATABASE shop").exitCode());
            assertEquals(0, sql(primary, "shop",
                    "CREATE FUNCTION alike(text, text) RETURNS real LANGUAGE c AS 'own', 'similarity'").exitCode());

            String lack = "The library own is not installed";
            running.await("explain names it", () -> inProcess(primary, "explain").text().contains(lack));
            running.await("the plan names it", () -> inProcess(primary, "switchover", "--plan", "--force").text()
                    .contains("Warning: " + replica.name() + ": " + lack));
            assertEquals(1, sql(replica, "shop", "SELECT alike('a', 'b')").exitCode());

            Files.copy(library, replica.site().dir().resolve("own.so"));
            assertEquals(0, sql(replica, "shop", "SELECT alike('a', 'b')").exitCode());
            Output edit = inProcess(primary, "edit-config", "--force", "-s", "accepted_findings=[slot-unbounded]");
            assertEquals(0, edit.exitCode(), edit::text);
            running.await("the finding ends, and a hint is accepted", () -> {
                String text = inProcess(primary, "doctor").text();
                return text.contains("Accepted: slot-unbounded") && !text.contains("librar");
            });
        }
    }

    @Test
    void aFileThatPostgresCannotReadIsNamedBeforeAndAfterItBreaksAClone(@TempDir Path dir) throws Exception {
        try (RunningCluster running = RunningCluster.start(ClusterBuilder.in(dir))) {
            running.awaitWhole();
            LocalAgent primary = running.primary();
            LocalAgent replica = running.replica();
            Path closed = Files.writeString(primary.site().dataDir().resolve("base/1/1259.bak"), "of root");
            Files.setPosixFilePermissions(closed, Set.of());
            String warning = "PostgreSQL's user cannot read " + closed;
            running.await("the warning", () -> doctor(replica).contains(warning));
            assertTrue(doctor(replica).contains("file-unreadable " + primary.name()), () -> doctor(replica));

            inProcess(replica, "reinit", LocalCluster.SCOPE, replica.name(), "--force");
            String advice = "orrect that error on the member that " + replica.name() + " copies from";
            running.await("the advice", () -> words(inProcess(primary, "explain")).contains(advice));
            assertFalse(doctor(primary).contains("On " + replica.name() + ": Correct"), () -> doctor(primary));
            assertEquals(Set.of(), Files.getPosixFilePermissions(closed), "the file is left as it was");

            Files.move(closed, dir.resolve("1259.bak"));
            running.awaitWhole();
            running.await("no warning", () -> !DoctorReport.covering(primary.name(),
                    inProcess(primary, "doctor").text()).contains("file-unreadable"));
        }
    }

    private static String doctor(LocalAgent node) {
        return words(inProcess(node, "doctor"));
    }

    private static String words(Output output) {
        return output.text().replaceAll("\\s+", " ");
    }

    private static Output sql(LocalAgent member, String database, String statement) {
        return inProcess(member, "query", "--member", member.name(), "--superuser", "--strict", "--dbname", database,
                "--command", statement);
    }

    private static Output inProcess(LocalAgent node, String... arguments) {
        InProcess.Result result = InProcess.attempt(node.site().configFile(), arguments);
        return new Output(result.code(), result.output());
    }

    private static void assertQueriesNeedNoEnvironment(LocalAgent from, LocalAgent member) {
        assertEquals(new Output(0, "user\npostgres\n"), matriarch(from, "query", "--member", member.name(), "--superuser", "--strict", "--command", "SELECT user"));
        Output failed = matriarch(from, "query", "--member", member.name(), "--superuser", "--strict", "--command", "SELECT 1 / 0");
        assertEquals(1, failed.exitCode(), failed::text);
        assertTrue(failed.text().contains("22012"), failed::text);
    }

    /** Repeats the examination, because a member that has just started is still catching up. */
    private static void awaitNoFinding(RunningCluster running, LocalAgent node) {
        running.awaitWhole();
        List<Output> outputs = new ArrayList<>();
        try {
            running.await("the doctor finds nothing", () -> {
                Output output = matriarch(node, "doctor", "--format", "json");
                outputs.add(0, output);
                return output.exitCode() != UNKNOWN && output.text().contains("\"findings\"") && EnumSet.complementOf(OF_THE_MACHINE).stream()
                        .noneMatch(check -> output.text().contains('"' + check.id() + '"'));
            });
        } catch (AssertionError e) {
            throw new AssertionError("the last result was " + outputs.get(0), e);
        }
    }

    /** Returns what {@code doctor} prints. Fails unless it has examined the node. */
    static String report(LocalAgent node) {
        return DoctorReport.covering(node.name(), matriarch(node, "doctor").text());
    }

    static Output matriarch(LocalAgent node, String... arguments) {
        List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("matriarch.home"), "bin", "matriarch").toString(), "-c",
                node.site().configFile().toString()));
        command.addAll(List.of(arguments));
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Output(process.onExit().join().exitValue(), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
