package io.matriarch.router;

import io.matriarch.ha.Tick;
import io.matriarch.router.RouterCounts.Refusal;
import io.matriarch.router.Routes.Port;
import io.matriarch.router.Routes.Target;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import jdk.net.ExtendedSocketOptions;

/**
 * One client. Nothing is read from it before a server has accepted, so it can wait, and be led to another server, without noticing. The thread
 * of its worker alone.
 */
final class Session {

    private static final Duration TO_CONNECT = Duration.ofSeconds(3);
    private static final Duration RETRY = Duration.ofMillis(50);
    private static final Duration TO_READ_ERROR = Duration.ofSeconds(1);
    /** A peer that is gone without a word is noticed after a minute. */
    private static final int KEEPALIVE_SECONDS = 15;
    private static final int KEEPALIVE_PROBES = 3;

    private enum State { NEW, WAITING, CONNECTING, RELAYING, REFUSED, CLOSED }

    private final Router router;
    private final Worker worker;
    private final Port port;
    private final SocketChannel client;
    private final long affinity;
    private final Tick arrived;
    private State state = State.NEW;
    private Runnable cancelTimer;
    private SocketChannel server;
    private Target target;
    private Relay relay;
    private long epoch;
    private int failures;

    /** The affinity is the same for all connections of one client. */
    Session(Router router, Worker worker, Port port, SocketChannel client, long affinity) {
        this.router = router;
        this.worker = worker;
        this.port = port;
        this.client = client;
        this.affinity = affinity;
        this.arrived = router.now();
    }

    void begin() {
        worker.sessions().add(this);
        try {
            prepare(client);
        } catch (IOException gone) {
            close();
            return;
        }
        route();
    }

    private static void prepare(SocketChannel socket) throws IOException {
        socket.configureBlocking(false);
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true).setOption(StandardSocketOptions.SO_KEEPALIVE, true)
                .setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_SECONDS).setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEPALIVE_SECONDS)
                .setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEPALIVE_PROBES);
    }

    /** The routes are others now. */
    void rerouted() {
        Routes routes = router.routes();
        if (state == State.WAITING || (state == State.CONNECTING && !routes.of(port).targets().contains(target))) {
            route();
        } else if (state == State.RELAYING && routes.ends(port, target.member(), epoch)) {
            close();
        }
    }

    private void route() {
        leaveServer();
        Routes routes = router.routes();
        Routes.Choice choice = routes.of(port);
        if (choice.targets().isEmpty()) {
            hold(choice.whyNone(), patience());
            return;
        }
        enter(State.CONNECTING);
        target = choice.pick(affinity, failures);
        epoch = routes.epoch();
        try {
            server = SocketChannel.open();
            prepare(server);
            server.connect(target.address());
            cancelTimer = worker.after(TO_CONNECT, () -> failed("no answer"));
            connected();
        } catch (IOException e) {
            failed(e.getMessage());
        }
    }

    private void connected() {
        try {
            if (!server.finishConnect()) {
                worker.await(server, SelectionKey.OP_CONNECT, key -> connected(), this::close);
            } else if (server.getLocalAddress().equals(target.address())) { // a port of this machine that nobody listens on can connect to itself
                failed("Connection refused");
            } else if (!((InetSocketAddress) server.getLocalAddress()).getAddress().equals(target.source())) {
                failed("this machine goes there from another address than the one that was compared with pg_hba.conf");
            } else {
                enter(State.RELAYING);
                relay = Relay.between(worker, client, server, this::close);
            }
        } catch (IOException e) {
            failed(e.getMessage());
        }
    }

    private void failed(String why) {
        failures++;
        leaveServer();
        hold(target.member() + " takes no connection: " + why, RETRY);
    }

    private Duration patience() {
        return arrived.plus(router.config().hold()).since(router.now());
    }

    private void hold(String why, Duration nextTry) {
        if (patience().compareTo(Duration.ZERO) <= 0) {
            refuse(Refusal.HOLD, "no server within router.hold: " + why);
        } else if (state != State.WAITING && router.counts().waiting(port) >= router.config().limits().waiting()) {
            refuse(Refusal.MAX_WAITING, "router.max_waiting connections wait already: " + why);
        } else {
            enter(State.WAITING);
            cancelTimer = worker.after(nextTry, this::route);
        }
    }

    /** Says why as a server would that cannot take a client. What that has sent is read away first: a reset would overtake the message. */
    private void refuse(Refusal reason, String why) {
        enter(State.REFUSED);
        router.counts().refused(reason, why, router.now());
        byte[] fields = String.join("\0", "SFATAL", "VFATAL", "C57P03", "Mmatriarch router: " + why, "", "").getBytes(StandardCharsets.UTF_8);
        try {
            client.write(ByteBuffer.allocate(1 + Integer.BYTES + fields.length).put((byte) 'E').putInt(Integer.BYTES + fields.length).put(fields).flip());
            client.shutdownOutput();
            cancelTimer = worker.after(TO_READ_ERROR, this::close);
            worker.await(client, SelectionKey.OP_READ, key -> {
                if (client.read(worker.buffer()) < 0) {
                    close();
                }
            }, this::close);
        } catch (IOException gone) {
            close();
        }
    }

    boolean hasArrivedAfter(Tick moment) {
        return moment.isBefore(arrived);
    }

    void close() {
        if (state == State.CLOSED) {
            return;
        }
        enter(State.CLOSED);
        if (relay != null) {
            relay.discard();
        }
        leaveServer();
        Worker.close(client);
        worker.sessions().remove(this);
        router.counts().opened(port, -1);
    }

    private void leaveServer() {
        if (server != null) {
            Worker.close(server);
            server = null;
        }
    }

    private void enter(State next) {
        if (cancelTimer != null) {
            cancelTimer.run();
            cancelTimer = null;
        }
        router.counts().waits(port, (next == State.WAITING ? 1 : 0) - (state == State.WAITING ? 1 : 0));
        state = next;
    }
}
