package io.matriarch.tools.deploy;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Member.MemberRecord;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.Terminal;
import io.matriarch.tools.cli.Waiting;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The wait for a new replica that reports no replication state for ten minutes. */
class SlotCopyWaitTest {

    private static final Duration SILENCE = Duration.ofMinutes(10);

    @TempDir
    private Path directory;
    private final StringWriter out = new StringWriter();

    private void await(Map<String, Object> published) throws IOException {
        FakeDeployment cluster = new FakeDeployment(directory);
        cluster.world.published.put("c", published);
        cluster.world.streaming = false;
        Terminal terminal = new Terminal(new PrintWriter(out), new PrintWriter(out),
                new BufferedReader(new StringReader("")), false);
        AtomicLong nanos = new AtomicLong();
        Waiting waiting = new Waiting(terminal, nanos::get,
                () -> cluster.world.streaming = nanos.addAndGet(1_000_000_000) > SILENCE.toNanos());
        ClusterDirectory files = new ClusterDirectory(directory);
        new Deployment(files, cluster, cluster, waiting).awaitStreaming(files.nodes().get(2));
    }

    @Test
    void lastsAsLongAsTheCopyOfLogicalSlots() throws IOException {
        await(Map.of(MemberRecord.COPIES_SLOTS, true));
        assertTrue(out.toString().contains("c: copying logical slots"), out::toString);
    }

    @Test
    void endsWithoutOne() {
        assertTrue(assertThrows(CtlError.class, () -> await(Map.of())).getMessage().contains("no progress"));
    }
}
