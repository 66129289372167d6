package io.matriarch.chaos;

import io.matriarch.harness.Program;
import io.matriarch.tls.CertificateAuthority;
import io.matriarch.tls.TlsException;
import io.matriarch.users.ClusterPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The repository of the managed backups: an S3 server on a machine of its own. */
final class Repository {

    private static final int PORT = 9000;

    private final Namespace namespace;
    private final String host;
    private boolean broken;

    Repository(Namespace namespace, String host) {
        this.namespace = namespace;
        this.host = host;
    }

    /** Starts the server, and enables managed backups in the plan. */
    void serve(ClusterPlan plan) throws IOException, TlsException {
        Path dir = plan.dir.resolve("s3");
        Files.createDirectories(dir.resolve("buckets/backups"));
        Path certificate = dir.resolve("s3.crt");
        Path key = dir.resolve("s3.key");
        CertificateAuthority.selfSigned(certificate, key, "s3", List.of(host), 1);
        String endpoint = host + ":" + PORT;
        new ProcessBuilder(namespace.command(Program.RCLONE.command(), "--config", "", "serve", "s3",
                "--addr", endpoint, "--auth-key", "key,secret", "--cert", certificate.toString(),
                "--key", key.toString(), dir.resolve("buckets").toString()))
                .redirectErrorStream(true).redirectOutput(plan.dir.resolve("s3.log").toFile()).start();
        plan.setShared(Map.of("endpoint", endpoint, "bucket", "backups", "region", "us-east-1", "path", "/main"),
                "backup", "repository", "s3");
        plan.setAll(Map.of("key", "key", "secret", "secret"), "backup", "s3");
        plan.setAll("a passphrase for the test", "backup", "passphrase");
        // pgBackRest 2.45 matches only host names against a certificate
        plan.setAll(Map.of("repo1-storage-verify-tls", "n"), "backup", "options");
    }

    /** Resets open connections and refuses new ones. */
    void refuse() {
        namespace.filter(List.of("input tcp dport " + PORT + " reject with tcp reset"));
        broken = true;
    }

    /** Accepts connections and answers nothing. */
    void hang() {
        namespace.freeze();
        broken = true;
    }

    void heal() {
        if (broken) {
            namespace.clearFilter();
            namespace.thaw();
            broken = false;
        }
    }

    void stop() {
        namespace.killAll();
    }
}
