package io.matriarch.postgres;

import io.matriarch.config.OwnThread;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads PostgreSQL's log with a time limit. A log directory that hangs ties up one thread at most. Any thread. */
final class LogLook {

    private static final Logger LOG = LoggerFactory.getLogger(LogLook.class);

    private final Supplier<Optional<LogEntries>> source;
    private final Duration patience;
    private CompletableFuture<Optional<LogEntries>> reading = CompletableFuture.completedFuture(Optional.empty());

    LogLook(Supplier<Optional<LogEntries>> source, Duration patience) {
        this.source = source;
        this.patience = patience;
    }

    /** Returns empty if the log cannot be read in time. */
    synchronized Optional<LogEntries> read() {
        if (reading.isDone()) {
            reading = CompletableFuture.supplyAsync(source, new OwnThread("server-log-look"));
        }
        try {
            return reading.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("cannot read PostgreSQL's log", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }
}
