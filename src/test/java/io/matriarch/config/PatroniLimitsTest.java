package io.matriarch.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values with which Patroni runs are not refused. */
class PatroniLimitsTest {

    @TempDir
    private Path directory;

    private AgentConfig load(String section) throws Exception {
        return Configs.load(directory, Configs.SMALLEST + section + "\n").config();
    }

    @ParameterizedTest
    @ValueSource(strings = {"primary_start_timeout: 99999999999", "master_stop_timeout: 99999999999",
        "max_timelines_history: 99999999999", "max_timelines_history: -1", "primary_race_backoff: -1",
        "synchronous_node_count: 99999999999", "ttl: 30.0", "maximum_lag_on_failover: 1e6",
        "maximum_lag_on_syncnode: '0x100'", "postgresql: {pg_ctl_timeout: 99999999999}"})
    void aDynamicNumberIsAccepted(String setting) throws Exception {
        String bootstrap = "bootstrap: {initdb: {auth: md5}, dcs: {" + setting + "}}\n";
        assertEquals(List.of(), Configs.warnings(directory, Configs.SMALLEST + bootstrap));
    }

    @Test
    void aHugeTimeoutDoesNotOverflow() {
        assertEquals(Integer.MAX_VALUE,
            ToolSettings.STANDARD.over(Map.of("pg_ctl_timeout", 1L << 32)).pgCtlTimeoutSeconds());
    }

    @Test
    void aNegativePriorityCountsAsZero() throws Exception {
        TagsConfig tags = load("tags: {failover_priority: -1, sync_priority: -1}").tags();
        assertTrue(tags.nofailover() && tags.nosync(), tags::toString);
    }

    @Test
    void aTagOfTheUserMayBeAListOrAMapping() throws Exception {
        assertEquals(Map.of("teams", List.of("a", "b"), "place", Map.of("rack", 7)),
            load("tags: {teams: [a, b], place: {rack: 7}}").tags().all());
    }

    @Test
    void aTagThatTheAgentReadsMayNot() throws Exception {
        List<String> problems =
            Configs.problems(directory, Configs.SMALLEST + "tags: {replicatefrom: [a]}\n", Map.of());
        assertTrue(problems.get(0).contains("tags.replicatefrom"), problems::toString);
    }
}
