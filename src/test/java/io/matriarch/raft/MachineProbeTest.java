package io.matriarch.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Probes of loopback ports. One whose accept queue is full answers nothing, like a lost machine. */
class MachineProbeTest {

    private static final Duration PAUSE = Duration.ofMillis(20);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Timeouts timeouts = new Timeouts(timer);
    private final List<AutoCloseable> sockets = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        timer.shutdownNow();
        for (AutoCloseable socket : sockets) {
            socket.close();
        }
    }

    @Test
    void aPortThatAnswersNothingIsSilent() throws IOException {
        assertTrue(probe(addressOf(full())).join());
    }

    @Test
    void aProcessThatAcceptsNothingIsNotSilent() throws IOException {
        assertFalse(probe(addressOf(listening())).join());
    }

    @Test
    void aFullAcceptQueueIsNoSilenceIfAClosedPortRefuses() throws IOException {
        ServerSocket closed = listening();
        closed.close();
        assertFalse(probe(addressOf(closed), addressOf(full())).join());
    }

    @Test
    void aLateProberStillSeesTheAnswer() throws IOException {
        CountDownLatch stalled = new CountDownLatch(1);
        timer.execute(() -> awaitUninterrupted(stalled));
        ServerSocket port = listening();
        CompletableFuture<Boolean> silent = MachineProbe.isSilent(List.of(addressOf(port)), 1, PAUSE, timeouts);
        sockets.add(port.accept());
        port.close();
        stalled.countDown();
        assertFalse(silent.join());
    }

    @Test
    void withoutAnAddressTheResultIsUnknown() {
        assertFalse(probe().join());
    }

    @Test
    void aMachineIsProbedAtTheRaftPortAndAtTheEchoPort() {
        assertEquals(List.of("127.0.0.1:7", "127.0.0.1:2380"), MachineProbe.targetsOf(new HostPort("127.0.0.1", 2380))
                .stream().map(target -> target.getHostString() + ":" + target.getPort()).toList());
    }

    private CompletableFuture<Boolean> probe(InetSocketAddress... targets) {
        return MachineProbe.isSilent(List.of(targets), 3, PAUSE, timeouts);
    }

    private ServerSocket listening() throws IOException {
        ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        sockets.add(port);
        return port;
    }

    private ServerSocket full() throws IOException {
        ServerSocket port = listening();
        for (int i = 0; i < 10; i++) {
            Socket client = new Socket();
            sockets.add(client);
            try {
                client.connect(addressOf(port), 300);
            } catch (SocketTimeoutException e) {
                return port;
            }
        }
        throw new AssertionError("the accept queue has no limit");
    }

    private static InetSocketAddress addressOf(ServerSocket port) {
        return new InetSocketAddress(port.getInetAddress(), port.getLocalPort());
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
