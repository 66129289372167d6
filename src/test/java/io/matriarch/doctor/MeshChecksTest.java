package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The key and the status of b say that its server runs, but they are older than the probe of its port. */
class MeshChecksTest {

    private final Patient patient = new Patient();

    @BeforeEach
    void closeThePort() {
        patient.plant("a", "mesh.links.0.postgres", "no connection to b:5432");
    }

    private boolean blamesTheNetwork() {
        return patient.summary().contains("critical net-partial a");
    }

    @Test
    void aServerThatHasStoppedMeanwhileIsNoNetworkFault() {
        assertEquals(List.of("critical net-partial a"), patient.summary());
        patient.plant("b", "server.running", false);
        assertFalse(blamesTheNetwork());
    }

    @Test
    void aServerThatDoesNotListenYetIsNoNetworkFault() {
        patient.plant("b", "server.silence", "Connection refused");
        assertFalse(blamesTheNetwork());
    }

    @Test
    void theOtherPortsOfAStoppedServerStillCount() {
        patient.plant("b", "server.running", false);
        patient.plant("a", "mesh.links.0.raft", "no connection to b:1");
        assertTrue(blamesTheNetwork());
        patient.assertSays("cannot reach the Raft port of b");
    }
}
