package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.LocalAgent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What a switchover and its plan say about a real replica that lacks something. */
@Needs({Program.POSTGRES, Program.PGBACKREST})
@Tag(Part.NEWEST)
class UnfitCandidateIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;

    @Test
    void aReplicaWithoutPgBackRestClonesAndStreamsAndThePlanWarns() throws Exception {
        try (BackedUpCluster cluster = BackedUpCluster.start(BackedUpCluster.directory(temp, "a"), 2,
                "{repository: {path: " + BackedUpCluster.directory(temp, "repository") + "}, test: 'off'}", "")) {
            LocalAgent replica = cluster.replicas().get(0);
            Files.delete(replica.site().dir().resolve("pgbackrest"));
            // A changed section makes the members read the repository at once.
            cluster.succeed("edit-config", "--force", "-s", "backup.keep=20d");
            cluster.succeed("reinit", cluster.sql("SHOW cluster_name"), replica.name(), "--force", "--wait");
            cluster.awaitReplicas(1);
            assertFalse(cluster.logs().contains("could not restore file"));
            cluster.await("the plan warns",
                    () -> cluster.attempt("switchover", "--plan").output().contains("pgBackRest cannot be run there"));
        }
    }

    @Test
    void thePlanWarnsOfAReplicaWithAnotherArchiveCommand() throws Exception {
        try (BackedUpCluster cluster = BackedUpCluster.start(BackedUpCluster.directory(temp, "a"), 2,
                "{repository: {path: " + BackedUpCluster.directory(temp, "repository") + "}, test: 'off'}", "")) {
            for (String sql : List.of("ALTER SYSTEM SET archive_command = 'true'", "SELECT pg_reload_conf()")) {
                cluster.succeed("query", "--member", cluster.replicas().get(0).name(), "--superuser", "--strict",
                        "--command", sql);
            }
            cluster.succeed("edit-config", "--force", "-s", "backup.keep=20d");
            cluster.await("the plan warns",
                    () -> cluster.attempt("switchover", "--plan").output().contains("it has another archive_command"));
        }
    }

    @Test
    void aSwitchoverNamesTheSettingsThatAFailoverSlotNeeds() throws Exception {
        assumeTrue(Files.exists(Program.POSTGRES.path().resolveSibling("pg_createsubscriber")), "needs PostgreSQL 17");
        try (BackedUpCluster cluster = BackedUpCluster.start(BackedUpCluster.directory(temp, "a"), 2, null, "")) {
            cluster.succeed("edit-config", "--force", "-p", "wal_level=logical");
            cluster.restartServers();
            cluster.awaitReplicas(1);
            cluster.sql("SELECT pg_create_logical_replication_slot('cdc', 'pgoutput', failover => true)");
            String cure = "edit-config -p hot_standby_feedback=on -p sync_replication_slots=on";
            cluster.await("the plan refuses", () -> cluster.attempt("switchover", "--plan").output().contains(cure));
            for (int attempt = 0; attempt < 2; attempt++) {
                String output = cluster.attempt("switchover", "--force").output();
                assertTrue(output.contains(cure), output);
            }

            cluster.succeed((cure + " --force").split(" "));

            cluster.await("the slot is copied", () -> {
                cluster.sql("SELECT pg_log_standby_snapshot()",
                        "SELECT pg_replication_slot_advance('cdc', pg_current_wal_lsn())");
                return cluster.attempt("switchover", "--force").output().contains("Successfully");
            });
        }
    }
}
