package io.matriarch.tools.migrate;

import io.matriarch.config.HumanUnits;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Waits for conditions and says what for. One thread. */
public final class Patience {

    private static final Duration SAID_EVERY = Duration.ofSeconds(10);

    private final Duration limit;
    private final Consumer<String> say;
    private final LongSupplier nanoTime;
    private final Runnable pause;

    /**
     * @param limit for one condition
     * @param pause blocks for a fraction of a second
     */
    public Patience(Duration limit, Consumer<String> say, LongSupplier nanoTime, Runnable pause) {
        this.limit = limit;
        this.say = say;
        this.nanoTime = nanoTime;
        this.pause = pause;
    }

    /**
     * A store that does not answer for a moment, since one of its peers is just being replaced, counts as not yet.
     *
     * @param what what is waited for
     * @throws MigrationException when it does not come true in time
     */
    void until(String what, BooleanSupplier condition) {
        get(what, () -> {
            if (!condition.getAsBoolean()) {
                throw new StoreSilent("");
            }
            return true;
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
        long began = nanoTime.getAsLong();
        long said = began;
        while (true) {
            String why;
            try {
                return question.get();
            } catch (StoreSilent e) {
                why = e.getMessage().isEmpty() ? "" : " (" + e.getMessage() + ")";
            }
            long now = nanoTime.getAsLong();
            if (now - began > limit.toNanos()) {
                throw new MigrationException("timed out after " + HumanUnits.duration(limit) + " waiting until " + what + why
                        + ". Fix the cause and repeat the command to resume");
            }
            if (now - said > SAID_EVERY.toNanos()) {
                said = now;
                say.accept("  waiting until " + what + why);
            }
            pause.run();
        }
    }
}
