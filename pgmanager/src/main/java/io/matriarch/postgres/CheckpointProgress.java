package io.matriarch.postgres;

import io.matriarch.config.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A timeout that restarts whenever the checkpointer has written a page. If the kernel does not report the I/O of that process, the timeout
 * is fixed. For one wait; one thread.
 */
@Internal
public final class CheckpointProgress {

    private static final Logger LOG = LoggerFactory.getLogger(CheckpointProgress.class);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final String WRITTEN = "wchar:";
    private static final int PAGE = 8192;

    private final Optional<ProcessTable.Identity> checkpointer;
    private final Duration timeout;
    private long written;
    private long checkedAt = System.nanoTime();
    private long progressAt = checkedAt;

    public CheckpointProgress(List<ProcessTable.Identity> processes, Duration timeout) {
        this.checkpointer = checkpointerAmong(processes);
        this.timeout = timeout;
        this.written = bytesWritten();
    }

    static Optional<ProcessTable.Identity> checkpointerAmong(List<ProcessTable.Identity> processes) {
        return processes.stream().filter(process -> ProcessTable.commandLine(process.pid()).matches("postgres: (.*: )?checkpointer\\b.*")).findFirst();
    }

    /** Checks whether the checkpointer has written nothing for the whole timeout. */
    public boolean isStalled() {
        long now = System.nanoTime();
        if (now - checkedAt >= POLL.toNanos()) {
            checkedAt = now;
            long bytes = bytesWritten();
            if (bytes - written >= PAGE) {
                written = bytes;
                progressAt = now;
            }
        }
        return now - progressAt > timeout.toNanos();
    }

    /** Runs a checkpoint that shortens the stop after it. A checkpoint that fails or stalls is left to that stop. */
    void checkpoint(LocalSql sql) {
        FutureTask<Void> checkpoint = new FutureTask<>(() -> {
            sql.execute("CHECKPOINT", Duration.ofDays(1));
            return null;
        });
        Thread thread = new Thread(checkpoint, "checkpoint-before-stop");
        thread.setDaemon(true);
        thread.start();
        try {
            while (!checkpoint.isDone() && !isStalled()) {
                thread.join(POLL.toMillis());
            }
            checkpoint.get(0, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            LOG.warn("the checkpoint before the stop failed: {}", e.getCause().getMessage());
        } catch (TimeoutException e) {
            LOG.warn("the checkpoint before the stop has written nothing for {} s (pg_ctl_timeout)", timeout.toSeconds());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private long bytesWritten() {
        try {
            return checkpointer.isEmpty() ? 0 : Files.readAllLines(ProcessTable.PROC.resolve(checkpointer.get().pid() + "/io")).stream()
                    .filter(line -> line.startsWith(WRITTEN)).mapToLong(line -> Long.parseLong(line.substring(WRITTEN.length()).strip())).sum();
        } catch (IOException e) {
            LOG.trace("cannot read the I/O counters of the checkpointer", e);
            return 0;
        }
    }
}
