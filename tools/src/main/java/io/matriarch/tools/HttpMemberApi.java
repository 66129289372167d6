package io.matriarch.tools;

import io.matriarch.config.CtlConfig;
import io.matriarch.tls.ChainTrust;
import io.matriarch.tls.Refusals;
import io.matriarch.tls.TlsException;
import io.matriarch.tls.TlsIdentity;
import io.matriarch.tls.UrlHosts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.SSLHandshakeException;

/** The REST API over HTTP, with the login of the section {@code ctl}. One thread. */
final class HttpMemberApi implements MemberApi {

    private static final Duration CONNECT = Duration.ofSeconds(5);
    /** A restart is answered when it has ended, which may take {@code primary_start_timeout}. */
    private static final Duration ANSWER = Duration.ofMinutes(15);

    private final UrlHosts hosts = new UrlHosts();
    private final CtlConfig config;
    private final boolean insecure;

    /** @param insecure server certificates are {@linkplain ChainTrust#lenient hardly verified} */
    HttpMemberApi(CtlConfig config, boolean insecure) {
        this.config = config;
        this.insecure = insecure || config.insecure();
    }

    @Override
    public Reply send(String method, String apiUrl, String path, Map<String, Object> body) throws IOException {
        HttpResponse<String> response = exchange(method, apiUrl, path, body, ANSWER);
        return new Reply(response.statusCode(), response.body());
    }

    /** The same with the headers, within a time. */
    HttpResponse<String> exchange(String method, String apiUrl, String path, Map<String, Object> body, Duration patience) throws IOException {
        try {
            URI uri = hosts.reachable(URI.create(apiUrl).resolve("/" + path));
            HttpRequest.Builder request = HttpRequest.newBuilder(uri).timeout(patience)
                    .method(method, body.isEmpty() ? HttpRequest.BodyPublishers.noBody()
                            : HttpRequest.BodyPublishers.ofString(PythonJson.write(body)));
            config.authentication().ifPresent(login -> request.header("Authorization", "Basic "
                    + Base64.getEncoder().encodeToString((login.username() + ":"
                    + login.password().map(p -> p.reveal()).orElse("")).getBytes(StandardCharsets.UTF_8))));
            return client(uri).send(request.build(), HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
        } catch (ConnectException e) {
            throw new IOException("no agent responds at " + apiUrl, e); // it says nothing itself
        } catch (SSLHandshakeException e) {
            throw new IOException("TLS handshake with " + apiUrl + " failed: " + Refusals.reason(e)
                    + ". Check that ctl.cacert is the CA of the member's certificate, and ctl.certfile if the member requires one", e);
        } catch (IllegalArgumentException e) {
            throw new IOException("not a URL: " + apiUrl, e);
        } catch (TlsException e) {
            throw new IOException("no TLS: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private HttpClient client(URI uri) throws TlsException {
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT);
        if ("https".equals(uri.getScheme())) {
            TlsIdentity identity = TlsIdentity.open("ctl", config.tls().own(), config.tls().authority());
            builder.sslContext(insecure ? ChainTrust.lenient(identity, config.strictMembers()) : hosts.context(identity));
        }
        return builder.build();
    }
}
