package io.matriarch.tls;

import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.Arrays;

/** The public half of private keys. */
final class PublicKeys {

    /** Before the point of a curve: a string of bits without a rest, and the point written in full. */
    private static final int FULL = 4;

    private PublicKeys() {
    }

    /** @throws TlsException for a key of a curve whose file does not tell the public half, which it usually does */
    static PublicKey of(PrivateKey key, Path file) throws TlsException {
        try {
            if (key instanceof RSAPrivateCrtKey rsa) {
                return KeyFactory.getInstance("RSA").generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
            }
            if (key instanceof ECPrivateKey curve) {
                int size = (curve.getParams().getCurve().getField().getFieldSize() + 7) / 8;
                byte[] all = key.getEncoded();
                int at = all.length - 2 * size;
                if (at >= 2 && all[at - 1] == FULL && all[at - 2] == 0) {
                    ECPoint point = new ECPoint(new BigInteger(1, Arrays.copyOfRange(all, at, at + size)),
                            new BigInteger(1, Arrays.copyOfRange(all, at + size, all.length)));
                    return KeyFactory.getInstance("EC").generatePublic(new ECPublicKeySpec(point, curve.getParams()));
                }
            }
        } catch (GeneralSecurityException e) {
            throw new TlsException(file + ": the private key is damaged");
        }
        throw new TlsException(file + ": the public key cannot be derived from the private key; specify both");
    }
}
