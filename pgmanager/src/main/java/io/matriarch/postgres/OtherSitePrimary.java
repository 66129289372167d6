package io.matriarch.postgres;

import io.matriarch.cluster.Timeline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out on which timeline the other site accepts writes, while this server streams from there. An answer counts
 * only for the stream during which it was asked for. One thread, which never waits for the other site.
 */
final class OtherSitePrimary {

    static final Duration AGAIN = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(OtherSitePrimary.class);

    private final Function<String, Timeline> question;
    private final Executor executor;
    private final LongSupplier clock;
    private CompletableFuture<Timeline> answer = CompletableFuture.completedFuture(Timeline.UNKNOWN);
    /** The stream that has lasted since the question; empty if none has. */
    private Optional<Stream> askedDuring = Optional.empty();
    private long askedAt;
    private Timeline known = Timeline.UNKNOWN;

    /** A stream from the other site. */
    record Stream(String systemIdentifier, String serverStart, String sender, Timeline timeline) {
    }

    OtherSitePrimary(Function<String, Timeline> question, Executor executor, LongSupplier clock) {
        this.question = question;
        this.executor = executor;
        this.clock = clock;
    }

    /** Returns the last answer, or unknown. */
    Timeline timeline(Optional<Stream> stream) {
        if (!stream.equals(askedDuring)) {
            askedDuring = Optional.empty();
            known = Timeline.UNKNOWN;
        }
        if (stream.isEmpty() || !answer.isDone()) {
            return known;
        }
        if (askedDuring.isPresent()) {
            known = answer.join();
        }
        if (askedDuring.isEmpty() || clock.getAsLong() - askedAt >= AGAIN.toNanos()) {
            askedDuring = stream;
            askedAt = clock.getAsLong();
            String system = stream.get().systemIdentifier();
            answer = CompletableFuture.supplyAsync(() -> question.apply(system), executor).exceptionally(failure -> {
                LOG.warn("cannot find the primary of the other site", failure);
                return Timeline.UNKNOWN;
            });
        }
        return known;
    }
}
