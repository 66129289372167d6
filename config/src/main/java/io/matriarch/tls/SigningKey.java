package io.matriarch.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs texts, and knows what was signed by the same key, by the methods that JSON web tokens have names for: {@code RS256},
 * {@code PS384}, {@code ES512}, {@code HS256} and their like. Threads: any.
 */
public final class SigningKey {

    private static final byte[] PROBE = {1, 2, 3};

    private final String method;
    private final Optional<? extends Key> secret;
    private final Key known;

    private SigningKey(String method, Optional<? extends Key> secret, Key known) {
        this.method = method;
        this.secret = secret;
        this.known = known;
    }

    /** Whether there is a method of that name. */
    public static boolean isMethod(String name) {
        return name.matches("(RS|PS|ES|HS)(256|384|512)");
    }

    /**
     * Reads the key from files.
     *
     * @param method     one that {@link #isMethod} knows
     * @param publicFile a public key or a certificate; not needed beside the private key, nor for {@code HS}
     * @param secretFile the private key, for {@code HS} any bytes; absent: signatures of others are known, and none is made
     * @throws TlsException when a file cannot be used, the keys do not belong together, or are none for the method
     */
    public static SigningKey read(String method, Optional<Path> publicFile, Optional<Path> secretFile) throws TlsException {
        if (method.startsWith("HS")) {
            Key key = bytes(secretFile.orElseThrow(() -> new TlsException("the file with the secret is missing")));
            return new SigningKey(method, Optional.of(key), key);
        }
        Optional<PrivateKey> secret = secretFile.isPresent() ? Optional.of(Pem.key(secretFile.get(), Optional.empty())) : Optional.empty();
        PublicKey known = publicFile.isPresent() ? Pem.publicKey(publicFile.get()) : PublicKeys.of(secret.orElseThrow(
                () -> new TlsException("neither a public nor a private key is given")), secretFile.get());
        SigningKey key = new SigningKey(method, secret, known);
        Path file = publicFile.or(() -> secretFile).orElseThrow();
        if (!known.getAlgorithm().equals(method.startsWith("ES") ? "EC" : "RSA") || known instanceof ECKey curve && !key.fits(curve)) {
            throw new TlsException(file + ": not a key for " + method);
        }
        if (secret.isPresent() && !key.isOne()) {
            throw new TlsException("the public key in " + file + " and the private key in " + secretFile.get() + " do not match");
        }
        return key;
    }

    private static Key bytes(Path file) throws TlsException {
        try {
            return new SecretKeySpec(Files.readAllBytes(file), "HMAC");
        } catch (IOException | IllegalArgumentException e) {
            throw new TlsException(file + ": cannot be read, or is empty", e);
        }
    }

    private boolean fits(ECKey curve) {
        int bits = curve.getParams().getCurve().getField().getFieldSize();
        return bits == (size().equals("512") ? 521 : Integer.parseInt(size()));
    }

    private boolean isOne() {
        try {
            return isSigned(PROBE, sign(PROBE));
        } catch (IllegalStateException e) {
            // of two algorithms
            return false;
        }
    }

    public String method() {
        return method;
    }

    /** Whether it can make signatures, and not only tell them. */
    public boolean signs() {
        return secret.isPresent();
    }

    private String size() {
        return method.substring(2);
    }

    /** Only for a key that {@link #signs}. */
    public byte[] sign(byte[] text) {
        try {
            if (method.startsWith("HS")) {
                return mac(text);
            }
            Signature signature = signature();
            signature.initSign((PrivateKey) secret.orElseThrow());
            signature.update(text);
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot sign with " + method + ": " + e.getMessage(), e);
        }
    }

    public boolean isSigned(byte[] text, byte[] signed) {
        try {
            if (method.startsWith("HS")) {
                return MessageDigest.isEqual(mac(text), signed);
            }
            Signature signature = signature();
            signature.initVerify((PublicKey) known);
            signature.update(text);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            // not even the form of a signature
            return false;
        }
    }

    private byte[] mac(byte[] text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA" + size());
        mac.init(known);
        return mac.doFinal(text);
    }

    private Signature signature() throws GeneralSecurityException {
        if (method.startsWith("PS")) {
            Signature signature = Signature.getInstance("RSASSA-PSS");
            String digest = "SHA-" + size();
            signature.setParameter(new PSSParameterSpec(digest, "MGF1", new MGF1ParameterSpec(digest), Integer.parseInt(size()) / 8, 1));
            return signature;
        }
        return Signature.getInstance("SHA" + size() + (method.startsWith("ES") ? "withECDSAinP1363Format" : "withRSA"));
    }
}
