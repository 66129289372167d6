package io.matriarch.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Believes a server by its certificate, whatever the name of its host. */
public class ChainTrust extends X509ExtendedTrustManager {

    private final X509ExtendedTrustManager judge;

    ChainTrust(X509ExtendedTrustManager judge) {
        this.judge = judge;
    }

    /**
     * How members speak to each other's REST API, and commands with {@code -k}: as with Patroni certificates are looked at only by who
     * has one for itself, and names never.
     *
     * @param certified {@code ctl} has a {@code certfile}
     */
    public static SSLContext lenient(TlsIdentity identity, boolean certified) {
        return identity.context(certified ? new ChainTrust(identity.trust()) : new AnyTrust());
    }

    /** As {@link #lenient} for who has no files. It reads no authorities: those that Java knows would take a megabyte, and never be asked. */
    public static SSLContext anonymous() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], new TrustManager[] {new AnyTrust()}, null);
            return TlsIdentity.limitSessions(context);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has TLS", e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        judge.checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        judge.checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        judge.checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        judge.checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        judge.checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        judge.checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return judge.getAcceptedIssuers();
    }
}
