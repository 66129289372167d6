package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.LongLease;
import io.matriarch.tools.InProcess;
import io.matriarch.tools.drill.AgentLaunch;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.LocalNetwork;
import io.matriarch.tools.drill.Replication;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Three members under a real Patroni, with waiting peers, and an operator who does what {@code migrate} says. */
final class PatroniSite implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(150);
    private static final String PROGRAM = System.getProperty("matriarch.home") + "/bin/matriarch";
    private static final Pattern ORDER = Pattern.compile("(node\\d): (stopping|starting) (Patroni|the agent)");
    private static final Pattern NO_STEP = Pattern.compile("(ok|notice| ) .*|Done.*|A migration is in progress.*");

    final LocalCluster cluster;
    private final LocalCluster.Plan plan;
    private final List<String> patroni;
    private final boolean throughRest;
    private final Map<LocalAgent, Process> patronis = new HashMap<>();
    private final Map<LocalAgent, Process> waiting = new HashMap<>();

    /** Writes the files and starts nothing; {@code patroni} is the command of that program. */
    PatroniSite(Path dir, PatroniStore store, Replication mode, List<String> patroni) throws IOException {
        this.patroni = patroni;
        throughRest = store.kind != PatroniStore.Kind.ETCD_3;
        plan = plan(3, dir, mode);
        cluster = LongLease.cluster(plan);
        for (LocalAgent agent : cluster.agents()) {
            String text = Files.readString(agent.site().configFile()).replace("loop_wait: 10", "loop_wait: 1")
                    .replace("  dcs:\n", "  dcs:\n    slots: {kept: {type: physical}}\n");
            String raft = text.substring(text.indexOf("raft:\n"), text.indexOf("etcd_adapter"));
            Files.writeString(oldFile(agent), text
                    .replace(raft, store.section(cluster.agents().indexOf(agent), agent.site().dir()))
                    .replace("\npostgresql:\n", "\npostgresql:\n  basebackup:\n  - checkpoint: fast\n"));
            plan.account().give(oldFile(agent));
        }
    }

    static LocalCluster.Plan plan(int size, Path dir, Replication mode) throws IOException {
        LocalCluster.Plan usual = LocalCluster.Plan.usual(size, dir);
        return new LocalCluster.Plan(size, dir, usual.binDir(), usual.account(),
                AgentLaunch.find(usual.account(), dir, text -> { }), LocalNetwork.loopback(), mode, "");
    }

    void startAsStandbyOf(LocalAgent source) throws IOException {
        String standby = "  dcs:\n    standby_cluster: {host: %s, port: %d}\n"
                .formatted(source.site().host(), source.site().postgresPort());
        for (LocalAgent agent : cluster.agents()) {
            Files.writeString(oldFile(agent), Files.readString(oldFile(agent)).replace("  dcs:\n", standby));
            startPatroni(agent);
        }
        await("the waiting peers have formed a group", () -> cluster.raftLeader().isPresent());
    }

    List<OptionalLong> postmasters() {
        return cluster.agents().stream().map(LocalAgent::postmaster).toList();
    }

    /** Starts Patroni and the waiting peers, and returns the primary. */
    LocalAgent start() throws IOException {
        for (LocalAgent agent : cluster.agents()) {
            startPatroni(agent);
        }
        LocalAgent primary = cluster.awaitStreaming(2, PATIENCE);
        cluster.awaitSynchronous(2, PATIENCE);
        await("the waiting peers have formed a group", () -> cluster.raftLeader().isPresent());
        return primary;
    }

    private static Path oldFile(LocalAgent agent) {
        return agent.site().dir().resolve("patroni.yml");
    }

    private Path mask(LocalAgent agent) {
        return plan.dir().resolve("masked-" + agent.name());
    }

    /** Like {@code systemctl start}, does nothing if Patroni runs. */
    private void startPatroni(LocalAgent agent) throws IOException {
        if (!patronis.containsKey(agent)) {
            Files.deleteIfExists(mask(agent));
            waiting.put(agent, launch(agent, plan.launch().command(), "witness", agent.site().configFile().toString()));
            patronis.put(agent, launch(agent, patroni, oldFile(agent).toString()));
        }
    }

    /** Linux shares the CPU among sessions, and the agents and each process of PostgreSQL have their own. */
    private Process launch(LocalAgent agent, List<String> program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("setsid"));
        command.addAll(plan.account().prefix());
        command.addAll(program);
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).directory(agent.site().dir().toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(agent.site().log().toFile()));
        builder.environment().keySet().removeIf(name -> name.startsWith("PATRONI_") || name.startsWith("PG"));
        builder.environment().put("MATRIARCH_DRILL_DIR", agent.site().dir().toString());
        builder.environment().put("HOME", agent.site().dir().toString());
        return builder.start();
    }

    private void obey(String line) throws IOException {
        if (line.contains(": Patroni's raft.data_dir should be moved aside")) {
            Path home = cluster.agent(line.substring(0, line.indexOf(':'))).site().dir();
            Files.move(home.resolve("patroni-raft"), home.resolve("patroni-raft.old"));
        }
        if (line.matches("node\\d: streams") && !patronis.isEmpty() && throughRest) {
            assertResumeIsRefused();
        }
        Matcher order = ORDER.matcher(line);
        if (!order.matches()) {
            return;
        }
        LocalAgent agent = cluster.agent(order.group(1));
        boolean stops = order.group(2).equals("stopping");
        boolean isPatroni = order.group(3).equals("Patroni");
        if (stops && isPatroni) {
            end(patronis.remove(agent));
            Files.writeString(mask(agent), "");
        } else if (stops) {
            agent.terminate();
            assertTrue(agent.awaitExit(PATIENCE.toMillis()), "the agent stops");
        } else if (isPatroni) {
            startPatroni(agent);
        } else if (waiting.containsKey(agent)) {
            end(waiting.remove(agent));
            agent.start();
        }
    }

    private void assertResumeIsRefused() {
        String said = InProcess.attempt(cluster.agent(0).site().configFile(), "resume").output();
        assertTrue(said.contains("a migration is unfinished"), said);
    }

    private static void end(Process process) {
        process.destroy();
        process.onExit().join();
    }

    /** Runs a command of {@code migrate} to its end; with {@code kills}, it is killed once after each step. */
    String migrate(String verb, boolean kills) throws IOException, InterruptedException {
        LocalAgent here = cluster.agent(1);
        List<String> command = new ArrayList<>(List.of(PROGRAM,
                "-c", here.site().configFile().toString(), "migrate", verb, "--from", oldFile(here).toString(),
                "--masked-command", "test -e '" + plan.dir() + "'/masked-\"$1\""));
        if (!verb.equals("plan")) {
            command.addAll(List.of("--patience", "90"));
        }
        List<String> said = new ArrayList<>();
        while (true) {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
                boolean killed = false;
                for (String line = lines.readLine(); line != null; line = killed ? null : lines.readLine()) {
                    boolean isStep = !NO_STEP.matcher(line).matches() && !line.startsWith("Error");
                    killed = kills && isStep && !said.contains(line);
                    if (killed) {
                        process.destroyForcibly().waitFor();
                    }
                    said.add(line);
                    System.out.println("migrate " + verb + ": " + line);
                    obey(line);
                }
                if (!killed) {
                    assertEquals(0, process.waitFor(), () -> cluster.failure(String.join("\n", said)).getMessage());
                    return String.join("\n", said);
                }
            } finally {
                process.destroyForcibly();
            }
        }
    }

    void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadline < 0, () -> cluster.failure("timed out: " + what).getMessage());
            Poll.pause();
        }
    }

    @Override
    public void close() {
        patronis.values().forEach(Process::destroyForcibly);
        waiting.values().forEach(Process::destroyForcibly);
        cluster.agents().forEach(LocalAgent::killNode);
        cluster.close();
    }
}
