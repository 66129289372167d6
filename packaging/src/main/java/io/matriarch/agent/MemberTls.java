package io.matriarch.agent;

import io.matriarch.config.CtlConfig;
import io.matriarch.tls.ChainTrust;
import io.matriarch.tls.TlsException;
import io.matriarch.tls.TlsIdentity;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/** How this member speaks to the REST APIs of the others when they use TLS. */
final class MemberTls implements Supplier<SSLSocketFactory>, AutoCloseable {

    private final Optional<TlsIdentity> identity;
    private final SSLSocketFactory sockets;

    private MemberTls(Optional<TlsIdentity> identity, SSLContext context) {
        this.identity = identity;
        this.sockets = context.getSocketFactory();
    }

    static MemberTls of(CtlConfig config) throws StartupException {
        boolean files = config.tls().own().isPresent() || config.tls().authority().isPresent();
        if (!files && !config.strictMembers()) {
            return new MemberTls(Optional.empty(), ChainTrust.anonymous());
        }
        try {
            TlsIdentity identity = TlsIdentity.open("ctl", config.tls().own(), config.tls().authority());
            return new MemberTls(Optional.of(files ? identity.watched().rehearsed() : identity), ChainTrust.lenient(identity, config.strictMembers()));
        } catch (TlsException e) {
            throw new StartupException("ctl: " + e.getMessage(), e);
        }
    }

    @Override
    public SSLSocketFactory get() {
        return sockets;
    }

    @Override
    public void close() {
        identity.ifPresent(TlsIdentity::close);
    }
}
