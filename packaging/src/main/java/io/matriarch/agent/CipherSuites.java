package io.matriarch.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLSocketFactory;

/** Cipher suites by the names that etcd takes: those of IANA, and of Go where it has its own. */
final class CipherSuites {

    /** Known to etcd, and given up by Java. */
    private static final String BROKEN = "TLS_(RSA|ECDHE_RSA|ECDHE_ECDSA)_WITH_(RC4_128|3DES_EDE_CBC)_SHA";

    private CipherSuites() {
    }

    /**
     * The same under Java's names.
     *
     * @throws StartupException for a name that is none, or when all of them are broken
     */
    static List<String> of(List<String> names) throws StartupException {
        Set<String> known = Set.of(((SSLSocketFactory) SSLSocketFactory.getDefault()).getSupportedCipherSuites());
        List<String> suites = new ArrayList<>();
        for (String name : names) {
            Optional<String> suite = Optional.of(name.trim().replaceFirst("CHACHA20_POLY1305$", "CHACHA20_POLY1305_SHA256")).filter(known::contains);
            suite.ifPresent(suites::add);
            if (suite.isEmpty() && !name.trim().matches(BROKEN)) {
                throw new StartupException("--cipher-suites: unexpected TLS cipher suite \"" + name + "\"");
            }
        }
        if (suites.isEmpty() && !names.isEmpty()) {
            throw new StartupException("--cipher-suites: Java offers none of " + String.join(", ", names) + " any more, because they are insecure");
        }
        return suites;
    }
}
