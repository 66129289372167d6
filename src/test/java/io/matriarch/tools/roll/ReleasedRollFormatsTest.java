package io.matriarch.tools.roll;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.contract.MemoryReplicatedStore;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import io.matriarch.tools.roll.RollStep.Action;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The progress of a roll that a released version began is understood. {@code released/WriteFormats.java} wrote the values. */
class ReleasedRollFormatsTest {

    private static final String SINCE = "2026-01-02T03:04:05Z";
    private static final List<String> MEMBERS = List.of("node1", "node2", "node3");
    private static final List<Action> ACTIONS = List.of(Action.INSTALL, Action.RESTART, Action.REBOOT, Action.SWITCHOVER, Action.RESTART_PRIMARY);

    @ParameterizedTest
    @MethodSource("io.matriarch.harness.Releases#formats")
    void theProgressIsReadBetweenStepsAndDuringEachKindOfStep(Path written) throws IOException {
        List<String> values = Files.readAllLines(written.resolve("roll-progress"));
        assertEquals(new RollProgress(RollOrder.Kind.RESTART.word(), SINCE, MEMBERS, List.of(), List.of("node1"), 5_000_000_000L, Optional.empty()),
                read(values.get(0)));
        for (int i = 0; i < ACTIONS.size(); i++) {
            RollProgress progress = read(values.get(i + 1));
            assertEquals(new RollProgress(RollOrder.Kind.POSTGRES.word(), SINCE, MEMBERS, List.of("node2", "node3"), List.of("node2"), 0, Optional.empty()),
                    progress.withoutBegun());
            assertEquals(new RollStep(ACTIONS.get(i), "node3"), progress.begun().orElseThrow().step());
            assertEquals("2026-01-01 00:00:00.123456+00:00", progress.begun().orElseThrow().startTime());
        }
    }

    private static RollProgress read(String value) {
        MemoryReplicatedStore keys = new MemoryReplicatedStore();
        keys.propose(new Command.Put(Bytes.of("/service/main/roll/progress"), Bytes.of(value), 0, false, false, false), Duration.ofMinutes(1)).join();
        try (RollStore store = new RollStore(keys, ClusterKeys.of("/service/", "main"), 1)) {
            return store.progress().orElseThrow();
        }
    }
}
