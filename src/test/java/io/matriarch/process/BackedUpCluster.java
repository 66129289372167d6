package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.LongLease;
import io.matriarch.harness.Program;
import io.matriarch.tools.InProcess;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Real agents in quorum mode with managed backups, driven through the command line. */
final class BackedUpCluster implements AutoCloseable {

    static final String PASSPHRASE = "correct horse battery staple";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The exit code of a command, and its output with its errors. */
    record Run(int code, String output) {
    }

    private final LocalCluster cluster;

    private BackedUpCluster(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns a new directory that the servers' user owns. */
    static Path directory(Path parent, String name) throws IOException {
        Files.setPosixFilePermissions(parent, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path directory = Files.createDirectory(parent.toRealPath().resolve(name));
        ServerAccount.choose().own(directory);
        return directory;
    }

    /**
     * Starts a cluster and waits for its replicas.
     *
     * @param backup the dynamic section, in YAML's flow style, or null
     * @param local  further keys, as YAML, of the section in each node's file
     */
    static BackedUpCluster start(Path directory, int size, String backup, String local) throws IOException {
        return start(directory, size, backup, local, List.of(), agent -> { });
    }

    /** Changes a node before its first start. */
    interface Preparation {
        void apply(LocalAgent agent) throws IOException;
    }

    /** Starts a cluster whose agents have these further variables. */
    static BackedUpCluster start(Path directory, int size, String backup, String local, List<String> variables, Preparation preparation) throws IOException {
        List<String> env = Stream.concat(Stream.of("env"), variables.stream()).toList();
        return start(ClusterBuilder.in(directory).size(size).launchThrough(env), backup, local, preparation);
    }

    /** Drives agents that the test starts itself. */
    static BackedUpCluster unstarted(LocalCluster cluster) {
        return new BackedUpCluster(cluster);
    }

    /** Starts agents whose files are complete, to drive them through the command line. */
    static BackedUpCluster withoutBackups(LocalCluster cluster) {
        return asConfigured(cluster, cluster.agents().size() - 1);
    }

    /** Starts agents whose files are complete, and waits until so many replicas stream from the primary itself. */
    static BackedUpCluster asConfigured(LocalCluster cluster, int streaming) {
        try {
            cluster.startAll();
            cluster.awaitStreaming(streaming, TIMEOUT);
            cluster.awaitSettled(cluster.agents().size(), TIMEOUT);
            return new BackedUpCluster(cluster);
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    static BackedUpCluster start(ClusterBuilder builder, String backup, String local, Preparation preparation)
            throws IOException {
        int size = builder.size();
        BackedUpCluster started = new BackedUpCluster(LongLease.cluster(builder));
        try {
            for (LocalAgent agent : started.cluster.agents()) {
                preparation.apply(agent);
                Path program = Files.writeString(agent.site().dir().resolve("pgbackrest"), "#!/bin/sh\nfor word; do f='"
                        + block(agent, "") + "'$word; while test -s \"$f\"; do rm -f \"$f.unseen\"; sleep 1; done; test ! -e \"$f\" || exit 1;"
                        + " done\nexec " + Program.PGBACKREST.command() + " \"$@\"\n");
                Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
                YamlSettings section = YamlSettings.parse(local.isEmpty() ? "{}" : local)
                        .add("passphrase", PASSPHRASE).add("program", program);
                YamlSettings.edit(agent, settings -> settings.add("backup", section)
                        .add("bootstrap.dcs.backup", backup == null ? null : YamlSettings.parse(backup)));
            }
            started.cluster.startAll();
            if (builder.replication().losesNothing()) {
                started.awaitReplicas(size - 1);
            } else {
                started.cluster.awaitStreaming(size - 1, TIMEOUT);
            }
            if (size == 1) {
                // A lone server accepts writes before its member key says so, and the commands read the key.
                started.cluster.awaitSettled(size, TIMEOUT);
            }
            return started;
        } catch (IOException | RuntimeException e) {
            started.close();
            throw e;
        }
    }

    /** While this file exists, this command of pgBackRest fails on the node. If it is not empty, the command deletes FILE.unseen and hangs. */
    static Path block(LocalAgent agent, String command) {
        return agent.site().dir().resolve("blocked-" + command);
    }

    LocalCluster cluster() {
        return cluster;
    }

    LocalAgent primary() {
        return cluster.awaitPrimary(TIMEOUT);
    }

    List<LocalAgent> replicas() {
        LocalAgent primary = primary();
        return cluster.agents().stream().filter(agent -> agent.isAlive() && !agent.equals(primary)).toList();
    }

    void awaitReplicas(int count) {
        cluster.awaitStreaming(count, TIMEOUT);
        if (count > 0) {
            cluster.awaitSynchronous(count, TIMEOUT);
        }
    }

    /** Waits until the agents have taken a backup and proven it, with no command. */
    void awaitProof() throws Exception {
        await("a restore test has ended", () -> logs().contains("the restore test of backup"));
        assertTrue(logs().contains(" passed after "), this::logsOrFailure);
    }

    private String logsOrFailure() {
        return cluster.failure("the first restore test failed").getMessage();
    }

    String logs() throws IOException {
        StringBuilder all = new StringBuilder();
        for (LocalAgent agent : cluster.agents()) {
            all.append(new String(Files.readAllBytes(agent.site().log()), StandardCharsets.UTF_8));
        }
        return all.toString();
    }

    Run attempt(String... words) throws IOException, InterruptedException {
        if (words[0].equals("roll")) { // it would take over SIGINT
            return attempt(Path.of(System.getProperty("matriarch.home")), words);
        }
        InProcess.Result result = InProcess.attempt(cluster.agent(0).site().configFile(), words);
        System.out.println("$ matriarch " + String.join(" ", words) + "\n" + result.output());
        return new Run(result.code(), result.output());
    }

    /** Runs a command in a process of its own. */
    Run attempt(Path installation, String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(installation.resolve("bin/matriarch").toString(), "-c",
                cluster.agent(0).site().configFile().toString()));
        command.addAll(List.of(words));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectInput(Path.of("/dev/null").toFile()).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        System.out.println("$ matriarch " + String.join(" ", words) + "\n" + output);
        return new Run(process.waitFor(), output);
    }

    String succeed(String... words) throws IOException, InterruptedException {
        Run run = attempt(words);
        assertEquals(0, run.code(), () -> cluster.failure(String.join(" ", words) + ":\n" + run.output()).getMessage());
        return run.output();
    }

    void restartServers() throws IOException, InterruptedException {
        for (LocalAgent agent : Stream.concat(replicas().stream(), Stream.of(primary())).toList()) {
            String output = succeed("restart", LocalCluster.SCOPE, agent.name(), "--force");
            assertTrue(output.contains("Success: restart"), output);
        }
    }

    void fail(String expected, String... words) throws IOException, InterruptedException {
        Run run = attempt(words);
        assertTrue(run.code() != 0 && run.output().contains(expected), run::output);
    }

    /** Runs statements on the primary, each in its own transaction, and returns the first value of the last one. */
    String sql(String... statements) throws SQLException {
        try (Connection connection = connect(primary())) {
            return run(connection, statements);
        }
    }

    Connection connect(LocalAgent agent) throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://" + agent.site().host() + ":" + agent.site().postgresPort() + "/postgres", cluster.login());
    }

    static String run(Connection connection, String... statements) throws SQLException {
        String value = "";
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                if (statement.execute(sql)) {
                    ResultSet row = statement.getResultSet();
                    value = row.next() ? row.getString(1) : "";
                }
            }
        }
        return value;
    }

