package io.matriarch.tools.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.ConfigLoader;
import io.matriarch.config.HostPort;
import io.matriarch.tools.setup.ClusterPlan.Node;
import io.matriarch.tools.setup.ClusterPlan.Programs;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each obstacle is one line with what to type, and a node without any has none. */
class NodeCheckTest {

    private static final Path FILE = Path.of("/etc/matriarch/matriarch.yml");
    private static final String DATA = "/var/lib/postgresql/matriarch/main";

    private final Around around = new Around();

    /** A machine on which all is well until a test changes something. */
    private static final class Around implements Machine {

        private final Map<String, Listening> ports = new HashMap<>();
        private final Map<String, Answer> answers = new HashMap<>();
        private final Map<String, String> names = new HashMap<>(Map.of("db2", "10.0.0.12"));
        private final Map<String, Neighbour> neighbours = new HashMap<>();
        private final Set<Path> ofRoot = new HashSet<>();
        private final Set<Path> missing = new HashSet<>();
        private long room = Long.MAX_VALUE;
        private Optional<Boolean> clock = Optional.of(true);
        private OptionalInt postgres = OptionalInt.of(17);
        private OptionalLong postmaster = OptionalLong.empty();
        private Content content = new Content(true, OptionalInt.empty());

        @Override
        public Listening listen(HostPort address) {
            return ports.getOrDefault(address.toString(), Listening.FREE);
        }

        @Override
        public Answer reach(HostPort address) {
            return answers.getOrDefault(address.toString(), Answer.REFUSED);
        }

