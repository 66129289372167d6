package io.matriarch.postgres;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketOptions;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * A Unix-domain socket in the shape of {@link Socket}, which is what the JDBC driver takes and what the JDK, whose channels
 * know such sockets, does not offer. One thread reads or writes at a time; any thread may close.
 */
final class UnixSocket extends SocketImpl {

    private static final int BUFFER = 64 * 1024;

    private final Path path;
    private SocketChannel channel;
    private Selector selector;
    private SelectionKey registration;
    private volatile int timeoutMillis;

    UnixSocket(Path path) {
        this.path = path;
    }

    /** Not connected yet. */
    Socket asSocket() throws SocketException {
        return new Socket(this) { };
    }

    @Override
    protected void create(boolean stream) throws IOException {
        channel = SocketChannel.open(java.net.StandardProtocolFamily.UNIX);
        try {
            selector = Selector.open();
            channel.configureBlocking(false);
            registration = channel.register(selector, 0);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Never waits: a server either has room in its queue or it does not. */
    @Override
    protected void connect(SocketAddress ignored, int timeout) throws IOException {
        if (!channel.connect(UnixDomainSocketAddress.of(path))) {
            throw new SocketException("the server takes no more connections at " + path);
        }
    }

    @Override
    protected void connect(String host, int port) throws IOException {
        connect((SocketAddress) null, 0);
    }

    @Override
    protected void connect(InetAddress address, int port) throws IOException {
        connect((SocketAddress) null, 0);
    }

    @Override
    protected InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] bytes, int from, int length) throws IOException {
                return length == 0 ? 0 : receive(ByteBuffer.wrap(bytes, from, length));
            }
        };
    }

    @Override
    protected OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                send(ByteBuffer.wrap(bytes, from, length));
            }
        };
    }

    private int receive(ByteBuffer into) throws IOException {
        long begun = System.nanoTime();
        int count = channel.read(into);
        while (count == 0) {
            await(SelectionKey.OP_READ, begun);
            count = channel.read(into);
        }
        return count;
    }

    private void send(ByteBuffer from) throws IOException {
        while (from.hasRemaining()) {
            if (channel.write(from) == 0) {
                await(SelectionKey.OP_WRITE, System.nanoTime());
            }
        }
    }

    /** An interrupt is left for others to see, as by any other socket. */
    void await(int operation, long begun) throws IOException {
        int timeout = timeoutMillis;
        long left = timeout - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
        if (timeout > 0 && left <= 0) {
            throw new SocketTimeoutException("no answer within " + timeout + " ms");
        }
        boolean interrupted = Thread.interrupted();
        try {
            registration.interestOps(operation);
            selector.select(key -> { }, timeout > 0 ? left : 0);
        } catch (ClosedSelectorException | java.nio.channels.CancelledKeyException e) {
            throw new SocketException("Socket closed");
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    protected int available() {
        return 0;
    }

    @Override
    protected void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
        if (selector != null) {
            selector.close();
        }
    }

    /** Of the options only the time to wait for an answer means something here. */
    @Override
    public void setOption(int option, Object value) {
        if (option == SocketOptions.SO_TIMEOUT) {
            timeoutMillis = (Integer) value;
        }
    }

    @Override
    public Object getOption(int option) {
        return switch (option) {
            case SocketOptions.SO_TIMEOUT -> timeoutMillis;
            case SocketOptions.SO_SNDBUF, SocketOptions.SO_RCVBUF -> BUFFER;
            default -> false;
        };
    }

    @Override
    protected void bind(InetAddress host, int port) throws IOException {
        throw new SocketException("a socket in the file system cannot be bound to an address");
    }

    @Override
    protected void listen(int backlog) throws IOException {
        throw new SocketException("only for clients");
    }

    @Override
    protected void accept(SocketImpl other) throws IOException {
        throw new SocketException("only for clients");
    }

    @Override
    protected void sendUrgentData(int data) throws IOException {
        throw new SocketException("a socket in the file system has no urgent data");
    }
}
