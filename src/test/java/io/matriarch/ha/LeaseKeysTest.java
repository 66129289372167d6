package io.matriarch.ha;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.config.ConfigLoader;
import io.matriarch.config.DynamicCheck;
import io.matriarch.config.LoadedConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

/** {@code leader_lease} and {@code max_leader_lease}, in a member's file and in the dynamic configuration. */
class LeaseKeysTest {

    private static final String FILE = """
            scope: test
            name: m1
            restapi: {listen: '127.0.0.1:8008'}
            postgresql:
              listen: 127.0.0.1:5432
              data_dir: /d/pg
              authentication: {superuser: {username: boss}, replication: {username: stream}}
            """;
    private static final String PEER = "raft: {self_addr: '127.0.0.1:2380', data_dir: /d/raft, %s}\n";
    private static final String BOOTSTRAP = PEER.formatted("") + "bootstrap: {initdb: {auth: md5}, dcs: {%s}}";

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "file [{0}], dynamic [{1}]")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        ""                                     | ""                                       | 2500  | 30000
        ""                                     | leader_lease: 10                         | 10000 | 30000
        ""                                     | leader_lease: 1.5                        | 1500  | 30000
        ""                                     | leader_lease: 1500ms, ttl: 60            | 1500  | 60000
        ""                                     | max_leader_lease: 5s                     | 2500  | 5000
        ""                                     | leader_lease: 4, max_leader_lease: 4     | 4000  | 4000
        ""                                     | leader_lease: 4, max_leader_lease: ttl   | 4000  | 30000
        ""                                     | leader_lease: 2500                       | 30000 | 30000
        ""                                     | max_leader_lease: 7d, ttl: 20            | 2500  | 20000
        ""                                     | leader_lease: soon, max_leader_lease: 5  | 2500  | 5000
        ""                                     | leader_lease: 0, max_leader_lease: [1]   | 2500  | 30000
        ""                                     | leader_lease: 8, max_leader_lease: 5     | 8000  | 30000
        leader_lease: 4                        | ""                                       | 4000  | 4000
        leader_lease: 4                        | leader_lease: 10, max_leader_lease: 20   | 4000  | 4000
        leader_lease: 2.5, max_leader_lease: ttl | leader_lease: 10, max_leader_lease: 20 | 2500  | 30000
        max_leader_lease: 6                    | leader_lease: 4, max_leader_lease: 20    | 4000  | 6000
        max_leader_lease: 6                    | leader_lease: 10                         | 6000  | 6000
        max_leader_lease: ttl                  | max_leader_lease: 5                      | 2500  | 30000
        leader_lease: 45                       | ttl: 60                                  | 45000 | 45000
        leader_lease: 45                       | ""                                       | 30000 | 30000
        max_leader_lease: 90                   | ttl: 60                                  | 2500  | 60000
        """)
    void theFileWinsAndTtlCapsBoth(String file, String dynamic, long lease, long most) throws Exception {
        HaSettings settings = SettingsMerge.of(load(PEER.formatted(file)).config(), document(dynamic));
        assertEquals(List.of(lease, most), millis(settings));
    }

    @Test
    void anAgentWithoutAPeerFollowsTheKeys() throws Exception {
        LoadedConfig loaded = load("raft: {partner_addrs: ['127.0.0.1:2380']}");
        assertEquals(List.of(8_000L, 30_000L), millis(SettingsMerge.of(loaded.config(), document("leader_lease: 8"))));
    }

    @Test
    void withAnExternalEtcdTheLeaseIsTtl() throws Exception {
        LoadedConfig loaded = load("etcd3: {hosts: '127.0.0.1:2379'}");
        HaSettings settings = SettingsMerge.of(loaded.config(), document("leader_lease: 8, max_leader_lease: 9"));
        assertEquals(List.of(30_000L, 0L), millis(settings));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        leader_lease: soon                   | leader_lease: 'soon' is not valid; allowed: at least 1s
        leader_lease: 0.9                    | leader_lease: '0.9' is not valid; allowed: at least 1s
        leader_lease: -3                     | leader_lease: '-3' is not valid; allowed: at least 1s
        leader_lease: true                   | leader_lease: 'true' is not valid; allowed: at least 1s
        max_leader_lease: 2                  | max_leader_lease: '2' is not valid; allowed: at least 2500ms
        leader_lease: 8, max_leader_lease: 5 | max_leader_lease: '5' is not valid; allowed: at least 8s
        """)
    void anInvalidValueIsRefusedButStopsNoAgent(String dynamic, String refusal) throws Exception {
        String expected = refusal + ", as a number of seconds or with a unit, for example 2.5, 2.5s or 2500ms";
        assertEquals(List.of(expected), DynamicCheck.broken(Map.of(), document(dynamic)));
        assertEquals(1, load(BOOTSTRAP.formatted(dynamic)).warnings().size());
    }

    @Test
    void aValueAboveTtlIsAcceptedWithARemark() {
        Map<String, Object> above = document("leader_lease: 40, max_leader_lease: 1min");
        assertEquals(List.of(), DynamicCheck.broken(Map.of(), above));
        assertEquals(List.of("leader_lease: 40s is above ttl; 30s will be used",
                "max_leader_lease: 60s is above ttl; 30s will be used"), DynamicCheck.remarks(above));
        assertEquals(List.of(), DynamicCheck.remarks(document("leader_lease: 30, max_leader_lease: ttl")));
    }

    @Test
    void bootstrapKnowsTheKeys() throws Exception {
        LoadedConfig loaded = load(BOOTSTRAP.formatted("leader_lease: 5s, max_leader_lease: 9"));
        assertEquals(List.of(), loaded.warnings());
        HaSettings first = SettingsMerge.of(loaded.config(), loaded.config().bootstrap().dcs());
        assertEquals(List.of(5_000L, 9_000L), millis(first));
    }

    private LoadedConfig load(String more) throws Exception {
        return ConfigLoader.load(Optional.of(Files.writeString(directory.resolve("m.yml"), FILE + more)), Map.of());
    }

    private static Map<String, Object> document(String keys) {
        return new Yaml().load("{" + keys + "}");
    }

    private static List<Long> millis(HaSettings settings) {
        return List.of(settings.leaderLease().toMillis(), settings.options().maxLeaderLease().toMillis());
    }
}
