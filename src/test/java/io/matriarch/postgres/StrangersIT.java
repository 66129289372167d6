package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.ConfigLoader;
import io.matriarch.config.Credentials;
import io.matriarch.config.LoadedConfig;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.ha.Operation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A user of the machine, and one of another machine, who have no password or a wrong one, try every way into clusters that were
 * founded with the files we give; those with a right to come in do. Only root can be another user, so others leave the socket out.
 */
class StrangersIT {

    private static final boolean ROOT = LocalPostgres.rootComplaint().isPresent();
    /** States for a wrong password, for no line of {@code pg_hba.conf}, and for none given where the server asks for one. */
    private static final Set<String> TURNED_AWAY = Set.of("28P01", "28000", "08004");
    /** Arguments: the port, the directory of the socket, roles. Prints how many attempts were made, and those that went well. */
    private static final String BY_SOCKET = """
            port=$1; directory=$2; shift 2; tried=0
            for role; do for password in '' wrong; do for database in 'postgres' 'postgres replication=true'; do
              tried=$((tried + 1))
              said=$(PGPASSWORD=$password psql -XAtw "host=$directory port=$port user=$role dbname=$database" -c IDENTIFY_SYSTEM 2>&1)
              case $said in
                *"authentication failed"*|*"no pg_hba.conf entry"*|*"no password supplied"*|*'role "nobody" does not exist'*) ;;
                *) echo "$role at the socket: $said" ;;
              esac
            done; done; done
            echo "tried $tried"
            """;

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;

    private static String exampleOf(Path page) throws IOException {
        Matcher yaml = Pattern.compile("(?s)```yaml\\n(.*?)```").matcher(Files.readString(page));
        assertTrue(yaml.find(), "no example in " + page);
        return yaml.group(1).stripIndent();
    }

    /** Founds a cluster of this configuration, in which loopback stands for the network of the nodes. */
    private void nobodyGetsInButMembers(String yaml) throws Exception {
        TestMember.giveToPostgres(directory);
        Path file = Files.writeString(directory.resolve("member.yml"), yaml.replaceAll("(10\\.0\\.0|192\\.0\\.2)\\.", "127.0.0."));
        LoadedConfig loaded = ConfigLoader.load(Optional.of(file), Map.of());
        assertEquals(List.of(), loaded.warnings());
        AgentConfig config = loaded.config();
        try (TestMember member = TestMember.with("a", directory, usual -> at(usual, config.postgresql()), usual -> config.bootstrap())) {
            member.mustRun(new Operation.Bootstrap());
            assertTrue(member.look().isRunningPrimary(), "the agent gets in");
            Credentials superuser = config.postgresql().authentication().superuser();
            Credentials replication = config.postgresql().authentication().replication();
            List<String> in = new ArrayList<>();
            for (String address : addresses().split(",", -1)) {
                for (String role : List.of(superuser.username(), replication.username())) {
                    for (String password : List.of("", "wrong")) {
                        in.addAll(in(member, address, address, role, password));
                    }
                }
            }
            in.addAll(in(member, "127.0.0.1", "127.0.7.7", superuser.username(), superuser.password().orElseThrow().reveal()));
            if (ROOT) {
                in.addAll(bySocket(member, superuser.username(), replication.username(), "nobody"));
            }
            assertEquals(List.of(), in);

            assertEquals(2, in(member, "127.0.0.1", "127.0.0.1", superuser.username(), superuser.password().orElseThrow().reveal()).size());
            assertTrue(in(member, "127.0.0.1", "127.0.0.1", replication.username(), replication.password().orElseThrow().reveal()).stream()
                    .anyMatch(way -> way.endsWith("replication=true")), "members get in");
        }
    }

    private static String addresses() throws IOException {
        Path known = Path.of("/proc/net/if_inet6");
        return Files.exists(known) && Files.readString(known).contains("00000000000000000000000000000001 ") ? "127.0.0.1,::1" : "127.0.0.1";
    }

    private static PostgresqlConfig at(PostgresqlConfig usual, PostgresqlConfig written) {
        try {
            return new PostgresqlConfig(addresses(), usual.listenPort(), usual.connectAddress(), usual.dataDir(), usual.pgpass(),
                    written.authentication(), usual.parameters(), written.pgHba(), usual.tools());
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** The ways by which the server lets somebody in who comes from this address. */
    private static List<String> in(TestMember member, String address, String from, String role, String password) {
        List<String> ways = new ArrayList<>();
        for (String replication : List.of("false", "true")) {
            Properties properties = new Properties();
            properties.putAll(Map.of("user", role, "localSocketAddress", from, "preferQueryMode", "simple", "assumeMinServerVersion", "13",
                    "replication", replication, "socketTimeout", "20", "sslmode", "disable"));
            if (!password.isEmpty()) {
                properties.put("password", password);
            }
            String url = "jdbc:postgresql://" + (address.contains(":") ? "[" + address + "]" : address) + ":" + member.config.listenPort() + "/postgres";
            try {
                DriverManager.getConnection(url, properties).close();
                ways.add(role + " from " + from + ", replication=" + replication);
            } catch (SQLException e) {
                if (!TURNED_AWAY.contains(e.getSQLState())) {
                    ways.add(role + " from " + from + ": " + e.getSQLState() + " " + e.getMessage());
                }
            }
        }
        return ways;
    }

    private static List<String> bySocket(TestMember member, String... roles) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", "--", "sh", "-c", BY_SOCKET, "sh",
                Integer.toString(member.config.listenPort()), member.home.toString()));
        words.addAll(List.of(roles));
        Process process = new ProcessBuilder(words).redirectErrorStream(true).directory(Path.of("/").toFile()).start();
        List<String> said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        assertTrue(process.waitFor(60, TimeUnit.SECONDS));
        assertEquals("tried " + 4 * roles.length, said.get(said.size() - 1), said.toString());
        return said.subList(0, said.size() - 1);
    }

    @Test
    void withTheExampleOfTheInstallation() throws Exception {
        nobodyGetsInButMembers(exampleOf(Path.of("packaging/docs/install.md")));
    }

    @Test
    void withTheSample() throws Exception {
        nobodyGetsInButMembers(Files.readString(Path.of("config/samples/matriarch.yml")));
    }
}
