package io.matriarch.raft;

import io.matriarch.config.PeerCheck;
import io.matriarch.tls.CertificateNames;
import io.matriarch.tls.Refusals;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Believes the authority of the peers, and of its certificates those that name a member; less where less is checked. */
final class PeerTrust extends X509ExtendedTrustManager {

    private final X509ExtendedTrustManager authority;
    private final PeerCheck check;
    private final Supplier<Set<String>> members;
    private final Refusals refusals;

    PeerTrust(X509ExtendedTrustManager authority, PeerCheck check, Supplier<Set<String>> members, Refusals refusals) {
        this.authority = authority;
        this.check = check;
        this.members = members;
        this.refusals = refusals;
    }

    /** Whether the names of a certificate stand for one of the members. */
    static boolean nameAny(Collection<String> named, Set<String> members) {
        return members.stream().anyMatch(member -> CertificateNames.cover(named, member));
    }

    /** A judgement of the authority. */
    private interface Judgement {
        void run() throws CertificateException;
    }

    private void judgeCaller(X509Certificate[] chain, Judgement judgement) throws CertificateException {
        if (check != PeerCheck.NOBODY) {
            judgement.run();
            requireMember(chain[0]);
        }
    }

    private void judgeCalled(Judgement judgement) throws CertificateException {
        if (check != PeerCheck.NOBODY) {
            judgement.run();
        }
    }

    private void requireMember(X509Certificate certificate) throws CertificateException {
        Collection<String> named = CertificateNames.hosts(certificate);
        Set<String> expected = members.get();
        if (check == PeerCheck.MEMBER && !nameAny(named, expected)) {
            throw new CertificateException("its certificate names " + named + ", the members of the group are " + expected
                    + " (to allow another host, add it to raft.allowed_names)");
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        judgeCaller(chain, () -> authority.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        try {
            // looks at the name as well, since the transport tells the engine to
            judgeCalled(() -> authority.checkServerTrusted(chain, type, engine));
        } catch (CertificateException e) {
            String called = String.valueOf(engine.getPeerHost());
            Collection<String> named = CertificateNames.hosts(chain[0]);
            refusals.tellOfServer(called, named.contains(CertificateNames.plain(called))
                    ? String.valueOf(e.getMessage()) : "it names " + named + " and not " + called);
            throw e;
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        judgeCaller(chain, () -> authority.checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        judgeCalled(() -> authority.checkServerTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        judgeCaller(chain, () -> authority.checkClientTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        judgeCalled(() -> authority.checkServerTrusted(chain, type));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authority.getAcceptedIssuers();
    }
}
