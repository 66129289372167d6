package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.OwnWalLibrary;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Restores of data that does not run under the default settings. */
@Needs({Program.POSTGRES, Program.PGBACKREST})
@Tag(Part.NEWEST)
class RestoreSettingsIT {

    private static final String TABLE = "CREATE TABLE orders AS SELECT generate_series(1, 1000) n";
    private static final String ROWS = "SELECT count(*) FROM orders";
    private static final String INSERT = "INSERT INTO orders VALUES (0)";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;
    private String section;

    @BeforeEach
    void createRepository() throws IOException {
        section = "{repository: {path: " + BackedUpCluster.directory(temp, "repository") + "}, test: 'off'}";
    }

    private BackedUpCluster start(String name, int size) throws IOException {
        return BackedUpCluster.start(BackedUpCluster.directory(temp, name), size, section, "");
    }

    private static void set(BackedUpCluster cluster, Map<String, String> parameters) throws Exception {
        List<String> words = new ArrayList<>(List.of("edit-config", "--force"));
        parameters.forEach((name, value) -> words.addAll(List.of("-p", name + "=" + value)));
        cluster.succeed(words.toArray(String[]::new));
    }

    private static void restartWith(BackedUpCluster cluster, Map<String, String> parameters) throws Exception {
        set(cluster, parameters);
        cluster.await("a restart is pending", () -> cluster.succeed("list").contains("Pending restart"));
        cluster.restartServers();
    }

    @Test
    void aLibraryReplaysItsRecordsInEveryCopyAndRunsNoJobThere() throws Exception {
        OwnWalLibrary library = OwnWalLibrary.build(BackedUpCluster.directory(temp, "library"));
        try (BackedUpCluster cluster = start("a", 1)) {
            cluster.succeed("backup", "now");
            restartWith(cluster, library.parameters());
            cluster.sql(OwnWalLibrary.FUNCTION, "SELECT write_record()", TABLE);
            String beforeDrop = cluster.now();
            cluster.sql("DROP TABLE orders", TABLE, INSERT);

            assertTrue(cluster.succeed("backup", "test").contains("tables and indexes passed"));
            assertEquals("1000", cluster.onCopy(cluster.succeed("restore", "--to", beforeDrop, "--beside"), ROWS));
            assertEquals("1000", cluster.onCopy(cluster.attempt("restore", "--to", beforeDrop).output(), ROWS));
            cluster.succeed("restore", "confirm");
            assertEquals("1000", cluster.sql(ROWS));
            cluster.succeed("restore", "undo", "--force");
            assertEquals("1001", cluster.sql(ROWS));
            cluster.succeed("restore", "finish", "--force");

            try (Connection job = cluster.connect(cluster.primary())) { // keeps hot standby closed
                BackedUpCluster.run(job, "BEGIN", "SAVEPOINT s; INSERT INTO orders VALUES (0);".repeat(100));
                cluster.succeed("backup", "now", "--full");
                cluster.succeed("restore", "--to", cluster.sql(INSERT, "SELECT pg_current_wal_lsn()"), "--force");
            }
            assertEquals("1002", cluster.sql(ROWS));
            assertEquals(List.of("demo"), library.jobs());
        }
    }

    @Test
    void aNewClusterIsToldWhichLibrariesTheDataNeeds() throws Exception {
        OwnWalLibrary library = OwnWalLibrary.build(BackedUpCluster.directory(temp, "library"));
        String withoutRecords;
        try (BackedUpCluster lost = start("a", 1)) {
            restartWith(lost, library.parameters());
            lost.succeed("backup", "now");
            withoutRecords = lost.sql(TABLE, "SELECT pg_current_wal_lsn()");
            lost.sql(OwnWalLibrary.FUNCTION, "SELECT write_record()", INSERT);
        }
        try (BackedUpCluster rebuilt = start("b", 2)) {
            assertEquals("1001", rebuilt.onCopy(rebuilt.succeed("restore", "--to", "latest", "--beside"), ROWS));
            rebuilt.fail("-p shared_preload_libraries=own_wal", "restore", "--to", "latest", "--force");
            set(rebuilt, library.parameters());

            Path file = library.directory().resolve("own_wal.so");
            Path away = Files.move(file, temp.resolve("away"));
            rebuilt.fail("could not access file \"own_wal\"", "restore", "--to", "latest", "--force");
            String copy = rebuilt.succeed("restore", "--to", withoutRecords, "--beside");
            assertTrue(copy.contains("cannot be loaded on this member: own_wal"), copy);
            Files.move(away, file);

            rebuilt.succeed("restore", "--to", "latest", "--force");
            rebuilt.awaitReplicas(1);
            assertEquals("1001", rebuilt.sql("SELECT write_record()", ROWS));
            assertEquals(List.of("demo"), library.jobs());
        }
    }

