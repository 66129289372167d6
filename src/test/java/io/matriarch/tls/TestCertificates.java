package io.matriarch.tls;

import io.matriarch.config.KeyFiles;
import io.matriarch.tls.CertificateAuthority.Use;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Certificates of one authority in a directory, for tests. */
public record TestCertificates(Path directory, CertificateAuthority authority) {

    /** Makes the authority. */
    public static TestCertificates in(Path directory) throws TlsException {
        return new TestCertificates(directory, CertificateAuthority.create(directory.resolve("ca.crt"), directory.resolve("ca.key"),
                "test authority in " + directory.getFileName(), 100));
    }

    /** Makes a certificate and returns where it is. */
    public KeyFiles issue(String file, String name, List<String> hosts, Use use) throws TlsException {
        authority.issue(directory.resolve(file), name, hosts, use, 90);
        return files(file);
    }

    /** For 127.0.0.1. */
    public KeyFiles local(String file, String name) throws TlsException {
        return issue(file, name, List.of("127.0.0.1", "localhost"), Use.MEMBER);
    }

    /** For 127.0.0.1, and already expired. */
    public KeyFiles expired(String file) throws TlsException, IOException, InterruptedException {
        KeyFiles files = local(file, file);
        Files.delete(files.certificate());
        String request = directory.resolve(file + ".csr").toString();
        String said = run("openssl", "req", "-new", "-key", files.key().toString(), "-subj", "/CN=" + file,
                "-addext", "subjectAltName=IP:127.0.0.1", "-out", request)
                + run("openssl", "x509", "-req", "-in", request, "-copy_extensions", "copy", "-days", "0",
                "-CA", ca().toString(), "-CAkey", directory.resolve("ca.key").toString(),
                "-out", files.certificate().toString());
        if (CertificateEnd.of(files.certificate()).isEmpty()) {
            throw new IOException(said);
        }
        return files;
    }

    public KeyFiles files(String file) {
        return new KeyFiles(directory.resolve(file + ".crt"), directory.resolve(file + ".key"), Optional.empty());
    }

    public Path ca() {
        return authority.certificate();
    }

    /** Writes a revocation list that has been past its time for years, with the serial numbers of the given certificates. */
    public Path revoke(String file, KeyFiles... revoked) throws TlsException, IOException, InterruptedException {
        StringBuilder index = new StringBuilder();
        for (KeyFiles one : revoked) {
            String serial = Pem.certificates(one.certificate()).get(0).getSerialNumber().toString(16).toUpperCase(Locale.ROOT);
            index.append("R\t400101000000Z\t200101000000Z\t").append(serial.length() % 2 == 0 ? "" : "0").append(serial).append("\tunknown\t/CN=x\n");
        }
        Files.writeString(directory.resolve("index.txt"), index);
        Path config = Files.writeString(directory.resolve("ca.cnf"), "[ca]\ndefault_ca=d\n[d]\ndefault_md=sha256\ndatabase="
                + directory.resolve("index.txt") + "\n");
        Path made = directory.resolve(file + ".new");
        String said = run("openssl", "ca", "-gencrl", "-config", config.toString(), "-cert", ca().toString(), "-keyfile",
                directory.resolve("ca.key").toString(), "-crl_lastupdate", "20200101000000Z", "-crl_nextupdate", "20200102000000Z", "-out", made.toString());
        if (!Files.exists(made)) {
            throw new IOException(said);
        }
        return Files.move(made, directory.resolve(file), StandardCopyOption.REPLACE_EXISTING);
    }

    /** Runs a program and returns what it printed to both streams. */
    public static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!process.waitFor(30, TimeUnit.SECONDS)) {
            process.destroyForcibly();
        }
        return said;
    }
}
