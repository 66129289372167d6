package io.matriarch.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.contract.MemoryReplicatedStore;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.dcs.WriteResult;
import io.matriarch.tools.NotedRemoval;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemovalAttemptTest {

    private static final String FORMER = "7000000000000000001";
    private static final Optional<String> PRESENT = Optional.of("7000000000000000002");
    private static final Duration SOON = Duration.ofMillis(20);

    private final MemoryReplicatedStore store = new MemoryReplicatedStore();
    private final StoreDcs dcs = new StoreDcs(store, ClusterKeys.of("service", "demo"));
    private NotedRemoval note;

    @BeforeEach
    void noteTheRemoval(@TempDir Path dir) throws IOException {
        dcs.writeInitialize(FORMER, true, SOON);
        note = new NotedRemoval(Files.writeString(dir.resolve("note"), FORMER), FORMER);
    }

    @Test
    void anAgentThatKeepsTheLockOfItsPrimaryRemovesNothing() throws Exception {
        assertInstanceOf(WriteResult.Rejected.class, remove(true));
        assertEquals(Optional.of(FORMER), identifier());
    }

    @Test
    void aCallWithoutAnAnswerIsRepeated() throws Exception {
        store.failNext(MemoryReplicatedStore.Fault.LOST);
        assertInstanceOf(WriteResult.Applied.class, remove(false));
        assertEquals(PRESENT, identifier());
    }

    private WriteResult remove(boolean keptHere) throws IOException, InterruptedException {
        return new RemovalAttempt(dcs, Optional.empty(), () -> keptHere).remove(note, PRESENT);
    }

    private Optional<String> identifier() {
        return dcs.view(Duration.ZERO, SOON).orElseThrow().initialize();
    }
}
