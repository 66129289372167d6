package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.DynamicConfig;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.TimelineHistory;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A mistyped name removes nothing. */
class RemovePlanTest {

    @Test
    void aClusterThatNobodyKnows() {
        ClusterView nothing = new ClusterView(new Revision(1), Optional.empty(), Optional.empty(), new TreeMap<>(), DynamicConfig.ABSENT, Optional.empty(),
                TimelineHistory.ABSENT, ClusterStatus.EMPTY, Optional.empty(), Map.of());
        PlanGround ground = PlanGround.of("mian", nothing, Map.of(), Instant.EPOCH);
        Plan plan = RemovePlan.of(ground, ClusterKeys.of("service", "mian"), Optional.empty());
        assertEquals(List.of("Would be done: nothing, because the store has no cluster mian",
                "No member leads afterwards. No write fails. No commit is lost.",
                "matriarch remove mian"), plan.lines("matriarch remove mian"));
    }
}
