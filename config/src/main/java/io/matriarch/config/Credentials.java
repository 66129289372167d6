package io.matriarch.config;

import java.util.Map;
import java.util.Optional;

/**
 * A login.
 *
 * @param options the other libpq connection options of the section, for example {@code sslmode}; keys as in the file
 * @param alternate a second password during a rotation: a client tries it if the first is rejected, and the REST API accepts both
 */
public record Credentials(String username, Optional<Secret> password, Map<String, String> options, Optional<Secret> alternate) {

    public Credentials {
        options = Map.copyOf(options);
    }

    /** Without an alternate password. */
    public Credentials(String username, Optional<Secret> password, Map<String, String> options) {
        this(username, password, options, Optional.empty());
    }

    /** Returns the same user and options with only this password. */
    public Credentials withOnly(Secret only) {
        return new Credentials(username, Optional.of(only), options);
    }

    @Override
    public String toString() {
        return "Credentials[username=" + username + ", password=" + password + ", options=" + Redaction.value("", options) + "]";
    }
}
