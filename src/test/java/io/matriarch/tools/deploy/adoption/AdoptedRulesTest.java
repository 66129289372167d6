package io.matriarch.tools.deploy.adoption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AdoptedRulesTest {

    private static final String LOOPBACK = "host all all 127.0.0.1/32 scram-sha-256";
    private static final String APP = "host shop app 10.0.1.0 255.255.255.0 md5";
    private static final String REJECT = "host all all all reject";
    private static final List<String> ROUTER = List.of("10.0.0.1/32");

    private static AdoptedRules rules(String... lines) {
        return new AdoptedRules(List.of(lines), true, new HbaAddresses()::networks);
    }

    private static List<String> withClient(String client, String... lines) {
        AdoptedRules rules = rules(lines);
        rules.admitClients(List.of(client));
        rules.lines().stream().filter(line -> !List.of(lines).contains(line))
                .forEach(added -> assertTrue(rules.notes().toString().contains(added), added));
        return rules.lines();
    }

    @Test
    void aClientThatHasRulesGetsNoOther() {
        assertEquals(List.of(LOOPBACK, APP), withClient("10.0.1.7/32", LOOPBACK, APP));
    }

    @Test
    void aProxyGetsTheRulesOfOtherMachinesBeforeTheFinalReject() {
        assertEquals(List.of(LOOPBACK, APP, "host shop app 10.0.2.9/32 md5", REJECT),
                withClient("10.0.2.9/32", LOOPBACK, APP, REJECT));
    }

    @Test
    void aCopyNeedsAPasswordAndKeepsTheExceptions() {
        assertEquals(List.of("host all bob 10.0.0.0/16 reject", "host all bob 10.9.0.1/32 reject",
                        "host all all 10.0.1.6/32 reject", "host all all 10.0.1.0/24 trust",
                        "host all all 10.9.0.1/32 md5"),
                withClient("10.9.0.1/32", "host all bob 10.0.0.0/16 reject", "host all all 10.0.1.6/32 reject",
                        "host all all 10.0.1.0/24 trust"));
    }

    @Test
    void aServerWithoutRemoteClientsAdmitsTheNamedOnes() {
        assertEquals(List.of(LOOPBACK, "hostssl all all 10.0.2.9/32 scram-sha-256"),
                withClient("10.0.2.9/32", LOOPBACK));
        assertEquals(List.of("hostssl all all 10.0.2.9/32 scram-sha-256", "local all all peer"),
                withClient("10.0.2.9/32", "local all all peer"));
    }

    @Test
    void routersGetOnlyTheRulesOfTheirClients() {
        AdoptedRules rules = rules("host all admin 10.0.5.0/24 md5", APP, "host all monitor 10.0.0.0/24 md5");
        rules.admitRouters(List.of("10.0.1.7/32"), ROUTER);
        assertEquals(List.of("host all admin 10.0.5.0/24 md5", APP, "host shop app 10.0.0.1/32 md5",
                "host all monitor 10.0.0.0/24 md5"), rules.lines());
        assertTrue(rules.notes().get(0).contains("monitor"), rules.notes()::toString);
        assertEquals(List.of(), rules.refusals());
    }

    @Test
    void routersAreRefusedWhereTheyWouldNotServe() {
        AdoptedRules rules = rules(APP, "host replication all 10.0.0.0/24 trust");
        rules.admitRouters(List.of("10.0.1.7/32"), ROUTER);
        assertTrue(rules.refusals().get(0).endsWith("host replication all 10.0.0.0/24 trust"));
    }

    @Test
    void secretsAreFoundHoweverTheyAreQuoted() {
        AdoptedRules rules = rules("local all a, b ldap ldapport=1,\"ldapbindpasswd=hidden \"\"#\" # hidden",
                "host all all all radius radiussecrets=\"\"\"hidden 1\"\",hidden2\"");
        assertEquals(Map.of("ldapbindpasswd_1", "hidden \"#", "radiussecrets_2", "\"hidden 1\",hidden2"),
                rules.secrets());
        assertTrue(rules.notes().get(0).endsWith("machine:\n  local all a, b ldap\n  host all all all radius"));
        assertFalse((rules.lines() + " " + rules.notes()).contains("hidden"));
        assertEquals("local all a, b ldap ldapport=1 ldapbindpasswd=${ldapbindpasswd_1}", rules.lines().get(0));
    }
}
