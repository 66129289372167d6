package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.ClusterDocuments;
import io.matriarch.cluster.MemberName;
import io.matriarch.config.Credentials;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.config.Secret;
import io.matriarch.contract.HardTexts;
import io.matriarch.ha.Operation;
import io.matriarch.ha.PostgresStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Texts of the user reach a real server as they were typed, whatever carries them. */
class CarriersIT {

    /** Each parameter with its default, its bounds, its words and other notations. */
    private static final String SPELLINGS = """
            SELECT round, name, value FROM pg_settings, LATERAL unnest(CASE
                WHEN vartype = 'bool' THEN '{on,FALSE,yes,0,t}'
                WHEN vartype = 'enum' THEN enumvals
                WHEN vartype = 'integer' AND boot_val::bigint >= 0 THEN ARRAY[boot_val, min_val, max_val, '0x' || to_hex(boot_val::bigint), boot_val || '.0']
                ELSE ARRAY[boot_val, min_val, max_val] END) WITH ORDINALITY AS spelling (value, round)
            WHERE value IS NOT NULL AND context <> 'internal' AND name !~ '^(recovery_target.*|promote_.*|primary_.*|(data_dir|unix_socket_dir).*|(config|hba|ident)_file|transaction_.*)$'
                AND name NOT IN ('listen_addresses', 'port', 'cluster_name', 'hot_standby', 'log_statement_stats')""";
    /** Each parameter of the start, at its least and at its default, but those of which the agent gives another anyway. */
    private static final String OF_THE_START = """
            SELECT round, name, value FROM pg_settings, LATERAL unnest(ARRAY[min_val, boot_val]) WITH ORDINALITY AS bound (value, round)
            WHERE value IS NOT NULL AND context = 'postmaster' AND name !~ '^(recovery_target.*|(data|unix_socket)_dir.*|(config|hba|ident)_file)$'
                AND name NOT IN ('listen_addresses', 'port', 'cluster_name', 'hot_standby')""";
    private static final String REFUSED = "refused";

    @TempDir(factory = TestMember.InMemory.class)
    static Path directory;

    private static TestMember a;

    @BeforeAll
    static void found() throws Exception {
        TestMember.giveToPostgres(directory);
        a = TestMember.of("a", directory);
        a.mustRun(new Operation.Bootstrap());
    }

    @AfterAll
    static void end() {
        a.close();
    }

    @Test
    void parametersThroughTheStoreAndTheFile() throws Exception {
        Map<String, Object> parameters = new TreeMap<>();
        List<String> expected = new ArrayList<>();
        Stream.of(List.of(""), HardTexts.LINES, HardTexts.OF_SEVERAL_LINES).flatMap(List::stream).forEach(text -> {
            parameters.put("hard.t" + expected.size(), text);
            expected.add(text);
        });
        parameters.put("hard.nul", "a\0b");
        Map<String, Object> document = Map.of("postgresql", Map.of("parameters", parameters));
        assertTrue(a.postgres.applySettings(ClusterDocuments.configIn(ClusterDocuments.config(document)).document()));
        TestMember.await("read", () -> expected.get(1).equals(a.quietly("SHOW hard.t1")));
        List<String> arrived = new ArrayList<>();
        for (int i = 0; i < expected.size(); i++) {
            arrived.add(a.quietly("SHOW hard.t" + i));
        }
        assertEquals(expected, arrived);
        assertEquals("1", a.ask("SELECT count(*) FROM (SELECT current_setting('hard.nul', true)) s(nul) WHERE nul IS NULL"), "left out");
    }

