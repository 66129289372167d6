package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Operation;
import io.matriarch.ha.StandbyCluster;
import io.matriarch.ha.Upstream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A site that is demoted while the other one is on an earlier timeline, or partly down. */
class LaggingSiteIT extends TwoMembers {
    @Test
    void keepsItsCommits() throws Exception {
        pair();
        b.mustRun(new Operation.Follow(Optional.empty()));
        a.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, START));
        a.mustRun(new Operation.StartReplica(Optional.empty(), START));
        a.mustRun(new Operation.Promote());
        a.sql("INSERT INTO t VALUES (7)");
        a.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, START));

        Map<String, Object> section = Map.of("host", b.asUpstream().host(), "port", b.asUpstream().port());
        assertTrue(a.postgres.applySettings(
                Map.of("standby_cluster", section, "postgresql", Map.of("use_pg_rewind", false))));
        Optional<Upstream> remote = StandbyCluster.ofSection(section).orElseThrow().upstream();
        a.mustRun(new Operation.StartReplica(remote, START));
        assertEquals("1", a.ask("SELECT count(*) FROM t WHERE i = 7"));
        long postmaster = a.postmasterPid();
        a.mustRun(new Operation.Follow(remote));
        assertEquals(postmaster, a.postmasterPid());
    }

    @Test
    void aHostThatHangsDoesNotHideTheNextOne() throws Exception {
        pair();
        a.mustRun(new Operation.Stop(Operation.StopMode.FAST, true, START));
        int port = b.asUpstream().port();
        try (ServerSocket silent = new ServerSocket(port, 50, InetAddress.getByName("127.0.0.2"))) {
            String hosts = silent.getInetAddress().getHostAddress() + "," + b.asUpstream().host();
            Map<String, Object> section = Map.of("host", hosts, "port", port);
            assertTrue(a.postgres.applySettings(Map.of("standby_cluster", section)));
            a.mustRun(new Operation.StartReplica(StandbyCluster.ofSection(section).orElseThrow().upstream(), START));
            assertEquals("t", a.ask("SELECT pg_is_in_recovery()"));
        }
    }
}
