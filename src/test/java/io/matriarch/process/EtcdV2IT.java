package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.etcd.RealEtcd;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.YamlSettings;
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
             LocalCluster cluster = OnEtcd.create(
                     ClusterBuilder.in(dir).size(1).replication(Replication.ASYNC), etcd.addresses())) {
            etcd.awaitReady();
            LocalAgent agent = agentWithV2Section(cluster);
            Path file = agent.site().configFile();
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

    @Test
    void etcdThatReturnsAfterTheStartIsChecked(@TempDir Path dir, @TempDir Path store) throws Exception {
        try (RealEtcd etcd = RealEtcd.start(store, 1, "--enable-v2");
             LocalCluster cluster = OnEtcd.create(
                     ClusterBuilder.in(dir).size(1).replication(Replication.ASYNC), etcd.addresses())) {
            etcd.awaitReady();
            LocalAgent agent = agentWithV2Section(cluster);
            assertEquals(201, changeMemberInV2(etcd, "PUT"));
            etcd.signal(0, "STOP");
            agent.start();
            awaitLineWithoutPrimary(agent, "Can not get cluster from dcs");
            etcd.signal(0, "CONT");
            awaitLineWithoutPrimary(agent, REFUSAL);
            assertEquals("", etcd.etcdctl("get", "--prefix", "/service/").strip());

            assertEquals(200, changeMemberInV2(etcd, "DELETE"));
            cluster.awaitPrimary(PatroniSite.PATIENCE);
        }
    }

    @Test
    void rejectedQuestionDoesNotCountAsNoMembers(@TempDir Path dir, @TempDir Path store) throws Exception {
        try (RealEtcd etcd = RealEtcd.start(store, 1, "--enable-v2");
             LocalCluster cluster = OnEtcd.create(
                     ClusterBuilder.in(dir).size(1).replication(Replication.ASYNC), etcd.addresses())) {
            etcd.awaitReady();
            LocalAgent agent = agentWithV2Section(cluster);
            assertEquals(201, sendV2(etcd, "PUT", "auth/users/root", "{\"user\":\"root\",\"password\":\"test\"}"));
            assertEquals(201, sendV2(etcd, "PUT", "auth/roles/guest", "{\"role\":\"guest\"}"));
            assertEquals(200, sendV2(etcd, "PUT", "auth/enable", ""));
            agent.start();
            awaitLineWithoutPrimary(agent, "status 401. If it does not, rename the section to 'etcd3'");
            assertEquals("", etcd.etcdctl("get", "--prefix", "/service/").strip());
        }
    }

    private static LocalAgent agentWithV2Section(LocalCluster cluster) {
        YamlSettings.edit(cluster.agent(0),
                settings -> settings.add("etcd", settings.section("etcd3")).remove("etcd3"));
        return cluster.agent(0);
    }

    private static void awaitLineWithoutPrimary(LocalAgent agent, String line) throws Exception {
        while (!Files.readString(agent.site().log()).contains(line)) {
            assertFalse(agent.sql().isWritable(), "a second primary");
            Poll.pause();
        }
    }

    private static int changeMemberInV2(RealEtcd etcd, String method) throws Exception {
        return sendV2(etcd, method, "keys/service/demo/members/other?value=running", "");
    }

    private static int sendV2(RealEtcd etcd, String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + etcd.address(0) + "/v2/" + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body)).build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private static String list(Path file) throws Exception {
        Process process = new ProcessBuilder(System.getProperty("matriarch.home") + "/bin/matriarch",
                "-c", file.toString(), "list").redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
