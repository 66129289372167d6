package io.matriarch.raft;

import io.matriarch.config.HostAddresses;
import io.matriarch.config.HostPort;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Calls a peer as gRPC does, in plain text and with a connection for each call. gRPC's own library takes a starting process
 * a fifth of a second to load, and the lease of its primary may not last that long.
 *
 * <p>Knows as much of HTTP/2 as one call needs: no flow control, so that an answer has to fit into the first window of 64 KiB.
 */
record BareLink(HostPort address, Executor threads, GroupIdentity identity) implements PeerLink {

    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int FIRST_STREAM = 1;
    private static final int SECOND_STREAM = 3;
    /** What a receiver has to take, and a sender must not exceed without asking. */
    private static final int LONGEST_FRAME = 1 << 14;
    /** Before a message: a flag for compression, and its length. */
    private static final int PREFIX = 5;

    /** Kinds of frames, by their numbers. */
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int GOAWAY = 7;

    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    @Override
    public CompletableFuture<byte[]> call(Rpc rpc, byte[] message, Duration timeout) {
        try {
            return CompletableFuture.supplyAsync(() -> {
                try {
                    return exchange(rpc, message, (int) Math.max(1, timeout.toMillis()));
                } catch (IOException e) {
                    throw new CompletionException(e);
                }
            }, threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private byte[] exchange(Rpc rpc, byte[] message, int millis) throws IOException {
        try (Socket socket = new Socket()) {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(millis);
            socket.connect(HostAddresses.SYSTEM.socket(address, Duration.ofMillis(millis)), millis);
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            if (rpc.isSafeForAnyPeer()) {
                socket.getOutputStream().write(request(FIRST_STREAM, rpc, message));
                return answer(FIRST_STREAM, in);
            }
            socket.getOutputStream().write(request(FIRST_STREAM, Rpc.HELLO, identity.greeting()));
            Optional<String> objection = identity.objectionTo(address, Hello.decode(answer(FIRST_STREAM, in))).join();
            if (objection.isPresent()) {
                throw PeerEndpoint.otherGroup(objection.get());
            }
            socket.getOutputStream().write(request(SECOND_STREAM, rpc, identity.stamp(message)));
            return answer(SECOND_STREAM, in);
        }
    }

    private static byte[] request(int stream, Rpc rpc, byte[] message) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        if (stream == FIRST_STREAM) {
            out.writeBytes(PREFACE);
            frame(out, SETTINGS, 0, 0, new byte[0]);
        }
        frame(out, HEADERS, END_HEADERS, stream, headers(List.of(":method", "POST", ":scheme", "http", ":authority", "peer",
                ":path", "/" + Rpc.SERVICE + "/" + rpc.name(), "content-type", "application/grpc", "te", "trailers")));
        frame(out, DATA, END_STREAM, stream,
                ByteBuffer.allocate(PREFIX + message.length).put((byte) 0).putInt(message.length).put(message).array());
        return bytes.toByteArray();
    }

    /** Names and values in turn, each shorter than 127 characters and as it is: none is put into a table. */
    private static byte[] headers(List<String> fields) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = 0; i < fields.size(); i++) {
            if (i % 2 == 0) {
                out.write(0);
            }
            out.write(fields.get(i).length());
            out.write(fields.get(i).getBytes(StandardCharsets.US_ASCII));
        }
        return out.toByteArray();
    }

    private static void frame(DataOutputStream out, int kind, int flags, int stream, byte[] payload) throws IOException {
        if (payload.length > LONGEST_FRAME) {
            throw new IOException("a message of " + payload.length + " bytes is too long");
        }
        out.writeInt(payload.length << 8 | kind);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }

    private byte[] answer(int awaited, DataInputStream in) throws IOException {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        while (true) {
            int head = in.readInt();
            int kind = head & 0xff;
            int flags = in.readUnsignedByte();
            int stream = in.readInt();
            if (head >>> 8 > LONGEST_FRAME) {
                throw new IOException(address + " does not speak HTTP/2");
            }
            byte[] payload = new byte[head >>> 8];
            in.readFully(payload);
            if (kind == DATA && stream == awaited) {
                data.write(payload);
                byte[] all = data.toByteArray();
                if (all.length >= PREFIX && all.length - PREFIX == ByteBuffer.wrap(all).getInt(1)) {
                    return Arrays.copyOfRange(all, PREFIX, all.length);
                }
            }
            boolean over = stream == awaited && (kind == RST_STREAM || (kind == DATA || kind == HEADERS) && (flags & END_STREAM) != 0);
            if (over || kind == GOAWAY) {
                throw new IOException(address + " refused the call");
            }
        }
    }

    @Override
    public void close() {
        // every call has closed its own connection
    }
}
