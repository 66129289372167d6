package io.matriarch.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.matriarch.config.HostPort;
import io.matriarch.contract.FreeAddresses;
import io.matriarch.harness.ClusterSettings;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ClusterBuilder;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.RestDoor;
import io.matriarch.tools.drill.YamlSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real cluster of the default run: three agents with PostgreSQL and quorum commit, under a writer. */
@Needs(Program.POSTGRES)
@Tag(Part.DEFAULT)
class SmokeIT {

    private static final String LEADER_KEY = "/service/" + LocalCluster.SCOPE + "/leader";
    private static final String OWN_KEY = "/smoke/key";

    private final Map<LocalAgent, HostPort> adapters = new HashMap<>();

    @Test
    void aClusterBootstrapsSwitchesOverAndSurvivesALostNodeWithoutLosingARow(@TempDir Path dir) throws Exception {
        try (RunningCluster running = RunningCluster.start(ClusterBuilder.in(dir), this::enableEtcdAdapter)) {
            running.waitForSlowCommits();
            running.writeSlowly();
            LocalAgent first = running.primary();
            assertHealthy(running, first);
            try (Client etcd = etcd(first)) {
                etcd.getKVClient().put(ByteSequence.from(OWN_KEY, UTF_8), ByteSequence.from("kept", UTF_8)).get();
            }

            LocalAgent second = running.replica();
            RestDoor.Reply reply = first.rest().post("/switchover", Map.of("leader", first.name(), "candidate", second.name())).orElseThrow();
            assertEquals("Successfully switched over to \"" + second.name() + "\"", reply.text());
            assertHealthy(running, second);

            running.writeFast();
            second.killNode();
            running.writeSlowly();
            LocalAgent third = running.primary();
            assertNotEquals(second, third);
            running.awaitWrites();
            running.assertNothingLost();

            second.start();
            assertHealthy(running, third);
            running.await("the rejoined member has every acknowledged row", () -> running.lostOn(second) == 0);
            assertEquals(List.of("kept"), values(second, OWN_KEY));
        }
    }

    /** Checks that SQL, the health checks and the etcd adapter of every member agree on the primary, and that it has every row. */
    private void assertHealthy(RunningCluster running, LocalAgent primary) throws Exception {
        running.awaitWhole();
        assertEquals(primary, running.primary());
        for (LocalAgent agent : running.cluster().agents()) {
            boolean leads = agent.equals(primary);
            Map.of("/primary", leads ? 200 : 503, "/replica", leads ? 503 : 200, "/health", 200).forEach((route, status) ->
                    running.await(agent.name() + " answers " + route + " with " + status,
                            () -> agent.rest().get(route).map(RestDoor.Reply::status).filter(status::equals).isPresent()));
            assertEquals(List.of(primary.name()), values(agent, LEADER_KEY));
        }
        running.awaitWrites();
        running.assertNothingLost();
    }

    private void enableEtcdAdapter(LocalAgent agent) {
        adapters.put(agent, FreeAddresses.address());
        YamlSettings.edit(agent, settings -> ClusterSettings.openAdapter(settings, adapters.get(agent)));
    }

    private List<String> values(LocalAgent agent, String key) throws Exception {
        try (Client etcd = etcd(agent)) {
            return etcd.getKVClient().get(ByteSequence.from(key, UTF_8)).get().getKvs().stream().map(found -> found.getValue().toString(UTF_8)).toList();
        }
    }

    private Client etcd(LocalAgent agent) {
        return Client.builder().endpoints("http://" + adapters.get(agent)).build();
    }
}
