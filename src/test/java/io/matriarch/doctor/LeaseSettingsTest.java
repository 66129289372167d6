package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.ConfigDocument;
import io.matriarch.config.DynamicCheck;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

/** What {@code doctor} says about the lease keys of the dynamic configuration. */
class LeaseSettingsTest {

    private final Patient patient = new Patient();

    @BeforeEach
    void allFollowTheDynamicConfiguration() {
        List.of("a", "b", "c").forEach(member -> patient.plant(member, "host.lease_source", LeaseSource.DYNAMIC));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        raft: {partner_addrs: ['p:1']}                        | dynamic
        raft: {partner_addrs: ['p:1'], leader_lease: 2.5}     | file
        raft: {partner_addrs: ['p:1'], max_leader_lease: ttl} | file_limit
        etcd3: {host: 'store:2379'}                           | etcd
        """)
    void aMemberTellsWhatDecidesOnItsLease(String store, String source) throws Exception {
        String file = """
                scope: main
                name: b
                restapi: {listen: 'b:8008'}
                postgresql:
                  listen: b:5432
                  data_dir: /data
                  authentication: {replication: {username: replicator}, superuser: {username: postgres}}
                """ + store;
        assertEquals(source, LeaseSource.of(ConfigDocument.of(Map.of("config.yml", file)).member()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        etcd       | leader_lease: 8     | CONFIG_IGNORED    | no effect with an external etcd
        ''         | max_leader_lease: 8 | CONFIG_IGNORED    | older than 0.5.0
        file       | max_leader_lease: 8 | CONFIG_OVERRIDDEN | raft.leader_lease on b
        file_limit | max_leader_lease: 8 | CONFIG_OVERRIDDEN | raft.max_leader_lease on b
        file_limit | leader_lease: 8     | CONFIG_OVERRIDDEN | raft.max_leader_lease on b
        """)
    void keysWithoutEffectAreReported(String source, String keys, Check check, String words) {
        List<Finding> found = examine("b", source, keys);
        assertEquals(List.of(check), found.stream().map(Finding::check).toList());
        assertTrue(found.get(0).meaning().contains(words), found::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        dynamic    | leader_lease: 8
        file_limit | leader_lease: 2
        file       | ttl: 30
        etcd       | ttl: 30
        ''         | ttl: 30
        """)
    void keysThatActOrAreAbsentAreNoFinding(String source, String keys) {
        assertEquals(List.of(), examine("b", source, keys));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        dynamic | ttl: 30             |              | 4000  | 5000  | -s leader_lease=5000ms
        dynamic | ttl: 30             |              | 15000 | 2500  | -s leader_lease=19000ms
        dynamic | max_leader_lease: 5 |          | 9200  | 5000  | -s leader_lease=11000ms -s max_leader_lease=11000ms
        dynamic | ttl: 30             |              | 29000 | 30000 | -s leader_lease=39000ms -s ttl=39
        file    | ttl: 30             |              | 4000  | 2500  | -s leader_lease=5000ms
        etcd    | ttl: 30             |              | 35000 | 30000 | -s ttl=47
        dynamic | max_leader_lease: 3 | slow_network | 4000  | 3000  | -s max_leader_lease=5000ms
        dynamic | max_leader_lease: 5 | starved      | 10000 | 5000  | -s max_leader_lease=10000ms
        """)
    void aFindingAboutDelaysPrintsACommandThatIsAccepted(String source, String keys, String cause, int gap, int lease,
            String options) {
        if (cause != null) {
            patient.plant("a", "host." + cause, true);
        }
        patient.plant("a", "host.worst_stall", gap);
        patient.plant("a", "host.lease", lease);
        Remedy fix = examine("a", source, keys).get(0).fix();
        assertEquals("matriarch edit-config main " + options, fix.command().orElseThrow());
        assertEquals(source.equals("file"), fix.step().contains("remove raft.leader_lease"), fix::step);
        Map<String, Object> changed = new HashMap<>(patient.config);
        changed.putAll(new Yaml().load(options.replace("-s ", "\n").replace("=", ": ")));
        assertEquals(List.of(), DynamicCheck.remarks(changed));
    }

    private List<Finding> examine(String member, String source, String keys) {
        patient.plant(member, "host.lease_source", source);
        patient.config.putAll(new Yaml().load(keys));
        return patient.examine();
    }
}
