package io.matriarch.tools.deploy.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.AgentConfig;
import io.matriarch.config.BackupAccess;
import io.matriarch.config.BackupOrigin;
import io.matriarch.config.BackupSettings;
import io.matriarch.config.ConfigLoader;
import io.matriarch.config.HostPort;
import io.matriarch.tools.FakeWorld;
import io.matriarch.tools.deploy.NodeFiles;
import io.matriarch.tools.deploy.hosts.ClusterNode;
import io.matriarch.tools.setup.ClusterPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code setup --backup} writes files that the agent accepts, and never loses a passphrase. */
class SetupBackupIT {

    @TempDir
    private Path directory;

    private final FakeWorld world = new FakeWorld();

    private int setup(String input, String... more) {
        return world.run(input, Stream.concat(Stream.of("setup", "--dir", directory.toString(), "--node", "n1=127.0.0.11", "--node", "n2=127.0.0.12"),
                Stream.of(more)).toArray(String[]::new));
    }

    private String file(String node) throws IOException {
        return Files.readString(directory.resolve(node).resolve("matriarch.yml"));
    }

    private static AgentConfig load(String file) throws Exception {
        return ConfigLoader.load(Optional.empty(), Map.of("PATRONI_CONFIGURATION", file)).config();
    }

    @Test
    void thePassphraseIsTheSameOnAllNodesAndSurvivesARewrite() throws Exception {
        assertEquals(0, setup("", "--backup", "/mnt/my backup"), world::err);
        BackupAccess access = load(file("n1")).postgresql().backup();
        String passphrase = access.passphrase().orElseThrow().reveal();
        assertEquals(64, passphrase.length());
        assertTrue(world.out().contains("off the nodes") && !world.out().contains(passphrase), world::out);
        assertEquals(0, setup("", "--force"), world::err);
        assertEquals(1, setup("other\n", "--force", "--backup", "/mnt/b", "--backup-passphrase-file", "-"));
        String added = NodeFiles.derive(file("n1"), new ClusterNode(new ClusterPlan.Node("n3", List.of("127.0.0.13")), new HostPort("127.0.0.13", 2380),
                ClusterNode.Kind.VOTER), List.of("127.0.0.11:2380", "127.0.0.12:2380"));
        for (String text : List.of(file("n1"), file("n2"), added)) {
            assertEquals(passphrase, load(text).postgresql().backup().passphrase().orElseThrow().reveal());
            assertEquals("/mnt/my backup", BackupSettings.of(load(text).bootstrap().dcs()).orElseThrow().location());
        }
    }

    @Test
    void anotherClustersBackupsAreASourceAndNeverTheRepository() throws Exception {
        assertEquals(2, setup("", "--from-backup", "/mnt/a"));
        assertEquals(1, setup("", "--from-backup", "/mnt/a/", "--from-backup-scope", "shop", "--backup", "/mnt/a"));
        assertTrue(world.err().contains("must not write"), world::err);
        world.environment.putAll(Map.of("AWS_REGION", "eu-west-1", "AWS_ACCESS_KEY_ID", "writer",
                "SOURCE_AWS_ACCESS_KEY_ID", "reader", "SOURCE_AWS_SECRET_ACCESS_KEY", "a/b"));
        assertEquals(0, setup("old $1\n", "--from-backup", "s3://s3.example/b/p", "--from-backup-scope", "shop",
                "--from-backup-target", "5 minutes ago", "--from-backup-passphrase-file", "-", "--backup", "/mnt/a"),
                world::err);
        assertEquals(0, setup("", "--force"), world::err);

        BackupOrigin from = load(file("n2")).bootstrap().fromBackup().orElseThrow();
        assertEquals(List.of(), from.problems());
        assertEquals("s3://s3.example/b/p shop", from.settings().location() + " " + from.scope());
        assertTrue(from.target().endsWith("+00"), from::target);
        assertEquals("old $1", from.access().passphrase().orElseThrow().reveal());
        assertEquals("reader", from.access().credentials().get("repo1-s3-key").reveal());

        String stale = file("n2").replaceFirst("passphrase: .*old.*", "passphrase_file: " + directory.resolve("gone"));
        List<String> problems = load(stale).bootstrap().fromBackup().orElseThrow().problems();
        assertTrue(problems.toString().contains("bootstrap.from_backup.passphrase_file"), problems::toString);
    }

    @Test
    void theFormOfTheAwsToolsHasItsOwnOption() throws Exception {
        String url = "s3://acme-backups/postgres/main";
        world.environment.putAll(Map.of("AWS_REGION", "eu-west-1", "AWS_ACCESS_KEY_ID", "0123", "AWS_SECRET_ACCESS_KEY", "a/b+c"));
        assertEquals(0, setup("", "--backup", url), world::err);
        assertTrue(world.err().contains("If 'acme-backups' is the bucket, use --backup-aws"), world::err);
        assertEquals(url, BackupSettings.of(load(file("n1")).bootstrap().dcs()).orElseThrow().location());

        assertEquals(0, setup("", "--force", "--backup-aws", url, "--backup-credentials", "role"), world::err);
        assertEquals(0, setup("", "--force"), world::err);
        assertEquals(Map.of("repository", Map.of("s3", Map.of("endpoint", "s3.eu-west-1.amazonaws.com", "bucket", "acme-backups", "path", "/postgres/main",
                "region", "eu-west-1", "credentials", "role"))), load(file("n1")).bootstrap().dcs().get("backup"));
        assertEquals(Map.of(), load(file("n1")).postgresql().backup().credentials());
    }

    @Test
    void keysComeFromTheEnvironmentAndStayOutOfTheStore() throws Exception {
        String url = "s3://127.0.0.1:9000/bucket/main";
        assertEquals(2, setup("", "--backup", "s3://key:hunter2@127.0.0.1/bucket"));
        assertEquals(2, setup("", "--backup", "relative"));
        assertEquals(1, setup("", "--backup", url));
        assertTrue(world.err().contains("AWS_REGION") && !world.err().contains("hunter2"), world::err);
        world.environment.putAll(Map.of("AWS_REGION", "us-east-1", "AWS_ACCESS_KEY_ID", "0123", "AWS_SECRET_ACCESS_KEY", "a/b+c"));
        assertEquals(0, setup("it's: #old $1\n", "--backup", url, "--backup-passphrase-file", "-"), world::err);
        world.environment.clear();
        assertEquals(0, setup("", "--force"), world::err);
        AgentConfig config = load(file("n2"));
        BackupAccess access = config.postgresql().backup();
        assertEquals(List.of("it's: #old $1", "0123", "a/b+c"), Stream.of(access.passphrase().orElseThrow(), access.credentials().get("repo1-s3-key"),
                access.credentials().get("repo1-s3-key-secret")).map(secret -> secret.reveal()).toList());
        assertEquals(Map.of("repository", Map.of("s3", Map.of("endpoint", "127.0.0.1:9000", "bucket", "bucket", "path", "/main", "region", "us-east-1"))),
                config.bootstrap().dcs().get("backup"));
    }
}