    /** Those that the agent sets itself are left out; what remains is refused by PostgreSQL too, or below what a replicating cluster needs. */
    @Test
    void everyParameterInEachSpellingMeansWhatItMeansToPostgresql() throws Exception {
        PostgresqlConfig c = a.config;
        PostgresqlConfig bare = new PostgresqlConfig(c.listenAddresses(), c.listenPort(), c.connectAddress(), c.dataDir(), c.pgpass(),
                c.authentication(), Map.of(), c.pgHba(), c.tools());
        KnownParameters known = new KnownParameters(programs(), c.dataDir());
        ConfigurationFiles files = new ConfigurationFiles(new DataDirectory(c.dataDir()), c.dataDir(), known::accepted);
        List<String> others = new ArrayList<>();
        for (Map<String, String> typed : rounds(SPELLINGS)) {
            Map<String, Object> parameters = new TreeMap<>();
            typed.forEach((name, value) -> parameters.put(name, asYamlReadsIt(value)));
            ServerSettings settings = new ServerSettings(bare, "test", new MemberName("a"), Map.of("postgresql", Map.of("parameters", parameters)));
            Map<String, String> written = SettingsFile.values(files.mainText(settings, settings.parameters().controlled(), Optional.empty()));
            TestMember.await("all taken of " + typed, () -> isTaken(known.accepted(settings.parameters().file())));
            for (Map.Entry<String, String> one : typed.entrySet()) {
                Optional<String> arrived = Optional.ofNullable(written.get(one.getKey().toLowerCase(Locale.ROOT)));
                String expected = Parameters.text(asYamlReadsIt(one.getValue()));
                if (!arrived.equals(Optional.of(expected)) && !meaning(one.getKey(), one.getValue()).equals(arrived.map(value -> meaning(one.getKey(), value)).orElse(REFUSED))) {
                    others.add(one.getKey() + " " + one.getValue() + ": " + arrived.orElse("nothing"));
                }
            }
        }
        assertEquals(List.of("max_connections 1: 100", "max_locks_per_transaction 10: 64", "max_replication_slots 0: 10", "max_wal_senders 0: 10",
                "max_worker_processes 0: 8", "wal_keep_size 0.0: 128MB", "wal_keep_size 0: 128MB", "wal_keep_size 0x0: 128MB", "wal_level minimal: replica"),
                others.stream().distinct().sorted().toList());
    }

    /** Whatever the server makes of a value: it is what the server was started with. */
    @Test
    void noParameterWaitsForARestartAfterOne() throws Exception {
        Path base = a.config.dataDir().resolve("postgresql.base.conf");
        String before = Files.readString(base);
        Files.writeString(base, "data_directory = '" + a.home + "/./data//'\n", StandardOpenOption.APPEND);
        for (Map<String, String> typed : rounds(OF_THE_START)) {
            assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters", new TreeMap<String, Object>(typed)))));
            a.mustRun(new Operation.Restart(Duration.ofSeconds(30)));
            String loaded = a.ask("SELECT pg_conf_load_time()");
            assertTrue(a.postgres.reconfigure(a.config)); // PostgreSQL compares when it reads its files again
            TestMember.await("read again", () -> !loaded.equals(a.quietly("SELECT pg_conf_load_time()")));
            assertEquals(Map.of(), a.awaitStatus("primary", PostgresStatus::isRunningPrimary).pendingRestart(), () -> "after a start with " + typed);
        }
        Files.writeString(base, before); // a copy of this server would look for its data here
        assertTrue(a.postgres.applySettings(Map.of()));
    }

    private static Collection<Map<String, String>> rounds(String query) throws SQLException {
        Map<String, Map<String, String>> rounds = new TreeMap<>();
        try (Connection connection = a.connect(); Statement statement = connection.createStatement(); ResultSet row = statement.executeQuery(query)) {
            while (row.next()) {
                rounds.computeIfAbsent(row.getString(1), round -> new TreeMap<>()).put(row.getString(2), row.getString(3));
            }
        }
        return rounds.values();
    }

    private static Object asYamlReadsIt(String text) {
        if (text.matches("(?i)true|on|false|off")) {
            return text.matches("(?i)true|on");
        }
        return text.matches("-?\\d{1,18}") ? (Object) Long.valueOf(text) : text;
    }

    private static boolean isTaken(Map<String, String> parameters) {
        StringBuilder text = new StringBuilder();
        parameters.forEach((name, value) -> SettingsFile.append(text, name, value));
        try {
            Path file = Files.writeString(a.config.dataDir().resolve("taken.conf"), text);
            return programs().run("postgres", List.of("-C", "port", "-D", a.config.dataDir().toString(), "--config-file=" + file), Map.of(),
                    Duration.ofSeconds(20)).ok();
        } catch (IOException | OperationFailedException e) {
            throw new AssertionError(e);
        }
    }

