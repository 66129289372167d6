package io.matriarch.agent.doctor;

import io.matriarch.config.HumanUnits;
import io.matriarch.config.OwnThread;
import io.matriarch.config.WorkerPool;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks at several things at the same time, each on a thread of its own. One that hangs, as on a disk that is gone, is not begun again
 * before it has ended. Threads: any.
 */
final class Looks implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Looks.class);
    private static final int MOST_THREADS = 64;

    private final Map<String, Future<?>> begun = new ConcurrentHashMap<>();
    private final ThreadPoolExecutor threads = new WorkerPool(0, MOST_THREADS, 5, TimeUnit.SECONDS,
            new SynchronousQueue<>(), new OwnThread("doctor"));

    /** A look under way. */
    record Look<T>(String name, Future<T> result, long begun) {

        /** Returns this look with the time of an earlier one, so that waiting for both takes no longer. */
        Look<T> since(Look<?> earlier) {
            return new Look<>(name, result, earlier.begun);
        }

        /**
         * What was found.
         *
         * @param patience since it was begun
         * @param unknown  gets the reason, under the name of the look, when nothing was
         */
        Optional<T> await(Duration patience, Map<String, String> unknown) {
            try {
                return Optional.of(result.get(Math.max(1, begun + patience.toNanos() - System.nanoTime()), TimeUnit.NANOSECONDS));
            } catch (TimeoutException e) {
                unknown.put(name, "no answer within " + HumanUnits.duration(patience));
            } catch (ExecutionException e) {
                LOG.debug("the doctor cannot examine {}", name, e);
                unknown.put(name, String.valueOf(e.getCause().getMessage()));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                unknown.put(name, "interrupted");
            }
            return Optional.empty();
        }
    }

    /** Begins one, or returns the one of this name that has not ended yet. */
    @SuppressWarnings("unchecked")
    <T> Look<T> begin(String name, Callable<T> look) {
        Future<?> result = begun.compute(name, (n, last) -> last == null || last.isDone() ? submit(look) : last);
        return new Look<>(name, (Future<T>) result, System.nanoTime());
    }

    private Future<?> submit(Callable<?> look) {
        try {
            return threads.submit(look);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new IllegalStateException("no thread is free for it", e));
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
