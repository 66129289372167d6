package io.matriarch.raft;

import io.matriarch.config.HostAddresses;
import io.matriarch.config.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the kernel of a peer's machine answers connection attempts. A refusal is an answer too.
 *
 * <p>Rounds are counted, not time, and each round asks the local kernel about all earlier attempts. So a prober that
 * runs late misses no answer. A full accept queue drops attempts, so a second port is tried, which is normally closed.
 * If a firewall hides that port, it also keeps others from filling the queue.
 */
final class MachineProbe {

    private static final Logger LOG = LoggerFactory.getLogger(MachineProbe.class);
    /** The port with which {@link InetAddress#isReachable} asks the same question. */
    private static final int ECHO_PORT = 7;

    private final List<InetSocketAddress> targets;
    private final Duration pause;
    private final Timeouts timeouts;
    private final List<SocketChannel> attempts = new ArrayList<>();
    private final CompletableFuture<Boolean> silent = new CompletableFuture<>();

    private MachineProbe(List<InetSocketAddress> targets, Duration pause, Timeouts timeouts) {
        this.targets = targets;
        this.pause = pause;
        this.timeouts = timeouts;
    }

    /** Returns the ports of a peer's machine that are probed; none if its name is not resolved. */
    static List<InetSocketAddress> targetsOf(HostPort peer) {
        List<InetSocketAddress> targets = new ArrayList<>();
        for (InetAddress address : HostAddresses.SYSTEM.known(peer.host())) {
            targets.add(new InetSocketAddress(address, ECHO_PORT));
            targets.add(new InetSocketAddress(address, peer.port()));
        }
        return targets;
    }

    /** Completes with true if no attempt of so many rounds was answered, and with false if one was or it is unknown. */
    static CompletableFuture<Boolean> isSilent(List<InetSocketAddress> targets, int rounds, Duration pause,
                                               Timeouts timeouts) {
        MachineProbe probe = new MachineProbe(targets, pause, timeouts);
        probe.round(rounds);
        return probe.silent;
    }

    private void round(int left) {
        try {
            if (targets.isEmpty() || isAnswered()) {
                end(false);
            } else if (left == 0) {
                end(true);
            } else {
                connect();
                timeouts.after(pause, () -> round(left - 1));
            }
        } catch (IOException e) {
            LOG.debug("{} has refused a connection, or cannot be probed.", targets, e);
            end(false);
        }
    }

    private void connect() throws IOException {
        for (InetSocketAddress target : targets) {
            SocketChannel attempt = SocketChannel.open();
            attempts.add(attempt);
            attempt.configureBlocking(false);
            attempt.connect(target);
        }
    }

    private boolean isAnswered() throws IOException {
        for (SocketChannel attempt : attempts) {
            try {
                if (attempt.isOpen() && attempt.finishConnect()) {
                    return true;
                }
            } catch (NoRouteToHostException e) {
                LOG.debug("The network, not the machine, has answered for {}.", targets, e);
            }
        }
        return false;
    }

    private void end(boolean result) {
        for (SocketChannel attempt : attempts) {
            try {
                attempt.close();
            } catch (IOException e) {
                LOG.debug("A connection attempt to {} cannot be closed.", targets, e);
            }
        }
        silent.complete(result);
    }
}
