package io.matriarch.raft;

import io.matriarch.config.HostAddresses;
import io.matriarch.config.HostPort;
import io.matriarch.dcs.Background;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.apache.ratis.thirdparty.io.grpc.internal.DnsNameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up host names through {@link HostAddresses}, including those that gRPC refuses, such as {@code db_1}. Stands in
 * the place of gRPC's own look-up, since Ratis opens channels as well.
 */
final class PeerNames extends NameResolverProvider {

    private static final Logger LOG = LoggerFactory.getLogger(PeerNames.class);
    private static final String SCHEME = "dns";
    /** Of two for one scheme the higher one counts; gRPC's own has 5. */
    private static final int PRIORITY = 6;

    private final DnsNameResolverProvider usual = new DnsNameResolverProvider();

    static {
        NameResolverRegistry.getDefaultRegistry().register(new PeerNames());
    }

    private PeerNames() {
    }

    /** From now on, for every channel of this process. */
    static void areTaken() {
        // the class is loaded
    }

    /** A channel to a peer, whatever its name. */
    static NettyChannelBuilder channelTo(HostPort peer) {
        return isUsual(peer.toString()) ? NettyChannelBuilder.forAddress(peer.host(), peer.port())
                : NettyChannelBuilder.forTarget(SCHEME + ":///" + peer);
    }

    private static boolean isLiteral(String peer) {
        return isUsual(peer) && (peer.startsWith("[") || peer.matches("[0-9.:]+"));
    }

    private static boolean isUsual(String peer) {
        return URI.create("//" + peer).getHost() != null;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return PRIORITY;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    public Collection<Class<? extends SocketAddress>> getProducedSocketAddressTypes() {
        return usual.getProducedSocketAddressTypes();
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
        String peer = target.getPath() == null ? "" : target.getPath().replaceFirst("^/", "");
        return !SCHEME.equals(target.getScheme()) || isLiteral(peer) ? usual.newNameResolver(target, args)
                : new Lookup(HostPort.parse(peer, 0), args);
    }

    /** Looks up one name, anew whenever the channel has lost its peer. */
    private static final class Lookup extends NameResolver {

        private final HostPort peer;
        private final Args args;
        private final AtomicBoolean running = new AtomicBoolean();
        private volatile Listener2 listener;

        Lookup(HostPort peer, Args args) {
            this.peer = peer;
            this.args = args;
        }

        /** What the certificate of the peer has to name. */
        @Override
        public String getServiceAuthority() {
            return peer.host();
        }

        @Override
        public void start(Listener2 given) {
            listener = given;
            refresh();
        }

        @Override
        public void refresh() {
            if (running.compareAndSet(false, true)) {
                Background.run(LOG, "resolve a host name", HostAddresses.SYSTEM.resolve(peer.host())
                        .handle(this::addresses).thenAccept(this::tell));
            }
        }

        private void tell(StatusOr<List<EquivalentAddressGroup>> addresses) {
            ResolutionResult found = ResolutionResult.newBuilder().setAddressesOrError(addresses).build();
            running.set(false);
            args.getSynchronizationContext().execute(() -> listener.onResult2(found));
        }

        private StatusOr<List<EquivalentAddressGroup>> addresses(List<InetAddress> found, Throwable failure) {
            if (failure != null) {
                return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription("no address for host name " + peer.host())
                        .withCause(failure.getCause()));
            }
            return StatusOr.fromValue(found.stream()
                    .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, peer.port()))).toList());
        }

        @Override
        public void shutdown() {
            // a lookup that still runs tells nobody who minds
        }
    }
}
