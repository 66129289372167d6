package io.matriarch.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.ha.Operation;
import io.matriarch.ha.Operation.StopMode;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.harness.Needs;
import io.matriarch.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A server that logs much. */
@Needs(Program.POSTGRES)
class ServerLoggingIT extends TwoMembers {

    private static final int LARGE = 32 << 20;

    private Path log() {
        return new ServerLog(new DataDirectory(a.config.dataDir())).file();
    }

    private static long writtenByThisThread() throws IOException {
        String line = Files.readAllLines(Path.of("/proc/thread-self/io")).get(1);
        return Long.parseLong(line.substring("wchar: ".length()));
    }

    @Test
    void theLoopDoesNotCopyALargeLog() throws Exception {
        pair();
        Files.writeString(log(), "x\n".repeat(LARGE / 2), StandardOpenOption.APPEND);
        long before = writtenByThisThread();
        TestMember.await("the log is moved", () -> a.look().alive() && log().toFile().length() < LARGE);
        long written = writtenByThisThread() - before;
        assertTrue(written < LARGE, written + " bytes");
        assertTrue(Files.size(Path.of(log() + ".1")) > LARGE);
    }

    @Test
    void theHeartbeatIsNotLoggedButClientsAre() throws Exception {
        pair();
        for (String setting : List.of("log_statement = 'all'", "log_duration = on", "log_min_duration_statement = 0",
                "log_line_prefix = '%a: '")) {
            b.sql("ALTER SYSTEM SET " + setting);
        }
        b.mustRun(new Operation.Stop(StopMode.FAST, true, START));
        b.mustRun(new Operation.StartReplica(Optional.of(a.asUpstream()), START));
        b.awaitStreamingFrom(a);
        b.awaitStatus("the heartbeat has logged in", PostgresStatus::isRunningReplica);
        long before = linesWith("Patroni heartbeat: ");
        for (int look = 0; look < 20; look++) {
            assertTrue(b.look().isRunningReplica());
        }
        b.ask("SELECT 'a client'");
        assertTrue(linesWith("a client") > 0);
        assertEquals(before, linesWith("Patroni heartbeat: "));
    }

    private long linesWith(String text) throws IOException {
        Path file = new ServerLog(new DataDirectory(b.config.dataDir())).file();
        return Files.readAllLines(file).stream().filter(line -> line.contains(text)).count();
    }
}
