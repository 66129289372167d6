package io.matriarch.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Reads the sections {@code restapi}, {@code console} and {@code ctl}. */
final class RestApiReader {

    private static final Set<String> SERVER_TOKENS = Set.of("original", "minimal", "productonly");
    private static final long MOST_WAITING = 4096;

    private RestApiReader() {
    }

    static RestApiConfig read(Section section, Section console) {
        HostPort listen = section.address("listen", AddressRule.LISTEN).orElseGet(() -> {
            if (!section.has("listen")) {
                section.missing("listen", "HOST:PORT where the REST API listens, for example 0.0.0.0:8008");
            }
            return new HostPort("", 0);
        });
        Optional<HostPort> connect = section.address("connect_address", AddressRule.REACHABLE);
        if (connect.isEmpty() && !section.has("connect_address")) {
            if (listen.isWildcard() && listen.port() > 0) {
                section.missing("connect_address", "HOST:PORT at which the other members reach this REST API");
            } else {
                section.show("connect_address", listen.toString(), Origin.DEFAULT);
            }
        }
        Optional<Credentials> login = authentication(section);
        String tokens = section.text("server_tokens", "original").toLowerCase(Locale.ROOT);
        if (!SERVER_TOKENS.contains(tokens)) {
            section.findings().warn(section.origin("server_tokens"), "restapi.server_tokens: '" + tokens
                + "' is not one of original, minimal, productonly; original is used");
            tokens = "original";
        }
        List<String> ciphers = CipherNames.read(section);
        Optional<ServerTls> tls = TlsReader.serverOrPlain(section).map(t -> new ServerTls(t.own(), t.authority(), t.clients(), ciphers));
        Map<String, String> headers = new LinkedHashMap<>(section.textMap("http_extra_headers"));
        Map<String, String> secureHeaders = section.textMap("https_extra_headers");
        if (tls.isPresent()) {
            headers.putAll(secureHeaders);
        }
        section.withoutEffect("thread pools are sized automatically", "thread_pool_size");
        OptionalInt queue = section.has("request_queue_size")
            ? OptionalInt.of((int) section.number("request_queue_size", 5, 0, MOST_WAITING)) : OptionalInt.empty();
        boolean actions = console.flag("actions", false);
        if (actions && login.isEmpty()) {
            section.findings().warn(console.origin("actions"), "console.actions has no effect: it needs credentials; set restapi.authentication");
        }
        boolean authenticateReads = section.flag("authenticate_reads", false);
        if (authenticateReads && login.isEmpty()) {
            section.bad("authenticate_reads", "false, unless restapi.authentication has a username and a password");
        }
        return new RestApiConfig(listen, connect.orElse(listen), login, section.lists().texts("allowlist"),
            section.flag("allowlist_include_members", false), headers, tokens, tls, queue, actions, authenticateReads);
    }

    /** The login of unsafe requests; user name and password directly under {@code restapi} serve too. */
    static Optional<Credentials> authentication(Section restapi) {
        Section nested = restapi.child("authentication", "RESTAPI_");
        return LoginReader.withAlternate(LoginReader.web(nested.block().isPresent() ? nested : restapi), nested);
    }

    /**
     * @param restapi of the same file, whose certificate and authority serve where {@code ctl} has none; the certificate only for who
     *                may read its key, which an operator need not
     */
    static CtlConfig ctl(Section section, Section restapi) {
        Optional<Credentials> login = LoginReader.web(section.child("authentication", "CTL_"));
        ClientTls own = TlsReader.client(section, "cacert");
        ClientTls server = restapi.secretFiles().ifReadable(() -> TlsReader.client(restapi.quietly(), "cafile"));
        Optional<KeyFiles> certificate = own.own().or(() -> usable(server)
                .filter(files -> files.password().isPresent() || !restapi.hasSecret("keyfile_password")));
        Optional<Path> authority = own.authority().or(server::authority);
        return new CtlConfig(login, section.flag("insecure", false), new ClientTls(certificate, authority),
            own.own().isPresent());
    }

    private static Optional<KeyFiles> usable(ClientTls server) {
        return server.own().filter(files -> Files.isReadable(files.certificate()) && Files.isReadable(files.key()));
    }
}
