package io.matriarch.raft;

import io.matriarch.config.HostAddresses;
import io.matriarch.config.HostPort;
import io.matriarch.config.PeerCheck;
import io.matriarch.config.PeerTls;
import io.matriarch.config.RaftConfig;
import io.matriarch.config.TlsTerms;
import io.matriarch.tls.CertificateNames;
import io.matriarch.tls.Refusals;
import io.matriarch.tls.TlsException;
import io.matriarch.tls.TlsIdentity;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/**
 * Mutual TLS on the Raft port. Both sides show a certificate of the authority of the peers; the one that is called must
 * name the host that was called, the one that calls a member of the group or a name that the configuration allows.
 *
 * <p>Members are the hosts of the configuration and those of the group as it is. Threads: any.
 */
final class PeerSecurity implements AutoCloseable {

    private static final String NAME = "raft";
    private static final String NAMES = "names of the caller";
    /** How old the list of members may be by which a call on an open connection is judged. */
    private static final long FRESH_NANOS = 200_000_000L;

    private final TlsIdentity identity;
    private final PeerCheck check;
    private final TlsTerms terms;
    private final Refusals refusals = new Refusals(NAME);
    private final Set<String> listed;
    private final SslContext client;
    private final PeerTrust trust;
    private volatile Supplier<Collection<HostPort>> group = List::of;
    private volatile Known known = new Known(Set.of(), System.nanoTime() - FRESH_NANOS);

    private record Known(Set<String> members, long at) {
    }

    private PeerSecurity(TlsIdentity identity, PeerTls config, Set<String> listed) throws TlsException, SSLException {
        this.identity = identity;
        this.check = config.check();
        this.terms = config.terms();
        this.listed = Set.copyOf(listed);
        this.trust = new PeerTrust(identity.trust(), check, this::members, refusals);
        SslContextBuilder context = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK).keyManager(identity.keys())
                .trustManager(trust).protocols(terms.versions());
        if (!terms.suites().isEmpty()) {
            context.ciphers(terms.suites());
        }
        this.client = context.build();
    }

    /**
     * For connections to peers; empty when they are in plain text.
     *
     * @throws TlsException when the files cannot be used
     */
    static Optional<PeerSecurity> open(Optional<PeerTls> config, Collection<HostPort> peers) throws TlsException {
        if (config.isEmpty()) {
            return Optional.empty();
        }
        Set<String> listed = new TreeSet<>();
        peers.forEach(peer -> listed.add(CertificateNames.plain(peer.host())));
        config.get().allowedNames().forEach(name -> listed.add(CertificateNames.plain(name)));
        TlsIdentity identity = TlsIdentity.open(NAME, Optional.of(config.get().own()), Optional.of(config.get().authority()),
                config.get().rules());
        try {
            return Optional.of(new PeerSecurity(identity, config.get(), listed));
        } catch (SSLException e) {
            throw new IllegalStateException("every Java has TLS", e);
        }
    }

    /** For a peer: files that change are taken, and refused callers are told of. */
    static Optional<PeerSecurity> ofPeer(RaftConfig config) throws RaftStartException {
        try {
            List<HostPort> known = Stream.concat(config.selfAddr().stream(), config.partnerAddrs().stream()).toList();
            Optional<PeerSecurity> security = open(config.tls(), known);
            security.ifPresent(s -> s.identity.watched());
            return security;
        } catch (TlsException e) {
            throw new RaftStartException("raft: " + e.getMessage(), e);
        }
    }

    /** @param peers the group as it is; called by threads of connections */
    void membersFrom(Supplier<Collection<HostPort>> peers) {
        this.group = peers;
    }

    /** Whether the caller on a connection, whose certificate was good when it began, may call still. */
    boolean admits(Attributes connection) {
        SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        if (session == null) {
            return false;
        }
        if (isRevoked(session)) {
            refusals.tell(String.valueOf(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)), "its certificate has been revoked");
            return false;
        }
        return check != PeerCheck.MEMBER || isMember(connection, session);
    }

    private boolean isRevoked(SSLSession session) {
        try {
            return identity.isRevoked(session.getPeerCertificates());
        } catch (SSLPeerUnverifiedException e) {
            // nobody without a certificate gets this far
            return true;
        }
    }

    private boolean isMember(Attributes connection, SSLSession session) {
        Collection<String> names = names(session);
        Known now = known;
        if (System.nanoTime() - now.at < FRESH_NANOS && PeerTrust.nameAny(names, now.members)) {
            return true;
        }
        now = new Known(members(), System.nanoTime());
        known = now;
        if (PeerTrust.nameAny(names, now.members)) {
            return true;
        }
        refusals.tell(String.valueOf(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)), "its certificate names " + names
                + ", the members of the group are now " + now.members);
        return false;
    }

    /** Kept with the session, since every call asks for them. */
    private static Collection<String> names(SSLSession session) {
        if (session.getValue(NAMES) instanceof Names kept) {
            return kept.all();
        }
        Names names;
        try {
            names = new Names(session.getPeerCertificates()[0] instanceof X509Certificate certificate
                    ? CertificateNames.hosts(certificate) : List.of());
        } catch (SSLPeerUnverifiedException e) {
            // nobody without a certificate gets this far
            names = new Names(List.of());
        }
        session.putValue(NAMES, names);
        return names.all();
    }

    private record Names(Collection<String> all) {
    }

    private Set<String> members() {
        Set<String> all = new TreeSet<>(listed);
        group.get().forEach(peer -> all.add(CertificateNames.plain(peer.host())));
        return all;
    }

    /** What a certificate of this node does not name although it should, for a word at the start. */
    Optional<String> mismatch(HostPort own) {
        return identity.certificate().filter(shown -> check == PeerCheck.MEMBER).map(CertificateNames::hosts)
                .filter(names -> !CertificateNames.cover(names, CertificateNames.plain(own.host())))
                .map(names -> "the certificate of this node names " + names
                        + " and not " + own.host() + ", the host of raft.self_addr: the other peers will refuse it");
    }

    /** For Ratis: both directions. */
    GrpcTlsConfig ratis() {
        GrpcTlsConfig.Builder config = GrpcTlsConfig.newBuilder().setKeyManager(identity.keys()).setTrustManager(trust).setMutualTls(true)
                .setSslProvider(SslProvider.JDK).setProtocols(terms.versions());
        return (terms.suites().isEmpty() ? config : config.setCipherSuites(terms.suites())).build();
    }

    /** Returns a listening socket that tells of the callers that it refuses. */
    static WatchedListener listener(Optional<PeerSecurity> security) {
        if (security.isEmpty()) {
            return new WatchedListener(new Refusals(NAME), address -> false);
        }
        return new WatchedListener(security.get().refusals, security.get()::isPeerAddress);
    }

    private boolean isPeerAddress(InetAddress address) {
        return group.get().stream().anyMatch(peer -> HostAddresses.SYSTEM.known(peer.host()).contains(address));
    }

    /** For the calls beside Ratis. */
    SslContext client() {
        return client;
    }

    @Override
    public void close() {
        identity.close();
    }
}
