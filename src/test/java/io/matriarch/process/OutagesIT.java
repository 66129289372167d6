package io.matriarch.process;

import io.matriarch.harness.Part;
import io.matriarch.tools.drill.LocalNetwork;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** One cluster with quorum commit through outages of one node, of two and of all. Each test leaves it whole, and can run alone. */
@Tag(Part.TIMING)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OutagesIT {

    private RunningCluster running;

    @BeforeAll
    void start(@TempDir Path dir) {
        running = RunningCluster.withProductionLease(dir, LocalNetwork.loopback());
        running.writeSlowly();
    }

    @AfterAll
    void stop() {
        if (running != null) {
            running.close();
        }
    }

    @Test
    @Order(1)
    void killedAtEveryStepOfAFailover() throws Exception {
        FailoverKills.play(running);
    }

    @Test
    @Order(2)
    void aSlowStartIsGivenUpForAMemberWithEveryCommit() throws Exception {
        SlowStart.play(running);
    }

    @Test
    @Order(3)
    void theGroupFormsAnewAndTheMemberWithTheMostDataLeads() throws Exception {
        LostStore.play(running);
    }

    @Test
    @Order(4)
    void aClusterIsListedAndRemovedWhileNoAgentRuns() throws Exception {
        StoppedCluster.play(running);
    }
}
