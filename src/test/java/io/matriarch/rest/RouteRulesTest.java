package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.ClusterDocuments;
import io.matriarch.cluster.ClusterKeys;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.RouteReport;
import io.matriarch.cluster.StoredKey;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.cluster.Versioned;
import io.matriarch.harness.SampleUpgrade;
import io.matriarch.loop.NodeStatus;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteRulesTest {

    @Test
    void aPrimaryInFailsafeModeGetsClientsAlthoughTheStandbysSeeNoLock() {
        Situations.Node standby = Situations.replica();
        standby.cluster.leader = Optional.empty();
        assertEquals(100, lead(standby).revision());
        standby.given = Optional.of(Situations.NOW.plus(Duration.ofSeconds(2)));
        assertEquals(0, lead(standby).revision(), "a router takes the lead from the highest revision");

        Situations.Node primary = Situations.primary();
        primary.cluster.leader = Optional.empty();
        primary.promised = standby.given;
        assertEquals(Optional.of("a"), lead(primary).leader());
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, false"})
    void aReplicaThatLacksItsStreamGetsNoReadersButStillPassesItsHealthCheck(boolean lacksStream, boolean getsReaders) {
        Situations.Node replica = Situations.replica();
        replica.receiver = Optional.empty();
        replica.lacksStream = lacksStream;
        assertEquals(getsReaders, RouteRules.report("main", replica.status(), Situations.NOW, Map.of(),
                InetAddress.getLoopbackAddress(), Optional.empty()).server().replica());
        assertEquals(ProbeRules.UP,
                ProbeRules.health("/replica", Query.NONE, Optional.of(replica.status()), Situations.NOW));
    }

    private static RouteReport.Lead lead(Situations.Node node) {
        return RouteRules.report("main", node.status(), Situations.NOW, Map.of(), InetAddress.getLoopbackAddress(),
                Optional.empty()).lead();
    }

    /** Routers wait twice as long as the reported outage. */
    @ParameterizedTest
    @CsvSource({"false, 5", "true, 20"})
    void theOutageOfAnUpgradeAllowsForItsConsumers(boolean carriesSlots, int seconds) {
        UpgradeOperation stopping = SampleUpgrade.begun().with(next -> {
            next.step = UpgradeOperation.Step.STOPPING;
            next.reports.add(new UpgradeOperation.Report(SampleUpgrade.A, Optional.empty(), List.of(), List.of(),
                    Optional.of(Duration.ofSeconds(3)), carriesSlots));
        });
        String stored = Versioned.text(stopping);
        assertEquals(carriesSlots, stored.contains("carries_slots"));
        ClusterKeys keys = ClusterKeys.of("service", "main");
        ClusterView view = ClusterDocuments.view(keys, new Revision(9),
                List.of(new StoredKey(keys.currentOperation(), stored, new Revision(3), LeaseId.NONE)));
        NodeStatus usual = Situations.replica().status();
        NodeStatus status = new NodeStatus(usual.taken(), Optional.of(view), usual.clusterSeen(), usual.dcsLastSeen(),
                usual.lock(), usual.promised(), usual.postgres(), usual.task(), usual.settings(), usual.tags(),
                usual.decision(), usual.nextTick());
        assertEquals(Optional.of(Duration.ofSeconds(seconds)), RouteRules.report("main", status, Situations.NOW,
                Map.of(), InetAddress.getLoopbackAddress(), Optional.empty()).lead().outage());
    }
}
