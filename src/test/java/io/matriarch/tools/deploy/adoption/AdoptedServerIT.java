package io.matriarch.tools.deploy.adoption;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumingThat;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.ConfigLoader;
import io.matriarch.config.Credentials;
import io.matriarch.config.DynamicCheck;
import io.matriarch.config.HostPort;
import io.matriarch.config.Secret;
import io.matriarch.contract.FreeAddresses;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.deploy.FakeDeployment;
import io.matriarch.tools.deploy.LiveCluster;
import io.matriarch.tools.deploy.NodeFiles;
import io.matriarch.tools.deploy.RoleSql;
import io.matriarch.tools.deploy.RunningServer;
import io.matriarch.tools.deploy.ServerNeeds;
import io.matriarch.tools.deploy.SocketSql;
import io.matriarch.tools.deploy.hosts.ShellHosts;
import io.matriarch.tools.drill.PostgresPrograms;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.setup.ClusterFiles;
import io.matriarch.tools.setup.ClusterPlan;
import io.matriarch.tools.setup.Passwords;
import io.matriarch.tools.setup.ShellWord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an adoption reads from a real server, and makes of it. */
class AdoptedServerIT {

    @TempDir
    private Path directory;

    private final int port = FreeAddresses.port();

    private String run(String program, String arguments, String input) {
        return ShellHosts.local(ServerAccount.choose().prefix().stream().map(ShellWord::of).collect(Collectors.joining(" ")) + " "
                + PostgresPrograms.newest(System.getenv("PATH")).orElseThrow().binDir().resolve(program) + " " + arguments, input).strip();
    }

    private String sql(String database, String sql) {
        return run("psql", "-XqAt -v ON_ERROR_STOP=1 -U postgres -h " + directory + " -p " + port + " " + database, sql);
    }

    private AdoptedServer read() {
        return new AdoptedServer(RunningServer.json(sql("postgres", AdoptedServer.QUERY)));
    }

    private static AdoptedConfiguration configuration(AdoptedServer server) {
        ServerSurroundings none = new ServerSurroundings(List.of(), new TreeMap<>(), new TreeMap<>());
        return new AdoptedConfiguration(server, none, new AdoptedSettings(server, none, 3),
                new AdoptedRules(server.lines("pg_hba"), server.hasTls(), address -> List.of()), List.of("hostssl all matriarch 10.0.0.1/32 scram-sha-256"));
    }

    @Test
    void keepsSettingsSlotsAndRules() throws Exception {
        Path data = directory.resolve("data");
        Path space = Files.createDirectory(directory.resolve("space"));
        ServerAccount.choose().give(directory);
        ServerAccount.choose().give(space);
        run("initdb", "--no-sync --no-locale -E UTF8 -A trust -U postgres -D " + data, "");
        Files.writeString(directory.resolve("more.conf"), "work_mem = 7MB\nshop.motto = 'it''s \\\\ ours'\n");
        ServerAccount.choose().give(directory.resolve("more.conf"));
        Files.writeString(data.resolve("postgresql.conf"), "work_mem = 5MB\ninclude '../more.conf'\nwal_level = logical\nmax_connections = 20\nport = " + port
                + "\nlisten_addresses = '127.0.0.1'\nunix_socket_directories = '" + directory + "'\n", StandardOpenOption.APPEND);
        run("pg_ctl", "-t 300 -l " + directory + "/log -D " + data + " start", "");
        try {
            sql("postgres", "SELECT pg_create_logical_replication_slot('changes', 'pgoutput'), pg_create_physical_replication_slot('barman', true),"
                    + " pg_create_physical_replication_slot('unused');"
                    + " CREATE TABLESPACE fast LOCATION '" + space + "';" + AdoptedServer.CREATE_ROLES + AdoptedServer.CREATE_ROLES);
            AdoptedServer server = read();
            assertEquals(List.of(), server.refusals());
            checkBaseConfiguration(server, data);
            checkNodeFile(server, data);
            checkPasswordsOverTheSocket(data);

            assertTrue(configuration(server).dynamic().toString().contains("tcp_keepalives_idle=60"));
            sql("postgres", "ALTER SYSTEM SET tcp_keepalives_count = 7");
            assertFalse(configuration(read()).dynamic().toString().contains("tcp_keepalives"));

            sql("postgres", "CREATE ROLE traced LOGIN; ALTER ROLE traced SET session_preload_libraries = auto_explain");
            ServerNeeds needs = needsDespiteUnreadableDatabases();
            checkSessionsDespiteSettings(data);
            assertEquals(List.of(space.toString()), List.copyOf(needs.directories()));
            assertTrue(needs.files().stream().anyMatch(file -> file.endsWith("/pgoutput.so")), needs::toString);
            assertTrue(needs.files().stream().anyMatch(file -> file.endsWith("/auto_explain.so")), needs::toString);
            ShellHosts.local(needs.check(), "");
            needs.locales().add("xx_XX.UTF-8");
            assertTrue(assertThrows(CtlError.class, () -> ShellHosts.local(needs.check(), "")).getMessage().contains("the locale xx_XX.UTF-8 is missing"));
            assertThrows(CtlError.class, () -> ShellHosts.local(ServerNeeds.requireEmpty(data), ""));

            sql("postgres", "COMMENT ON ROLE matriarch IS NULL; ALTER SYSTEM SET shared_buffers = '17MB'");
            Files.writeString(data.resolve("pg_hba.conf"), "local all @admins peer\n", StandardOpenOption.APPEND);
            String refusals = read().refusals().toString();
            for (String expected : List.of("the role matriarch exists", "postgresql.auto.conf:", "@admins")) {
                assertTrue(refusals.contains(expected), refusals);
            }
        } finally {
            run("pg_ctl", "-t 300 -m immediate -D " + data + " stop", "");
        }
    }

