package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.Credentials;
import io.matriarch.config.HostPort;
import io.matriarch.config.RestApiConfig;
import io.matriarch.config.Secret;
import io.matriarch.loop.MemberCalls;
import io.matriarch.loop.Ticker;
import io.matriarch.rest.RawHttp.Answer;
import io.matriarch.rest.console.LiveConsole;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a browser gets below {@code /console}, and what the server does not take from it. */
class ConsoleRoutesTest {

    private final FakePorts fake = new FakePorts(Situations.primary());
    private final Pages pages = new Pages();
    private RestServer server;

    /** A console of which the test is the inside. */
    private static final class Pages implements Console {
        private final Set<Subscriber> subscribers = new CopyOnWriteArraySet<>();

        @Override
        public void serve(RestApiConfig config) {
            assertTrue(subscribers.isEmpty());
        }

        @Override
        public Optional<Console.Answer> get(String name, Map<String, String> query) {
            return name.equals("state") ? Optional.of(new Console.Answer(200, "{\"cluster\": \"main\"}")) : Optional.empty();
        }

        @Override
        public Optional<Console.Answer> post(String name, Map<String, Object> fields, Operator operator) {
            return Optional.of(operator.api().send("POST", "/" + name, JsonText.write(fields)));
        }

        @Override
        public Optional<Subscription> follow(Subscriber subscriber) {
            subscribers.add(subscriber);
            return Optional.of(() -> subscribers.remove(subscriber));
        }

        private void tell(String event, boolean lasting) {
            subscribers.forEach(subscriber -> subscriber.tell((event + "\n\n").getBytes(StandardCharsets.UTF_8), lasting));
        }
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void start(Optional<Credentials> login) throws IOException {
        HostPort address = new HostPort("127.0.0.1", 0);
        server = RestServer.start(new RestApiConfig(address, address, login, List.of(), false, Map.of("Content-Security-Policy", "of the operator"), "original"),
                fake.ports().with(pages));
    }

    private Answer send(String request, String headers) throws IOException {
        return new RawHttp(server.port()).raw(request + " HTTP/1.1\r\n" + headers + "Content-Length: 2\r\n\r\n{}");
    }

    @Test
    void everythingBelowItHasTheStrictPolicy() throws IOException {
        start(Optional.empty());
        for (String path : List.of("/console/state", "/console/nothing", "/console/..%2fx", "/console/action")) {
            Answer answer = new RawHttp(server.port()).get(path);
            assertEquals("default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self'; frame-ancestors 'none'; "
                    + "form-action 'none'; base-uri 'none'", answer.header("Content-Security-Policy"), path);
            assertEquals("nosniff", answer.header("X-Content-Type-Options"));
            assertEquals("application/json", answer.header("Content-Type"));
        }
        assertEquals("{\"cluster\": \"main\"}", new RawHttp(server.port()).get("/console/state").body());
        assertEquals("of the operator", new RawHttp(server.port()).get("/cluster").header("Content-Security-Policy"));
        assertEquals(503, new RawHttp(server.port()).get("/consoles").status(), "no more than any unknown health check");
    }

    @Test
    void thePageIsServedAndRevalidated() throws IOException {
        start(Optional.empty());
        Answer page = new RawHttp(server.port()).get("/console");
        assertTrue(page.body().contains("console/console.js"), page.body());
        assertEquals(304, send("GET /console", "Host: x\r\nConnection: close\r\nIf-None-Match: " + page.header("ETag") + "\r\n").status());
        assertEquals(200, send("GET /console", "Host: x\r\nIf-None-Match: W/\"older\"\r\n").status());
        assertEquals("../console", new RawHttp(server.port()).get("/console/").header("Location"));
        assertEquals(404, new RawHttp(server.port()).get("/console/package-info.class").status());
    }

    @Test
    void actionsNeedTheSettingAndALogin() throws IOException {
        start(Optional.empty());
        HostPort address = new HostPort("127.0.0.1", 0);
        Optional<Credentials> login = Optional.of(new Credentials("admin", Optional.of(new Secret("secret")), Map.of()));
        try (LiveConsole console = new LiveConsole(fake.ports(), new LiveConsole.Sources(List::of, List::of, Optional::empty, new MemberCalls(Ticker.system(), () -> null)))) {
            for (boolean enabled : List.of(false, true)) {
                console.serve(new RestApiConfig(address, address, enabled ? Optional.empty() : login, List.of(), false, Map.of(), "original", Optional.empty(),
                        OptionalInt.empty(), enabled));
                Console.Answer answer = console.post("action", Map.of("action", "pause"), new Console.Operator("", (method, path, json) -> null)).orElseThrow();
                assertEquals(403, answer.status());
                assertTrue(answer.body().contains(enabled ? "restapi.authentication" : "actions: true"), answer.body());
            }
        }
    }

