package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.TestName;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Upstream;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import io.matriarch.users.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A source of WAL or of a copy drops all packets. TCP alone would try it for longer than these tests wait. */
@Needs(Program.POSTGRES)
class SilentRemoteHostIT {

    private static final String SILENT_HOST = "127.0.0.2";

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;
    @AutoClose
    private ServerSocket silent;

    @BeforeEach
    void prepare() throws IOException {
        TestMember.giveToPostgres(directory);
        silent = new ServerSocket();
    }

    @Test
    void theWalReceiverTriesTheNextHost() throws Exception {
        try (TestMember a = TestMember.of("a", directory); TestMember b = TestMember.of("b", directory)) {
            Upstream remote = startBehindSilentHost(a);
            b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            b.mustRun(new Operation.Follow(Optional.of(remote)));
            awaitRemoteStream(a);
        }
    }

    @Test
    void aCloneTriesTheNextHost() throws Exception {
        try (TestMember a = TestMember.of("a", directory); TestMember b = TestMember.of("b", directory)) {
            assertTrue(b.postgres.begin(new Operation.CloneFrom(startBehindSilentHost(a), true), TestMember.now(),
                    () -> true));
            // pg_basebackup opens two connections, each of which tries the silent host first.
            assertTrue(Await.until(() -> !b.postgres.task().orElseThrow().isRunning(), Duration.ofMinutes(2)));
            var outcome = b.postgres.task().orElseThrow().outcome().orElseThrow();
            assertTrue(outcome.success(), outcome.message());
            awaitRemoteStream(a);
        }
    }

    @Test
    void theConnectionOfARewindTriesTheNextHost() throws Exception {
        try (TestMember a = TestMember.of("a", directory)) {
            UpstreamServer source = source(a, startBehindSilentHost(a), Map.of());
            assertEquals(List.of("1"), psql(source, source.rewindConninfo(), "-c", "select 1"));
        }
    }

    @Test
    void withoutDnsRewindsAndClonesUseTheAddressesOfTheCheck() throws Exception {
        try (TestMember a = TestMember.of("a", directory); TestMember b = TestMember.of("b", directory)) {
            a.mustRun(new Operation.Bootstrap());
            String single = new TestName("127.0.0.1").host;
            String several = new TestName("127.0.0.1", SILENT_HOST).host;
            for (String host : List.of(single, several, several + ",127.0.0.1", SILENT_HOST + "," + single)) {
                UpstreamServer source = source(a, named(a, host, true), Map.of());
                source.identify();
                assertEquals(List.of("1"), psql(source, source.rewindConninfo(), "-c", "select 1"), host);
                Map<String, String> ofScript = Conninfo.parse(source.scriptConninfo());
                assertEquals(host, ofScript.get("host"));
                assertEquals(null, ofScript.get("hostaddr"));
            }
            b.mustRun(new Operation.CloneFrom(named(a, single, false), true));
            b.awaitStreamingFrom(a);
        }
    }

    private static Upstream named(TestMember member, String host, boolean remote) {
        Upstream plain = member.asUpstream();
        return new Upstream(plain.name(), host, plain.port(), plain.database(), plain.timeline(), remote,
                Optional.empty(), Optional.empty());
    }

    @Test
    void aDelayedStandbyKeepsItsStreamThroughAnOutage() throws Exception {
        try (TestMember a = TestMember.of("a", directory)) {
            Upstream remote = startBehindSilentHost(a);
            String key = "recovery_min_apply_delay";
            for (String delay : List.of("4h", "0s")) {
                List<Map<String, Object>> configurations = List.of(
                        Map.of("standby_cluster", Map.of("host", remote.host(), key, delay)),
                        Map.of("postgresql", Map.of("recovery_conf", Map.of(key, delay))),
                        Map.of("postgresql", Map.of("parameters", Map.of(key, delay))));
                for (Map<String, Object> dynamic : configurations) {
                    String conninfo = source(a, remote, dynamic).source().conninfo();
                    assertEquals(delay.equals("0s"), conninfo.contains("timeout"), dynamic::toString);
                }
            }
        }
    }

    @Test
    void theKernelProbesTheSourceOfACopyWithinHalfAMinute() throws Exception {
        try (TestMember a = TestMember.of("a", directory)) {
            a.mustRun(new Operation.Bootstrap());
            UpstreamServer source = source(a, a.asUpstream(), Map.of());
            for (String conninfo : List.of(source.rewindConninfo(), source.backupConninfo() + " dbname=postgres")) {
                // Twice, because a reading can skip a row while other sockets close.
                List<String> lines = psql(source, conninfo, "-c", "select inet_client_port()",
                        "-c", "\\! cat /proc/net/tcp /proc/net/tcp");
                // the ports, the state "established", the queues, and the keepalive timer in hundredths of a second
                Matcher socket = Pattern.compile(":%04X \\w+:%04X 01 \\S+ 02:(\\w+)"
                        .formatted(Integer.parseInt(lines.get(0)), a.config.listenPort())).matcher(lines.toString());
                assertTrue(socket.find(), lines::toString);
                assertTrue(Long.parseLong(socket.group(1), 16) <= 3000, socket.group());
            }
        }
    }

    private UpstreamServer source(TestMember logins, Upstream upstream, Map<String, Object> dynamic) {
        return new UpstreamServer(upstream, new ServerSettings(logins.config, "test", new MemberName("b"), dynamic),
                new PgPass(directory.resolve("pgpass")));
    }

    private List<String> psql(UpstreamServer source, String conninfo, String... commands) throws Exception {
        Path output = directory.resolve("psql.log");
        ProcessBuilder builder = new ProcessBuilder(Program.POSTGRES.path().resolveSibling("psql").toString(),
                "-XwAt", "-d", conninfo).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.command().addAll(List.of(commands));
        builder.environment().putAll(source.environment());
        Process psql = builder.start();
        try {
            assertTrue(psql.waitFor(TestMember.PATIENCE.toSeconds(), TimeUnit.SECONDS), "psql still connects");
            assertEquals(0, psql.exitValue(), Files.readString(output));
            return Files.readAllLines(output);
        } finally {
            psql.destroyForcibly();
        }
    }

    private Upstream startBehindSilentHost(TestMember primary) throws IOException {
        primary.mustRun(new Operation.Bootstrap());
        int port = primary.config.listenPort();
        silent.bind(new InetSocketAddress(SILENT_HOST, port), 1);
        assertThrows(SocketTimeoutException.class, this::fillBacklog);
        return new Upstream(new MemberName("remote member"), SILENT_HOST + ",127.0.0.1", port, Optional.empty(), 0,
                true, Optional.empty());
    }

    /** Linux ignores connection requests while the backlog is full. */
    private void fillBacklog() throws IOException {
        for (int i = 0; i < 10; i++) {
            try (Socket client = new Socket()) {
                client.connect(silent.getLocalSocketAddress(), 2000);
            }
        }
    }

    private static void awaitRemoteStream(TestMember primary) {
        primary.awaitStatus("the other cluster streams", status -> status.replicas().stream()
                .anyMatch(one -> one.applicationName().equals("test/b") && one.state().equals("streaming")));
    }
}