    /** The value as PostgreSQL keeps it; the same for all that it refuses. */
    private static String meaning(String name, String value) {
        try {
            Programs.Result result = programs().run("postgres", List.of("-C", name, "-D", a.config.dataDir().toString(), "-c", name + "=" + value), Map.of(),
                    Duration.ofSeconds(20));
            return result.ok() ? result.output() : REFUSED;
        } catch (OperationFailedException e) {
            throw new AssertionError(e);
        }
    }

    private static Programs programs() {
        return new Programs(PostgresBinaries.find(Optional.empty(), Map.of()), TestMember.prefix());
    }

    @Test
    void anArchiveCommandOfSeveralLinesArchives() throws Exception {
        Path archive = Files.createDirectory(directory.resolve("archive"));
        TestMember.giveToPostgres(archive);
        String command = "set -e\ntest ! -f '" + archive + "/%f'\ncp \"%p\" '" + archive + "/%f'\n";
        assertTrue(a.postgres.applySettings(Map.of("postgresql", Map.of("parameters", Map.of("archive_mode", "on", "archive_command", command)))));
        a.mustRun(new Operation.Restart(Duration.ofSeconds(30)));
        assertEquals(command, a.ask("SHOW archive_command"));
        String segment = a.ask("SELECT pg_walfile_name(pg_switch_wal())");
        TestMember.await("archived", () -> segment.equals(a.quietly("SELECT last_archived_wal FROM pg_stat_archiver")));
        assertTrue(Files.exists(archive.resolve(segment)));
    }

    @Test
    void aReplicaFollowsWhateverSaysThatItsRecoveryEnds() throws Exception {
        try (TestMember b = TestMember.of("b", directory)) {
            assertTrue(b.postgres.applySettings(Map.of("postgresql", Map.of("use_slots", false, "recovery_conf",
                    Map.of("recovery_target", "immediate", "recovery_target_action", "promote"), "parameters", Map.of("recovery_target_timeline", 1)))));
            b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            b.awaitStreamingFrom(a);
            b.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, Duration.ofSeconds(30)));
            Path data = b.config.dataDir();
            Files.writeString(data.resolve("postgresql.base.conf"), "recovery_target_timeline = current\n", StandardOpenOption.APPEND);
            Files.writeString(data.resolve("postgresql.auto.conf"), "recovery_target_xid = '1'\nRecovery_Target_Action = 'shutdown'\n", StandardOpenOption.APPEND);
            Files.move(data.resolve("standby.signal"), data.resolve("recovery.signal"));
            b.mustRun(new Operation.StartReplica(Optional.of(a.asUpstream()), Duration.ofSeconds(30)));
            b.awaitStreamingFrom(a);
            assertEquals("recovery_target_timeline=latest", b.ask("SELECT string_agg(name || '=' || setting, ' ') FROM pg_settings"
                    + " WHERE name LIKE 'recovery_target%' AND setting NOT IN ('', 'on', 'pause')"));
        }
    }

    @Test
    void passwordsOfLibpq() throws Exception {
        PgPass file = new PgPass(directory.resolve("a/test.pgpass"));
        List<String> refused = new ArrayList<>();
        for (String text : HardTexts.LINES) {
            String name = "r " + text;
            String quoted = "\"" + name.replace("\"", "\"\"") + "\"";
            a.sql("SET standard_conforming_strings TO on; CREATE ROLE " + quoted + " LOGIN PASSWORD '" + text.replace("'", "''") + "'");
            file.write("127.0.0.1", a.config.listenPort(), List.of(new Credentials(name, Optional.of(new Secret(text)), Map.of())));
            Map<String, String> conninfo = new TreeMap<>(Map.of("host", "127.0.0.1", "port", Integer.toString(a.config.listenPort()), "user", name,
                    "dbname", "postgres", "application_name", "test", "passfile", file.file().toString()));
            Programs.Result result = programs().run("psql", List.of("-w", "-XAtc", "SELECT 1", Conninfo.format(conninfo)), Map.of(),
                    Duration.ofSeconds(20));
            if (!result.ok()) {
                refused.add(text + ": " + result.complaint());
            }
        }
        assertEquals(List.of(), refused);
    }
}
