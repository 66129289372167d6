package io.matriarch.postgres.upgrade;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DebianClustersTest {

    private Path data;
    private Path cluster;
    private DebianClusters debian;

    @BeforeEach
    void machine(@TempDir Path temp) throws IOException {
        data = Files.createDirectories(temp.resolve("srv/pgdata")).toRealPath();
        cluster = Files.createDirectories(temp.resolve("etc/15/main"));
        debian = new DebianClusters(temp.resolve("etc"));
    }

    private void configure(String text) throws IOException {
        Files.writeString(cluster.resolve("postgresql.conf"), text + "\n");
    }

    @Test
    void aClusterOwnsTheDirectoryThatItNames() throws IOException {
        configure("data_directory = '" + data + "/'");
        assertTrue(debian.mayDelete(15, data));
        assertFalse(debian.mayDelete(16, data));
        assertFalse(debian.mayDelete(15, data.resolveSibling("other")));
    }

    @Test
    void theNameMayBeIncludedAndLeadThroughALink() throws IOException {
        Path link = Files.createSymbolicLink(data.resolveSibling("link"), data);
        Files.writeString(cluster.resolve("postgresql.base.conf"), "data_directory = '" + link + "'\n");
        configure("include 'postgresql.base.conf'");
        assertTrue(debian.mayDelete(15, data));
    }

    @Test
    void withoutANameTheLinkPgdataCounts() throws IOException {
        configure("port = 5432");
        assertFalse(debian.mayDelete(15, data));
        Files.createSymbolicLink(cluster.resolve("pgdata"), data);
        assertTrue(debian.mayDelete(15, data));
    }

    @Test
    void aClusterMayBeALinkToItsData() throws IOException {
        Files.writeString(data.resolve("postgresql.conf"), "port = 5432\n");
        Files.createSymbolicLink(cluster.resolveSibling("linked"), data);
        assertTrue(debian.mayDelete(15, data));
    }

    @Test
    void withoutAClusterOnlyDebiansPathCounts() throws IOException {
        assertFalse(debian.mayDelete(15, data));
        assertTrue(debian.mayDelete(15, Path.of("/var/lib/postgresql/15/main")));
    }
}