    @Test
    void aStreamGetsTheNewestAndCostsNoThread() throws IOException, InterruptedException {
        start(Optional.empty());
        Socket[] open = new Socket[40];
        for (int i = 0; i < open.length; i++) {
            open[i] = new RawHttp(server.port()).connect();
            RawHttp.write(open[i], "GET /console/stream HTTP/1.1\r\nHost: x\r\n\r\n");
        }
        while (pages.subscribers.size() < open.length) {
            TimeUnit.MILLISECONDS.sleep(2);
        }
        pages.tell("event: state\ndata: {}", true);
        for (Socket socket : open) {
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            assertEquals("HTTP/1.1 200 OK", in.readLine());
            assertTrue(in.lines().anyMatch("event: state"::equals));
        }
        assertEquals(200, new RawHttp(server.port()).get("/primary").status());
        for (Socket socket : open) {
            socket.close();
        }
        while (!pages.subscribers.isEmpty()) {
            pages.tell("event: alive", false);
            TimeUnit.MILLISECONDS.sleep(2);
        }
    }

    @Test
    void noPageOfAnotherSiteChangesAnything() throws IOException {
        start(Optional.of(new Credentials("admin", Optional.of(new Secret("secret")), Map.of())));
        String login = "Authorization: Basic YWRtaW46c2VjcmV0\r\n";
        for (String request : List.of("POST /restart", "POST /switchover", "POST /reinitialize", "PATCH /config", "PUT /config", "DELETE /restart",
                "POST /console/action", "POST /cut", "POST /failsafe")) {
            for (String headers : List.of("Host: node1:8008\r\nOrigin: http://evil.example\r\n", "Host: 127.0.0.1:8008\r\nOrigin: http://127.0.0.1:9000\r\n",
                    "Host: node1:8008\r\nOrigin: null\r\n", "Host: localhost:8008\r\nOrigin: http://localhost:8008\r\nSec-Fetch-Site: same-site\r\n",
                    "Host: node1:8008\r\nSec-Fetch-Site: cross-site\r\n")) {
                Answer answer = send(request, headers + login);
                assertEquals(403, answer.status(), request + " " + headers);
                assertTrue(answer.body().startsWith("a page of another site"), answer.body());
            }
        }
        assertEquals(List.of(), fake.calls);
    }

    @Test
    void ownPagesAndProgramsAreHeard() throws IOException {
        start(Optional.of(new Credentials("admin", Optional.of(new Secret("secret")), Map.of())));
        String login = "Authorization: Basic YWRtaW46c2VjcmV0\r\n";
        for (String headers : List.of("Host: node1:8008\r\n", "Host: db.example.com\r\nOrigin: http://db.example.com:80\r\n",
                "Host: db.example.com:8008\r\nOrigin: https://db.example.com:8008\r\n", "Host: upstream\r\nOrigin: https://db.example.com\r\nSec-Fetch-Site: same-origin\r\n",
                "Host: [::1]:8008\r\nOrigin: http://[::1]:8008\r\n")) {
            assertEquals(202, send("POST /reload", headers + login).status(), headers);
        }
        assertEquals(401, send("POST /console/action", "Host: x\r\n").status());
    }

    /** The name leads to this machine, and the page came from the machine of who owns it. */
    @Test
    void withoutALoginABrowserMayUseNoPublicName() throws IOException {
        start(Optional.empty());
        Answer answer = send("POST /reload", "Host: rebound.example.com:8008\r\nOrigin: http://rebound.example.com:8008\r\n");
        assertEquals(403, answer.status());
        assertTrue(answer.body().contains("restapi.authentication"), answer.body());
        for (String host : List.of("10.0.0.11:8008", "[fd00::1]:8008", "node1:8008", "node1.db.internal:8008", "localhost:8008")) {
            assertEquals(202, send("POST /reload", "Host: " + host + "\r\nOrigin: http://" + host + "\r\n").status(), host);
        }
        assertEquals(202, send("POST /reload", "Host: rebound.example.com:8008\r\n").status(), "a program");
        assertFalse(fake.calls.isEmpty());
    }
}
