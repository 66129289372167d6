package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.LoopVolume;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.tools.drill.ServerAccount;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Copies of a backup that is larger than the volume. The large table is a fabricated file of empty pages. */
@Needs({Program.POSTGRES, Program.PGBACKREST})
@Tag(Part.CLUSTERS)
class RestoreSpaceIT {
    private static final int MEGABYTES = 600;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;

    private BackedUpCluster start(String local) throws Exception {
        return BackedUpCluster.start(temp.resolve("a"), 1,
                "{repository: {path: " + BackedUpCluster.directory(temp, "repository") + "}, amcheck: off}", local);
    }

    private static Path backUpLargeTable(BackedUpCluster cluster) throws Exception {
        cluster.awaitProof();
        Path data = cluster.primary().site().dir().resolve("data");
        Path table = data.resolve("base/1/999999");
        try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
            file.setLength((long) MEGABYTES << 20);
        }
        ServerAccount.choose().give(table);
        cluster.succeed("backup", "now");
        return data;
    }

    @Test
    void aVolumeThatCompressesHasSpaceForTheRestoreTest() throws Exception {
        try (LoopVolume volume = LoopVolume.compressing(temp.resolve("a"), MEGABYTES);
                BackedUpCluster cluster = start("")) {
            backUpLargeTable(cluster);
            assertTrue(cluster.succeed("backup", "test").contains("restored, recovered and checked"));
        }
    }

    @Test
    void withoutTheEstimateACopyIsStoppedBeforeItFillsTheVolume() throws Exception {
        try (LoopVolume volume = LoopVolume.mount(temp.resolve("a"), MEGABYTES);
                BackedUpCluster cluster = start("{copy_space_percent: 0}")) {
            Path data = backUpLargeTable(cluster);
            cluster.sql("CREATE TABLE later AS SELECT 7 n");
            BackedUpCluster.Run run = cluster.attempt("restore", "--to", "latest", "--beside");
            assertNotEquals(0, run.code());
            assertTrue(run.output().contains("the copy was stopped"), run.output());
            assertFalse(cluster.logs().contains("No space left"));
            assertTrue(Files.notExists(data.resolveSibling("data.restore/data")));
            assertEquals("7", cluster.sql("SELECT n FROM later"));
        }
    }
}
