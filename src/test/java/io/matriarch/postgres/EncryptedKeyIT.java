package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import io.matriarch.config.Credentials;
import io.matriarch.config.PostgresqlConfig;
import io.matriarch.ha.Operation;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import io.matriarch.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica whose login is a certificate with an encrypted key. */
@Needs(Program.OPENSSL)
class EncryptedKeyIT {

    private static final String SECRET = "op'en \\sesame";

    @TempDir(factory = TestMember.InMemory.class)
    Path directory;

    private String own(String file) throws IOException {
        Path path = directory.resolve(file);
        TestMember.giveToPostgres(path);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
        return path.toString();
    }

    private static PostgresqlConfig with(PostgresqlConfig c, Credentials replication, Map<String, String> more, List<String> hba) {
        Map<String, String> parameters = new TreeMap<>(c.parameters());
        parameters.putAll(more);
        return new PostgresqlConfig(c.listenAddresses(), c.listenPort(), c.connectAddress(), c.dataDir(), c.pgpass(),
                new PostgresqlConfig.Authentication(c.authentication().superuser(), replication, c.authentication().rewind()), parameters, hba, c.tools());
    }

    @Test
    void thePassphraseIsInNoArgumentAndInNoLog() throws Exception {
        TestMember.giveToPostgres(directory);
        TestCertificates certificates = TestCertificates.in(directory);
        certificates.local("server", "server");
        certificates.local("plain", "stream");
        TestCertificates.run("openssl", "pkcs8", "-topk8", "-in", directory.resolve("plain.key").toString(), "-out",
                directory.resolve("client.key").toString(), "-passout", "pass:" + SECRET);
        assertTrue(Files.readString(directory.resolve("client.key")).contains("ENCRYPTED"));
        Map<String, String> tls = Map.of("ssl", "on", "ssl_cert_file", own("server.crt"), "ssl_key_file", own("server.key"), "ssl_ca_file", own("ca.crt"));
        Map<String, String> options = Map.of("sslmode", "verify-ca", "sslrootcert", directory.resolve("ca.crt").toString(),
                "sslcert", own("plain.crt"), "sslkey", own("client.key"), "sslpassword", SECRET);
        TestMember a = TestMember.with("a", directory, c -> with(c, c.authentication().replication(), tls, List.of("local all all scram-sha-256",
                "host all all 127.0.0.1/32 scram-sha-256", "hostssl replication stream 127.0.0.1/32 cert")), c -> c);
        TestMember b = TestMember.with("b", directory, c -> with(c, new Credentials("stream", java.util.Optional.empty(), options), Map.of(), c.pgHba()), c -> c);
        try (a; b) {
            a.mustRun(new Operation.Bootstrap());
            b.mustRun(new Operation.CloneFrom(a.asUpstream(), true));
            b.awaitStreamingFrom(a);
            b.mustRun(new Operation.Follow(java.util.Optional.empty()));
            b.mustRun(new Operation.Follow(java.util.Optional.of(a.asUpstream())));
            b.awaitStreamingFrom(a);
            UpstreamServer upstream = new UpstreamServer(a.asUpstream(), new ServerSettings(b.config, "test", new MemberName("b"), Map.of()),
                    new PgPass(b.home.resolve("pgpass")));
            assertFalse((upstream.backupConninfo() + upstream.rewindConninfo()).contains("sesame"), "these are arguments");
            try (Stream<Path> files = Files.walk(b.home)) {
                List<Path> telling = files.filter(Files::isRegularFile).filter(EncryptedKeyIT::tells).toList();
                assertEquals(1, telling.size(), telling.toString());
                assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(telling.get(0))));
                assertFalse(telling.get(0).startsWith(b.config.dataDir()), "copies of the data do not carry it away");
            }
        }
    }

    private static boolean tells(Path file) {
        try {
            return new String(Files.readAllBytes(file), java.nio.charset.StandardCharsets.ISO_8859_1).contains("sesame");
        } catch (IOException e) {
            return false; // removed meanwhile
        }
    }
}
