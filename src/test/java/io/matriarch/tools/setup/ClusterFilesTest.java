package io.matriarch.tools.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.ConfigLoader;
import io.matriarch.config.HostPort;
import io.matriarch.config.LoadedConfig;
import io.matriarch.config.LoadedWitness;
import io.matriarch.config.RaftConfig;
import io.matriarch.tools.setup.ClusterPlan.Node;
import io.matriarch.tools.setup.ClusterPlan.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the agent reads from the files that are written for it. */
class ClusterFilesTest {

    private static final Node ADDRESS = new Node("node.1", List.of("10.0.0.11"));
    private static final Node IPV6 = new Node("1.10", List.of("2001:db8::1:1234"));
    private static final Node NAME = new Node("on", List.of("db_3.example.org"));
    private static final Node WITNESS = new Node("w", List.of("fe80::1%eth0"));

    private final AtomicInteger secrets = new AtomicInteger();
    private final Passwords passwords = Passwords.generated(() -> "00000000000000000e" + secrets.getAndIncrement());

    private ClusterFiles files(String scope, List<String> clients) {
        return new ClusterFiles(new ClusterPlan(scope, List.of(ADDRESS, IPV6, NAME), List.of(WITNESS), clients,
                Optional.of(new Programs("/usr/lib/postgresql/17/bin", "17.5"))), passwords, host -> List.of("10.0.0.13", "2001:db8::3"));
    }

    private static AgentConfig read(String yaml) throws Exception {
        LoadedConfig loaded = ConfigLoader.load(Optional.empty(), Map.of("PATRONI_CONFIGURATION", yaml));
        assertEquals(List.of(), loaded.warnings());
        return loaded.config();
    }

    @Test
    void everyNodeIsReachedWhereTheOthersLookForIt() throws Exception {
        ClusterFiles files = files("main", List.of());
        for (Node node : List.of(ADDRESS, IPV6, NAME)) {
            AgentConfig config = read(files.ofNode(node));
            assertEquals(node.name(), config.name());
            assertEquals(new HostPort(node.hosts().get(0), 8008), config.restapi().connectAddress());
            assertEquals(new HostPort(node.hosts().get(0), 5432), config.postgresql().connectAddress());
            RaftConfig raft = config.raft().orElseThrow();
            assertEquals(Optional.of(new HostPort(node.hosts().get(0), 2380)), raft.selfAddr());
            assertEquals(3, raft.partnerAddrs().size());
            assertTrue(raft.partnerAddrs().contains(new HostPort("fe80::1%eth0", 2380)), raft.partnerAddrs()::toString);
            assertEquals(Passwords.of(config), Optional.of(passwords));
        }
        assertEquals("*", read(files.ofNode(NAME)).postgresql().listenAddresses(), "its name may lead to the loopback address there");
        assertEquals(Optional.of(new HostPort("*", 2380)), read(files.ofNode(NAME)).raft().orElseThrow().bindAddr());
        assertEquals("10.0.0.11", read(files.ofNode(ADDRESS)).postgresql().listenAddresses());
    }

    @Test
    void readsNeedCredentials() throws Exception {
        assertTrue(read(files("main", List.of()).ofNode(ADDRESS)).restapi().authenticateReads());
    }

    @Test
    void aWitnessHasItsPartners() throws Exception {
        LoadedWitness loaded = ConfigLoader.loadWitness(Optional.empty(), Map.of("PATRONI_CONFIGURATION", files("main", List.of()).ofWitness(WITNESS)));
        assertEquals(List.of(), loaded.warnings());
        assertEquals(List.of(new HostPort("10.0.0.11", 2380), new HostPort("2001:db8::1:1234", 2380), new HostPort("db_3.example.org", 2380)),
                loaded.config().raft().partnerAddrs());
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "007", "1e3", "a: b #c", "it's \"{{name}}\" \\ $1", "- x", "Möwe\u2028\uD83D\uDE00", "!!int 3", "12:30"})
    void anyScopeStaysText(String scope) throws Exception {
        assertEquals(scope, read(files(scope, List.of()).ofNode(ADDRESS)).scope());
    }

    @Test
    void nobodyElseIsLetIn() throws Exception {
        AgentConfig config = read(files("main", List.of("192.0.2.0/24", "192.0.2.7", "app.example.org")).ofNode(ADDRESS));
        Object rules = ((Map<?, ?>) config.bootstrap().dcs().get("postgresql")).get("pg_hba");
        assertEquals(List.of("local all all peer", "local replication all peer", "host all all 127.0.0.1/32 scram-sha-256",
                "host all all ::1/128 scram-sha-256",
                "hostssl replication replicator 10.0.0.11/32 scram-sha-256", "hostssl all all 10.0.0.11/32 scram-sha-256",
                "hostssl replication replicator 2001:db8::1:1234/128 scram-sha-256", "hostssl all all 2001:db8::1:1234/128 scram-sha-256",
                "hostssl replication replicator 10.0.0.13/32 scram-sha-256", "hostssl all all 10.0.0.13/32 scram-sha-256",
                "hostssl replication replicator 2001:db8::3/128 scram-sha-256", "hostssl all all 2001:db8::3/128 scram-sha-256",
                "hostssl replication replicator db_3.example.org scram-sha-256", "hostssl all all db_3.example.org scram-sha-256",
                "hostssl all all 192.0.2.0/24 scram-sha-256", "hostssl all all 192.0.2.7/32 scram-sha-256",
                "hostssl all all 10.0.0.13/32 scram-sha-256", "hostssl all all 2001:db8::3/128 scram-sha-256",
                "hostssl all all app.example.org scram-sha-256").stream().distinct().toList(), rules);
    }

    @Test
    void haproxyHasTheServersInBothLists() throws Exception {
        String text = files("main", List.of()).ofHaproxy(Files.readString(Path.of("packaging/haproxy/haproxy.cfg")));
        assertEquals(2, text.lines().filter("    server 1.10 [2001:db8::1:1234]:5432 maxconn 500 check port 8008"::equals).count());
        assertEquals(6, text.lines().filter(line -> line.startsWith("    server ")).count());
        assertEquals(2, text.lines().filter(line -> line.endsWith(" check-ssl verify none")).count());
        assertFalse(text.contains("192.0.2.") || text.contains("Change the"), text);
    }
}
