package io.matriarch.postgres;

import io.matriarch.config.HostAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code hostaddr} in {@code primary_conninfo}. Without it the WAL receiver waits for DNS, and with the receiver
 * its server's promotion, or the commits of a new primary. TLS and the password file still use {@code host}.
 */
final class SourceAddress {

    static final String KEY = "hostaddr";

    private static final Logger LOG = LoggerFactory.getLogger(SourceAddress.class);

    private SourceAddress() {
    }

    /** Empty for a numeric or unknown host, and for a name with several addresses, which libpq tries in turn. */
    static Optional<String> of(String host) {
        if (!HostAddresses.isName(host)) {
            return Optional.empty();
        }
        try {
            List<InetAddress> found = HostAddresses.SYSTEM.all(host, Duration.ZERO).stream().distinct().toList();
            return found.size() == 1 ? Optional.of(found.get(0).getHostAddress()) : Optional.empty();
        } catch (IOException e) {
            LOG.debug("PostgreSQL has to resolve {} itself", host, e);
            return Optional.empty();
        }
    }

    /**
     * Returns the host and port that a replica follows. If it does not stream and the name has moved, that is the old
     * address, so the rules make it follow again.
     */
    static Optional<String> followed(Map<String, String> conninfo, boolean streams) {
        String host = conninfo.get("host");
        if (host == null) {
            return Optional.empty();
        }
        String address = conninfo.get(KEY);
        if (address != null && !streams && HostAddresses.isName(host)) {
            List<String> now = HostAddresses.SYSTEM.known(host).stream().map(InetAddress::getHostAddress).distinct()
                    .toList();
            if (!now.isEmpty() && !now.equals(List.of(address))) {
                host = address;
            }
        }
        return Optional.of(host + ":" + conninfo.getOrDefault("port", "5432"));
    }
}
