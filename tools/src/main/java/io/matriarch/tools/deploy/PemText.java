package io.matriarch.tools.deploy;

import io.matriarch.config.Internal;
import io.matriarch.tools.cli.CtlError;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The certificates in the text of a PEM file. Pure. */
@Internal
public final class PemText {

    private static final int LINE_LENGTH = 64;
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----\\R?");

    private PemText() {
    }

    public static List<X509Certificate> certificates(String text) {
        return BLOCK.matcher(text).results().map(block -> parse(block.group())).toList();
    }

    /** Compares the public keys, because a CA that was extended has a new certificate. */
    public static boolean contains(Collection<X509Certificate> all, X509Certificate one) {
        return all.stream().anyMatch(other -> other.getPublicKey().equals(one.getPublicKey()));
    }

    /** Appends the certificates that the text lacks. */
    public static String with(String text, Collection<X509Certificate> added) {
        String result = text;
        for (X509Certificate certificate : added) {
            if (!contains(certificates(result), certificate)) {
                boolean endsLine = result.isEmpty() || result.endsWith("\n");
                result = String.join(endsLine ? "" : "\n", result, of(certificate));
            }
        }
        return result;
    }

    public static String without(String text, Collection<X509Certificate> removed) {
        return BLOCK.matcher(text).replaceAll(block -> contains(removed, parse(block.group())) ? "" : "$0");
    }

    public static String of(X509Certificate certificate) {
        try {
            Base64.Encoder encoder = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'});
            return "-----BEGIN CERTIFICATE-----\n" + encoder.encodeToString(certificate.getEncoded())
                    + "\n-----END CERTIFICATE-----\n";
        } catch (CertificateException e) {
            throw new IllegalStateException("a parsed certificate has an encoding", e);
        }
    }

    /** Returns the candidates that have signed a certificate of the chain, directly or through one another. */
    public static Set<X509Certificate> issuers(List<X509Certificate> chain, Collection<X509Certificate> candidates) {
        Set<X509Certificate> found = new LinkedHashSet<>();
        List<X509Certificate> signed = new ArrayList<>(chain);
        for (int i = 0; i < signed.size(); i++) {
            for (X509Certificate candidate : candidates) {
                if (isIssuer(candidate, signed.get(i)) && found.add(candidate)) {
                    signed.add(candidate);
                }
            }
        }
        return found;
    }

    public static boolean isIssuer(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException signedByAnotherKey) {
            return false;
        }
    }

    private static X509Certificate parse(String block) {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(block.getBytes(StandardCharsets.US_ASCII)));
        } catch (CertificateException e) {
            throw new CtlError("a certificate file is damaged: " + e.getMessage());
        }
    }
}