        @Override
        public List<InetAddress> addresses(String host) {
            try {
                String address = names.getOrDefault(host, host);
                return address.isEmpty() ? List.of() : List.of(InetAddress.getByName(address));
            } catch (UnknownHostException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public Optional<Neighbour> neighbour(HostPort rest) {
            return Optional.ofNullable(neighbours.get(rest.toString()));
        }

        @Override
        public long room(Path path) {
            return room;
        }

        @Override
        public Optional<Boolean> hasExactClock() {
            return clock;
        }

        @Override
        public OptionalInt postgres(Optional<Path> programs) {
            return postgres;
        }

        @Override
        public OptionalLong postmaster(Path dataDirectory) {
            return postmaster;
        }

        @Override
        public Content content(Path dataDirectory) {
            return content;
        }

        @Override
        public boolean lacksProgram(Path program) {
            return missing.contains(program);
        }

        @Override
        public Optional<Boolean> isForAgent(Path file) {
            return missing.contains(file) ? Optional.empty() : Optional.of(!ofRoot.contains(file));
        }
    }

    private static ClusterFiles files() {
        ClusterPlan plan = new ClusterPlan("main", List.of(new Node("node1", List.of("10.0.0.11")), new Node("node2", List.of("db2"))),
                List.of(new Node("w", List.of("10.0.0.13"))), List.of(), Optional.of(new Programs("/usr/lib/postgresql/17/bin", "17.5")));
        return new ClusterFiles(plan, Passwords.generated(() -> "x"), host -> List.of());
    }

    private List<String> findings() throws Exception {
        Node node = new Node("node1", List.of("10.0.0.11"));
        AgentConfig config = ConfigLoader.load(Optional.empty(), Map.of("PATRONI_CONFIGURATION", files().ofNode(node))).config();
        List<String> found = new NodeCheck(around).agent(config, FILE);
        assertTrue(found.stream().noneMatch(line -> line.contains("\n")), found::toString);
        return found;
    }

    private void assertFound(String... beginnings) throws Exception {
        List<String> found = findings();
        assertEquals(beginnings.length, found.size(), found::toString);
        for (int i = 0; i < beginnings.length; i++) {
            assertTrue(found.get(i).startsWith(beginnings[i]), found::toString);
        }
    }

    @Test
    void nothingIsFoundBeforeTheFirstStart() throws Exception {
        assertFound();
        around.clock = Optional.empty();
        assertFound();
    }

    @Test
    void pgBackRestIsNeededOnlyWithBackups() throws Exception {
        String file = files().ofNode(new Node("node1", List.of("10.0.0.11"))) + "backup:\n  passphrase: x\n";
        AgentConfig config = ConfigLoader.load(Optional.empty(), Map.of("PATRONI_CONFIGURATION", file)).config();
        assertEquals(List.of(), new NodeCheck(around).agent(config, FILE));
        around.missing.add(Path.of("pgbackrest"));
        assertFound();
        assertEquals(List.of("backup: pgBackRest is not installed on this machine, so WAL cannot be archived; run: apt-get install pgbackrest"),
                new NodeCheck(around).agent(config, FILE));
    }

    @Test
    void nothingIsFoundOnANodeInService() throws Exception {
        for (int port : new int[] {2380, 5432, 8008}) {
            around.ports.put("10.0.0.11:" + port, Machine.Listening.TAKEN);
        }
        around.postmaster = OptionalLong.of(7);
        around.content = new Machine.Content(false, OptionalInt.of(17));
        around.neighbours.put("10.0.0.11:8008", new Machine.Neighbour("node1", OptionalInt.of(17), Duration.ZERO));
        around.neighbours.put("db2:8008", new Machine.Neighbour("node2", OptionalInt.of(17), Duration.ofSeconds(1)));
        assertFound();
    }

    @Test
    void portsOfItsOwn() throws Exception {
        around.ports.put("10.0.0.11:5432", Machine.Listening.TAKEN);
        around.ports.put("10.0.0.11:2380", Machine.Listening.NOT_OURS);
        assertFound("postgresql.listen: port 5432 is in use; find the process with: ss -ltnp 'sport = :5432'",
                "raft.self_addr: 10.0.0.11 is not an address of this machine; list its addresses with: ip -brief address");
    }

    @Test
    void aWitnessNeedsOnlyTheRaftPort() throws Exception {
        String file = files().ofNode(new Node("node1", List.of("10.0.0.11")));
        AgentConfig config = ConfigLoader.load(Optional.empty(), Map.of("PATRONI_CONFIGURATION", file)).config();
        around.answers.put("10.0.0.13:5432", Machine.Answer.SILENT);
        assertFound("10.0.0.13:5432 does not respond");
        assertEquals(List.of(), new NodeCheck(around, Set.of("10.0.0.13")).agent(config, FILE));
        around.answers.put("10.0.0.13:2380", Machine.Answer.SILENT);
        assertEquals(1, new NodeCheck(around, Set.of("10.0.0.13")).agent(config, FILE).size());
    }

    @Test
    void theOthers() throws Exception {
        around.answers.put("10.0.0.13:2380", Machine.Answer.SILENT);
        around.answers.put("db2:5432", Machine.Answer.SILENT);
        around.neighbours.put("db2:8008", new Machine.Neighbour("node2", OptionalInt.of(16), Duration.ofSeconds(-90)));
        assertFound("10.0.0.13:2380 does not respond; if that machine is up, run there: ufw allow 2380/tcp",
                "db2:5432 does not respond; if that machine is up, run there: ufw allow 5432/tcp",
                "the clock of node2 is 90 s behind; on both machines, run: timedatectl set-ntp true",
                "node2 runs PostgreSQL 16, but this node has 17; run: apt-get install postgresql-16");
        around.neighbours.clear();
        around.answers.clear();
        around.names.put("db2", "");
        assertFound("raft.partner_addrs: the name db2 cannot be resolved; with its address, run: echo 'ADDRESS db2' >>/etc/hosts");
        around.names.put("db2", "127.0.1.1");
        assertFound("raft.partner_addrs: db2 resolves to this machine");
    }

    @Test
    void theDataDirectory() throws Exception {
        around.content = new Machine.Content(false, OptionalInt.empty());
        assertFound(DATA + " is not empty and is not a PostgreSQL data directory; run: mv " + DATA + " " + DATA + ".old");
        around.content = new Machine.Content(false, OptionalInt.of(15));
        around.postmaster = OptionalLong.of(7);
        assertFound("PostgreSQL is running in " + DATA + " (process 7), and the agent would adopt it; to stop it, run: runuser -u postgres -- "
                + "/usr/lib/postgresql/17/bin/pg_ctl",
                DATA + " contains data of PostgreSQL 15, but the binaries are version 17 (postgresql.bin_dir); run: apt-get install postgresql-15");
    }

    @Test
    void theMachine() throws Exception {
        around.room = 100L << 20;
        around.clock = Optional.of(false);
        around.postgres = OptionalInt.empty();
        around.ofRoot.add(FILE);
        around.missing.add(FILE.resolveSibling("node.key"));
        assertFound(FILE + " can be read only by root, and the agent runs as postgres; run: chown -R postgres: /etc/matriarch",
                "/etc/matriarch/node.key does not exist",
                "PostgreSQL 13 or newer is not installed in /usr/lib/postgresql/17/bin (postgresql.bin_dir); run: apt-get install postgresql",
                "postgresql.data_dir: " + DATA + " has 100 MB of free space, but needs 1.0 GB", "the clock of this machine is not synchronized");
    }

    @Test
    void thePasswordsOfTheSample() throws Exception {
        String sample = Files.readString(Path.of("config/samples/matriarch.yml"))
                .replaceAll("(?m)^( *)# (root_password: .*|rewind:|  username: rewind.*|  password: and-that)$", "$1$2");
        AgentConfig config = ConfigLoader.load(Optional.empty(), Map.of("PATRONI_CONFIGURATION", sample)).config();
        List<String> found = new NodeCheck(around).agent(config, FILE);
        assertEquals(List.of("restapi.authentication.password", "etcd_adapter.root_password", "postgresql.authentication.superuser.password",
                "postgresql.authentication.replication.password", "postgresql.authentication.rewind.password"),
                found.stream().map(line -> line.substring(0, line.indexOf(':'))).toList());
        assertTrue(found.stream().noneMatch(line -> line.contains("change-this")), found::toString);
    }

    @Test
    void aWitnessWhoseKeyBelongsToRoot() throws Exception {
        String yaml = files().ofWitness(new Node("w", List.of("10.0.0.13")));
        Path key = Path.of("/etc/matriarch/raft.key");
        Path credential = Path.of("/run/credentials/matriarch-witness.service/raft.key");
        around.ofRoot.add(key);
        around.missing.add(credential);
        assertEquals(List.of(key + " can be read only by root, and the agent runs as postgres; run: chown -R postgres: /etc/matriarch"), ofWitness(yaml));
        assertEquals(List.of(), ofWitness(yaml.replace(key.toString(), credential.toString())));
    }

    private List<String> ofWitness(String yaml) throws Exception {
        return new NodeCheck(around).witness(ConfigLoader.loadWitness(Optional.empty(), Map.of("PATRONI_CONFIGURATION", yaml)).config().raft());
    }

    @Test
    void aWitness() throws Exception {
        String yaml = files().ofWitness(new Node("w", List.of("10.0.0.13")));
        around.ports.put("10.0.0.13:2380", Machine.Listening.TAKEN);
        around.answers.put("10.0.0.11:2380", Machine.Answer.SILENT);
        List<String> found = new NodeCheck(around).witness(ConfigLoader.loadWitness(Optional.empty(), Map.of("PATRONI_CONFIGURATION", yaml)).config().raft());
        assertEquals(2, found.size(), found::toString);
        around.answers.put("10.0.0.13:2380", Machine.Answer.SERVED);
        around.answers.remove("10.0.0.11:2380");
        assertEquals(List.of(), new NodeCheck(around).witness(ConfigLoader.loadWitness(Optional.empty(), Map.of("PATRONI_CONFIGURATION", yaml))
                .config().raft()));
    }
}
