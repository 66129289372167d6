package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.ClientCheck;
import io.matriarch.config.HostPort;
import io.matriarch.config.RestApiConfig;
import io.matriarch.config.ServerTls;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import io.matriarch.loop.Ticker;
import io.matriarch.tls.LogLines;
import io.matriarch.tls.TestCertificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** HAProxy resets the connection of a health check when it has the status, or in the handshake when the check times out. That is no reason for a warning. */
@Needs({Program.HAPROXY, Program.OPENSSL})
class HealthCheckLogIT {

    @Test
    void healthChecksOverTlsAreNotLogged(@TempDir Path directory) throws Exception {
        TestCertificates certificates = TestCertificates.in(directory);
        HostPort any = new HostPort("127.0.0.1", 0);
        RestApiConfig config = new RestApiConfig(any, any, Optional.empty(), List.of(), false, Map.of(), "original",
                Optional.of(new ServerTls(certificates.local("server", "node1"), Optional.of(certificates.ca()), ClientCheck.OPTIONAL, List.of())));
        RestPorts fake = new FakePorts(Situations.primary()).ports();
        CountDownLatch checks = new CountDownLatch(15);
        Ticker counting = () -> { // a health check reads the clock once
            checks.countDown();
            return fake.ticker().now();
        };
        try (RestServer server = RestServer.start(config, new RestPorts(fake.board(), counting, fake.wall(), fake.dcs(), fake.control(), fake.peers(),
                fake.scope(), fake.name(), fake.version())); LogLines ours = new LogLines("io.matriarch"); LogLines jetty = new LogLines("org.eclipse.jetty")) {
            Path file = Files.writeString(directory.resolve("haproxy.cfg"), """
                    listen primary
                        bind %s
                        timeout connect 30s
                        timeout client 30s
                        timeout server 30s
                        timeout check 30s
                        option httpchk OPTIONS /primary
                        server-template node 3 127.0.0.1:%d check check-ssl verify none inter 2s
                        server impatient 127.0.0.1:%2$d check check-ssl verify none inter 100ms
                    """.formatted(directory.resolve("socket"), server.port()));
            Process haproxy = new ProcessBuilder(Program.HAPROXY.command(), "-db", "-f", file.toString()).redirectErrorStream(true)
                    .redirectOutput(directory.resolve("haproxy.log").toFile()).start();
            try {
                assertTrue(checks.await(40, TimeUnit.SECONDS), Files.readString(directory.resolve("haproxy.log")));
                assertEquals(List.of(), ours.all());
                assertEquals(List.of(), jetty.all());
            } finally {
                haproxy.destroyForcibly().waitFor();
            }
        }
    }
}