    private ServerNeeds needsDespiteUnreadableDatabases() {
        sql("postgres", "CREATE DATABASE latin TEMPLATE template0 ENCODING 'LATIN1'");
        sql("latin", "CREATE DATABASE U&\"z\\00e9\"; ALTER DATABASE latin SET local_preload_libraries = missing");
        assertEquals(4, read().databases().names().size());
        List<String> notes = new ArrayList<>();
        ServerNeeds needs = ServerNeeds.ask(this::sql, notes::add);
        assertEquals(2, notes.size(), notes::toString);
        assertTrue(notes.get(0).contains("\"latin\"") && notes.get(1).endsWith("not UTF-8"), notes::toString);
        return needs;
    }

    /** The database latin preloads a library that does not exist. */
    private void checkSessionsDespiteSettings(Path data) {
        sql("postgres", "ALTER DATABASE latin SET role = pg_monitor");
        Credentials login = new Credentials("postgres", Optional.empty(), Map.of());
        HostPort address = new HostPort("127.0.0.1", port);
        String query = "SELECT current_user";
        try (LiveCluster cluster = new LiveCluster(null)) {
            assertAll(
                    () -> assertEquals("postgres", cluster.sql(address, login, "latin", query)),
                    () -> assertEquals("postgres", ShellHosts.local(
                            SocketSql.script(data, login, "latin"), SocketSql.input(login, query)).strip()),
                    () -> assumingThat(!ServerAccount.choose().prefix().isEmpty(), // only root can use runuser
                            () -> assertEquals("postgres", new LocalServer(data).sql("latin", query))));
        }
    }

    private void checkPasswordsOverTheSocket(Path data) {
        Credentials login = new Credentials("postgres", Optional.empty(), Map.of());
        UnaryOperator<String> socket = sql ->
                ShellHosts.local(SocketSql.script(data, login, "postgres"), SocketSql.input(login, sql)).strip();
        for (String method : List.of("md5", "SCRAM")) {
            assertEquals("", socket.apply(RoleSql.setPassword("postgres", new Secret("new"), method)));
            String failing = RoleSql.setPassword("postgres", new Secret("lost"), method) + "SELECT 1 / 0";
            assertThrows(CtlError.class, () -> socket.apply(failing));
            String verifier = socket.apply(RoleSql.verifier("postgres"));
            assertTrue(verifier.startsWith(method) && RoleSql.matches(verifier, "postgres", new Secret("new")));
            assertFalse(RoleSql.matches(verifier, "postgres", new Secret("lost")));
        }
    }

    private void checkBaseConfiguration(AdoptedServer server, Path data) throws Exception {
        String text = configuration(server).settings().baseConfiguration();
        Path base = Files.writeString(directory.resolve("base.conf"), text);
        ServerAccount.choose().give(base);
        assertFalse(text.matches("(?s).*\n(include|port|data_directory|config_file).*"), text);
        assertEquals("7168", run("postgres", "-C work_mem -D " + data + " --config-file=" + base, ""));
        assertEquals("it's \\ ours", run("postgres", "-C shop.motto -D " + data + " --config-file=" + base, ""));
    }

    private void checkNodeFile(AdoptedServer server, Path data) throws Exception {
        ClusterPlan plan = new ClusterPlan("main", List.of(FakeDeployment.node("a")), List.of(), List.of(), Optional.empty());
        String file = new ClusterFiles(plan, Passwords.generated(() -> "secret"), host -> List.of()).ofNode(plan.nodes().get(0));
        AgentConfig config = ConfigLoader.load(Optional.empty(),
                Map.of("PATRONI_CONFIGURATION", configuration(server).ofNode(file, data, "10.0.0.1", true))).config();
        assertEquals("10.0.0.1,127.0.0.1 " + port + " " + data + " matriarch", config.postgresql().listenAddresses() + " " + config.postgresql().listenPort()
                + " " + config.postgresql().dataDir() + " " + config.postgresql().authentication().superuser().username());
        Map<String, Object> stored = config.bootstrap().dcs();
        assertEquals(List.of(), DynamicCheck.broken(Map.of(), stored));
        assertEquals(Map.of("barman", Map.of("type", "physical"), "changes", Map.of("type", "logical", "database", "postgres", "plugin", "pgoutput")),
                stored.get("slots"));
        assertEquals(List.of(Map.of("name", "unused")), stored.get("ignore_slots"));
        assertTrue(stored.toString().contains("wal_level=logical") && stored.toString().contains("max_connections=25"), stored::toString);
        assertTrue(NodeFiles.hba(stored).orElseThrow().get(3).matches("local +all +all +trust"), stored::toString);
    }
}
