package io.matriarch.harness;

import io.matriarch.tls.CertificateAuthority;
import io.matriarch.tls.TlsException;
import io.matriarch.tools.drill.FreePorts;
import io.matriarch.tools.drill.ServerAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** An S3 server with TLS on loopback. */
public record S3Server(Process process, int port, Path certificate) implements AutoCloseable {

    public static S3Server start(Path directory) throws IOException, TlsException {
        Path certificate = directory.resolve("s3.crt");
        Path key = directory.resolve("s3.key");
        CertificateAuthority.selfSigned(certificate, key, "localhost", List.of("localhost"), 1);
        ServerAccount.choose().give(certificate);
        Files.createDirectories(directory.resolve("buckets/backups"));
        int port = FreePorts.find(1).get(0);
        return new S3Server(new ProcessBuilder(Program.RCLONE.command(), "--config", "", "serve", "s3",
                "--addr", "127.0.0.1:" + port, "--auth-key", "key,secret", "--cert", certificate.toString(),
                "--key", key.toString(), directory.resolve("buckets").toString()).redirectErrorStream(true)
                .redirectOutput(directory.resolve("s3.log").toFile()).start(), port, certificate);
    }

    /** Returns the value of {@code backup.repository}. */
    public String repository() {
        return "{s3: {endpoint: 'localhost:" + port + "', bucket: backups, region: us-east-1, path: /main}}";
    }

    /** Returns the lines for the section {@code backup} of a node's file. */
    public String access() {
        return "  s3: {key: key, secret: secret}\n  options: {repo1-storage-ca-file: " + certificate + "}\n";
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
