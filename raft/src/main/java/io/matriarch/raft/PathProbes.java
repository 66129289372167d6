package io.matriarch.raft;

import io.matriarch.config.HostAddresses;
import io.matriarch.config.HostPort;
import io.matriarch.raft.PeerTimers.Timer;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.netty.bootstrap.Bootstrap;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFutureListener;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.ConnectTimeoutException;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the network to a silent peer is down, and when it returns. TCP doubles its pauses during an outage,
 * so only new connection attempts show the return at once. The peer's kernel answers them, so a busy process is not
 * taken for an outage. Threads: any; listeners run on the event loop and must not block.
 */
final class PathProbes {

    private static final Logger LOG = LoggerFactory.getLogger(PathProbes.class);
    /** An attempt ends before the kernel repeats its SYN, whose answer would hide the outage. */
    private static final int ATTEMPT_MILLIS = 900;

    private final EventLoopGroup events;
    private final PeerTimers timers;
    private final Supplier<Set<HostPort>> peers;
    private final Map<HostPort, ProbeSeries> running = new ConcurrentHashMap<>();
    private final Map<HostPort, Long> answeredAt = new ConcurrentHashMap<>();
    private final Map<HostPort, Doubt> doubts = new ConcurrentHashMap<>();
    private final Set<HostPort> accepts = ConcurrentHashMap.newKeySet();
    private final List<Consumer<HostPort>> listeners = new CopyOnWriteArrayList<>();

    private record Doubt(long first, long last) {
    }

    /**
     * @param events has one thread
     * @param peers  are all probed when one is unreachable, because a waiting watch notices no outage itself
     */
    PathProbes(EventLoopGroup events, Supplier<Set<HostPort>> peers, PeerTimers timers) {
        this.timers = timers;
        this.events = events;
        this.peers = peers;
    }

    /** Listeners are called in the order of their registration. */
    void onReturn(Consumer<HostPort> listener) {
        listeners.add(listener);
    }

    /** Probes a peer whose answer is overdue, until its machine answers. */
    void suspect(HostPort peer) {
        begin(peer, () -> peers.get().stream().filter(other -> !running.containsKey(other))
                .forEach(other -> begin(other, () -> { })));
    }

    /** Counts the peers whose ports accept connections, as far as is known, and has them probed again. */
    long accepting(List<HostPort> some) {
        some.forEach(this::suspect);
        return some.stream().filter(accepts::contains).count();
    }

    boolean isUnreachable(HostPort peer) {
        ProbeSeries series = running.get(peer);
        return series != null && series.isUnreachable();
    }

    /**
     * Checks whether the last probes of a peer were lost or refused, and if so has them continued. That is not the case
     * for a peer that is only slow.
     */
    boolean isCutOff(HostPort peer) {
        boolean failed = isUnreachable(peer) || (answeredAt.containsKey(peer) && !accepts.contains(peer));
        if (failed) {
            suspect(peer);
        }
        return failed;
    }

    private void begin(HostPort peer, Runnable whenUnreachable) {
        long now = System.nanoTime();
        // Each connection costs a slow peer more than a heartbeat, so probes back off while the doubt lasts.
        Doubt doubt = doubts.merge(peer, new Doubt(now, now), (known, fresh) ->
                now - known.last < 2 * timers.of(Timer.PROBE).toNanos() ? new Doubt(known.first, now) : fresh);
        long rest = timers.backedOff(Timer.PROBE, doubt.first).toNanos();
        if (now - answeredAt.getOrDefault(peer, now - rest) < rest) {
            return;
        }
        ProbeSeries series = new ProbeSeries(now);
        ProbeSeries earlier = running.putIfAbsent(peer, series);
        if (earlier == null) {
            later(Duration.ZERO, () -> probe(peer, series, whenUnreachable));
        } else {
            earlier.want(now);
        }
    }

    private void probe(HostPort peer, ProbeSeries series, Runnable whenUnreachable) {
        long now = System.nanoTime();
        if (!series.equals(running.get(peer)) || !series.isWanted(now) || events.isShuttingDown()) {
            running.remove(peer, series);
            return;
        }
        List<InetAddress> addresses = HostAddresses.SYSTEM.known(peer.host());
        if (!addresses.isEmpty()) {
            boolean wasUnreachable = series.isUnreachable();
            int attempt = series.send();
            addresses.forEach(address -> connect(new InetSocketAddress(address, peer.port()),
                    connected -> answered(peer, series, attempt, connected)));
            if (!wasUnreachable && series.isUnreachable()) {
                accepts.remove(peer);
                whenUnreachable.run();
            }
        }
        later(Duration.ofMillis(timers.stretched(series.pause(now).toMillis())),
                () -> probe(peer, series, whenUnreachable));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the listener handles the result
    private void connect(InetSocketAddress address, Consumer<Boolean> whenAnswered) {
        ChannelFuture attempt = new Bootstrap().group(events).channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, ATTEMPT_MILLIS).option(ChannelOption.AUTO_READ, false)
                .handler(new ChannelInboundHandlerAdapter()).connect(address);
        attempt.addListener(ChannelFutureListener.CLOSE).addListener(done -> {
            Throwable failure = done.cause();
            boolean refused = failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException);
            if (done.isSuccess() || refused) {
                whenAnswered.accept(done.isSuccess());
            }
        });
    }

    private void answered(HostPort peer, ProbeSeries series, int attempt, boolean connected) {
        if (!series.equals(running.get(peer))) {
            return;
        }
        if (connected) {
            accepts.add(peer);
        } else {
            accepts.remove(peer);
        }
        answeredAt.put(peer, System.nanoTime());
        running.remove(peer);
        // A firewall that rejects connections answers only about one a second, which is no return of the network.
        if (connected && ProbeSeries.endsOutage(attempt)) {
            doubts.remove(peer);
            LOG.info("The Raft peer at {} is reachable again; reconnecting.", peer);
            listeners.forEach(listener -> listener.accept(peer));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the listener handles the result
    private void later(Duration pause, Runnable task) {
        try {
            events.schedule(task, pause.toNanos(), TimeUnit.NANOSECONDS).addListener(done -> {
                if (!done.isSuccess() && !done.isCancelled()) {
                    LOG.error("Failed to probe a Raft peer.", done.cause());
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("The connections are being closed.", e);
        }
    }
}
