package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.BackupReport;
import io.matriarch.cluster.BackupSamples;
import io.matriarch.config.ConfigException;
import io.matriarch.config.ConfigLoader;
import io.matriarch.config.HostPort;
import io.matriarch.config.RestApiConfig;
import io.matriarch.loop.EventJournal;
import io.matriarch.loop.MemberCalls;
import io.matriarch.loop.Ticker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a client without credentials can read, with and without {@code restapi.authenticate_reads}. */
class AuthenticatedReadsTest {

    private static final String CREDENTIALS = ", authentication: {username: admin, password: secret}";
    private static final String PROTECTED = CREDENTIALS + ", authenticate_reads: true";
    private static final String FACTS = """
            {"program": "0.1.0", "server": {"running": true, "silence": "Hunter2", "clients": 5},
             "agent": {"ignored": ["m.yml:3: unknown key Hunter2"], "founding": ["postgresql.Hunter2"]},
             "mesh": {"links": [{"member": "b", "replication": "user Hunter2", "rewind": "user Hunter2"}]},
             "backups": {"tool": "pgbackrest", "problem": "repo1-s3-key-secret=Hunter2"}, "unknown": {"backups": "env KEY=Hunter2 wal-g"}}""";

    private final AtomicInteger examinations = new AtomicInteger();
    private RestServer server;

    private static final class EmptyConsole implements Console {
        @Override
        public void serve(RestApiConfig config) {
            assertTrue(config.listen().port() >= 0);
        }

        @Override
        public Optional<Answer> get(String name, Map<String, String> query) {
            return Optional.of(new Answer(200, "{}"));
        }

        @Override
        public Optional<Answer> post(String name, Map<String, Object> fields, Operator operator) {
            return Optional.empty();
        }

        @Override
        public Optional<Subscription> follow(Subscriber subscriber) {
            return Optional.empty();
        }
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    private static RestApiConfig config(String keys) throws ConfigException {
        RestApiConfig read = ConfigLoader.load(Optional.empty(), Map.of("PATRONI_CONFIGURATION", """
                {scope: main, name: a, restapi: {listen: '127.0.0.1:8008'%s}, raft: {self_addr: '127.0.0.1:2380', data_dir: /raft},
                 postgresql: {listen: '127.0.0.1:5432', data_dir: /data, authentication: {superuser: {username: x}, replication: {username: y}}}}
                """.formatted(keys))).config().restapi();
        return new RestApiConfig(new HostPort("127.0.0.1", 0), read.connectAddress(), read.authentication(), read.allowlist(), false,
                Map.of(), "original", Optional.empty(), read.requestQueueSize(), false, read.authenticateReads());
    }

    private void start(String keys) throws Exception {
        start(keys, Situations.primary());
    }

    private void start(String keys, Situations.Node node) throws Exception {
        RestPorts fake = new FakePorts(node).ports();
        Map<String, Object> facts = Map.of("facts", JsonText.read(FACTS));
        server = RestServer.start(config(keys), new RestPorts(fake.board(), fake.ticker(), fake.wall(), fake.dcs(), fake.control(), fake.peers(),
                fake.scope(), fake.name(), fake.version(), fake.measurements(), fake.program(), () -> {
                    examinations.incrementAndGet();
                    return facts;
                }, new EventJournal(), Optional.of(new EmptyConsole()), fake.hba()));
    }

    private RawHttp.Answer get(String path) throws IOException {
        return new RawHttp(server.port()).get(path);
    }

    private RawHttp.Answer get(String path, String password) throws IOException {
        return new RawHttp(server.port()).send("GET", path,
                "Authorization: Basic " + Base64.getEncoder().encodeToString(("admin:" + password).getBytes(StandardCharsets.UTF_8)) + "\r\n", "");
    }

    @Test
    void bothPasswordsOfARotationAreAccepted() throws Exception {
        start(", authentication: {username: admin, password: secret, next_password: fresh}, authenticate_reads: true");
        assertEquals(List.of(200, 200, 401), List.of(get("/doctor", "secret").status(), get("/doctor", "fresh").status(), get("/doctor", "other").status()));
    }

    @Test
    void theDoctorQuotesFilesAndProgramsOnlyToAClientWithCredentials() throws Exception {
        start(CREDENTIALS);
        for (RawHttp.Answer open : List.of(get("/doctor"), get("/doctor", "wrong"))) {
            assertEquals(200, open.status());
            assertFalse(open.body().contains("Hunter2"), open.body());
            assertTrue(open.body().contains("\"clients\": 5") && open.body().contains("--validate-config"), open.body());
        }
        assertTrue(get("/doctor", "secret").body().contains("m.yml:3: unknown key Hunter2"));
    }

    @Test
    void noOpenRouteHasTheBackupErrorOfAMemberKey() throws Exception {
        Situations.Node node = Situations.primary();
        List.of("a", "b").forEach(name -> node.cluster.put(Situations.member(name, Map.of(), BackupSamples.problem(BackupReport.Fault.UNREADABLE))));
        start(CREDENTIALS, node);
        for (String path : List.of("/cluster", "/patroni", "/primary", "/doctor", "/events", "/metrics", "/history", "/config")) {
            RawHttp.Answer open = get(path);
            assertEquals(200, open.status(), path);
            assertFalse(open.body().contains(BackupSamples.QUOTED), open.body());
        }
    }

    @Test
    void noClientHasCredentialsIfNoneAreConfigured() throws Exception {
        start("");
        RawHttp.Answer answer = get("/doctor", "secret");
        assertEquals(200, answer.status());
        assertFalse(answer.body().contains("Hunter2"));
    }

    @Test
    void theSettingProtectsTheDoctorTheJournalTheConfigurationAndTheConsole() throws Exception {
        start(PROTECTED + ", allowlist: [192.0.2.1]");
        List<String> paths = List.of("/doctor", "//doctor/x", "/events", "/config", "/console", "/console/console.js", "/console/state", "//console/state");
        for (String path : paths) {
            assertEquals(401, get(path).status(), path);
            assertTrue(get(path).header("WWW-Authenticate").startsWith("Basic "), path);
            assertEquals(401, get(path, "wrong").status(), path);
        }
        assertEquals(401, get("/console/stream").status());
        assertEquals(0, examinations.get());
        for (String path : paths) {
            assertEquals(200, get(path, "secret").status(), path);
        }
        for (String path : List.of("/primary", "/patroni", "/cluster", "/history", "/metrics", "/liveness")) {
            assertEquals(200, get(path).status(), path);
        }
    }

    @Test
    void theSettingIsRefusedWithoutCredentials() {
        ConfigException refused = assertThrows(ConfigException.class, () -> config(", authenticate_reads: true"));
        assertTrue(refused.getMessage().contains("restapi.authenticate_reads") && refused.getMessage().contains("restapi.authentication"), refused.getMessage());
    }

    @Test
    void anotherAgentReadsWithItsCredentials() throws Exception {
        start(PROTECTED);
        String url = "http://127.0.0.1:" + server.port() + "/patroni";
        try (MemberCalls calls = new MemberCalls(Ticker.system(), () -> null)) {
            assertInstanceOf(IOException.class,
                    assertThrows(ExecutionException.class, () -> calls.read(url, "/console/member", Duration.ofMinutes(1)).get()).getCause());
            calls.logInWith(config(CREDENTIALS).authentication());
            assertEquals("{}", calls.read(url, "/console/member", Duration.ofMinutes(1)).get());
        }
    }
}
