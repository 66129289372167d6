package io.matriarch.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The section {@code restapi}.
 *
 * @param connectAddress what other members and load balancers are told
 * @param authentication user and password that unsafe requests need, when configured
 * @param allowlist      addresses, networks or host names that may send unsafe requests; empty means everyone
 * @param httpExtraHeaders headers added to every reply that has a body
 * @param tls            absent: plain HTTP
 * @param requestQueueSize connections that may wait to be accepted, where the file says so
 * @param consoleActions   whether the cluster can be changed from the console, as the section {@code console} says
 * @param authenticateReads whether {@code GET} of {@code /doctor}, {@code /events}, {@code /config} and the console needs the credentials
 */
public record RestApiConfig(HostPort listen, HostPort connectAddress, Optional<Credentials> authentication,
                            List<String> allowlist, boolean allowlistIncludeMembers,
                            Map<String, String> httpExtraHeaders, String serverTokens, Optional<ServerTls> tls,
                            OptionalInt requestQueueSize, boolean consoleActions, boolean authenticateReads) {

    public RestApiConfig {
        allowlist = List.copyOf(allowlist);
        httpExtraHeaders = Map.copyOf(httpExtraHeaders);
    }

    /** With reads that need no credentials. */
    public RestApiConfig(HostPort listen, HostPort connectAddress, Optional<Credentials> authentication, List<String> allowlist,
                         boolean allowlistIncludeMembers, Map<String, String> httpExtraHeaders, String serverTokens,
                         Optional<ServerTls> tls, OptionalInt requestQueueSize, boolean consoleActions) {
        this(listen, connectAddress, authentication, allowlist, allowlistIncludeMembers, httpExtraHeaders, serverTokens, tls, requestQueueSize,
            consoleActions, false);
    }

    /** With a console that only shows. */
    public RestApiConfig(HostPort listen, HostPort connectAddress, Optional<Credentials> authentication, List<String> allowlist,
                         boolean allowlistIncludeMembers, Map<String, String> httpExtraHeaders, String serverTokens,
                         Optional<ServerTls> tls, OptionalInt requestQueueSize) {
        this(listen, connectAddress, authentication, allowlist, allowlistIncludeMembers, httpExtraHeaders, serverTokens, tls, requestQueueSize,
            false);
    }

    /** With a queue sized by the program. */
    public RestApiConfig(HostPort listen, HostPort connectAddress, Optional<Credentials> authentication, List<String> allowlist,
                         boolean allowlistIncludeMembers, Map<String, String> httpExtraHeaders, String serverTokens,
                         Optional<ServerTls> tls) {
        this(listen, connectAddress, authentication, allowlist, allowlistIncludeMembers, httpExtraHeaders, serverTokens, tls,
            OptionalInt.empty());
    }

    /** Over plain HTTP. */
    public RestApiConfig(HostPort listen, HostPort connectAddress, Optional<Credentials> authentication, List<String> allowlist,
                         boolean allowlistIncludeMembers, Map<String, String> httpExtraHeaders, String serverTokens) {
        this(listen, connectAddress, authentication, allowlist, allowlistIncludeMembers, httpExtraHeaders, serverTokens,
            Optional.empty());
    }

    /** Short, because headers may hold tokens. */
    @Override
    public String toString() {
        return "RestApiConfig[listen=" + listen + ", connectAddress=" + connectAddress + ", authentication=" + authentication + "]";
    }
}
