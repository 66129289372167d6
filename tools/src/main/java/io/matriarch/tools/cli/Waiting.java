package io.matriarch.tools.cli;

import io.matriarch.config.Internal;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Waits for a condition as long as there is progress, and reports it.
 *
 * @param pause sleeps between two polls
 */
@Internal
public record Waiting(Terminal terminal, LongSupplier nanoTime, Runnable pause) {

    private static final long POLL_MILLIS = 500;
    private static final Duration IDLE_LIMIT = Duration.ofMinutes(2);
    private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(3);

    /**
     * The reason why a condition does not hold yet. A text that has not been seen before counts as progress.
     *
     * @param busy whether work of unknown length is under way, such as a restore
     */
    public record Pending(String text, boolean busy) {
    }

    public static Waiting of(Terminal terminal) {
        return new Waiting(terminal, System::nanoTime, () -> Pause.millis(POLL_MILLIS));
    }

    public static Optional<Pending> pending(String text) {
        return Optional.of(new Pending(text, false));
    }

    /**
     * Polls until nothing is pending. A {@link CtlError} of the poll counts as pending, since the store or a server may be briefly unavailable.
     *
     * @param advice what to examine if progress stops
     */
    public void until(String advice, Supplier<Optional<Pending>> poll) {
        Set<String> seen = new HashSet<>();
        String reported = "";
        long idle = 0;
        long polledAt = nanoTime.getAsLong();
        long reportedAt = polledAt;
        while (true) {
            Optional<Pending> now;
            try {
                now = poll.get();
            } catch (CtlError e) {
                now = pending(e.getMessage());
            }
            if (now.isEmpty()) {
                return;
            }
            String text = now.get().text();
            long time = nanoTime.getAsLong();
            idle = seen.add(text) ? 0 : now.get().busy() ? idle : idle + time - polledAt;
            polledAt = time;
            if (idle >= IDLE_LIMIT.toNanos()) {
                throw new CtlError("no progress for two minutes: " + text + ". " + advice);
            }
            if (time - reportedAt >= BETWEEN_REPORTS.toNanos() && !text.equals(reported)) {
                terminal.line("      " + text);
                reported = text;
                reportedAt = time;
            }
            pause.run();
        }
    }
}
