package io.matriarch.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.matriarch.config.HostPort;
import io.matriarch.config.KeyFiles;
import io.matriarch.config.PeerTls;
import io.matriarch.config.RaftConfig;
import io.matriarch.contract.FreeAddresses;
import io.matriarch.harness.Part;
import io.matriarch.raft.PeerOptions;
import io.matriarch.raft.RatisPeer;
import io.matriarch.tls.TestCertificates;
import io.matriarch.tls.TlsIdentity;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Invocation;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.deploy.LiveCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An expired certificate is refused, and a command does not wait for the store behind it. */
@Tag(Part.LONG)
class StoreTlsExpiryIT {

    @TempDir
    private static Path directory;
    private static TestCertificates ca;
    private static KeyFiles valid;
    private static KeyFiles expired;

    private final StringWriter printed = new StringWriter();
    private final HostPort address = FreeAddresses.address();

    @BeforeAll
    static void issue() throws Exception {
        ca = TestCertificates.in(directory);
        valid = ca.local("valid", "valid");
        expired = ca.expired("expired");
    }

    private RatisPeer peer(KeyFiles own) throws Exception {
        return RatisPeer.start(new RaftConfig(directory.resolve("raft-" + address.port()), Optional.of(address),
                Optional.empty(), List.of(), Duration.ofSeconds(30), "/service",
                Optional.of(new PeerTls(own, ca.ca(), List.of()))), PeerOptions.standard());
    }

    private LiveCluster cluster(String store) throws IOException {
        Path file = Files.writeString(Files.createTempFile(directory, "ctl", ".yml"), "scope: main\n" + store);
        Terminal terminal = new Terminal(new PrintWriter(printed), new PrintWriter(printed),
                new BufferedReader(Reader.nullReader()), false);
        return new LiveCluster(
                new Invocation(SystemContext.create(terminal, Map.of("MATRIARCH_CONFIG_FILE", file.toString()))));
    }

    private LiveCluster raft(KeyFiles own) throws IOException {
        return cluster("raft: {partner_addrs: ['%s'], certfile: %s, keyfile: %s, cafile: %s}\n"
                .formatted(address, own.certificate(), own.key(), ca.ca()));
    }

    private void assertNotAwaited(Runnable read, String cause) {
        String error = assertThrows(CtlError.class, read::run).getMessage();
        assertTrue(error.contains(cause) && error.endsWith("matriarch rotate certificates"), error);
        assertFalse(error.contains("--timeout"), error);
        assertFalse(printed.toString().matches("(?s).*Waiting for the store \\(2\\d s.*"), printed::toString);
    }

    @Test
    void theCertificateOfTheCommand() throws Exception {
        RatisPeer peer = peer(valid);
        try (peer; LiveCluster refused = raft(expired); LiveCluster renewed = raft(valid)) {
            assertNotAwaited(refused::group, expired.certificate() + " has expired");
            assertEquals(1, renewed.group().voters().size());
        }
    }

    @Test
    void theCertificateOfAPeer() throws Exception {
        RatisPeer peer = peer(expired);
        try (peer; LiveCluster cluster = raft(valid)) {
            assertNotAwaited(cluster::view, address + " has an expired certificate");
        }
    }

    @Test
    void theCertificateOfAnEtcd() throws Exception {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        String host = "127.0.0.1:" + server.getAddress().getPort();
        try (TlsIdentity identity = TlsIdentity.open("etcd", Optional.of(expired), Optional.empty());
             LiveCluster cluster = cluster("etcd3: {host: '%s', protocol: https, cacert: %s}"
                     .formatted(host, ca.ca()))) {
            server.setHttpsConfigurator(new HttpsConfigurator(identity.context()));
            server.start();
            assertNotAwaited(cluster::view, host + " has an expired certificate");
        } finally {
            server.stop(0);
        }
    }
}
