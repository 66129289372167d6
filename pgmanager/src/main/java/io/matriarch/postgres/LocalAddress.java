package io.matriarch.postgres;

import io.matriarch.config.Internal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Where the agent reaches the local server: at the addresses that the running server says it has, since a new setting counts
 * for it only after a restart. Any thread.
 */
@Internal
public final class LocalAddress {

    /** Lines of {@code postmaster.pid}. */
    private static final int PORT = 4;
    private static final int SOCKETS = 5;
    private static final int LISTEN = 6;
    private static final List<String> EVERYWHERE = List.of("*", "localhost", "0.0.0.0", "127.0.0.1");

    private final DataDirectory dataDirectory;
    private final Supplier<ServerSettings> settings;

    public LocalAddress(DataDirectory dataDirectory, Supplier<ServerSettings> settings) {
        this.dataDirectory = dataDirectory;
        this.settings = settings;
    }

    /** For statements, as the superuser. */
    public Connections.Target ordinary() {
        ServerSettings now = settings.get();
        int port = dataDirectory.pidFile().line(PORT).filter(line -> line.matches("\\d{1,5}")).map(Integer::parseInt)
                .orElse(now.local().listenPort());
        return new Connections.Target(host(now.local().listenAddresses()), port, now.tools().database(), now.authentication().superuser(),
                now.access().unixSocket().filter(wanted -> wanted).flatMap(wanted -> sockets()), true);
    }

    /** The directory of the server's sockets; empty when it has none that a path leads to. */
    private Optional<Path> sockets() {
        return dataDirectory.pidFile().line(SOCKETS).filter(line -> line.startsWith("/"))
                .map(Path::of).filter(Files::isDirectory);
    }

    private String host(String configured) {
        return dataDirectory.pidFile().line(LISTEN)
                .filter(first -> !first.isEmpty() && !addresses(configured).contains(first))
                .map(LocalAddress::tcpHost).orElseGet(() -> tcpHost(configured));
    }

    /** Of a value of {@code listen_addresses}, the address to reach it at from here. */
    static String tcpHost(String listenAddresses) {
        List<String> all = addresses(listenAddresses);
        return all.isEmpty() || all.stream().anyMatch(EVERYWHERE::contains) ? "localhost" : all.get(0);
    }

    private static List<String> addresses(String listenAddresses) {
        return Arrays.stream(listenAddresses.split(",")).map(String::strip).filter(address -> !address.isEmpty()).toList();
    }
}
