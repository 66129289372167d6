package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.postgres.DurableFiles;
import io.matriarch.tools.drill.LocalAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The whole cluster goes back in time with one command. */
@Needs({Program.POSTGRES, Program.PGBACKREST})
@Tag(Part.CLUSTERS)
@Tag(Part.NEWEST)
class RestoreIT {

    private static final String ROWS = "SELECT count(*) FROM orders";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;

    @Test
    void aDroppedTableComesBackAndTheRestoreIsUndone() throws Exception {
        try (BackedUpCluster backedUp = BackedUpCluster.start(BackedUpCluster.directory(temp, "a"), 3,
                "{repository: {path: " + BackedUpCluster.directory(temp, "repository") + "}}", "")) {
            backedUp.awaitProof();
            backedUp.sql("CREATE TABLE orders AS SELECT generate_series(1, 1000) n");
            String target = backedUp.now();
            backedUp.sql("DROP TABLE orders", "CREATE TABLE later AS SELECT 7 n");
            backedUp.succeed("restore", "--to", target, "--plan");
            for (LocalAgent member : backedUp.cluster().agents()) {
                DurableFiles.write(member.site().dataDir().resolve("server.crt"), member.name(), false);
            }

            String unconfirmed = backedUp.attempt("restore", "--to", target).output();
            assertEquals("1000", backedUp.onCopy(unconfirmed, ROWS));
            assertEquals("7", backedUp.sql("SELECT n FROM later"), "the cluster serves until the confirmation");
            backedUp.succeed("restore", "confirm");
            assertEquals("1000", backedUp.sql("INSERT INTO orders VALUES (0)", ROWS + " WHERE n > 0"));
            backedUp.awaitReplicas(2);
            assertTrue(backedUp.logs().contains("pg_rewind done"), "the third member is rewound");
            assertTrue(backedUp.logs().contains("replica has been created using backup"), "the former primary clones from the repository");
            backedUp.await("a backup follows", () -> backedUp.logs().contains("backup: the cluster was restored"));
            backedUp.succeed("explain");
            assertOwnCertificates(backedUp);

            backedUp.succeed("restore", "undo", "--force");
            assertEquals("7 false", backedUp.sql("SELECT n || ' ' || (to_regclass('orders') IS NOT NULL) FROM later"));
            backedUp.awaitReplicas(2);
            assertOwnCertificates(backedUp);
            backedUp.succeed("restore", "finish", "--force");
            backedUp.await("the kept data is removed", () -> backedUp.leftovers().isEmpty());
            assertFalse(backedUp.logs().contains("copied the WAL after the fork"), "an operator gave that WAL up");
            backedUp.succeed("backup", "test");
            backedUp.succeed("backup", "list");
            assertFalse(backedUp.logs().contains(BackedUpCluster.PASSPHRASE));
        }
    }

    private static void assertOwnCertificates(BackedUpCluster backedUp) throws IOException {
        for (LocalAgent member : backedUp.cluster().agents()) {
            assertEquals(member.name(), Files.readString(member.site().dataDir().resolve("server.crt")));
        }
    }

