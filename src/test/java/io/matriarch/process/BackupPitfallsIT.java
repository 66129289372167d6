package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.LocalAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Backups and restores of a working database, where pgBackRest or PostgreSQL alone would do the wrong thing. */
@Needs({Program.POSTGRES, Program.PGBACKREST})
@Tag(Part.NEWEST)
class BackupPitfallsIT {

    private static final String ROWS = "SELECT count(*) FROM orders";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;

    private BackedUpCluster start(int size) throws IOException {
        return BackedUpCluster.start(BackedUpCluster.directory(temp, "a"), size,
                "{repository: {path: " + BackedUpCluster.directory(temp, "repository") + "}, test: 'off'}", "");
    }

    @Test
    void aCopyThatCannotOpenIsTestedAndRestored() throws Exception {
        try (BackedUpCluster backedUp = start(1); Connection job = backedUp.connect(backedUp.primary())) {
            backedUp.sql("CREATE TABLE orders AS SELECT generate_series(1, 1000) n");
            BackedUpCluster.run(job, "BEGIN",
                    "DO $$ BEGIN FOR k IN 1..100 LOOP BEGIN INSERT INTO orders VALUES (k); EXCEPTION WHEN others THEN NULL; END; END LOOP; END $$");
            backedUp.succeed("backup", "now", "--full");
            assertTrue(backedUp.succeed("backup", "test").contains("tables and indexes passed"));
            assertTrue(backedUp.logs().contains("the copy cannot open"), "it was shut down at the restore point");
            assertEquals("1000", backedUp.onCopy(backedUp.succeed("restore", "--to", "latest", "--beside"), ROWS));
        }
    }

    @Test
    void aDroppedDatabaseIsNamedAndTheAgentsKeepTheirPasswords() throws Exception {
        try (BackedUpCluster backedUp = start(1)) {
            backedUp.sql("CREATE DATABASE shop", "CREATE TABLE orders AS SELECT generate_series(1, 1000) n",
                    "CREATE SUBSCRIPTION feed CONNECTION 'host=" + temp + "' PUBLICATION feed WITH (connect = false)", "ALTER SUBSCRIPTION feed ENABLE");
            backedUp.succeed("backup", "now", "--full");
            String before;
            try (Connection connection = backedUp.connect(backedUp.primary())) {
                String password = BackedUpCluster.run(connection, "SELECT rolpassword FROM pg_authid WHERE rolname = current_user");
                before = BackedUpCluster.run(connection, "ALTER ROLE CURRENT_USER PASSWORD 'an earlier one'", "SELECT pg_current_wal_insert_lsn()");
                BackedUpCluster.run(connection, "ALTER ROLE CURRENT_USER PASSWORD '" + password + "'", "SELECT pg_sleep(1.1)");
            }
            // The agent may have logged in between the two passwords, and reports that until its next attempt.
            backedUp.await("no fault", () -> backedUp.attempt("restore", "--to", before, "--plan").code() == 0);
            String inside = backedUp.now();
            backedUp.sql("DROP DATABASE shop");

            BackedUpCluster.Run refused = backedUp.attempt("restore", "--to", inside, "--force");
            assertTrue(refused.code() != 0 && refused.output().contains("Unusable databases: shop"), refused::output);
            String restored = backedUp.succeed("restore", "--to", before, "--force");
            assertTrue(restored.contains("Subscriptions that resume after the restore: feed"), restored);
            assertEquals("1", backedUp.sql("SELECT count(*) FROM pg_database WHERE datname = 'shop' AND datconnlimit = -1"));
            assertFalse(backedUp.logs().contains("starting primary after failure"));
        }
    }

    @Test
    void aLineFeedInADatabaseNameStopsOnlyNewBackups() throws Exception {
        try (BackedUpCluster backedUp = start(1)) {
            backedUp.succeed("backup", "now");
            backedUp.sql("CREATE DATABASE \"a\nb\"", "CREATE TABLE orders AS SELECT 1");

            BackedUpCluster.Run refused = backedUp.attempt("backup", "now");
            assertTrue(refused.code() != 0 && refused.output().contains("U&\"a\\000Ab\""), refused::output);
            backedUp.await("doctor names it", () -> backedUp.attempt("doctor").output().contains("a\\000Ab"));
            assertFalse(backedUp.succeed("backup", "list").contains("Not restorable"));
            assertEquals("1", backedUp.onCopy(backedUp.succeed("restore", "--to", "latest", "--beside"), ROWS));

            backedUp.sql("ALTER DATABASE U&\"a\\000Ab\" RENAME TO \"a\r\033'b\"");
            backedUp.succeed("backup", "now");
            backedUp.await("the finding clears", () -> !backedUp.attempt("doctor").output().contains("backup-missing"));
        }
    }

    @Test
    void aBackupThatANameHasMadeUnreadableHidesNoOtherAndIsReplaced() throws Exception {
        try (BackedUpCluster backedUp = start(1)) {
            backedUp.sql("CREATE TABLE orders AS SELECT 1");
            backedUp.succeed("backup", "now");
            Path block = BackedUpCluster.block(backedUp.primary(), "backup");
            Path unseen = Files.createFile(Path.of(block + ".unseen"));
            Files.writeString(block, "hang");
            FutureTask<BackedUpCluster.Run> spoiled = new FutureTask<>(() -> backedUp.attempt("backup", "now"));
            new Thread(spoiled).start();
            backedUp.await("the names have been checked", () -> Files.notExists(unseen));
            backedUp.sql("CREATE DATABASE \"certificates\nb\"");
            Files.delete(block);
            assertNotEquals(0, spoiled.get().code());

            assertTrue(backedUp.succeed("backup", "list").contains("Not restorable"));
            assertEquals("1", backedUp.onCopy(backedUp.succeed("restore", "--to", "latest", "--beside"), ROWS));
            backedUp.sql("DROP DATABASE \"certificates\nb\"");
            backedUp.succeed("backup", "now"); // an incremental one would fail on the manifest
            assertFalse(backedUp.logs().contains("backup.passphrase"));
        }
    }

    @Test
    void aRepositoryThatRefusesCostsNeitherWritesNorWal() throws Exception {
        try (BackedUpCluster backedUp = start(2)) {
            backedUp.succeed("backup", "now");
            for (LocalAgent agent : backedUp.cluster().agents()) {
                Files.createFile(BackedUpCluster.block(agent, "archive-push"));
            }
            backedUp.sql("CREATE TABLE orders AS SELECT generate_series(1, 1000) n", "SELECT pg_switch_wal()", "INSERT INTO orders VALUES (0)");
            String target = backedUp.now();
            backedUp.sql("DROP TABLE orders", "SELECT pg_switch_wal()");
            backedUp.await("the doctor reports the archiver", () -> backedUp.attempt("doctor").output().contains("archiv"));
            backedUp.succeed("switchover", "--force");
            backedUp.awaitReplicas(1);
            for (LocalAgent agent : backedUp.cluster().agents()) {
                Files.delete(BackedUpCluster.block(agent, "archive-push"));
            }
            backedUp.await("the archive has caught up", () -> backedUp.attempt("backup", "test").code() == 0);
            assertEquals("1001", backedUp.onCopy(backedUp.succeed("restore", "--to", target, "--beside"), ROWS));
        }
    }
}
