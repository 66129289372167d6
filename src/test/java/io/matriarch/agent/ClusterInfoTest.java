package io.matriarch.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.matriarch.cluster.ClusterKeys;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The label by which a monitor groups members. */
class ClusterInfoTest {

    private static String id(Optional<String> store, String namespace, String system) {
        return ClusterInfo.of(store, ClusterKeys.of(namespace, "main"), system).get(0).labels().get("cluster_id");
    }

    @Test
    void theIdIsTheSameInEveryReleaseAndAfterAMajorUpgrade() {
        assertEquals("97846c7a", id(Optional.of("store"), "/service", "7"));
        assertEquals("97846c7a", id(Optional.of("store"), "service/", "8"));
    }

    @Test
    void anotherStoreOrNamespaceIsAnotherCluster() {
        String id = id(Optional.of("store"), "/service", "7");
        assertNotEquals(id, id(Optional.of("other"), "/service", "7"));
        assertNotEquals(id, id(Optional.of("store"), "/other", "7"));
    }

    @Test
    void anUnknownStoreGivesNoId() {
        assertEquals("", id(Optional.empty(), "/service", "7"));
    }
}
