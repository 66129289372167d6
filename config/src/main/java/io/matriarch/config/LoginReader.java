package io.matriarch.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads user names with their passwords. */
final class LoginReader {

    private static final List<String> LIBPQ_OPTIONS = List.of("sslmode", "sslcert", "sslkey", "sslrootcert",
        "sslcrl", "sslcrldir", "gssencmode", "channel_binding", "sslnegotiation");

    private static final Pattern NOT_IN_A_LINE = Pattern.compile("[\\n\\r\\x00]");
    private static final Pattern NOT_IN_A_SERVICE = Pattern.compile("[\\n\\r\\x00]|\\s$");

    private LoginReader() {
    }

    /** A user of the REST API: name and password, or neither. */
    static Optional<Credentials> web(Section section) {
        Optional<String> username = section.text("username");
        Optional<Secret> password = section.secret("password");
        if (username.isPresent() != section.hasSecret("password")) {
            section.missing(username.isPresent() ? "password" : "username", "username and password together, or neither");
        }
        return username.map(name -> new Credentials(name, password, Map.of()));
    }

    /** Adds the section's {@code next_password} or {@code previous_password} to its credentials. */
    static Optional<Credentials> withAlternate(Optional<Credentials> login, Section section) {
        Optional<Secret> next = section.secret("next_password");
        Optional<Secret> previous = section.secret("previous_password");
        refuseSecret(section, "next_password", next.map(Secret::reveal), NOT_IN_A_LINE);
        refuseSecret(section, "previous_password", previous.map(Secret::reveal), NOT_IN_A_LINE);
        if (section.hasSecret("next_password") && section.hasSecret("previous_password")) {
            section.bad(section.secretKey("next_password"), "either this key or previous_password, not both");
        }
        return login.map(found -> new Credentials(found.username(), found.password(), found.options(), next.or(() -> previous)));
    }

    /** A user of PostgreSQL; empty when the section has no user name. */
    static Optional<Credentials> database(Section section) {
        Optional<String> username = section.text("username");
        Optional<Secret> password = section.secret("password");
        Map<String, String> options = new LinkedHashMap<>();
        LIBPQ_OPTIONS.forEach(key -> section.text(key).ifPresent(value -> options.put(key, value)));
        section.secret("sslpassword").ifPresent(value -> options.put("sslpassword", value.reveal()));
        refuse(section, "username", username, NOT_IN_A_LINE);
        refuseSecret(section, "password", password.map(Secret::reveal), NOT_IN_A_LINE);
        refuseSecret(section, "sslpassword", Optional.ofNullable(options.get("sslpassword")), NOT_IN_A_SERVICE);
        return username.map(name -> new Credentials(name, password, options));
    }

    private static void refuseSecret(Section section, String key, Optional<String> value, Pattern forbidden) {
        refuse(section, section.secretKey(key), value, forbidden);
    }

    private static void refuse(Section section, String key, Optional<String> value, Pattern forbidden) {
        if (value.filter(text -> forbidden.matcher(text).find()).isPresent()) {
            section.bad(key, "a single-line string" + (forbidden.equals(NOT_IN_A_SERVICE) ? " without trailing whitespace" : "")
                + ", because libpq's files cannot hold other values (a newline can come from a YAML block or a secret file)");
        }
    }
}
