package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.BootstrapConfig;
import io.matriarch.config.CustomMethod;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.config.ReplicaMethods;
import io.matriarch.config.ServerHooks;
import io.matriarch.contract.FreeAddresses;
import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.Operation;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.StandbyCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands of the user that fill a data directory: in place of initdb, and in place of a base backup. */
class CustomMethodsIT {

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;

    private TestMember a;
    private TestMember b;

    @BeforeEach
    void founder() throws Exception {
        TestMember.giveToPostgres(directory);
        a = TestMember.of("a", directory);
        a.mustRun(new Operation.Bootstrap());
        a.sql("CREATE TABLE t (i int)");
        a.sql("INSERT INTO t VALUES (1)");
        backup();
    }

    @AfterEach
    void end() {
        a.close();
        if (b != null) {
            b.close();
        }
    }

    private void backup() throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(TestMember.prefix().words());
        words.addAll(List.of("pg_basebackup", "-D", a.home.resolve("backup").toString(), "-X", "stream", "-c", "fast", "-h", "127.0.0.1",
                "-p", Integer.toString(a.config.listenPort()), "-U", "stream"));
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(directory.resolve("out").toFile());
        builder.environment().put("PGPASSWORD", "st'ream");
        Process process = builder.start();
        assertTrue(process.waitFor(60, TimeUnit.SECONDS) && process.exitValue() == 0, () -> read(directory.resolve("out")));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** Writes down its arguments and copies the backup to where --datadir says. */
    private CustomMethod copying(String name, Object... settings) throws IOException {
        Path script = directory.resolve(name + ".sh");
        Files.writeString(script, "echo \"$@\" > " + directory.resolve(name + ".args") + "\necho $PGPASSFILE > " + directory.resolve(name + ".env")
                + "\npwd > " + directory.resolve(name + ".pwd")
                + "\nfor w; do case $w in --datadir=*) cp -a " + a.home.resolve("backup") + " ${w#--datadir=};; esac; done\n");
        Map<String, Object> all = new LinkedHashMap<>();
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i].toString(), settings[i + 1]);
        }
        return new CustomMethod(name, "/bin/sh " + script, all);
    }

    private String arguments(String name) {
        return read(directory.resolve(name + ".args")).strip();
    }

    /** A relative path in a command counts from where the agent runs. */
    private void assertRanWithTheAgent(String name) {
        assertEquals(Path.of("").toAbsolutePath().toString(), read(directory.resolve(name + ".pwd")).strip());
    }

    private static BootstrapConfig founding(BootstrapConfig c, CustomMethod method) {
        return new BootstrapConfig(true, c.dcs(), method.name(), List.of(), c.pgHba(), c.postBootstrap(), List.of(), Optional.of(method));
    }

    @Test
    void aClusterIsFoundedFromABackup() throws Exception {
        CustomMethod restore = copying("restore", "since", 5, "quick", true, "recovery_conf", Map.of("recovery_target_action", "promote",
                "recovery_target_timeline", "latest", "restore_command", "false"));
        b = TestMember.with("b", directory, c -> c, c -> founding(c, restore));
        b.mustRun(new Operation.Bootstrap());
        assertEquals("--scope=test --datadir=" + b.config.dataDir() + " --since=5 --quick=True", arguments("restore"));
        assertRanWithTheAgent("restore");
        PostgresStatus status = b.look();
        assertTrue(status.isRunningPrimary() && status.timeline().value() == 2, status.toString());
        assertEquals("1", b.ask("SELECT i FROM t"));
        assertFalse(read(b.config.dataDir().resolve("pg_hba.conf")).contains("trust"), "the agent alone was let in for a while");
        assertFalse(Files.exists(b.config.dataDir().resolve("recovery.signal")));
        assertFalse(read(b.config.dataDir().resolve("postgresql.conf")).contains("restore_command"));
        b.mustRun(new Operation.Restart(TestMember.PATIENCE));
        assertEquals("on", b.ask("SHOW hot_standby"));
    }

    @Test
    void aBootstrapMethodSuspendsArchivingToAManagedRepository() throws Exception {
        CustomMethod restore = copying("restore", "recovery_conf", Map.of("restore_command", "false"));
        b = TestMember.with("b", directory, c -> c, c -> founding(c, restore));
        assertTrue(b.postgres.applySettings(
                Map.of("backup", Map.of("repository", Map.of("path", directory.resolve("repository").toString())))));
        b.mustRun(new Operation.Bootstrap());
        assertTrue(read(b.home.resolve("data.pgbackrest/pgbackrest.conf")).contains("archiving-is-suspended"));
    }

    /** No name of a machine is an address for pg_hba.conf. */
    @Test
    void aServerThatListensAtANameIsFoundedFromABackup() throws Exception {
        CustomMethod restore = copying("restore");
        b = TestMember.with("b", directory, c -> new PostgresqlConfig("LOCALHOST", c.listenPort(), c.connectAddress(), c.dataDir(), c.pgpass(),
                c.authentication(), c.parameters(), c.pgHba(), c.tools()), c -> founding(c, restore));
        b.mustRun(new Operation.Bootstrap());
        assertEquals("1", b.ask("SELECT i FROM t"));
    }

    @Test
    void whatFailedIsKeptUnderAnotherName() throws Exception {
        CustomMethod broken = new CustomMethod("broken", "/bin/sh -c 'mkdir " + directory.resolve("b/data") + "; touch "
                + directory.resolve("b/data/half") + "; exit 3'", Map.of("no_params", true));
        b = TestMember.with("b", directory, c -> c, c -> founding(c, broken));
        LongTaskStatus.Outcome outcome = b.run(new Operation.Bootstrap(), () -> true);
        assertFalse(outcome.success());
        assertTrue(outcome.message().startsWith("custom bootstrap failed"), outcome.message());
        assertTrue(Files.exists(directory.resolve("b/data.failed/half")));
        assertEquals(PostgresStatus.DataDirectory.EMPTY, b.look().dataDirectory());
    }

    @Test
    void theWaysToMakeAReplicaAreTriedInTheirOrder() throws Exception {
        CustomMethod broken = new CustomMethod("broken", "/bin/sh -c 'mkdir -p " + directory.resolve("b/data") + "; touch "
                + directory.resolve("b/data/half") + "; exit 7'", Map.of());
        CustomMethod copy = copying("copy", "no_leader", 1, "threads", 2);
        ReplicaMethods methods = new ReplicaMethods(List.of("broken", "copy", "basebackup"), Map.of("broken", broken, "copy", copy));
        b = TestMember.with("b", directory, c -> c.with(ServerHooks.NONE, methods), c -> c);
        b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
        b.awaitStreamingFrom(a);
        String told = arguments("copy");
        assertTrue(told.startsWith("--no_leader=1 --threads=2 --scope=test --role=replica --datadir=" + b.config.dataDir()
                + " --connstring=host=127.0.0.1 port=" + a.config.listenPort() + " user=stream"), told);
        assertFalse(told.contains("st'ream"), "no password among the arguments");
        assertRanWithTheAgent("copy");
        assertEquals(b.home.resolve("pgpass").toString(), read(directory.resolve("copy.env")).strip());
        assertFalse(Files.exists(b.config.dataDir().resolve("half")));

        b.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, TestMember.PATIENCE));
        TestMember.removeTree(b.config.dataDir());
        b.mustRun(new Operation.CloneWithoutLeader());
        assertTrue(arguments("copy").endsWith(" --connstring="), arguments("copy"));
        b.awaitStatus("a replica that follows nobody", s -> s.isRunningReplica() && s.following().isEmpty());
        assertEquals("1", b.ask("SELECT i FROM t"));
    }

    /** As Debian's tools do it; the second server is one that a tool forgets to stop. */
    @ParameterizedTest
    @ValueSource(strings = {"initdb", "postgres"})
    void aCommandMayMakeAClusterOfItsOwnFirst(String last) throws Exception {
        Programs programs = new Programs(PostgresBinaries.find(Optional.empty(), Map.of()), TestMember.prefix());
        Path data = directory.resolve("b/data");
        Path copy = a.home.resolve("backup");
        String initdb = String.join(" ", programs.command("initdb", List.of("-D", data.toString())));
        String server = String.join(" ", programs.command("postgres", List.of("-D", data.toString(), "-p", Integer.toString(FreeAddresses.port()),
                "-k", directory.resolve("b").toString())));
        Path script = Files.writeString(directory.resolve("own.sh"), "set -e\n" + initdb + "\n" + (last.equals("initdb") ? "" : "(" + server
                + " &)\nwhile ! grep -q ready " + data + "/postmaster.pid; do sleep 0.1; done\n") + "rm -rf " + data + "/*\ncp -a " + copy + "/* " + data + "\n");
        CustomMethod own = new CustomMethod("own", "/bin/sh " + script, Map.of());
        b = TestMember.with("b", directory, c -> c.with(ServerHooks.NONE, new ReplicaMethods(List.of("own"), Map.of("own", own))), c -> c);
        assertTrue(b.postgres.begin(new Operation.CloneFrom(a.asUpstream(), true), TestMember.now(), () -> true));
        b.awaitStatus("made by the command", status -> {
            assertFalse(status.mayWrite(), "it would be fenced, and the command with it");
            return b.postgres.task().filter(task -> !task.isRunning()).isPresent();
        });
        b.awaitStreamingFrom(a);
    }

    @Test
    void whatFailedIsClearedAwayWhateverItWantsToKeep() throws Exception {
        CustomMethod broken = new CustomMethod("broken", "/bin/sh -c 'mkdir -p " + directory.resolve("b/data") + "; touch "
                + directory.resolve("b/data/half") + "; echo no such stanza >&2; exit 7'", Map.of("keep_data", true));
        b = TestMember.with("b", directory, c -> c.with(ServerHooks.NONE, new ReplicaMethods(List.of("broken"), Map.of("broken", broken))), c -> c);
        String failed = b.run(new Operation.CloneFrom(a.asUpstream(), true), () -> true).message();
        assertTrue(failed.endsWith(" exited with code=7: no such stanza"), failed);
        assertEquals(PostgresStatus.DataDirectory.EMPTY, b.look().dataDirectory());
    }

    @Test
    void fromTheLeaderMeansABaseBackup() throws Exception {
        CustomMethod copy = copying("copy");
        b = TestMember.with("b", directory, c -> c.with(ServerHooks.NONE, new ReplicaMethods(List.of("copy"), Map.of("copy", copy))), c -> c);
        b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
        Files.delete(directory.resolve("copy.args"));
        b.mustRun(new Operation.Reinitialize(a.asUpstream(), true, true, true));
        assertFalse(Files.exists(directory.resolve("copy.args")));
        b.mustRun(new Operation.Reinitialize(a.asUpstream(), true));
        assertTrue(Files.exists(directory.resolve("copy.args")));
    }

    @Test
    void theCommandAfterTheFoundingMayCreateTheRoles() throws Exception {
        Path script = directory.resolve("roles.sh");
        Files.writeString(script, "pwd > " + directory.resolve("roles.pwd") + "; psql \"$1\" -v ON_ERROR_STOP=1 -c 'CREATE ROLE stream CONNECTION LIMIT 7'");
        b = TestMember.of("b", directory, true, Optional.of("/bin/sh " + script));
        b.mustRun(new Operation.Bootstrap());
        assertRanWithTheAgent("roles");
        assertEquals("7 t", b.ask("SELECT concat_ws(' ', rolconnlimit, rolreplication) FROM pg_roles WHERE rolname = 'stream'"));
    }

    @Test
    void aReplicaOfAStandbyClusterIsClonedFromItsOwnCluster() throws Exception {
        Map<String, Object> dynamic = Map.of("standby_cluster", Map.of("host", "127.0.0.1", "port", a.config.listenPort()));
        CustomMethod copy = copying("copy");
        b = TestMember.of("b", directory);
        TestMember c = TestMember.with("c", directory, x -> x.with(ServerHooks.NONE, new ReplicaMethods(List.of("copy"), Map.of("copy", copy))), x -> x);
        try (c) {
            assertTrue(b.postgres.applySettings(dynamic) && c.postgres.applySettings(dynamic));
            b.mustRun(new Operation.Bootstrap(StandbyCluster.of(dynamic)));
            b.awaitStatus("a standby leader", PostgresStatus::isRunningReplica);
            c.mustRun(new Operation.CloneFrom(b.asUpstream(), true));
            c.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, TestMember.PATIENCE));
            new DataDirectory(c.config.dataDir()).marks().markRewind(); // the data is of no use any more
            Files.delete(directory.resolve("copy.args"));
            c.mustRun(new Operation.StartReplica(Optional.of(b.asUpstream()), TestMember.PATIENCE));
            assertTrue(arguments("copy").contains(" port=" + b.config.listenPort() + " "), arguments("copy"));
        }
    }

    /** The roles of the backup have other passwords, and the file that the user names lets nobody in without. */
    @Test
    void theAgentIsLetInWhateverFileTheServerReadsLater() throws Exception {
        a.sql("ALTER ROLE boss PASSWORD 'forgotten'");
        TestMember.removeTree(a.home.resolve("backup"));
        backup();
        Path hba = Files.writeString(directory.resolve("hba"), "local all all scram-sha-256\nhost all all 127.0.0.1/32 scram-sha-256\n");
        CustomMethod restore = copying("restore");
        b = TestMember.with("b", directory, c -> new PostgresqlConfig(c.listenAddresses(), c.listenPort(), c.connectAddress(), c.dataDir(), c.pgpass(),
                c.authentication(), Map.of("unix_socket_directories", directory.resolve("b").toString(), "hba_file", hba.toString()), List.of(), c.tools()),
                c -> founding(c, restore));
        b.mustRun(new Operation.Bootstrap());
        assertEquals(hba.toString(), b.ask("SHOW hba_file"));
        assertEquals("0", b.ask("SELECT count(*) FROM pg_hba_file_rules WHERE auth_method = 'trust'"));
    }

    /** As with a backup of a server whose configuration Debian keeps below /etc. */
    @Test
    void aBackupWithoutFilesOfItsOwnIsNotLeftOpen() throws Exception {
        for (String file : List.of("pg_hba.conf", "pg_hba.conf.backup")) {
            Files.delete(a.home.resolve("backup").resolve(file));
        }
        CustomMethod restore = copying("restore");
        b = TestMember.with("b", directory, c -> new PostgresqlConfig(c.listenAddresses(), c.listenPort(), c.connectAddress(), c.dataDir(), c.pgpass(),
                c.authentication(), c.parameters(), List.of(), c.tools()), c -> founding(c, restore));
        b.mustRun(new Operation.Bootstrap());
        assertTrue(b.look().isRunningPrimary(), "the agent gets in");
        assertEquals("0", b.ask("SELECT count(*) FROM pg_hba_file_rules WHERE auth_method = 'trust'"));
    }
}
