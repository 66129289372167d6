package io.matriarch.tools.deploy.certificates;

import io.matriarch.config.HostPort;
import io.matriarch.config.Internal;
import io.matriarch.config.KeyFiles;
import io.matriarch.tls.AnyTrust;
import io.matriarch.tls.TlsException;
import io.matriarch.tls.TlsIdentity;
import io.matriarch.tools.cli.Waiting;
import io.matriarch.tools.cli.Waiting.Pending;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;

/** Learns from a TLS handshake what a server has loaded. It sends no request. */
@Internal
public final class HandshakeProbe implements TlsProbe {

    private static final int TIMEOUT_MILLIS = 5000;
    private static final long SSL_REQUEST = (8L << 32) | 80877103;

    @Override
    public Optional<Pending> serves(TlsUse use, HostPort address, KeyFiles expected, Path authority) {
        try (TlsIdentity identity = TlsIdentity.open("rotate", Optional.of(expected), Optional.of(authority))) {
            boolean isNew = handshake(identity.context(), use, address).equals(identity.certificate().orElseThrow());
            return isNew ? Optional.empty() : Waiting.pending(address + " still serves the old certificate");
        } catch (ConnectException stopped) {
            return Optional.empty();
        } catch (IOException | TlsException e) {
            return Waiting.pending(address + ": " + e.getMessage());
        }
    }

    @Override
    public Optional<Pending> accepts(TlsUse use, HostPort address, List<X509Certificate> authorities) {
        CertificateRequest request = new CertificateRequest();
        try {
            // Nothing is presented or sent, and the old certificate may have expired.
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {request}, new TrustManager[] {new AnyTrust()}, null);
            handshake(context, use, address);
        } catch (ConnectException stopped) {
            return Optional.empty();
        } catch (IOException | GeneralSecurityException e) {
            // A server that requires a certificate ends the handshake, but only after it has named its CAs.
            if (request.issuers.isEmpty()) {
                return Waiting.pending(address + ": " + e.getMessage());
            }
        }
        boolean isAccepted = request.issuers.isEmpty()
                || authorities.stream().allMatch(ca -> request.issuers.contains(ca.getSubjectX500Principal()));
        return isAccepted ? Optional.empty() : Waiting.pending(address + " does not trust the new CA yet");
    }

    private static X509Certificate handshake(SSLContext context, TlsUse use, HostPort address) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            if (use == TlsUse.POSTGRESQL) {
                new DataOutputStream(socket.getOutputStream()).writeLong(SSL_REQUEST);
                if (socket.getInputStream().read() != 'S') {
                    throw new IOException("the server does not offer TLS");
                }
            }
            try (SSLSocket tls = (SSLSocket) context.getSocketFactory()
                    .createSocket(socket, address.host(), address.port(), true)) {
                if (use == TlsUse.RAFT) {
                    SSLParameters parameters = tls.getSSLParameters();
                    parameters.setApplicationProtocols(new String[] {"h2"});
                    tls.setSSLParameters(parameters);
                }
                tls.startHandshake();
                return (X509Certificate) tls.getSession().getPeerCertificates()[0];
            }
        }
    }

    /** Records the CAs that a server names when it asks for a certificate, and presents none. */
    private static final class CertificateRequest extends X509ExtendedKeyManager {

        private final Set<Principal> issuers = new HashSet<>();

        @Override
        public String chooseClientAlias(String[] types, Principal[] named, Socket socket) {
            if (named != null) {
                issuers.addAll(List.of(named));
            }
            return null;
        }

        @Override
        public String chooseServerAlias(String type, Principal[] named, Socket socket) {
            return null;
        }

        @Override
        public String[] getClientAliases(String type, Principal[] named) {
            return new String[0];
        }

        @Override
        public String[] getServerAliases(String type, Principal[] named) {
            return new String[0];
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return new X509Certificate[0];
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return null;
        }
    }
}
