package io.matriarch.postgres;

import io.matriarch.config.HostAddresses;
import io.matriarch.config.HostPort;
import io.matriarch.config.Internal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Properties;
import javax.net.SocketFactory;

/**
 * Gives the JDBC driver a connected socket, so that it does not wait for DNS itself. It still verifies the certificate
 * against the name. Public because the driver creates it by name.
 */
@Internal
public final class NamedHostSocketFactory extends SocketFactory {

    private static final String SERVER = "matriarchServer";

    private final HostPort server;
    private final Duration timeout;

    public NamedHostSocketFactory(Properties connection) {
        server = HostPort.parse(connection.getProperty(SERVER), 0);
        timeout = Duration.ofSeconds(Long.parseLong(connection.getProperty("connectTimeout")));
    }

    /** Returns a copy of the driver's properties, which names this factory if the target has a host name. */
    static Properties configure(Connections.Target target, Properties given) {
        Properties p = new Properties();
        p.putAll(given);
        String host = target.host().strip();
        if (target.sockets().isEmpty() && HostAddresses.isName(host)) {
            p.setProperty("socketFactory", NamedHostSocketFactory.class.getName());
            p.setProperty(SERVER, host + ":" + target.port());
        }
        return p;
    }

    @Override
    public Socket createSocket() throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(HostAddresses.SYSTEM.socket(server, timeout), (int) timeout.toMillis());
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
        return createSocket();
    }
}
