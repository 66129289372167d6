package io.matriarch.etcdapi;

import io.matriarch.config.ClientCheck;
import io.matriarch.config.HostPort;
import io.matriarch.config.TlsTerms;
import io.matriarch.tls.TlsIdentity;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Where and how the adapter listens.
 *
 * @param entrances  at least one
 * @param clientUrls where clients reach this member
 * @param tls        absent: all entrances are in plain text
 * @param clients    whether clients are asked for certificates; means nothing without {@code tls}
 */
public record EtcdListening(List<Entrance> entrances, List<String> clientUrls, Optional<TlsIdentity> tls, ClientCheck clients, TlsTerms terms) {

    public EtcdListening {
        entrances = List.copyOf(entrances);
        clientUrls = List.copyOf(clientUrls);
        if (tls.isEmpty() && entrances.stream().anyMatch(Entrance::secure)) {
            throw new IllegalArgumentException("a TLS listener needs a certificate");
        }
    }

    /** On one port, with TLS if there is any. */
    public EtcdListening(HostPort address, List<String> clientUrls, Optional<TlsIdentity> tls, ClientCheck clients) {
        this(List.of(new Entrance(address, tls.isPresent(), false)), clientUrls, tls, clients, TlsTerms.STANDARD);
    }

    /** When the certificate ends that is shown here, by the name of the port. */
    Supplier<Map<String, Instant>> certificates() {
        return () -> tls.flatMap(identity -> identity.end().map(end -> Map.of(identity.name(), end))).orElse(Map.of());
    }

    /** In plain text. */
    public EtcdListening(HostPort address, List<String> clientUrls) {
        this(address, clientUrls, Optional.empty(), ClientCheck.NONE);
    }
}
