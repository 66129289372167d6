package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.ConfigLoader;
import io.matriarch.config.Credentials;
import io.matriarch.config.HostPort;
import io.matriarch.config.KeyFiles;
import io.matriarch.config.PeerTls;
import io.matriarch.contract.FreeAddresses;
import io.matriarch.dcs.ReplicatedStore;
import io.matriarch.harness.ClusterSettings;
import io.matriarch.harness.LongLease;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.raft.RemoteStore;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import io.matriarch.tls.CertificateAuthority;
import io.matriarch.tls.TestCertificates;
import io.matriarch.tools.InProcess;
import io.matriarch.tools.drill.AgentSite;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.LocalNetwork;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.YamlSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A whole cluster in quorum mode that uses TLS on every port, from the files that {@code setup} writes. */
@Needs(Program.CURL)
@Tag(Part.CLUSTERS)
class SecureClusterIT {

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private Path written;
    private LocalCluster cluster;
    private Optional<String> killed = Optional.empty();
    private final List<HostPort> doors = new ArrayList<>();

    private String configuration(int i) {
        return cluster.agent(i).site().configFile().toString();
    }

    /** Gives an agent the written file and its certificates, with places and ports that three agents on one machine can have. */
    private void deploy(int i, ServerAccount account) throws Exception {
        AgentSite site = cluster.agent(i).site();
        Path place = Files.createDirectory(site.dir().resolve("etc"));
        try (var files = Files.list(written.resolve(site.name()))) {
            for (Path file : files.toList()) {
                account.give(Files.copy(file, place.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES));
            }
        }
        account.own(place);
        doors.add(FreeAddresses.address());
        List<String> partners = cluster.agents().stream().map(LocalAgent::site).filter(other -> !other.equals(site))
                .map(other -> other.host() + ":" + other.raftPort()).toList();
        YamlSettings settings = LongLease.add(YamlSettings.read(place.resolve("matriarch.yml")));
        ClusterSettings.listenAs(settings, cluster.agent(i)).moveDirectory(Path.of("/etc/matriarch"), place)
                .change("raft.data_dir", site.dir().resolve("raft"))
                .change("raft.self_addr", site.host() + ":" + site.raftPort()).change("raft.partner_addrs", partners)
                .change("etcd_adapter.listen", doors.get(i)).change("bootstrap.dcs.synchronous_mode", "quorum")
                .change("postgresql.data_dir", site.dataDir()).add("postgresql.parameters.unix_socket_directories", "")
                .add("console", Map.of("actions", true)).write(site.configFile());
    }

    private String sql(String member, String statement) throws Exception {
        AgentSite site = cluster.agent(member).site();
        String password = ConfigLoader.load(Optional.of(site.configFile()), Map.of()).config().postgresql().authentication().superuser()
                .password().orElseThrow().reveal();
        return TestCertificates.run("env", "PGPASSWORD=" + password, "psql", "-XAtq", "-c", statement, "host=" + site.host() + " port="
                + site.postgresPort() + " user=postgres dbname=postgres sslmode=verify-full sslrootcert=" + written.resolve("ca.crt"));
    }

