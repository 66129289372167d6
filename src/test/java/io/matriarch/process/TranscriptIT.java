package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.etcdapi.CheapLogin;
import io.matriarch.harness.LongLease;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.raft.RemoteStore;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.Replication;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What etcdctl and patronictl say to a cluster like that of the demo is what it was, command by command.
 *
 * <p>After a change that is meant, {@code -Dmatriarch.transcript.write=true} writes the new transcript; read its difference.
 */
@Needs({Program.ETCDCTL, Program.PATRONICTL})
@Tag(Part.CLUSTERS)
class TranscriptIT {

    private static final Path SCRIPT = Path.of("src/test/resources/transcript/run");
    private static final Path EXPECTED = Path.of("src/test/resources/transcript/expected.txt");
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final long SCRIPT_SECONDS = 300;

    @Test
    void theCommandsSayWhatTheySaid(@TempDir Path dir) throws Exception {
        LocalCluster cluster = LongLease.cluster(ClusterBuilder.in(dir).replication(Replication.ANY));
        Path clients = cluster.openStores();
        try {
            cluster.startAll();
            cluster.awaitStreaming(2, PATIENCE);
            cluster.awaitSettled(3, PATIENCE);
            cheapenLogins(cluster, clients);
            String said = run(clients);
            if (Boolean.getBoolean("matriarch.transcript.write")) {
                Files.writeString(EXPECTED, said);
            }
            String expected = Files.readString(EXPECTED);
            assertEquals("", difference(expected, said));
            assertEquals(expected, said);
        } finally {
            cluster.close();
        }
    }

    private static void cheapenLogins(LocalCluster cluster, Path clients) throws IOException {
        String password = Files.readString(clients.resolve("etcdctl.env")).replaceFirst("(?s).*ETCDCTL_USER=root:", "").strip();
        List<HostPort> peers = cluster.agents().stream().map(agent -> new HostPort(agent.site().host(), agent.site().raftPort())).toList();
        try (RemoteStore store = RemoteStore.connect(peers, "/service")) {
            CheapLogin.ofRoot(store, password);
        }
    }

    /** The commands that said something else, each with both answers. */
    private static String difference(String expected, String said) {
        List<String> before = List.of(expected.split("\n(?=[$#] )"));
        List<String> now = List.of(said.split("\n(?=[$#] )"));
        return IntStream.range(0, Math.min(before.size(), now.size())).filter(i -> !before.get(i).equals(now.get(i)))
                .mapToObj(i -> "expected: " + before.get(i) + "\nsaid: " + now.get(i)).collect(Collectors.joining("\n"));
    }

    private static String run(Path clients) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("bash", SCRIPT.toString(), clients.toString()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(k -> k.startsWith("PATRONI_") || k.startsWith("PG") || k.startsWith("ETCDCTL_"));
        Process process = builder.start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(process.waitFor(SCRIPT_SECONDS, TimeUnit.SECONDS), "the script does not end");
        assertEquals(0, process.exitValue(), said);
        return said;
    }
}
