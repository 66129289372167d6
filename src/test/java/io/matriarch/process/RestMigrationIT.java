package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.PatroniFile;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.YamlSettings;
import io.matriarch.tools.migrate.HttpOldStore;
import io.matriarch.tools.migrate.OldStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Live migrations through Patroni's REST API, under a writer that has one connection and no second try. */
@Needs(Program.PATRONI)
@Tag(Part.CLUSTERS)
class RestMigrationIT {

    /** Debian 13's package, which {@code .ci/run} unpacks. */
    private static final Path PATRONI_4 = Path.of("target/patroni-4/usr");

    private enum Also { ROLLBACK, KILLS }

    @TempDir
    Path dir;
    @TempDir
    Path storeDir;

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES) // it starts the command about 40 times
    void fromEtcd2AndBackKilledAtEachStep() throws Exception {
        migrate(PatroniStore.Kind.ETCD_2, Replication.SYNC, installed(), Set.of(Also.ROLLBACK, Also.KILLS));
    }

    @Test
    @Tag(Part.RELEASE)
    void fromConsul() throws Exception {
        migrate(PatroniStore.Kind.CONSUL, Replication.SYNC, installed(), Set.of());
    }

    @Test
    @Tag(Part.RELEASE)
    void fromZooKeeper() throws Exception {
        migrate(PatroniStore.Kind.ZOOKEEPER, Replication.SYNC, installed(), Set.of());
    }

    @Test
    @Tag(Part.RELEASE)
    void fromRaftAndBack() throws Exception {
        migrate(PatroniStore.Kind.RAFT, Replication.SYNC, installed(), Set.of(Also.ROLLBACK));
    }

    @Test
    void fromPatroni4InQuorumModeAndBack() throws Exception {
        migrate(PatroniStore.Kind.ETCD_2, Replication.QUORUM, patroni4(), Set.of(Also.ROLLBACK));
    }

    private List<String> patroni4() throws Exception {
        Program.require(Files.isDirectory(PATRONI_4), "Patroni 4 in " + PATRONI_4, "patroni, of Debian 13");
        // The servers' account may be unable to read the checkout.
        assertEquals(0, new ProcessBuilder("cp", "-r", PATRONI_4.toString(), dir.toString()).start().waitFor());
        return List.of("env", "PYTHONPATH=" + dir.resolve("usr/lib/python3/dist-packages"),
                dir.resolve("usr/bin/patroni").toString());
    }

    @Test
    void besideLeftoverV3KeysAndBackFromThePrimarysHostWithAnAllowlistOfMembers() throws Exception {
        try (PatroniStore store = new PatroniStore(PatroniStore.Kind.ETCD_2, storeDir);
             PatroniSite site = new PatroniSite(dir, store, Replication.SYNC, installed())) {
            store.leaveInV3("/service/demo/config");
            LocalAgent primary = site.start();
            String run = site.migrate("run", false);
            assertTrue(run.contains("ok      rewind login") && run.endsWith("ends the way back to Patroni."), run);

            // Every request comes from 127.0.0.1, which only the primary's key may admit.
            for (LocalAgent agent : site.cluster.agents()) {
                YamlSettings file = YamlSettings.read(PatroniSite.oldFile(agent));
                if (!agent.equals(primary)) {
                    file.change("restapi.connect_address",
                            file.get("restapi.connect_address").replace("127.0.0.1", "127.0.0.2"));
                }
                Files.writeString(PatroniSite.oldFile(agent),
                        file.add("restapi.allowlist_include_members", true).text());
            }
            OldStore etcd = HttpOldStore.of(PatroniFile.read(PatroniSite.oldFile(primary)));
            site.await("the keys of the members have expired", () -> site.cluster.agents().stream()
                    .allMatch(agent -> etcd.read("members/" + agent.name()) instanceof OldStore.Reading.Absent));
            site.here = primary;
            rollBack(site, false);
            assertTrue(etcd.read("sync") instanceof OldStore.Reading.Value key && key.text().contains(primary.name()));
        }
    }

    /** A returning replica takes the pause from {@code patroni.dynamic.json}. Only Patroni 3.0 needs the remedy. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Part.RELEASE)
    void backToAnEmptiedEtcd2(boolean needsRemedy) throws Exception {
        List<String> patroni = needsRemedy ? installed() : patroni4();
        try (PatroniStore store = new PatroniStore(PatroniStore.Kind.ETCD_2, storeDir);
             PatroniSite site = new PatroniSite(dir, store, Replication.SYNC, patroni)) {
            LocalAgent primary = site.start();
            site.migrate("run", false);
            store.emptyV2();
            if (needsRemedy) {
                store.pauseInV2(primary.site().dataDir());
            }
            rollBack(site, false);
        }
    }

    private static List<String> installed() {
        return List.of(Program.PATRONI.command());
    }

    private void migrate(PatroniStore.Kind kind, Replication mode, List<String> patroni, Set<Also> also)
            throws Exception {
        try (PatroniStore store = new PatroniStore(kind, storeDir);
             PatroniSite site = new PatroniSite(dir, store, mode, patroni)) {
            LocalCluster cluster = site.cluster;
            LocalAgent first = site.start();
            assertEquals(kind == PatroniStore.Kind.CONSUL, site.migrate("plan", false).contains("Consul's DNS names"));
            LocalAgent second;
            try (UnbrokenWriter writer = UnbrokenWriter.start(cluster, first)) {
                unnoticed(site, writer, "run", also.contains(Also.KILLS));
                assertEquals(0, writer.alone(), "commits that waited for no standby");
                first.killNode();
                second = cluster.awaitPrimary(PatroniSite.PATIENCE);
                assertEquals(0, writer.lostOn(second), "acknowledged rows that are missing");
            }
            site.await("the permanent slot exists", () -> second.sql().ask("select slot_name from pg_replication_slots")
                    .orElse(List.of()).contains("kept"));
            if (also.contains(Also.ROLLBACK)) {
                first.start();
                rollBack(site, also.contains(Also.KILLS));
            }
        }
    }

    private static void rollBack(PatroniSite site, boolean kills) throws Exception {
        LocalAgent primary = site.cluster.awaitStreaming(2, PatroniSite.PATIENCE);
        site.cluster.awaitSettled(3, PatroniSite.PATIENCE);
        site.cluster.awaitSynchronous(2, PatroniSite.PATIENCE);
        assertEquals(200, primary.rest().patchConfig(Map.of("max_timelines_history", 77)).orElseThrow().status());
        try (UnbrokenWriter writer = UnbrokenWriter.start(site.cluster, primary)) {
            unnoticed(site, writer, "rollback", kills);
            long alone = writer.alone();
            awaitWrite(site, writer);
            assertEquals(alone, writer.alone(), "commits wait for a standby again");
        }
        Map<String, Object> config = primary.rest().object("/config").orElseThrow();
        assertEquals("77", String.valueOf(config.get("max_timelines_history")));
        assertFalse(config.containsKey("pause"));
        assertFalse(primary.rest().object("/patroni").orElseThrow().containsKey("matriarch"), "Patroni answers");
        assertEquals(200, primary.rest().get("/leader").orElseThrow().status());
    }

    private static void unnoticed(PatroniSite site, UnbrokenWriter writer, String verb, boolean kills)
            throws Exception {
        List<OptionalLong> before = site.postmasters();
        awaitWrite(site, writer);
        site.migrate(verb, kills);
        awaitWrite(site, writer);
        assertEquals(before, site.postmasters(), "the postmasters");
    }

    private static void awaitWrite(PatroniSite site, UnbrokenWriter writer) {
        long before = writer.acknowledged();
        site.await("a write is acknowledged", () -> writer.acknowledged() > before + 1 || writer.failure().isPresent());
        assertEquals(Optional.empty(), writer.failure());
    }
}
