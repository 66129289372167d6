package io.matriarch.postgres.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.ConfigLoader;
import io.matriarch.postgres.Backups;
import io.matriarch.postgres.PgBackRestConfig;
import io.matriarch.postgres.ServerSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Managed backups keep out of the repository from which the cluster has started. No program is run. */
class SourceRepositoryTest {

    private static final String S3 = "{s3: {region: r, endpoint: ";
    private static final String SOURCE = S3 + "localhost, bucket: b, path: main}}";

    @TempDir
    Path temp;

    private PgBackRestConfig config(String source, String own) throws Exception {
        Path file = Files.writeString(temp.resolve("node.yml"), """
                scope: main
                name: a
                restapi: {listen: '127.0.0.1:8008'}
                raft: {self_addr: '127.0.0.1:2222', data_dir: %1$s/raft}
                postgresql:
                  listen: 127.0.0.1:5432
                  data_dir: %1$s/data
                  authentication: {superuser: {username: s, password: p}, replication: {username: r, password: p}}
                bootstrap: {from_backup: {scope: main, repository: %2$s}}
                """.formatted(temp, source));
        Map<String, Object> dynamic = new Yaml().load("{backup: {repository: " + own + "}}");
        return PgBackRestConfig.of(new ServerSettings(ConfigLoader.loadCopy(Optional.of(file), Map.of()).postgresql(),
                "main", new MemberName("a"), dynamic)).orElseThrow();
    }

    /** Checks whether the file that {@code archive_command} reads names the repository. */
    private boolean isUsed(String source, String own) throws Exception {
        PgBackRestConfig config = config(source, own);
        config.write();
        return Files.readString(config.directory().resolve(PgBackRestConfig.FILE))
                .contains("repo1-path=" + config.settings().storage().path() + "\n");
    }

    @Test
    void noSpellingOfTheSourceIsUsed() throws Exception {
        assertFalse(isUsed(SOURCE, S3 + "'127.0.0.1:443', bucket: b, path: /x/../main/}}"));
        assertFalse(isUsed(SOURCE, S3 + "localhost, bucket: c, path: main}}, options: {repo1-s3-bucket: b}"));
        assertFalse(isUsed("{azure: {account: a, container: c}}",
                "{azure: {account: a, container: c, endpoint: localhost}}"));
        assertFalse(isUsed("{sftp: {host: localhost, user: u, path: /b}}",
                "{sftp: {host: 127.0.0.1, user: v, path: /b/.}}"));
    }

    /** Each command of pgBackRest asks the second question, and must not wait for the source's mount. */
    @Test
    void onlyAFoundingFollowsLinks() throws Exception {
        Path real = Files.createDirectory(temp.resolve("real"));
        PgBackRestConfig config = config("{path: " + Files.createSymbolicLink(temp.resolve("link"), real) + "}",
                "{path: " + real + "}");

        assertTrue(config.access().leadsToOrigin(config.settings()));
        assertFalse(config.isRefused());
    }

    @Test
    void anotherPathOrBucketIsUsed() throws Exception {
        assertTrue(isUsed(SOURCE, S3 + "localhost, bucket: b, path: staging}}"));
        assertTrue(isUsed(SOURCE, S3 + "localhost, bucket: c, path: main}}"));
        assertTrue(isUsed(SOURCE, "{path: /main}"));
    }

    @Test
    void aCommandFailsWithTheKeyAndTheFix() throws Exception {
        String repository = "{path: " + temp.resolve("source") + "}";
        PgBackRest tool = new PgBackRest(config(repository, repository), null);
        assertEquals("bootstrap.from_backup.repository is also this cluster's backup.repository, to which it would"
                + " write. Give backup.repository another path or bucket with 'matriarch edit-config'",
                assertThrows(Backups.Failure.class, () -> tool.file("archive.info")).getMessage());
    }
}
