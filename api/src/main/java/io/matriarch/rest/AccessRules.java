package io.matriarch.rest;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Member;
import io.matriarch.config.ClientCheck;
import io.matriarch.config.Credentials;
import io.matriarch.config.HostAddresses;
import io.matriarch.config.HostPort;
import io.matriarch.config.Network;
import io.matriarch.config.RestApiConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who may send requests that change something: clients on the allowlist with a certificate that know the password. Reads that are protected need
 * only the password, since a browser has no client certificate.
 */
final class AccessRules {

    private static final Logger LOG = LoggerFactory.getLogger(AccessRules.class);
    private static final String SCHEME = "Basic ";

    private final boolean open;
    private final boolean listed;
    private final boolean includeMembers;
    private final List<Network> allowed;
    private final boolean certificates;
    private final boolean authenticateReads;
    private final Optional<byte[]> token;
    private final Optional<byte[]> alternateToken;
    private final Supplier<Optional<ClusterView>> view;

    /**
     * Resolves host names of the allowlist once.
     *
     * @param view the members as last known; empty when the knowledge is too old
     */
    AccessRules(RestApiConfig config, Supplier<Optional<ClusterView>> view) {
        this.open = config.allowlist().isEmpty() && !config.allowlistIncludeMembers();
        this.listed = !config.allowlist().isEmpty();
        this.includeMembers = config.allowlistIncludeMembers();
        this.allowed = networks(config.allowlist());
        this.certificates = config.tls().filter(tls -> tls.clients() != ClientCheck.NONE).isPresent();
        this.token = config.authentication().map(AccessRules::token);
        this.alternateToken = config.authentication().flatMap(login -> login.alternate().map(login::withOnly)).map(AccessRules::token);
        this.authenticateReads = config.authenticateReads();
        this.view = view;
    }

    /** Why the request would not be let in. May look up host names of members. */
    Optional<Refusal> refusal(Request request) {
        try {
            check(request);
            return Optional.empty();
        } catch (Refusal e) {
            return Optional.of(e);
        }
    }

    /** Says no by a refusal. May look up host names of members. */
    void check(Request request) throws Refusal {
        if (!open && !isAllowed(request)) {
            throw Refusal.text(403, "Access is denied");
        }
        if (certificates && !request.certified()) {
            throw Refusal.text(403, "client certificate required");
        }
        if (token.isPresent()) {
            checkToken(request.authorization());
        }
    }

    /** Returns whether credentials are configured and the header has them. Never waits. */
    boolean isAuthenticated(Optional<String> authorization) {
        return authorization.filter(given -> Stream.concat(token.stream(), alternateToken.stream()).anyMatch(known -> matches(given, known))).isPresent();
    }

    /** Returns the reply that refuses a read to which {@code restapi.authenticate_reads} applies; empty if it is allowed. Never waits. */
    Optional<Reply> readRefusal(Optional<String> authorization) {
        return !authenticateReads || isAuthenticated(authorization) ? Optional.empty()
                : Optional.of(unauthorized(authorization.isEmpty() ? "no auth header received" : "not authenticated").reply());
    }

    /** Whose password came with a request that was {@linkplain #check let in}; empty where none is asked for. */
    Optional<String> login(Request request) {
        return token.map(known -> new String(Base64.getDecoder().decode(known), StandardCharsets.UTF_8)).map(known -> known.substring(0, known.indexOf(':')))
                .filter(name -> request.authorization().isPresent());
    }

    private void checkToken(Optional<String> header) throws Refusal {
        if (header.isEmpty()) {
            throw unauthorized("no auth header received");
        }
        if (!isAuthenticated(header)) {
            throw unauthorized("not authenticated");
        }
    }

    private static boolean matches(String header, byte[] expected) {
        return header.startsWith(SCHEME) && MessageDigest.isEqual(expected, header.substring(SCHEME.length()).getBytes(StandardCharsets.UTF_8));
    }

    /** Members speak to each other in trouble, when nobody may know any more who they are: only the list counts for that. */
    private boolean isAllowed(Request request) {
        if (request.isAmongMembers() && !listed) {
            return true;
        }
        Optional<InetAddress> client = resolve(request.clientAddress()).stream().findFirst();
        if (client.isEmpty()) {
            return false;
        }
        return allowed.stream().anyMatch(n -> n.contains(client.get()))
                || includeMembers && !request.isAmongMembers() && memberAddresses().contains(client.get());
    }

    private List<InetAddress> memberAddresses() {
        List<InetAddress> addresses = new ArrayList<>();
        for (Member member : view.get().map(v -> List.copyOf(v.members().values())).orElse(List.of())) {
            member.record().apiUrl().flatMap(AccessRules::host).ifPresent(h -> addresses.addAll(resolve(h)));
        }
        return addresses;
    }

    private static Optional<String> host(String url) {
        try {
            return HostPort.of(URI.create(url), 0).map(HostPort::host);
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // a member that publishes no proper URL has no address to be let in from
        }
    }

    static List<Network> networks(List<String> entries) {
        List<Network> networks = new ArrayList<>();
        for (String entry : entries) {
            int slash = entry.indexOf('/');
            String host = slash < 0 ? entry : entry.substring(0, slash);
            List<InetAddress> addresses = resolveAnew(host.trim());
            Optional<Integer> bits = slash < 0 ? Optional.of(-1) : bits(entry.substring(slash + 1).trim());
            if (addresses.isEmpty() || bits.isEmpty()
                    || bits.get() > addresses.get(0).getAddress().length * Byte.SIZE) {
                LOG.error("restapi.allowlist: '{}' is neither an address nor a network nor a known host name; skipped",
                        entry);
                continue;
            }
            addresses.forEach(a -> networks.add(bits.get() < 0 ? Network.of(a) : new Network(a, bits.get())));
        }
        return List.copyOf(networks);
    }

    private static Optional<Integer> bits(String text) {
        return text.matches("\\d{1,3}") ? Optional.of(Integer.parseInt(text)) : Optional.empty();
    }

    /** Uses no remembered address, so that a reload revokes a deleted name. May block; reloads have their thread. */
    private static List<InetAddress> resolveAnew(String host) {
        try {
            return host.isEmpty() ? List.of() : List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            LOG.debug("no address for host name {}", host);
            return List.of();
        }
    }

    private static List<InetAddress> resolve(String host) {
        if (host.isEmpty()) {
            return List.of();
        }
        try {
            return HostAddresses.SYSTEM.all(host, HostAddresses.FIRST_LOOKUP);
        } catch (IOException e) {
            LOG.debug("no address for host name {}", host);
            return List.of();
        }
    }

    private static byte[] token(Credentials c) {
        String clear = c.username() + ":" + c.password().map(s -> s.reveal()).orElse("");
        return Base64.getEncoder().encode(clear.getBytes(StandardCharsets.UTF_8));
    }

    private static Refusal unauthorized(String text) {
        return new Refusal(Reply.text(401, text).withHeader("WWW-Authenticate", "Basic realm=\"Patroni\""));
    }
}
