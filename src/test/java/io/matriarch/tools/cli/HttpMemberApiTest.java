package io.matriarch.tools.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.matriarch.config.ClientTls;
import io.matriarch.config.CtlConfig;
import io.matriarch.config.KeyFiles;
import io.matriarch.harness.Part;
import io.matriarch.tls.CertificateAuthority;
import io.matriarch.tls.TestCertificates;
import io.matriarch.tls.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which servers a command believes over TLS. */
class HttpMemberApiTest {

    private static final boolean INSECURE = true;

    @TempDir
    private static Path directory;
    private static TestCertificates ours;
    private static KeyFiles client;
    private static KeyFiles elsewhere;
    private static KeyFiles stranger;

    private HttpsServer server;

    @BeforeAll
    static void make() throws Exception {
        ours = TestCertificates.in(directory);
        client = ours.local("client", "operator");
        elsewhere = ours.issue("elsewhere", "node1", List.of("db1.example"), CertificateAuthority.Use.MEMBER);
        stranger = TestCertificates.in(Files.createDirectory(directory.resolve("other"))).local("stranger", "node1");
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void serve(KeyFiles shown) throws Exception {
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 5);
        server.setHttpsConfigurator(new HttpsConfigurator(TlsIdentity.open("server", Optional.of(shown), Optional.empty()).context()));
        server.createContext("/patroni", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
    }

    /** @param own of the section {@code ctl} */
    private int ask(Optional<KeyFiles> own, boolean insecure) throws IOException {
        return ask(own, insecure, "127.0.0.1");
    }

    private int ask(Optional<KeyFiles> own, boolean insecure, String host) throws IOException {
        CtlConfig config = new CtlConfig(Optional.empty(), false, new ClientTls(own, Optional.of(ours.ca())), own.isPresent());
        return new HttpMemberApi(config, insecure).send("GET", "https://" + host + ":" + server.getAddress().getPort() + "/", "patroni", Map.of()).status();
    }

    @Test
    void theNameOfTheHostCountsUnlessToldOtherwise() throws Exception {
        serve(elsewhere);
        assertThrows(IOException.class, () -> ask(Optional.of(client), !INSECURE));
        assertEquals(204, ask(Optional.of(client), INSECURE));
        assertEquals(204, ask(Optional.empty(), INSECURE));
    }

    /** {@code URI} takes 127.1 for no host, as it does with names such as db_1. */
    @Test
    @Tag(Part.LONG)
    void aHostNameThatUrlsDoNotAllowIsReachedAndCounts() throws Exception {
        serve(ours.issue("short", "node1", List.of("127.1"), CertificateAuthority.Use.MEMBER));
        assertEquals(204, ask(Optional.empty(), !INSECURE, "127.1"));
        server.stop(0);
        serve(elsewhere);
        assertThrows(IOException.class, () -> ask(Optional.empty(), !INSECURE, "127.1"));
        assertEquals(204, ask(Optional.empty(), INSECURE, "127.1"));
    }

    @Test
    void whoShowsACertificateIsNeverServedByAStranger() throws Exception {
        serve(stranger);
        assertThrows(IOException.class, () -> ask(Optional.empty(), !INSECURE));
        assertThrows(IOException.class, () -> ask(Optional.of(client), INSECURE));
        assertEquals(204, ask(Optional.empty(), INSECURE), "nothing is looked at");
    }

    @Test
    void aWrongCaIsNamedWithItsKey() throws Exception {
        serve(stranger);
        String error = assertThrows(IOException.class, () -> ask(Optional.empty(), !INSECURE)).getMessage();
        assertTrue(error.contains("certificate") && error.contains("ctl.cacert"), error);
    }
}
