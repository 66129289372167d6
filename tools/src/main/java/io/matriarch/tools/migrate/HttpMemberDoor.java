package io.matriarch.tools.migrate;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.config.CtlConfig;
import io.matriarch.tls.ChainTrust;
import io.matriarch.tls.TlsException;
import io.matriarch.tls.TlsIdentity;
import io.matriarch.tls.UrlHosts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/** The REST APIs over HTTP. One thread. */
public final class HttpMemberDoor implements MemberDoor {

    private static final Duration PATIENCE = Duration.ofSeconds(3);
    private static final int USUAL_PORT = 8008;

    private final UrlHosts hosts = new UrlHosts();
    private final CtlConfig config;
    private final boolean insecure;

    /** @param insecure server certificates are {@linkplain ChainTrust#lenient hardly verified} */
    public HttpMemberDoor(CtlConfig config, boolean insecure) {
        this.config = config;
        this.insecure = insecure || config.insecure();
    }

    @Override
    public Answer ask(String apiUrl) {
        try {
            URI uri = hosts.reachable(URI.create(apiUrl).resolve("/patroni"));
            if (isClosed(uri)) {
                return new Answer.Closed();
            }
            HttpResponse<String> response = client(uri).send(HttpRequest.newBuilder(uri).timeout(PATIENCE).GET().build(),
                    HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
            return new Answer.Document(new ObjectMapper().readValue(response.body(), new TypeReference<Map<String, Object>>() { }));
        } catch (JsonProcessingException e) {
            return new Answer.Silent("the service at that address is not an agent");
        } catch (IOException | TlsException | IllegalArgumentException e) {
            return new Answer.Silent(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MigrationException("interrupted");
        }
    }

    /** A frozen process still takes connections; only its end closes the port. */
    private static boolean isClosed(URI uri) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(uri.getHost(), uri.getPort() < 0 ? USUAL_PORT : uri.getPort()), (int) PATIENCE.toMillis());
            return false;
        } catch (ConnectException e) {
            if (String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("refused")) {
                return true;
            }
            throw e;
        }
    }

    private HttpClient client(URI uri) throws TlsException {
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(PATIENCE);
        if ("https".equals(uri.getScheme())) {
            TlsIdentity identity = TlsIdentity.open("ctl", config.tls().own(), config.tls().authority());
            builder.sslContext(insecure ? ChainTrust.lenient(identity, config.strictMembers()) : hosts.context(identity));
        }
        return builder.build();
    }
}