    @Test
    void aReplicaWithLinkedDirectoriesRestoresOverItsOwnDataAndResumesAfterAKill() throws Exception {
        try (BackedUpCluster backedUp = BackedUpCluster.start(BackedUpCluster.directory(temp, "a"), 3,
                "{repository: {path: " + BackedUpCluster.directory(temp, "repository") + "}, test: 'off'}", "")) {
            backedUp.succeed("backup", "now");
            backedUp.sql("CREATE TABLE orders AS SELECT generate_series(1, 1000) n");
            String target = backedUp.now();
            backedUp.sql("DROP TABLE orders");
            LocalAgent member = backedUp.replicas().get(0);
            Path wal = member.site().dir().resolve("wal");
            member.terminate();
            assertTrue(member.awaitExit(60_000));
            Files.createSymbolicLink(member.site().dataDir().resolve("pg_wal"), Files.move(member.site().dataDir().resolve("pg_wal"), wal));
            member.start();
            backedUp.awaitReplicas(2);

            backedUp.fail("Not confirmed", "restore", "--to", target, "--member", member.name());
            assertFalse(Files.exists(member.site().dataDir()), "the member has given up its data");
            assertFalse(backedUp.cluster().synchronousReplicas(backedUp.primary()).contains(member.name()));
            member.kill9();
            member.start();
            LocalAgent away = backedUp.replicas().stream().filter(agent -> !agent.equals(member)).findFirst().orElseThrow();
            backedUp.await("the copy is recovered again", () -> Files.readString(member.site().log()).split("the copy is ready", -1).length > 2);
            away.hangPostgres();
            backedUp.succeed("restore", "confirm");
            away.thaw();
            assertEquals(member, backedUp.primary());
            assertEquals("1000", backedUp.sql(ROWS));
            assertEquals(wal, Files.readSymbolicLink(member.site().dataDir().resolve("pg_wal")));
            backedUp.awaitReplicas(2);
        }
    }

    @Test
    void aLostClusterIsRebuiltFromTheRepositoryAndThePassphrase() throws Exception {
        String backup = "{repository: {path: " + BackedUpCluster.directory(temp, "repository") + "}, test: 'off'}";
        Path location = BackedUpCluster.directory(temp, "tablespace");
        String identifier;
        try (BackedUpCluster lost = BackedUpCluster.start(BackedUpCluster.directory(temp, "a"), 1, backup, "")) {
            lost.succeed("backup", "now");
            identifier = lost.sql("CREATE TABLE orders AS SELECT generate_series(1, 1000) n", "SELECT system_identifier FROM pg_control_system()");
            lost.succeed("edit-config", "--force", "-p", "max_connections=150");
            lost.await("a restart is pending", () -> !lost.sql("SELECT count(*) FROM pg_settings WHERE pending_restart").equals("0")
                    || lost.primary().rest().get("/patroni").filter(reply -> reply.text().contains("pending_restart")).isPresent());
            lost.succeed("restart", "demo", "--force");
            String inside = lost.sql("INSERT INTO orders VALUES (0)", "SELECT pg_current_wal_lsn()");
            assertEquals("1001", lost.onCopy(lost.succeed("restore", "--to", inside, "--beside"), ROWS), "recovery continues after max_connections was raised");
            lost.succeed("restore", "finish");

            lost.sql("CREATE TABLESPACE fast LOCATION '" + location + "'", "CREATE TABLE hot TABLESPACE fast AS SELECT generate_series(1, 150) n");
            String early = lost.now();
            lost.await("a backup follows the tablespace", () -> lost.logs().contains("backup: a tablespace is new"));
            lost.fail("tablespace", "restore", "--to", early, "--beside");
            lost.succeed("backup", "test");
            assertEquals("150", lost.sql("SELECT count(*) FROM hot"), "the live tablespace is untouched");
            lost.sql("DROP TABLE hot", "DROP TABLESPACE fast");
            lost.succeed("backup", "now");
            lost.sql("INSERT INTO orders VALUES (0)");
        }
        try (BackedUpCluster rebuilt = BackedUpCluster.start(BackedUpCluster.directory(temp, "b"), 3, backup, "")) {
            assertNotEquals(identifier, rebuilt.sql("SELECT system_identifier FROM pg_control_system()"));
            rebuilt.fail("another cluster", "backup", "now");
            rebuilt.succeed("restore", "--to", "latest", "--force");
            rebuilt.awaitReplicas(2);
            for (LocalAgent agent : rebuilt.cluster().agents()) {
                assertEquals(Optional.of(List.of("1002 " + identifier)), agent.sql().ask("SELECT (" + ROWS + ") || ' ' || system_identifier FROM pg_control_system()"));
            }
            rebuilt.succeed("backup", "now");
        }
    }
}
