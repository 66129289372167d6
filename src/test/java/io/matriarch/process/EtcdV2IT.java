package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.etcd.RealEtcd;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.Replication;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file with the section {@code etcd}, which means the v2 API to Patroni. */
@Needs({Program.ETCD, Program.POSTGRES})
class EtcdV2IT {

    private static final String REFUSAL = "could become a second primary";

    @Test
    void noSecondClusterBeginsNextToPatronis(@TempDir Path dir, @TempDir Path store) throws Exception {
        try (RealEtcd etcd = RealEtcd.start(store, 1, "--enable-v2");
             LocalCluster cluster = OnEtcd.create(OnEtcd.plan(dir, 1, Replication.ASYNC), etcd.addresses())) {
            etcd.awaitReady();
            LocalAgent agent = cluster.agent(0);
            Path file = agent.site().configFile();
            Files.writeString(file, Files.readString(file).replace("etcd3:", "etcd:"));
            assertEquals(201, changeMemberInV2(etcd, "PUT"));
            agent.start();
            while (!agent.awaitExit(200)) {
                assertFalse(agent.sql().isWritable(), "a second primary");
            }
            assertTrue(Files.readString(agent.site().log()).contains(REFUSAL));
            assertTrue(list(file).contains(REFUSAL));

            assertEquals(200, changeMemberInV2(etcd, "DELETE"));
            agent.start();
            cluster.awaitPrimary(PatroniSite.PATIENCE);
            assertEquals(201, changeMemberInV2(etcd, "PUT"));
            assertTrue(list(file).contains(agent.name()), "a cluster that exists in v3 is not refused");
        }
    }

    private static int changeMemberInV2(RealEtcd etcd, String method) throws Exception {
        URI key = URI.create("http://" + etcd.address(0) + "/v2/keys/service/demo/members/other?value=running");
        HttpRequest request = HttpRequest.newBuilder(key).method(method, HttpRequest.BodyPublishers.noBody()).build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private static String list(Path file) throws Exception {
        Process process = new ProcessBuilder(System.getProperty("matriarch.home") + "/bin/matriarch",
                "-c", file.toString(), "list").redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
