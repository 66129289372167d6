package io.matriarch.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** An agent that runs behind a closed REST port. */
class RestPortTest {

    private final Patient patient = new Patient();

    private void block(String member, String... others) {
        for (String other : others) {
            patient.plant(other, "mesh.links", List.of(new HashMap<>(
                    Map.of("member", member, "rest", "no connection to " + member + ":8008"))));
        }
    }

    @Test
    void thePrimarysPortIsOneFindingFromEveryNode() {
        block("a", "b", "c");
        assertEquals(List.of("critical rest-blocked a"), patient.summary());
        patient.silence("a");
        assertEquals(List.of("critical rest-blocked a"), patient.summary());
        patient.assertSays("a:8008");
        patient.assertSays("no writes");
    }

    @Test
    void aReplicaWhoseRaftPeerAnswersIsNotStarted() {
        patient.silence("c");
        block("c", "a", "b");
        assertEquals(List.of("critical rest-blocked c"), patient.summary());
        patient.plant("a", "mesh.links.0.raft", "no connection to c:1");
        assertEquals(List.of("warning replica-down c"), patient.summary());
    }

    @Test
    void theHolderOfTheLockIsNotStarted() {
        patient.silence("a");
        patient.assertSays("http://a:8008");
        assertFalse(patient.commands().contains("systemctl"), patient.commands());
    }
}
