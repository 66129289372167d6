package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Upstream;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first of another cluster's hosts drops all packets. TCP alone would try it for longer than these tests wait. */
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
            b.mustRun(new Operation.CloneFrom(startBehindSilentHost(a), true));
            awaitRemoteStream(a);
        }
    }

    @Test
    void theConnectionOfARewindTriesTheNextHost() throws Exception {
        try (TestMember a = TestMember.of("a", directory)) {
            UpstreamServer source = new UpstreamServer(startBehindSilentHost(a),
                    new ServerSettings(a.config, "test", new MemberName("b"), Map.of()),
                    new PgPass(directory.resolve("pgpass")));
            ProcessBuilder builder = new ProcessBuilder(Program.POSTGRES.path().resolveSibling("psql").toString(),
                    "-Xw", "-c", "select 1", source.rewindConninfo());
            builder.environment().putAll(source.environment());
            Process psql = builder.start();
            try {
                assertTrue(psql.waitFor(TestMember.PATIENCE.toSeconds(), TimeUnit.SECONDS), "psql still connects");
                assertEquals(0, psql.exitValue());
            } finally {
                psql.destroyForcibly();
            }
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
