package io.matriarch.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which changes of the dynamic configuration are refused. */
class DynamicCheckTest {

    private static final Map<String, Object> GOOD = Map.of("ttl", 30, "loop_wait", "10", "synchronous_mode", "quorum", "pause", true,
            "member_slots_ttl", "30min", "standby_cluster", Map.of("host", "x"), "anything", List.of(1, Map.of()),
            "postgresql", Map.of("use_pg_rewind", true, "parameters", Map.of("max_connections", 100, "work_mem", "8MB")));

    private static List<String> changed(String key, Object value) {
        Map<String, Object> after = new HashMap<>(GOOD);
        after.put(key, value);
        return DynamicCheck.broken(GOOD, after);
    }

    @Test
    void whatAgentsCanUseIsTaken() {
        assertEquals(List.of(), DynamicCheck.broken(Map.of(), GOOD));
        assertEquals(List.of(), changed("ttl", null));
        assertEquals(List.of(), changed("ttl", 5), "agents use the least that is allowed");
        assertEquals(List.of(), changed("synchronous_mode", "on"));
        assertEquals(List.of(), changed("maximum_lag_on_failover", 0));
    }

    @Test
    void whatNobodyCouldUseIsNamed() {
        assertEquals(1, changed("ttl", "soon").size());
        assertEquals("ttl: 'soon' is not valid", changed("ttl", "soon").get(0).split(";")[0]);
        assertEquals("synchronous_mode: 'perhaps' is not valid; allowed: true, false or quorum", changed("synchronous_mode", "perhaps").get(0));
        assertEquals(1, changed("pause", "maybe").size());
        assertEquals(1, changed("manage_synchronized_standby_slots", "maybe").size());
        assertEquals(1, changed("slots", Map.of("s", Map.of("type", "physical", "failover", true))).size());
        assertEquals(1, changed("slots", Map.of("s", Map.of("database", "d", "plugin", "p", "failover", "x"))).size());
        assertEquals(1, changed("maximum_lag_on_failover", "1MB").size());
        assertEquals(1, changed("synchronous_node_count", 0).size());
        assertEquals("postgresql.parameters.max_connections: '0' is not valid; allowed: a whole number from 1 to 262143",
                changed("postgresql", Map.of("parameters", Map.of("max_connections", 0))).get(0));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
        pg_hba                    | host all all all trust | a list of strings, one per line
        pg_hba_primary            | host all all all trust | a list of strings, one per line
        pg_ident_standby_leader   | map a b                | a list of strings, one per line
        parameters_replica        | work_mem               | a mapping (keys with values)
        use_unix_socket           | perhaps                | true or false (also on, off, yes, no)
        use_unix_socket_repl      | 7                      | true or false (also on, off, yes, no)
        config_base_name          | ../server              | the name of the server's configuration file without .conf and without a directory, of letters, digits, dots, - and _, for example postgresql
        """)
    void ofTheServer(String key, String value, String allowed) {
        assertEquals(List.of("postgresql." + key + ": '" + value + "' is not valid; allowed: " + allowed),
                changed("postgresql", Map.of(key, value)));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        slots: {DR-Site: }                                    | slots.DR-Site: 'DR-Site' is not valid
        slots: {a: physical}                                  | slots.a: 'physical' is not valid; allowed: a mapping
        slots: {a: {type: logical, plugin: pgoutput}}         | slots.a.database: missing
        permanent_slots: {a: {type: phisical}}                | permanent_slots.a.type: 'phisical' is not valid
        {slots: {a: {}}, permanent_slots: {b: {}}}            | slots: ignored, because permanent_slots takes precedence
        ignore_slots: {name: a}                               | ignore_slots: '{name=a}' is not valid; allowed: a list of mappings
        ignore_slots: [a]                                     | ignore_slots: '[a]' is not valid; allowed: a list of mappings
        standby_cluster: {host: x, port: five}                | standby_cluster.port: 'five' is not valid
        standby_cluster: {primary_slot_name: x}               | standby_cluster.host: missing, and so are port and restore_command
        """)
    void slotsAndStandbyClustersThatNobodyCouldUse(String written, String sentence) {
        Map<String, Object> document = new org.yaml.snakeyaml.Yaml().load(written);
        List<String> remarks = DynamicCheck.remarks(document);
        assertEquals(1, remarks.size(), remarks.toString());
        assertTrue(remarks.get(0).startsWith(sentence), remarks.toString());
    }

    @Test
    void slotsThatAgentsMakeAreTaken() {
        Map<String, Object> document = new org.yaml.snakeyaml.Yaml().load("{slots: {a: , b: {}, c: false, d: {type: physical, cluster_type: standby},"
                + " e: {database: x, plugin: y}}, ignore_slots: [{name: z}], standby_cluster: {restore_command: cp, port: '5433'}}");
        assertEquals(List.of(), DynamicCheck.remarks(document));
    }

    @Test
    void aParameterHasASingleValue() {
        assertEquals(List.of("postgresql.parameters_primary.work_mem: '[1MB]' is not valid; allowed: a single value"),
                changed("postgresql", Map.of("parameters_primary", Map.of("work_mem", List.of("1MB")))));
    }

    @Test
    void settingsOfOneRoleAreTaken() {
        assertEquals(List.of(), changed("postgresql", Map.of("pg_hba_primary", List.of("host all all all trust"), "krbsrvname", "pg",
                "parameters_standby_leader", Map.of("work_mem", "1MB", "fsync", true), "use_unix_socket", "on", "config_base_name", "a-b.c")));
    }

    @Test
    void anOldFaultIsNotHeldAgainstAChange() {
        assertEquals(List.of(), DynamicCheck.broken(Map.of("ttl", "soon"), Map.of("ttl", "soon", "loop_wait", 5)));
        assertEquals(1, DynamicCheck.broken(Map.of("ttl", "soon"), Map.of("ttl", "later")).size());
    }

    @Test
    void agentsSayWhatTheyTakeOtherwise() {
        assertEquals(List.of(), DynamicCheck.remarks(GOOD));
        assertEquals(List.of("pause: 'maybe' is not valid; allowed: true or false (also on, off, yes, no)", "ttl: 5 is below 20; 20 will be used",
                "loop_wait + 2 * retry_timeout is above ttl (10 + 2 * 10 > 20); the agent will shorten them"),
                DynamicCheck.remarks(Map.of("ttl", 5, "pause", "maybe")));
    }
}
