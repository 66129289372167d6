package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Operation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads {@code pg_hba.conf} through a real server without SSL. Host names are resolved from a table. */
class HbaReaderIT extends TwoMembers {

    private static final String ROUTER = "10.9.0.1";
    private static final String TRUST = "host all all " + ROUTER + "/32 trust\n";

    private final Map<String, String> dns = new HashMap<>();
    private Heartbeat heartbeat;
    private HbaReader reader;

    @BeforeEach
    void start() {
        a.mustRun(new Operation.Bootstrap());
        heartbeat = new Heartbeat(() -> new Connections.Target("127.0.0.1", a.config.listenPort(), "postgres", a.config.authentication().superuser()),
                () -> false, a.config.dataDir());
        reader = new HbaReader(heartbeat, name -> InetAddress.getAllByName(
                Optional.ofNullable(dns.get(name)).orElseThrow(() -> new UnknownHostException(name))));
    }

    @AfterEach
    void closeHeartbeat() {
        heartbeat.close();
    }

    /** The first line admits the test itself, so the server never looks up a host name. */
    private void load(String lines) throws IOException, SQLException {
        Path file = a.config.dataDir().resolve("pg_hba.conf");
        Files.writeString(file, "host all all 127.0.0.1/32 scram-sha-256\nlocal all all scram-sha-256\n" + lines);
        String before = a.ask("SELECT pg_conf_load_time()");
        a.sql("SELECT pg_reload_conf()");
        TestMember.await("the reload", () -> !before.equals(a.quietly("SELECT pg_conf_load_time()")));
    }

    private boolean admits(String address) {
        try {
            InetAddress from = InetAddress.getByName(address);
            return reader.read().map(rules -> rules.passwordless(from).isPresent()).orElse(true);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(e);
        }
    }

    @Test
    void aLineThatCannotMatchDoesNotPreventAReload() throws Exception {
        String withoutSsl = "hostssl all all all trust\n";
        load(withoutSsl + TRUST);
        assertEquals("1", a.ask("SELECT count(error) FROM pg_hba_file_rules"));
        assertTrue(admits(ROUTER));
        load(withoutSsl);
        TestMember.await("the trust line is forgotten", () -> !admits(ROUTER));
    }

    @Test
    void theFormerRulesApplyAfterASyntaxError() throws Exception {
        load(TRUST);
        assertTrue(admits(ROUTER));
        load("host all all all no-such-method\n");
        assertTrue(admits(ROUTER));
    }

    @Test
    void aHostNameMatchesEveryAddressUntilItIsResolvedAndKeepsItsAddressesWhileDnsFails() throws Exception {
        load("host all all app.example trust\n");
        TestMember.await("the rules can be read", () -> reader.read().isPresent());
        assertTrue(admits(ROUTER));
        dns.put("app.example", "10.9.0.2");
        TestMember.await("the name is resolved", () -> !admits(ROUTER));
        dns.clear();
        assertTrue(admits("10.9.0.2"));
        assertFalse(admits(ROUTER));
    }
}
