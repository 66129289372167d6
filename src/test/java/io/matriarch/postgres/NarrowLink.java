package io.matriarch.postgres;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Upstream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Relays connections to a local port, and stalls each after a number of bytes in one direction. */
final class NarrowLink implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NarrowLink.class);

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    NarrowLink(int target, int bytes) throws IOException {
        inBackground(() -> {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                sockets.addAll(List.of(client, server));
                inBackground(() -> relay(client, server, bytes));
                inBackground(() -> relay(server, client, bytes));
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    Upstream to(TestMember member) {
        return new Upstream(new MemberName(member.name), "127.0.0.1", port(), Optional.of("postgres"), 0);
    }

    private static void relay(Socket from, Socket to, int bytes) throws IOException {
        byte[] buffer = new byte[8192];
        for (int left = bytes; left > 0; ) {
            int count = from.getInputStream().read(buffer);
            if (count < 0) {
                to.close();
                return;
            }
            to.getOutputStream().write(buffer, 0, count);
            left -= count;
        }
    }

    private interface Transfer {
        void run() throws IOException;
    }

    private static void inBackground(Transfer transfer) {
        Thread thread = new Thread(() -> {
            try {
                transfer.run();
            } catch (IOException e) {
                LOG.debug("the link was closed", e);
            }
        }, "narrow-link");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
