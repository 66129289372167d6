package io.matriarch.postgres;

import io.matriarch.config.HostAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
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
        List<String> found = addresses(host);
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    /**
     * Gives a program the addresses at which the agent reaches the hosts. Otherwise it would fail without DNS while the
     * source answers the agent, which would blame the data. libpq wants one entry in {@code host} for each address.
     */
    static void addAll(Map<String, String> conninfo) {
        List<String> hosts = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (String host : conninfo.get("host").split(",", -1)) {
            List<String> found = addresses(host.strip());
            for (String address : found.isEmpty() ? List.of("") : found) {
                hosts.add(host.strip());
                addresses.add(address);
            }
        }
        if (!addresses.stream().allMatch(String::isEmpty)) {
            conninfo.put("host", String.join(",", hosts));
            conninfo.put(KEY, String.join(",", addresses));
        }
    }

    private static List<String> addresses(String host) {
        if (!HostAddresses.isName(host)) {
            return List.of();
        }
        try {
            return HostAddresses.SYSTEM.all(host, Duration.ZERO).stream().map(InetAddress::getHostAddress).distinct()
                    .toList();
        } catch (IOException e) {
            LOG.debug("PostgreSQL has to resolve {} itself", host, e);
            return List.of();
        }
    }

    /** Checks whether a replica stays with its server if its connection string changes. */
    static boolean isSameServer(Map<String, String> now, Map<String, String> next) {
        return next.get("host").equals(now.get("host")) && next.get("port").equals(now.get("port"))
                && (!now.containsKey(KEY) || now.get(KEY).equals(next.get(KEY)));
    }

    /**
     * Returns the host and port that a replica follows. If the name has moved, that is the old address, so the rules
     * make it follow again. Round-robin DNS ends a stream at most once for each of its addresses.
     */
    static Optional<String> followed(Map<String, String> conninfo, boolean streams) {
        String host = conninfo.get("host");
        if (host == null) {
            return Optional.empty();
        }
        String address = conninfo.get(KEY);
        if (address != null && HostAddresses.isName(host)) {
            List<String> now = HostAddresses.SYSTEM.known(host).stream().map(InetAddress::getHostAddress).distinct()
                    .toList();
            boolean stays = streams ? now.contains(address) || HostAddresses.SYSTEM.hasReturnedTo(host, address)
                    : now.equals(List.of(address));
            if (!now.isEmpty() && !stays) {
                host = address;
            }
        }
        return Optional.of(host + ":" + conninfo.getOrDefault("port", "5432"));
    }
}
