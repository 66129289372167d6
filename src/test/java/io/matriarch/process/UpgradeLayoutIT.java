package io.matriarch.process;

import static io.matriarch.process.UpgradedCluster.NEWEST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.LongLease;
import io.matriarch.harness.MajorVersions;
import io.matriarch.harness.Part;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.LocalCluster;
import io.matriarch.tools.drill.Replication;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.Shell;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Major upgrades of clusters whose members are not alike. */
@Tag(Part.NEWEST)
class UpgradeLayoutIT {
    private static final int OLD = 15;
    private static final String TABLE = "CREATE TABLE t AS SELECT generate_series(1, 1000) n; CREATE INDEX ON t (n)";
    private static final String SITE_SLOT =
            "SELECT max((restart_lsn IS NOT NULL)::text) FROM pg_replication_slots WHERE slot_name = 'standby_site'";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;
    private BackedUpCluster nodes;

    private UpgradedCluster start() throws IOException {
        UpgradedCluster cluster = UpgradedCluster.of(temp,
                LongLease.cluster(UpgradedCluster.builder(temp, 3, MajorVersions.binDir(OLD), Replication.QUORUM)));
        nodes = cluster.nodes;
        return cluster;
    }

    private void tag(LocalAgent agent, String name, String value) throws IOException, InterruptedException {
        YamlSettings.edit(agent, settings -> settings.put("tags", YamlSettings.parse(name + ": " + value)));
        nodes.succeed("reload", LocalCluster.SCOPE, agent.name(), "--force");
    }

    private void await(LocalAgent agent, String query, String expected) throws Exception {
        nodes.await(agent.name() + " answers " + expected + " to " + query, () -> {
            try (Connection connection = nodes.connect(agent)) {
                return expected.equals(BackedUpCluster.run(connection, query));
            } catch (SQLException e) {
                boolean isDown = e.getSQLState().startsWith("08") || e.getSQLState().startsWith("57");
                assertTrue(isDown, e::toString);
                return false;
            }
        });
    }

    private void awaitSource(LocalAgent replica, LocalAgent source) throws Exception {
        await(replica, "SELECT max(sender_port) FROM pg_stat_wal_receiver WHERE status = 'streaming'",
                Integer.toString(source.site().postgresPort()));
    }

    private void disableChecksums(LocalAgent agent) {
        agent.terminate();
        assertTrue(agent.awaitExit(60_000));
        List<String> command = new ArrayList<>(ServerAccount.choose().prefix());
        command.addAll(List.of(MajorVersions.binDir(OLD).resolve("pg_checksums").toString(), "--disable",
                agent.site().dataDir().toString()));
        Shell.must(command);
        agent.start();
        nodes.awaitReplicas(2);
    }

    @Test
    void aReplicaWithoutChecksumsIsClonedAndAStrictUndoWaitsForAStandby() throws Exception {
        try (UpgradedCluster cluster = start()) {
            LocalAgent differing = nodes.replicas().get(0);
            LocalAgent held = nodes.replicas().get(1);
            disableChecksums(differing);
            nodes.sql(TABLE);
            tag(held, "nofailover", "true");
            String findings = nodes.attempt("doctor").output();
            String output = nodes.succeed("upgrade", "--to", NEWEST, "--way-back", held.name(), "--force");
            awaitSource(differing, nodes.primary());
            await(differing, "SELECT sum(n) FROM t", "500500");
            await(differing, "SELECT n FROM t ORDER BY n DESC LIMIT 1", "1000");
            assertTrue(findings.contains("checksums-differ"), findings);
            assertTrue(output.contains(differing.name() + " has data checksums off"), output);
            cluster.assertNothingLost();

            nodes.fail("nofailover", "upgrade", "undo", "--force");
            tag(held, "nofailover", "false");
            nodes.succeed("edit-config", "--force", "-s", "synchronous_mode_strict=true");
            nodes.await("the tag is gone", () -> nodes.attempt("upgrade", "undo", "--plan").code() == 0);
            nodes.succeed("upgrade", "undo", "--force");
            assertEquals("t", nodes.sql("SELECT count(*) > 0 FROM pg_stat_replication WHERE sync_state = 'quorum'"));
            assertEquals(OLD, cluster.version());
        }
    }

    @Test
    void aCascadeKeepsStreamingAndNoSlotIsLeftWithoutItsReader() throws Exception {
        try (UpgradedCluster cluster = start()) {
            LocalAgent primary = nodes.primary();
            LocalAgent cascade = nodes.replicas().get(0);
            LocalAgent held = nodes.replicas().get(1);
            nodes.succeed("edit-config", "--force", "-s", "slots.standby_site.type=physical",
                    "-s", "slots." + held.name() + ".type=physical");
            tag(cascade, "replicatefrom", held.name());
            awaitSource(cascade, held);
            nodes.succeed("upgrade", "--to", NEWEST, "--way-back", held.name(), "--force");
            assertEquals("false", nodes.sql(SITE_SLOT));
            assertEquals("0",
                    nodes.sql("SELECT count(*) FROM pg_replication_slots WHERE slot_name = '" + held.name() + "'"));
            awaitSource(cascade, primary);
            await(cascade, SITE_SLOT, "false");

            assertTrue(nodes.succeed("upgrade", "finish", "--plan").contains("on " + held.name()));
            assertEquals(held, cluster.held());
            nodes.succeed("upgrade", "finish", "--force");
            awaitSource(cascade, held);
            await(held, SITE_SLOT, "false");
            cluster.assertNothingLost();

            readSiteSlot(primary, held.site().dir().resolve("pgpass"));
            await(held, SITE_SLOT, "true");
        }
    }

    /** Reads the slot as a standby cluster does that has been cloned again. */
    private void readSiteSlot(LocalAgent primary, Path passwords) throws Exception {
        ProcessBuilder backup = new ProcessBuilder(
                MajorVersions.binDir(MajorVersions.NEWEST).resolve("pg_basebackup").toString(), "--slot=standby_site",
                "--checkpoint=fast", "--no-sync", "--pgdata=" + temp.resolve("site"), "--username=replicator",
                "--host=" + primary.site().host(), "--port=" + primary.site().postgresPort());
        backup.environment().put("PGPASSFILE", passwords.toString());
        Path log = temp.resolve("site.log");
        int code = backup.redirectErrorStream(true).redirectOutput(log.toFile()).start().waitFor();
        assertEquals(0, code, Files.readString(log));
    }
}
