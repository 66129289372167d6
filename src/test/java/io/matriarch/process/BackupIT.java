package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.harness.S3Server;
import io.matriarch.tools.drill.LocalAgent;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Backups stay restorable across failovers, and the restore test notices when they are not. */
@Needs({Program.POSTGRES, Program.PGBACKREST})
@Tag(Part.CLUSTERS)
@Tag(Part.NEWEST)
class BackupIT {

    private static final String ROWS = "SELECT count(*) || ' ' || sum(n) FROM orders";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;

    private int acknowledged;

    @Test
    void fiveMomentsAcrossThreeFailoversAreRestoredFromADirectory() throws Exception {
        fiveMoments("{path: " + BackedUpCluster.directory(temp, "repository") + "}", "");
    }

    @Test
    @Needs(Program.RCLONE)
    void fiveMomentsAcrossThreeFailoversAreRestoredFromS3() throws Exception {
        try (S3Server s3 = S3Server.start(BackedUpCluster.directory(temp, "s3"))) {
            fiveMoments(s3.repository(), s3.access());
        }
    }

    private void fiveMoments(String repository, String access) throws Exception {
        try (BackedUpCluster backedUp = BackedUpCluster.start(BackedUpCluster.directory(temp, "a"), 3, "{repository: " + repository + "}", access)) {
            backedUp.awaitProof();
            Map<String, String> moments = new LinkedHashMap<>();
            backedUp.sql("CREATE TABLE orders (n int PRIMARY KEY)");
            String first = write(backedUp);
            moments.put(backedUp.now(), first);
            write(backedUp);
            failOver(backedUp).start();
            backedUp.awaitReplicas(2);

            moments.put("before_release", write(backedUp));
            backedUp.sql("SELECT pg_create_restore_point('before_release')");
            write(backedUp);
            backedUp.succeed("backup", "now");
            failOver(backedUp).start();
            backedUp.awaitReplicas(2);

            String third = write(backedUp);
            moments.put(backedUp.sql("SELECT pg_current_wal_lsn()"), third);
            Files.createFile(BackedUpCluster.block(backedUp.primary(), "archive-push"));
            String unarchived = write(backedUp);
            moments.put(Instant.now().toString(), unarchived);
            backedUp.sql("SELECT pg_switch_wal()");
            write(backedUp);
            backedUp.sql("SELECT pg_switch_wal()");
            write(backedUp);
            failOver(backedUp);
            backedUp.awaitReplicas(1);

            String last = write(backedUp);
            moments.put(backedUp.now(), last);
            write(backedUp);
            for (Map.Entry<String, String> moment : moments.entrySet()) {
                assertEquals(moment.getValue(), backedUp.onCopy(backedUp.succeed("restore", "--to", moment.getKey(), "--beside"), ROWS), moment.getKey());
            }
            assertEquals(1, backedUp.logs().lines().filter(line -> line.contains("backup: due")).count(), "one backup for one due time");

            backedUp.succeed("restore", "--to", moments.keySet().iterator().next(), "--force");
            assertEquals(first, backedUp.sql(ROWS));
            backedUp.awaitReplicas(1);
            String givenUp = List.copyOf(moments.keySet()).get(4);
            assertEquals(last, backedUp.onCopy(backedUp.succeed("restore", "--to", givenUp, "--beside"), ROWS), "a moment on the timeline that was given up");
        }
    }

    /** Commits rows one by one, and returns what {@link #ROWS} gives for all rows that have been acknowledged. */
    private String write(BackedUpCluster backedUp) throws SQLException {
        try (Connection connection = backedUp.connect(backedUp.primary())) {
            for (int i = 0; i < 25; i++) {
                BackedUpCluster.run(connection, "INSERT INTO orders VALUES (" + (acknowledged + 1) + ")");
                acknowledged++;
            }
        }
        return acknowledged + " " + acknowledged * (acknowledged + 1) / 2;
    }

    private static LocalAgent failOver(BackedUpCluster backedUp) {
        LocalAgent former = backedUp.primary();
        former.killNode();
        backedUp.primary();
        return former;
    }

    @Test
    void theRestoreTestFailsOnAMissingSegmentADamagedFileAndAWrongPassphrase() throws Exception {
        Path repository = BackedUpCluster.directory(temp, "repository");
        try (BackedUpCluster backedUp = BackedUpCluster.start(BackedUpCluster.directory(temp, "a"), 2, "{repository: {path: " + repository + "}}", "")) {
            backedUp.awaitProof();
            String segment = backedUp.sql("CREATE TABLE orders AS SELECT 1 n", "SELECT pg_walfile_name(pg_switch_wal())");
            String next = backedUp.sql("INSERT INTO orders VALUES (2)", "SELECT pg_walfile_name(pg_switch_wal())");
            backedUp.await("both segments are archived", () -> !files(repository, next + "-.*\\.zst").isEmpty());
            Path block = Files.createFile(BackedUpCluster.block(backedUp.primary(), "backup")); // a new backup would not need the segment
            Files.delete(files(repository, segment + "-.*\\.zst").get(0));
            backedUp.fail("lacks the WAL segment", "backup", "test");
            backedUp.await("the gap triggers a backup", () -> backedUp.logs().contains("backup: the archive has a gap"));
            backedUp.await("that backup has failed", () -> backedUp.logs().contains("the backup failed"));
            Files.delete(block);
            backedUp.succeed("backup", "now", "--full");
            backedUp.succeed("backup", "test");

            Path bundle = files(repository, "\\d+").stream().max(Comparator.comparing(Path::toString)).orElseThrow();
            byte[] intact = Files.readAllBytes(bundle);
            byte[] damaged = intact.clone();
            damaged[damaged.length / 2] ^= 1;
            Files.write(bundle, damaged);
            backedUp.fail("pgBackRest failed", "backup", "test");
            Files.write(bundle, intact);

            LocalAgent replica = backedUp.replicas().get(0);
            YamlSettings.edit(replica, settings -> settings.change("backup.passphrase", "wrong"));
            assertEquals(202, replica.rest().post("/reload", Map.of()).orElseThrow().status());
            backedUp.fail("backup.passphrase", "backup", "test");
            assertEquals(List.of(), backedUp.leftovers());

            // The damage may have triggered a backup, which would wait for the WAL that is discarded next.
            backedUp.succeed("backup", "now", "--full");
            backedUp.sql("ALTER SYSTEM SET archive_command = '/bin/true'", "SELECT pg_reload_conf()");
            backedUp.fail("another archive_command", "backup", "now");
            assertTrue(backedUp.attempt("doctor").output().contains("archive_command"));
        }
    }

    private static List<Path> files(Path directory, String name) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> Files.isRegularFile(file) && file.getFileName().toString().matches(name)).toList();
        }
    }
}
