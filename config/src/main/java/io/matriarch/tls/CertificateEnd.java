package io.matriarch.tls;

import io.matriarch.config.Internal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads when a certificate expires, without its key. */
@Internal
public final class CertificateEnd {

    private static final Logger LOG = LoggerFactory.getLogger(CertificateEnd.class);

    private CertificateEnd() {
    }

    /** Returns the earliest end of the certificates in a file; empty if they cannot be read. */
    public static Optional<Instant> of(Path file) {
        if (!Files.isRegularFile(file)) { // a pipe would block
            return Optional.empty();
        }
        try {
            return Pem.certificates(file).stream().map(one -> one.getNotAfter().toInstant()).min(Instant::compareTo);
        } catch (TlsException e) {
            LOG.debug("the end of the certificate in {} is unknown", file, e);
            return Optional.empty();
        }
    }
}
