package io.matriarch.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocketFactory;

/**
 * The cipher suites that a server may agree on, given by the names that OpenSSL has for them. Those of TLS 1.3 have no such
 * names and stay allowed, as with OpenSSL.
 */
final class CipherNames {

    private static final Pattern OPENSSL = Pattern.compile("(?:(ECDHE|DHE)-(RSA|ECDSA|DSS)-)?(?:AES(128|256)(-GCM)?-(SHA(?:256|384)?)|CHACHA20-POLY1305)");

    private CipherNames() {
    }

    /** The suites of a list like {@code ECDHE-RSA-AES256-GCM-SHA384:DHE-RSA-AES256-SHA256} under Java's names; none for its usual ones. */
    static List<String> read(Section section) {
        Optional<String> given = section.text("ciphers").filter(list -> !list.isBlank());
        if (given.isEmpty()) {
            return List.of();
        }
        Set<String> supported = Set.copyOf(List.of(((SSLSocketFactory) SSLSocketFactory.getDefault()).getSupportedCipherSuites()));
        List<String> suites = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (String name : given.get().strip().split("[:, ]+")) {
            Optional<String> suite = Optional.of(name).filter(supported::contains).or(() -> java(name).filter(supported::contains));
            suite.ifPresentOrElse(suites::add, () -> unknown.add(name));
        }
        if (!unknown.isEmpty()) {
            section.findings().warn(section.origin("ciphers"), section.full("ciphers") + ": Java has no cipher suite " + String.join(", ", unknown)
                + (suites.isEmpty() ? "; Java's default cipher suites are used" : "; the others are used"));
        }
        return suites;
    }

    /** Empty for what is not the name of a suite, as are words like HIGH. */
    static Optional<String> java(String openssl) {
        Matcher name = OPENSSL.matcher(openssl);
        if (!name.matches()) {
            return Optional.empty();
        }
        String exchange = name.group(1) == null ? "RSA" : name.group(1) + "_" + name.group(2);
        String cipher = name.group(3) == null ? "CHACHA20_POLY1305_SHA256"
            : "AES_" + name.group(3) + (name.group(4) == null ? "_CBC_" : "_GCM_") + name.group(5);
        return Optional.of("TLS_" + exchange + "_WITH_" + cipher);
    }
}