    @Test
    void largeSegmentsAndAPreparedTransactionAreRestoredOnADefaultCluster() throws Exception {
        try (BackedUpCluster lost = BackedUpCluster.start(BackedUpCluster.directory(temp, "a"), 1, section, "",
                List.of(), agent -> YamlSettings.edit(agent,
                        settings -> settings.addItem("bootstrap.initdb", Map.of("wal-segsize", 64))))) {
            assertEquals("64MB", lost.sql("SHOW wal_segment_size"));
            lost.succeed("backup", "now"); // so that a clone meets the higher limit before the new passwords
            restartWith(lost, Map.of("max_prepared_transactions", "20"));
            lost.sql(TABLE, "BEGIN", INSERT, "PREPARE TRANSACTION 'open'");
            assertTrue(lost.succeed("backup", "test").contains("tables and indexes passed"));
        }
        try (BackedUpCluster rebuilt = start("b", 2)) {
            set(rebuilt, Map.of("min_wal_size", "80MB"));
            rebuilt.fail("-p min_wal_size=128MB", "restore", "--to", "latest", "--force");
            set(rebuilt, Map.of("min_wal_size", "null"));
            String output = rebuilt.succeed("restore", "--to", "latest", "--force");
            assertTrue(output.contains("edit-config -p max_prepared_transactions=20"), output);
            rebuilt.awaitReplicas(1);
            rebuilt.succeed("switchover", "--force");
            rebuilt.awaitReplicas(1);
            rebuilt.succeed("roll", "restart", "--force");
            assertEquals("1001", rebuilt.sql("COMMIT PREPARED 'open'", ROWS));
        }
    }

    @Test
    void aTransactionThatWasPreparedInTheSegmentOfAFailoverIsRestored() throws Exception {
        try (BackedUpCluster cluster = start("a", 3)) {
            restartWith(cluster, Map.of("max_prepared_transactions", "20"));
            cluster.succeed("backup", "now");
            cluster.awaitReplicas(2);
            String target = cluster.sql(TABLE, "BEGIN", INSERT, "PREPARE TRANSACTION 'open'",
                    "SELECT pg_current_wal_lsn()");
            cluster.sql(INSERT);
            cluster.primary().killNode();
            cluster.awaitReplicas(1);
            cluster.succeed("backup", "test");
            cluster.succeed("reinit", "demo", cluster.replicas().get(0).site().name(), "--force", "--wait");
            assertTrue(cluster.logs().contains("replica has been created using backup"));
            cluster.awaitReplicas(1);
            try (Connection clone = cluster.connect(cluster.replicas().get(0))) {
                BackedUpCluster.run(clone, "CHECKPOINT"); // reads the prepared transaction from the WAL
            }

            cluster.succeed("restore", "--to", target, "--force");
            cluster.awaitReplicas(1);
            assertEquals("1001", cluster.sql("COMMIT PREPARED 'open'", ROWS));
        }
    }

    @Test
    void aRestoreThatCannotStartSaysWhy() throws Exception {
        try (BackedUpCluster cluster = start("a", 1)) {
            cluster.sql(TABLE);
            cluster.succeed("backup", "now");
            cluster.fail("Not confirmed", "restore", "--to", "latest");
            set(cluster, Map.of("ssl", "on"));
            cluster.await("the copy is tried again", () -> cluster.succeed("restore", "show").contains("server.crt"));

            set(cluster, Map.of("ssl", "null", "logging_collector", "on", "log_directory", "/dev/null/log"));
            cluster.fail("could not open log file", "restore", "--to", "latest", "--force");
            set(cluster, Map.of("logging_collector", "null"));
            assertEquals("1000", cluster.sql(ROWS));
        }
    }

    @Test
    void aNameThatWasUsedTwiceMeansTheLastPointAndTheOtherIsNamed() throws Exception {
        try (BackedUpCluster cluster = start("a", 1)) {
            cluster.succeed("backup", "now");
            String point = "SELECT pg_create_restore_point('deploy')";
            cluster.sql(TABLE, point, "SELECT pg_switch_wal()", INSERT, point, INSERT);
            cluster.succeed("backup", "now");

            String output = cluster.succeed("restore", "--to", "deploy", "--beside");
            assertEquals("1001", cluster.onCopy(output, ROWS));
            String earlier = output.replaceFirst("(?s).*used 2 times.*restore to: (\\S+).*", "$1");
            assertEquals("1000", cluster.onCopy(cluster.succeed("restore", "--to", earlier, "--beside"), ROWS));
            cluster.fail("no such restore point", "restore", "--to", "deplo", "--beside");
        }
    }
}
