package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.contract.FreeAddresses;
import io.matriarch.harness.ClusterSettings;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.harness.Releases;
import io.matriarch.tools.drill.AgentLaunch;
import io.matriarch.tools.drill.AgentSite;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node of a released version lost its power while a restore waited for its confirmation. This version completes and
 * undoes that restore, and restores from that version's repository. {@code released/record-restore} made the archive.
 */
@Needs({Program.XZ, Program.PGBACKREST})
@Tag(Part.CLUSTERS)
class ReleasedRestoreIT {

    private static final String AT_FIRST_POINT = "in the backup, in the archive";
    private static final String AT_SECOND_POINT = AT_FIRST_POINT + ", after the first restore";
    private static final String AT_POWER_LOSS = AT_SECOND_POINT + ", not yet given up";

    /** The store and the repository name the directory, so the files go back to where they were recorded. */
    static final class RecordedPlace implements TempDirFactory {

        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
            return Files.createDirectory(Path.of("/tmp/matriarch-released-restore"));
        }
    }

    private AgentSite site;

    @ParameterizedTest
    @MethodSource("io.matriarch.harness.Releases#withBackups")
    void anOpenRestoreGoesOnAndTheRepositoryRestores(String release, @TempDir Path dir,
            @TempDir(factory = RecordedPlace.class) Path recorded) throws Exception {
        Program.require(Files.isDirectory(Path.of("/usr/lib/postgresql/15/bin")),
                "PostgreSQL 15, which wrote the recorded data directory,", "postgresql-15");
        ServerAccount account = ServerAccount.choose();
        account.give(dir);
        Releases.unpackForServers(release + "-restore.tar.xz", recorded);
        try (TriedAgent agent = TriedAgent.in(dir, "node", AgentLaunch.find(account, dir, text -> { }))) {
            site = agent.site();
            agent.use(ClusterSettings.listenAs(YamlSettings.read(recorded.resolve("node1.yml")), agent.node())
                    .change("etcd_adapter.listen", FreeAddresses.address())).start();
            agent.awaitWords("no action. I am (node1), the leader with the lock");
            assertEquals(AT_POWER_LOSS, rows());
            agent.awaitWords("the copy is ready");
            assertEquals(2, leftovers(recorded).size(), "the copy and the kept data");

            run("restore", "confirm");
            assertEquals(AT_SECOND_POINT, rows());
            run("restore", "undo", "--force");
            assertEquals(AT_POWER_LOSS, rows());
            run("restore", "finish", "--force");
            agent.await("the copy and all kept data are removed", () -> leftovers(recorded).isEmpty());

            run("restore", "--to", "first", "--timeline", "1", "--force");
            assertEquals(AT_FIRST_POINT, rows());
            assertTrue(run("backup", "list").contains("Last restore test: passed"));
            agent.terminate();
            agent.awaitEnd();
        }
    }

    private String run(String... words) throws IOException, InterruptedException {
        Stream<String> options = Stream.of("-c", site.configFile().toString());
        return Matriarch.run(Stream.concat(options, Stream.of(words)).toArray(String[]::new));
    }

    private String rows() throws SQLException {
        String url = "jdbc:postgresql://127.0.0.1:" + site.postgresPort() + "/postgres";
        try (Connection connection = DriverManager.getConnection(url, "postgres", "super-secret")) {
            return BackedUpCluster.run(connection, "SELECT string_agg(note, ', ' ORDER BY ctid) FROM kept");
        }
    }

    private static List<String> leftovers(Path node) {
        return Stream.of(node.toFile().list()).filter(name -> name.matches("data\\.(restore|kept-.*)")).toList();
    }
}
