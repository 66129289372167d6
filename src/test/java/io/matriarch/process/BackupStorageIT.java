package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.harness.Needs;
import io.matriarch.harness.OnDisk;
import io.matriarch.harness.Part;
import io.matriarch.harness.Program;
import io.matriarch.harness.S3Server;
import io.matriarch.tls.CertificateAuthority;
import io.matriarch.tools.drill.FreePorts;
import io.matriarch.tools.drill.ServerAccount;
import io.matriarch.tools.drill.YamlSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Repositories on storage servers, all of them on loopback. */
@Needs({Program.POSTGRES, Program.PGBACKREST, Program.RCLONE})
@Tag(Part.NEWEST)
@OnDisk // on a volume of their own, the agents log a notice with the word "mount"
class BackupStorageIT {

    private static final String ROWS = "SELECT count(*) FROM orders";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;
    private final int port = FreePorts.find(1).get(0);
    private final List<Process> servers = new ArrayList<>();

    @AfterEach
    void stopServers() {
        servers.forEach(Process::destroyForcibly);
    }

    @Test
    void sftpChecksTheKeyOfTheHost() throws Exception {
        Path files = BackedUpCluster.directory(temp, "sftp");
        Path key = files.resolve("user");
        run(Program.SSH_KEYGEN.command(), "-q", "-t", "ed25519", "-N", "key passphrase", "-f", key.toString());
        run(Program.SSH_KEYGEN.command(), "-q", "-t", "ed25519", "-N", "", "-f", files + "/host");
        ServerAccount.choose().give(key);
        Path knownHosts = Files.writeString(files.resolve("known_hosts"), "");
        ServerAccount.choose().give(files.resolve("host"));
        Path config = Files.writeString(files.resolve("sshd_config"), """
                ListenAddress 127.0.0.1:%d
                HostKey %s/host
                AuthorizedKeysFile %s.pub
                AuthenticationMethods publickey
                StrictModes no
                PidFile none
                Subsystem sftp internal-sftp
                ForceCommand internal-sftp
                """.formatted(port, files, key));
        List<String> sshd = new ArrayList<>(ServerAccount.choose().prefix());
        sshd.addAll(List.of(Program.SSHD.command(), "-D", "-e", "-f", config.toString()));
        Process server = serve(new ProcessBuilder(sshd));

        try (BackedUpCluster cluster = start(3, "{sftp: {host: '127.0.0.1:" + port + "', user: "
                + Files.getOwner(files).getName() + ", path: " + files + "/main}}",
                "  sftp: {key_file: " + key + ", key_passphrase: key passphrase, known_hosts: " + knownHosts + "}\n")) {
            assertTrue(Integer.parseInt(cluster.sql("SHOW server_version_num")) >= 180_000, "this part needs 18");
            cluster.fail("known hosts", "backup", "now");
            Files.writeString(knownHosts, "[127.0.0.1]:" + port + " " + Files.readString(files.resolve("host.pub")));
            restoresAfterAFailoverWhileItHangs(cluster, server, "key passphrase");
        }
    }

    @Test
    void azure() throws Exception {
        Path files = BackedUpCluster.directory(temp, "azure");
        Path certificate = files.resolve("crt");
        CertificateAuthority.selfSigned(certificate, files.resolve("key"), "localhost", List.of("localhost"), 1);
        ServerAccount.choose().give(certificate);
        String key = Base64.getEncoder().encodeToString("the key of the account".getBytes(StandardCharsets.UTF_8));
        ProcessBuilder azurite = new ProcessBuilder(Program.AZURITE.command(), "--disableTelemetry", "--silent",
                "--skipApiVersionCheck", "--blobHost", "127.0.0.1", "--blobPort", Integer.toString(port),
                "--location", files.toString(), "--cert", certificate.toString(), "--key", files + "/key");
        azurite.environment().put("AZURITE_ACCOUNTS", "acme:" + key);
        Process server = serve(azurite);

        try (BackedUpCluster cluster = start(3,
                "{azure: {account: acme, container: backups, path: /main, endpoint: 'localhost:" + port + "'}}",
                "  azure: {key: '" + key + "'}\n  options: {repo1-storage-ca-file: " + certificate + "}\n")) {
            cluster.fail("ContainerNotFound", "setup", "--check");
            run(Program.RCLONE.command(), "--config", "", "--ca-cert", certificate.toString(), "mkdir",
                    ":azureblob:backups", "--azureblob-account=acme", "--azureblob-key=" + key,
                    "--azureblob-endpoint=https://localhost:" + port + "/acme");
            restoresAfterAFailoverWhileItHangs(cluster, server, key);
        }
    }

    private void restoresAfterAFailoverWhileItHangs(BackedUpCluster cluster, Process server, String secret)
            throws Exception {
        cluster.succeed("backup", "now", "--create-stanza");
        cluster.sql("CREATE TABLE orders AS SELECT generate_series(1, 1000) n");
        run("kill", "-STOP", Long.toString(server.pid()));
        cluster.primary().killNode();
        cluster.sql("INSERT INTO orders VALUES (0)");
        run("kill", "-CONT", Long.toString(server.pid()));
        cluster.await("the archive has caught up", () -> cluster.attempt("backup", "test").code() == 0);
        assertEquals("1001", cluster.onCopy(cluster.succeed("restore", "--to", "latest", "--beside"), ROWS));
        assertFalse(cluster.logs().contains(secret) || cluster.logs().contains("mount"));
    }

    @Test
    void theCheckOfANodeReachesTheRepository() throws Exception {
        try (S3Server s3 = S3Server.start(BackedUpCluster.directory(temp, "s3"));
             BackedUpCluster cluster = start(1, s3.repository(), s3.access())) {
            cluster.succeed("backup", "now");
            assertFalse(cluster.succeed("setup", "--check").contains("backup"));
            cluster.succeed("edit-config", "--force", "-s", "backup.repository.s3.bucket=mistyped");
            cluster.fail("NoSuchBucket", "setup", "--check");
            cluster.succeed("edit-config", "--force", "-s", "backup.repository={path: /dev/null/main}");
            cluster.fail("cannot write there", "setup", "--check");

            cluster.cluster().agent(0).killNode();
            YamlSettings.edit(cluster.cluster().agent(0), settings -> settings.change("backup.passphrase", "wrong"));
            cluster.fail("check backup.passphrase", "setup", "--check");
            run("kill", "-STOP", Long.toString(s3.process().pid()));
            cluster.fail("/backups/main cannot be used", "setup", "--check");
        }
    }

    @Test
    void anEmptyPassphraseCreatesNoRepository() throws Exception {
        try (BackedUpCluster cluster = start(1, "{path: /dev/null/main}", "")) {
            YamlSettings.edit(cluster.primary(), settings -> settings.change("backup.passphrase", null));
            cluster.succeed("reload", "demo", "--force");
            cluster.succeed("edit-config", "--force", "-s",
                    "backup.repository.path=" + BackedUpCluster.directory(temp, "repository"));
            cluster.fail("backup.passphrase is empty", "backup", "now", "--create-stanza");
        }
    }

    private BackedUpCluster start(int size, String repository, String access) throws IOException {
        return BackedUpCluster.start(BackedUpCluster.directory(temp, "a"), size,
                "{repository: " + repository + ", test: 'off'}", access);
    }

    private Process serve(ProcessBuilder builder) throws IOException {
        Process server = builder.redirectErrorStream(true).redirectOutput(temp.resolve("server.log").toFile()).start();
        servers.add(server);
        return server;
    }

    private static void run(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }
}