    private String await(Predicate<String> list) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        String seen = "";
        while (!list.test(seen)) {
            String last = seen;
            boolean running = cluster.agents().stream().allMatch(a -> a.isAlive() || killed.filter(a.name()::equals).isPresent());
            assertTrue(running && System.nanoTime() < deadline, () -> last + cluster.failure("not reached").getMessage());
            // as long as the group does not answer, the command fails and says so
            seen = InProcess.attempt(Path.of(configuration(0)), "list", "-f", "tsv").output();
        }
        return seen;
    }

    /** Asks again as an operator does: on a busy machine the candidates may not answer the primary in time. */
    private void switchOver() throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        InProcess.Result said = InProcess.attempt(Path.of(configuration(0)), "switchover", "--force");
        while (said.output().contains("Switchover failed")) {
            System.out.println(said.output());
            assertTrue(System.nanoTime() < deadline, said.output());
            said = InProcess.attempt(Path.of(configuration(0)), "switchover", "--force");
        }
        assertEquals(0, said.code(), said.output());
    }

    private static boolean isWhole(String list) {
        return list.lines().filter(l -> l.contains("streaming")).count() == 2 && list.lines().filter(l -> l.contains("Quorum Standby")).count() == 2;
    }

    private static String leader(String list) {
        return list.lines().filter(l -> l.contains("Leader\trunning")).map(l -> l.split("\t")[1]).findFirst().orElse("");
    }

    private String curl(String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of("curl", "-s", "--max-time", "10", "--cacert", written.resolve("ca.crt").toString()));
        command.addAll(List.of(words));
        return TestCertificates.run(command.toArray(String[]::new));
    }

    @Test
    @Timeout(600)
    void formsSwitchesAndFailsOverAndKeepsStrangersOut(@TempDir Path dir, @TempDir Path made) throws Exception {
        ClusterBuilder builder = ClusterBuilder.in(dir).network(new Addresses());
        cluster = builder.create();
        try {
            written = made.resolve("cluster");
            Matriarch.run("setup", "--dir", written.toString(), "--scope", "demo", "--node", "node1=127.0.0.1", "--node", "node2=127.0.0.2",
                    "--node", "node3=127.0.0.3");
            for (int i = 0; i < 3; i++) {
                deploy(i, builder.account());
            }
            cluster.agents().forEach(LocalAgent::start);
            String before = leader(await(SecureClusterIT::isWhole));
            assertEquals("", sql(before, "CREATE TABLE written AS SELECT 42 AS answer"));
            String checked = TestCertificates.run(Path.of(System.getProperty("matriarch.home"), "bin", "matriarch").toString(), "-c",
                    configuration(0), "setup", "--check");
            assertTrue(checked.startsWith("No problems found.") || checked.matches("the clock of this machine .*\n"), checked);
            strangersGetNowhere(before);
            strangersWithCertificatesGetNowhere(before, made);
            commandsAndAgentsReadWithCredentials();
            pmmNeedsOnlyTheCa();
            theConsoleActsWithTheCertificateOfTheManual(made);
            switchOver();
            String after = await(list -> isWhole(list) && !leader(list).equals(before));
            // the votes of a failover are asked for over the REST APIs, which want a certificate for that
            cluster.agent(leader(after)).killNode();
            killed = Optional.of(leader(after));
            String last = leader(await(list -> !leader(list).isEmpty() && !leader(list).equals(leader(after))));
            assertEquals("42\n", sql(last, "SELECT answer FROM written"));
        } finally {
            cluster.close();
        }
    }

    /** Runs the manual's commands, and sends the console's request with the file that a browser would import. */
    private void theConsoleActsWithTheCertificateOfTheManual(Path made) throws Exception {
        String steps = new ManualPage("console.md").block("pkcs12").replace("matriarch-cluster", written.toString())
                .replace("sudo ", "").replace("-export", "-export -passout pass:secret");
        String issued = TestCertificates.run("sh", "-ec", "cd \"$0\"; PATH=\"$1/bin:$PATH\"\n" + steps, made.toString(),
                System.getProperty("matriarch.home"));
        String url = cluster.agent(0).site().restUrl().replace("http:", "https:") + "/console/plan";
        List<String> request = new ArrayList<>(List.of("--config", made.resolve("curlrc").toString(), url,
                "-H", "Content-Type: application/json", "-d", "{\"cluster\": \"demo\", \"action\": \"pause\"}"));
        assertEquals("client certificate required", curl(request.toArray(String[]::new)));
        request.addAll(List.of("--cert-type", "P12", "--cert", made.resolve("alice.p12") + ":secret"));
        String plan = curl(request.toArray(String[]::new));
        assertTrue(plan.contains("matriarch pause demo"), issued + plan);
    }

    /** Requests the URL that the manual gives to PMM, from a node that does not listen on 127.0.0.1. */
    private void pmmNeedsOnlyTheCa() throws Exception {
        AgentSite site = cluster.agent(1).site();
        String url = new ManualPage("monitoring.md").block("pmm-admin").replaceFirst("(?s).*--url=", "")
                .replace("10.0.0.11:8008", site.host() + ":" + site.restPort());
        String metrics = curl(url);
        assertTrue(metrics.contains("patroni_postgres_running{"), metrics);
    }

    /** The console of one agent has the state of the others only if they accept its credentials. */
    private void commandsAndAgentsReadWithCredentials() throws Exception {
        awaitOutput("doctor", said -> said.contains(" checks on ") && !said.contains("ctl.authentication"));
        awaitOutput("top", said -> said.lines().filter(line -> line.contains("streaming")).count() >= 2 && !said.contains("does not answer"));
    }

    /** Repeats a command, whatever its exit code: on a busy machine a member may answer too late. */
    private void awaitOutput(String command, Predicate<String> wanted) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        String said = "";
        while (!wanted.test(said)) {
            assertTrue(System.nanoTime() < deadline, said);
            said = TestCertificates.run(Path.of(System.getProperty("matriarch.home"), "bin", "matriarch").toString(), "-c", configuration(0), command);
        }
    }

    /** A certificate of another authority on every port, and on that of the peers one that names somebody else. */
    private void strangersWithCertificatesGetNowhere(String primary, Path made) throws Exception {
        TestCertificates others = TestCertificates.in(Files.createDirectory(made.resolve("others")));
        KeyFiles foreign = others.local("foreign", "node");
        String[] own = {"--cert", foreign.certificate().toString(), "--key", foreign.key().toString()};
        String rest = cluster.agent(primary).site().restUrl().replace("http:", "https:");
        assertEquals("", curl(own[0], own[1], own[2], own[3], "-X", "POST", rest + "/switchover", "-d", "{}"));
        assertEquals("", curl(own[0], own[1], own[2], own[3], "https://" + doors.get(0) + "/v3/kv/put", "-d", "{\"key\":\"YQ==\"}"));
        Path peerAuthority = written.resolve("raft-ca.crt");
        TestCertificates misled = new TestCertificates(made.resolve("others"), CertificateAuthority.open(peerAuthority, written.resolve("raft-ca.key")));
        KeyFiles elsewhere = misled.issue("elsewhere", "elsewhere", List.of("10.9.8.7"), CertificateAuthority.Use.MEMBER);
        List<HostPort> peers = cluster.agents().stream().map(a -> new HostPort(a.site().host(), a.site().raftPort())).toList();
        for (Optional<PeerTls> stranger : List.of(Optional.<PeerTls>empty(), Optional.of(new PeerTls(foreign, peerAuthority, List.of())),
                Optional.of(new PeerTls(elsewhere, peerAuthority, List.of())))) {
            try (RemoteStore store = RemoteStore.connect(peers, "/service", stranger)) {
                Command.Put put = new Command.Put(Bytes.of("/service/demo/config"), Bytes.of("{}"), 0, false);
                assertTrue(store.propose(put, Duration.ofSeconds(2)).get() instanceof ReplicatedStore.Outcome.Unknown);
            }
        }
        assertEquals("no auth header received", curl(rest + "/config"));
        Credentials login = ConfigLoader.load(Optional.of(Path.of(configuration(0))), Map.of()).config().restapi().authentication().orElseThrow();
        Path credentials = Files.writeString(made.resolve("curlrc"), "user = \"" + login.username() + ":" + login.password().orElseThrow().reveal() + "\"\n");
        String config = curl("--config", credentials.toString(), rest + "/config");
        assertTrue(config.contains("\"ttl\""), config);
        StringBuilder logs = new StringBuilder();
        for (LocalAgent agent : cluster.agents()) {
            logs.append(Files.readString(agent.site().log()));
        }
        for (String line : List.of("restapi: refused a connection of /127.0.0.1:", "etcd_adapter: refused a connection of /127.0.0.1:",
                "raft: refused a connection of /127.0.0.1:")) {
            assertTrue(logs.indexOf(line) >= 0, line);
        }
        assertTrue(logs.indexOf("its certificate names [10.9.8.7]") >= 0, "whom it names");
        assertTrue(logs.indexOf("it does not speak TLS") >= 0, "plain text");
    }

    private void strangersGetNowhere(String primary) throws Exception {
        String rest = cluster.agent(primary).site().restUrl().replace("http:", "https:");
        assertTrue(curl(rest + "/patroni").contains("\"role\": \"primary\""));
        assertEquals("client certificate required", curl("-X", "POST", rest + "/switchover", "-d", "{}"));
        assertEquals("", curl(rest.replace("https:", "http:") + "/patroni"));
        String etcd = "https://" + doors.get(0);
        assertTrue(curl(etcd + "/v3/cluster/member/list", "-d", "{}").contains("\"peerURLs\":[\"https://127.0.0.1:"));
        String put = "{\"key\":\"L3NlcnZpY2UvZGVtby9jb25maWc=\",\"value\":\"e30=\"}";
        assertTrue(curl(etcd + "/v3/kv/put", "-d", put).contains("user name is empty"));
        String root = TestCertificates.run("env", "ETCDCTL_API=3", "etcdctl", "--command-timeout=20s", "--endpoints=" + etcd,
                "--cacert=" + written.resolve("ca.crt"), "--cert=" + written.resolve("users/root.crt"), "--key=" + written.resolve("users/root.key"),
                "put", "mine", "1");
        assertEquals("OK\n", root);
    }

    /** An address of the loopback interface for each agent. */
    private record Addresses() implements LocalNetwork {

        @Override
        public String host(int agent) {
            return "127.0.0." + (agent + 1);
        }

        @Override
        public List<String> prefix(int agent) {
            return List.of();
        }

        @Override
        public boolean canCut() {
            return false;
        }

        @Override
        public void cut(int agent) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void heal(int agent) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            // nothing was set up
        }
    }
}
