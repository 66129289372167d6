package io.matriarch.tools.migrate;

import io.matriarch.config.HumanUnits;
import io.matriarch.tools.cli.Waiting;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Waits for conditions and says what for. One thread. */
public final class Patience {

    private static final Duration SAID_EVERY = Duration.ofSeconds(10);

    private final Duration limit;
    private final Waiting waiting;

    /**
     * @param limit for one condition
     * @param pause blocks for a fraction of a second
     */
    public Patience(Duration limit, Consumer<String> say, LongSupplier nanoTime, Runnable pause) {
        this.limit = limit;
        this.waiting = new Waiting(what -> say.accept("  waiting until " + what), SAID_EVERY, nanoTime, pause);
    }

    /**
     * A store that does not answer for a moment, since one of its peers is just being replaced, counts as not yet.
     *
     * @param what what is waited for
     * @throws MigrationException when it does not come true in time
     */
    void until(String what, BooleanSupplier condition) {
        waiting.atMost(limit, () -> {
            try {
                return condition.getAsBoolean() ? Optional.empty() : Optional.of(what);
            } catch (StoreSilent e) {
                return Optional.of(e.getMessage().isEmpty() ? what : what + " (" + e.getMessage() + ")");
            }
        }).ifPresent(awaited -> {
            throw new MigrationException("timed out after " + HumanUnits.duration(limit) + " waiting until " + awaited
                    + ". Fix the cause and repeat the command to resume");
        });
    }

    /** Repeats a request until it is answered. */
    void retry(String what, Runnable request) {
        until(what, () -> {
            request.run();
            return true;
        });
    }

    /** Repeats a question until it is answered, and says why it is not. */
    <T> T get(String what, Supplier<T> question) {
        AtomicReference<T> answer = new AtomicReference<>();
        retry(what, () -> answer.set(question.get()));
        return answer.get();
    }
}
