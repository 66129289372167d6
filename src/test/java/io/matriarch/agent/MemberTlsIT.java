package io.matriarch.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.matriarch.config.ClientTls;
import io.matriarch.config.CtlConfig;
import io.matriarch.harness.Part;
import io.matriarch.tls.TestCertificates;
import io.matriarch.tls.TlsIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member without files in {@code ctl} calls one whose certificate is of a private authority. */
@Tag(Part.DEFAULT)
class MemberTlsIT {

    private static final int ANSWER = 42;

    @Test
    void itIsBelievedUnlessMembersJudgeEachOther(@TempDir Path dir) throws Exception {
        try (TlsIdentity server = TlsIdentity.open("restapi", Optional.of(TestCertificates.in(dir).local("node", "node")), Optional.empty())) {
            assertEquals(ANSWER, call(server, false));
            assertThrows(SSLHandshakeException.class, () -> call(server, true));
        }
    }

    private static int call(TlsIdentity server, boolean strict) throws Exception {
        CtlConfig config = new CtlConfig(Optional.empty(), false, new ClientTls(Optional.empty(), Optional.empty()), strict);
        try (ServerSocket port = server.context().getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress());
             MemberTls tls = MemberTls.of(config);
             Socket socket = tls.get().createSocket(port.getInetAddress(), port.getLocalPort())) {
            CompletableFuture<Void> served = CompletableFuture.runAsync(() -> answer(port), task -> new Thread(task).start());
            int answer = socket.getInputStream().read();
            served.join();
            return answer;
        }
    }

    private static void answer(ServerSocket port) {
        try (Socket caller = port.accept()) {
            caller.getOutputStream().write(ANSWER);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
