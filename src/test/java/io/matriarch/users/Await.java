package io.matriarch.users;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for conditions, with a bound. */
public final class Await {

    /** What a healthy cluster does on a busy machine is done by then. */
    static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 100;

    private Await() {
    }

    public static boolean until(BooleanSupplier condition, Duration patience) {
        return found(() -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty(), patience).isPresent();
    }

    /** @throws Complaint when it does not come true; the sentence is asked for then */
    static void must(String kind, BooleanSupplier condition, Supplier<String> sentence) {
        if (!until(condition, PATIENCE)) {
            throw new Complaint(kind, sentence.get() + " within " + PATIENCE.toSeconds() + " s");
        }
    }

    public static <T> Optional<T> found(Supplier<Optional<T>> look, Duration patience) {
        long deadline = System.nanoTime() + patience.toNanos();
        Optional<T> found = look.get();
        while (found.isEmpty() && System.nanoTime() - deadline < 0) {
            pause(POLL_MILLIS);
            found = look.get();
        }
        return found;
    }

    public static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
