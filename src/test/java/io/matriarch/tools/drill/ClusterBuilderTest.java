package io.matriarch.tools.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterBuilderTest {

    private static final String TTL = "bootstrap.dcs.ttl";

    @TempDir
    private Path dir;

    @Test
    void changesReachAllNodesOrOneInTheirOrder() {
        LocalCluster cluster = builder().everyNode(settings -> settings.change(TTL, 20))
                .node("node2", settings -> settings.change(TTL, 25)).create();
        assertEquals(List.of("20", "25", "20"),
                cluster.agents().stream().map(agent -> YamlSettings.of(agent).get(TTL)).toList());
    }

    @Test
    void aChangeOfAMissingSettingFails() {
        assertThrows(DrillException.class, builder().everyNode(settings -> settings.remove("tags"))::create);
    }

    @Test
    void aChangeOfAMissingNodeFails() {
        assertThrows(IllegalArgumentException.class, builder().node("node4", settings -> settings.remove(TTL))::create);
    }

    @Test
    void aPlanKeepsEveryChoiceAndRefusesToLoseAChange() {
        LocalCluster.Plan plan = builder().size(2).replication(Replication.SYNC).launchThrough(List.of("env")).plan();
        assertEquals(List.of("env", "matriarch"), plan.launch().command());
        assertEquals(plan, ClusterBuilder.from(plan).plan());
        assertThrows(IllegalStateException.class, builder().everyNode(settings -> settings.remove(TTL))::plan);
    }

    private ClusterBuilder builder() {
        return ClusterBuilder.in(dir).binDir(Path.of("/usr/bin")).account(new ServerAccount(Optional.empty()))
                .launch(AgentLaunch.launcher(Path.of("matriarch")));
    }
}
