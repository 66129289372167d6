package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.matriarch.tools.drill.LocalAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Every node has lost its part of the store; the data directories of PostgreSQL are there. */
final class LostStore {

    /** The member that is stopped first lacks at least these rows. */
    private static final int ROWS_MISSED = 100;

    private LostStore() {
    }

    static void play(RunningCluster running) throws Exception {
        running.writeFast();
        LocalAgent behind = running.replica();
        behind.killNode();
        running.awaitWrites();
        running.awaitRows(ROWS_MISSED);
        running.cluster().agents().stream().filter(a -> a != behind).forEach(LocalAgent::killNode);
        running.writeSlowly();
        for (LocalAgent agent : running.cluster().agents()) {
            forget(agent.site().dir().resolve("raft"));
        }
        behind.start();
        running.cluster().agents().stream().filter(a -> a != behind).forEach(LocalAgent::start);
        running.awaitWhole();
        assertNotEquals(behind, running.primary());
        running.assertNothingLost();
        whoComesBackAloneCanBeReadFrom(running, running.primary());
    }

    /** All machines have lost their power, and one has it again. */
    private static void whoComesBackAloneCanBeReadFrom(RunningCluster running, LocalAgent alone) {
        running.writeFast();
        running.cluster().agents().forEach(LocalAgent::killNode);
        running.writeSlowly();
        running.await("all are gone", () -> running.cluster().agents().stream().noneMatch(LocalAgent::isAlive));
        alone.start();
        running.await("it can be read from", () -> alone.rest().get("/replica").filter(reply -> reply.status() == 200).isPresent());
        assertEquals(0, running.lostOn(alone));
        running.cluster().agents().stream().filter(a -> a != alone).forEach(LocalAgent::start);
        running.awaitWhole();
        running.awaitWrites();
        running.assertNothingLost();
    }

    private static void forget(Path tree) throws IOException {
        try (Stream<Path> all = Files.walk(tree)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).filter(p -> !p.equals(tree)).toList()) {
                Files.delete(path);
            }
        }
    }
}
