package io.matriarch.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HostAddressesTest {

    private static final List<InetAddress> FOUND = List.of(InetAddress.getLoopbackAddress());

    private volatile CompletableFuture<Boolean> nameServer = CompletableFuture.completedFuture(true);
    private long now;
    private final HostAddresses hosts = new HostAddresses(host -> {
        if (!nameServer.join()) {
            throw new UnknownHostException(host);
        }
        return FOUND.toArray(InetAddress[]::new);
    }, () -> now);

    @Test
    void theLastAddressBridgesAnOutageOfTheNameServer() throws Exception {
        assertEquals(FOUND, hosts.resolve("db1").join());
        now = Duration.ofDays(1).toNanos();
        nameServer = new CompletableFuture<>();
        assertEquals(FOUND, hosts.resolve("db1").get(10, TimeUnit.SECONDS));
        nameServer.complete(false);
        assertEquals(FOUND, hosts.resolve("db1").join());
        now += Duration.ofDays(1).toNanos();
        assertEquals(FOUND, hosts.resolve("db1").join(), "a day later");
    }

    @Test
    void aSilentNameServerHoldsNobodyBeyondTheDeadline() throws Exception {
        nameServer = new CompletableFuture<>();
        assertThrows(UnknownHostException.class, () -> hosts.all("db1", Duration.ZERO));
        assertEquals(List.of(InetAddress.getAllByName("::1")), hosts.all("::1", Duration.ZERO));
        assertEquals(List.of(InetAddress.getAllByName("10.0.0.1")), hosts.known("10.0.0.1"));
        nameServer.complete(true);
        assertEquals(FOUND, hosts.all("db1", Duration.ofSeconds(10)));
    }

    @Test
    void aNameThatWasNeverFoundFails() {
        nameServer = CompletableFuture.completedFuture(false);
        assertThrows(CompletionException.class, () -> hosts.resolve("db1").join());
        assertEquals(List.of(), hosts.known("db1"));
    }
}
