package io.matriarch.tools.deploy.clients;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Test;

/** The printed URL with the real driver, on a simulated network. */
class JdbcUrlTest {

    private static final int SILENT_PORT = 1;
    private static final int DISTANT_PORT = 2;
    private static final int ROUND_TRIP_MILLIS = 30;
    /** The driver shuffles the hosts without a seed. All these attempts begin with the same one once in 2^40 runs. */
    private static final int ATTEMPTS = 40;
    private static final AtomicBoolean REACHED = new AtomicBoolean();

    @Test
    void aSilentFirstHostDoesNotHideADistantOne() {
        ClientTargets targets = new ClientTargets(
                List.of(new HostPort("127.0.0.1", SILENT_PORT), new HostPort("127.0.0.1", DISTANT_PORT)),
                ClientTargets.Server.PRIMARY, 0);
        String url = ClientDriver.JDBC.text(targets, "postgres") + "&connectTimeout=1&user=test&password=test"
                + "&socketFactory=" + Network.class.getName();
        for (int attempt = 0; attempt < ATTEMPTS && !REACHED.get(); attempt++) {
            assertThrows(SQLException.class, () -> DriverManager.getConnection(url));
        }
        assertTrue(REACHED.get(), "the second host never had time to answer");
    }

    /** Sends nothing. The distant host refuses the connection, if it is given a round trip to do so. */
    private static final class SimulatedSocket extends Socket {
        @Override
        public void connect(SocketAddress address, int timeout) throws IOException {
            if (((InetSocketAddress) address).getPort() == DISTANT_PORT && timeout >= ROUND_TRIP_MILLIS) {
                REACHED.set(true);
                throw new ConnectException("refused");
            }
            new CompletableFuture<String>().completeOnTimeout("", timeout, TimeUnit.MILLISECONDS).join();
            throw new SocketTimeoutException("no answer");
        }
    }

    /** The driver creates it by its name, and calls only the first method. */
    public static final class Network extends SocketFactory {
        @Override
        public Socket createSocket() {
            return new SimulatedSocket();
        }

        @Override
        public Socket createSocket(String host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress from, int fromPort) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress from, int fromPort) {
            throw new UnsupportedOperationException();
        }
    }
}