    /** Returns the primary's time as PostgreSQL prints it. */
    String now() throws SQLException {
        return sql("SELECT clock_timestamp()::text");
    }

    /** Runs a query on the copy of a restore, with the {@code psql} command that its output has. */
    String onCopy(String output, String query) throws IOException, InterruptedException {
        String printed = output.lines().filter(line -> line.contains("psql -h ")).findFirst().orElseThrow(() -> new AssertionError(output));
        List<String> command = new ArrayList<>(ServerAccount.choose().prefix());
        command.addAll(List.of("sh", "-c", Program.POSTGRES.path().getParent() + "/" + printed.substring(printed.indexOf("psql -h ")) + " -XAtc \"$0\"", query));
        Process psql = new ProcessBuilder(command).directory(Path.of("/").toFile()).redirectErrorStream(true).start();
        String answer = new String(psql.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        psql.waitFor();
        return answer;
    }

    /** Returns the directories that restores and restore tests have left on the running nodes. */
    List<Path> leftovers() throws IOException {
        List<Path> found = new ArrayList<>();
        for (LocalAgent agent : cluster.agents().stream().filter(LocalAgent::isAlive).toList()) {
            try (Stream<Path> entries = Files.list(agent.site().dir())) {
                entries.filter(entry -> entry.getFileName().toString().matches("data\\.(restore|kept).*")).forEach(found::add);
            }
        }
        return found;
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Poll poll = new Poll();
        while (!condition.call()) {
            assertTrue(System.nanoTime() - deadline < 0, () -> cluster.failure("waited in vain: " + what).getMessage());
            poll.pauseByCost();
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
