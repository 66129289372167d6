package io.matriarch.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouterReaderTest {

    private static LoadedRouter load(String section) throws ConfigException {
        return ConfigLoader.loadRouter(Optional.empty(), Map.of("PATRONI_CONFIGURATION", "router: " + section), true);
    }

    @Test
    void aPeerThatWaitsForItsAgentLeavesTheRouterToIt() throws Exception {
        LoadedRouter loaded = ConfigLoader.loadRouter(Optional.empty(),
                Map.of("PATRONI_CONFIGURATION", "{postgresql: {data_dir: /data}, router: {listen: '127.0.0.1:5000'}}"), false);
        assertEquals(Optional.empty(), loaded.router());
        assertEquals(List.of(), loaded.warnings());
    }

    @Test
    void defaults() throws ConfigException {
        LoadedRouter loaded = load("{listen: 0.0.0.0:5000, replicas: 0.0.0.0:5001, members: [db_1, 'https://[fd00::1]:8443/patroni'], hodl: 3}");
        assertEquals(new RouterConfig(new HostPort("0.0.0.0", 5000), Optional.of(new HostPort("0.0.0.0", 5001)), Duration.ofSeconds(10),
                Stream.of("127.0.0.0/8", "::1").map(text -> Network.parse(text).orElseThrow()).toList(), new RouterConfig.ReplicaFilter(16 << 20, Map.of()),
                new RouterConfig.Limits(10_000, 1_000), List.of("http://db_1:8008", "https://[fd00::1]:8443"), Optional.empty()), loaded.router().orElseThrow());
        assertTrue(loaded.warnings().toString().matches(".*router.allow is not set.*did you mean router.hold.*"), loaded.warnings()::toString);
    }

    @Test
    void theFallbackToThePrimaryIsOptional() throws ConfigException {
        LoadedRouter loaded = load("{listen: 127.0.0.1:5000, members: [a], fallback_to_primary: true}");
        assertEquals(List.of(), loaded.warnings());
        assertTrue(loaded.router().orElseThrow().fallbackToPrimary());
    }

    @Test
    void tagsAreAsHealthChecksCompareThem() throws ConfigException {
        assertEquals(Map.of("site", "East", "reports", "true", "rack", "7"),
                load("{listen: 'a:1', members: a, tags: {site: East, reports: yes, rack: 7}}").router().orElseThrow().filter().tags());
    }

    @Test
    void anAgentHasNoneUnlessItIsAskedForAndBeginsWithItself() throws ConfigException {
        Optional<Path> sample = Optional.of(Path.of("config/samples/matriarch.yml"));
        assertEquals(Optional.empty(), ConfigLoader.load(sample, Map.of()).config().router());
        AgentConfig agent = ConfigLoader.load(sample, Map.of("MATRIARCH_ROUTER_LISTEN", "*:5000", "MATRIARCH_ROUTER_ALLOW", "10.0.0.0/8,fd00::/8")).config();
        assertEquals(List.of("http://" + agent.restapi().connectAddress()), agent.router().orElseThrow().members());
        assertEquals(2, agent.router().orElseThrow().allow().size());
        assertTrue(assertThrows(ConfigException.class, () -> ConfigLoader.load(sample, Map.of("MATRIARCH_ROUTER_LISTEN", "*:5432"))).getMessage()
                .contains("postgresql.listen and router.listen both use port 5432"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            off                                                  | the section router with listen
            {members: a}                                         | router.listen
            {listen: 5000, members: a}                           | router.listen
            {listen: "a:1"}                                      | router.members
            {listen: "a:1", members: ["http://me:secret@a:8008"]} | router.members
            {listen: "a:1", members: a, allow: [10.0.0.0/33]}    | router.allow
            {listen: "a:1", members: a, allow: [10.0.0.300]}     | router.allow
            {listen: "a:1", members: a, allow: [app.example]}    | router.allow
            {listen: "a:1", members: a, hold: soon}              | router.hold
            {listen: "a:1", members: a, max_lag: 10s}            | router.max_lag
            """)
    void errorsNameTheKey(String section, String named) {
        String message = assertThrows(ConfigException.class, () -> load(section)).getMessage();
        assertTrue(message.contains(named) && !message.contains("secret"), message);
    }
}
