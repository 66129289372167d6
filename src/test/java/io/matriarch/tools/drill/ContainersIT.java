package io.matriarch.tools.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.DockerClientFactory;

/**
 * The main drill in containers, on a newer PostgreSQL than the machine has, with a failover slot that PostgreSQL itself keeps on the
 * standbys. The steps build on each other. {@code -Dmatriarch.test.postgres=18} takes another version.
 */
@Tag(Part.CLUSTERS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ContainersIT {

    private static final String VERSION = System.getProperty("matriarch.test.postgres", "17");
    private static final Path IMAGE = Path.of("src/test/resources/containers/postgres-image");
    private static final String SLOT = "select slot_name from pg_replication_slots where slot_name = 'kept' and failover and not temporary";

    private ContainerCluster cluster;

    @BeforeAll
    void start(@TempDir Path dir) throws Exception {
        Program.require(DockerClientFactory.instance().isDockerAvailable(), "a running Docker engine", "docker.io mmdebstrap");
        cluster = new ContainerCluster(image(dir), Path.of(System.getProperty("matriarch.home")).toRealPath(),
                Path.of("/usr/lib/postgresql", VERSION, "bin"),
                Map.of("wal_level", "logical", "sync_replication_slots", "on", "hot_standby_feedback", "on"));
        cluster.start();
    }

    private static String image(Path dir) throws IOException, InterruptedException {
        Path complaints = dir.resolve("complaints");
        Process build = new ProcessBuilder(IMAGE.toString(), VERSION).redirectError(complaints.toFile()).start();
        String name = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertEquals(0, build.waitFor(), "no image with PostgreSQL " + VERSION + ": " + Files.readString(complaints).strip());
        return name;
    }

    @AfterAll
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void aFailoverSlotIsKeptOnEveryStandby() {
        LocalAgent primary = cluster.awaitPrimary();
        assertEquals(List.of(VERSION), PatientSql.run(primary.sql(), "select current_setting('server_version_num')::int / 10000"));
        PatientSql.run(primary.sql(), "select pg_create_logical_replication_slot('kept', 'pgoutput', failover => true)");
        awaitSlotOnStandbys(primary);
        // the agents are to care for it, too: they have to see that PostgreSQL does
        assertEquals(200, primary.rest().patchConfig(Map.of("slots", Map.of("kept",
                Map.of("type", "logical", "database", "postgres", "plugin", "pgoutput")))).orElseThrow().status());
    }

    /** A standby takes it over for good once it is ahead of what the standby has. */
    private void awaitSlotOnStandbys(LocalAgent primary) {
        List<LocalAgent> standbys = cluster.agents().stream().filter(a -> a != primary).toList();
        cluster.await("the slot on every standby", () -> {
            primary.sql().ask("select pg_replication_slot_advance('kept', pg_current_wal_flush_lsn())");
            return standbys.stream().allMatch(s -> s.sql().ask(SLOT + " and synced").equals(Optional.of(List.of("kept"))));
        });
    }

    @Test
    @Order(2)
    void aPlannedSwitchoverLosesNothing() {
        LocalAgent before = cluster.awaitPrimary();
        LocalAgent after = cluster.agents().stream().filter(a -> a != before).findFirst().orElseThrow();
        Map<String, String> request = Map.of("leader", before.name(), "candidate", after.name());
        // refused while the candidate is slow to answer
        cluster.await("the switchover", () -> before.rest().post("/switchover", request).filter(reply -> reply.status() == 200).isPresent()
                || after.sql().isWritable());
        assertEquals(after, cluster.awaitPrimaryOtherThan(before));
        cluster.awaitWhole();
        assertEquals(0, cluster.lost());
        assertEquals(List.of("kept"), PatientSql.run(after.sql(), SLOT), "the slot is there after the promotion");
        awaitSlotOnStandbys(after);
    }

    @Test
    @Order(3)
    void aKilledPostmasterIsStartedAgainInPlace() {
        LocalAgent primary = cluster.awaitPrimary();
        cluster.killPostmaster(primary);
        cluster.awaitWhole();
        assertEquals(primary, cluster.awaitPrimary());
        assertEquals(0, cluster.lost());
    }

    @Test
    @Order(4)
    void aLostNodeIsReplacedAndFollowsWhenItIsBack() {
        LocalAgent lost = cluster.awaitPrimary();
        cluster.killNode(lost);
        LocalAgent next = cluster.awaitPrimaryOtherThan(lost);
        assertEquals(0, cluster.lost());
        cluster.startAgain(lost);
        cluster.awaitWhole();
        assertEquals(next, cluster.awaitPrimary());
        assertEquals(0, cluster.lost());
        assertEquals(List.of("kept"), PatientSql.run(next.sql(), SLOT), "the slot is there after the failover");
        awaitSlotOnStandbys(next);
        assertEquals(List.of(), cluster.said("Copying logical slots|replication slot 'kept'.* exists"), "PostgreSQL's work is not done twice");
    }

    @Test
    @Order(5)
    void aStoppedContainerHandsOver() {
        LocalAgent stopped = cluster.awaitPrimary();
        assertEquals(0, cluster.stopNode(stopped));
        assertEquals(1, cluster.said("Leader key released").size());
        cluster.awaitPrimaryOtherThan(stopped);
        assertEquals(0, cluster.lost());
        System.out.println("ContainersIT: PostgreSQL " + VERSION + ", " + cluster.written() + " rows written, none lost");
    }
}
