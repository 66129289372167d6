package io.matriarch.simulation;

import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Tick;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** One long operation of an agent: a chain of steps that stops when the agent dies or the operation is cancelled. */
final class OperationRun {

    private static final long POLL = 100_000_000;
    private static final long TO_ANNOUNCE = 2 * Options.SECOND;

    private final Machine machine;
    private final Operation operation;
    private final Tick begun;
    private final BooleanSupplier permit;
    private final Runnable onEnd;
    private Optional<LongTaskStatus.Outcome> outcome = Optional.empty();
    private boolean wantsHold;
    private boolean holdAnnounced;
    private boolean launched;

    OperationRun(Machine machine, Operation operation, Tick begun, BooleanSupplier permit, Runnable onEnd) {
        this.machine = machine;
        this.operation = operation;
        this.begun = begun;
        this.permit = permit;
        this.onEnd = onEnd;
    }

    Operation operation() {
        return operation;
    }

    boolean isRunning() {
        return outcome.isEmpty();
    }

    LongTaskStatus status() {
        return new LongTaskStatus(operation, begun, outcome);
    }

    boolean permitted() {
        return permit.getAsBoolean();
    }

    /** Goes on after work that takes so long on an idle machine. */
    void work(long time, Runnable action) {
        step(machine.work(time), action);
    }

    /** Goes on after {@code delay}. */
    void step(long delay, Runnable action) {
        machine.onAgent(delay, () -> {
            if (isRunning()) {
                action.run();
            }
        });
    }

    /** Goes on with {@code then} once {@code reached}, with {@code otherwise} when that takes longer than {@code patience}. */
    void waitFor(BooleanSupplier reached, long patience, Runnable then, Runnable otherwise) {
        step(Math.min(POLL, Math.max(patience, 1)), () -> {
            if (reached.getAsBoolean()) {
                then.run();
            } else if (patience <= POLL) {
                otherwise.run();
            } else {
                waitFor(reached, patience - POLL, then, otherwise);
            }
        });
    }

    /** Asks for a hold, and goes on so long after it was announced. */
    void drain(long time, Runnable then) {
        wantsHold = true;
        onEnd.run();
        waitFor(() -> holdAnnounced, TO_ANNOUNCE, () -> step(time, then), () -> step(time, then));
    }

    boolean wantsHold() {
        return wantsHold && isRunning();
    }

    void holdAnnounced() {
        holdAnnounced = wantsHold;
    }

    void succeed(String message) {
        end(true, message);
    }

    void notConnected() {
        outcome = Optional.of(new LongTaskStatus.Outcome(true, "not following yet", LongTaskStatus.Outcome.Kind.NOT_CONNECTED));
        onEnd.run();
    }

    void fail(String message) {
        end(false, message);
    }

    void cancel() {
        outcome = Optional.of(new LongTaskStatus.Outcome(false, "cancelled"));
        onEnd.run();
    }

    private void end(boolean success, String message) {
        outcome = Optional.of(new LongTaskStatus.Outcome(success, message));
        onEnd.run();
    }

    /** Notes that the operation has started a standby and only waits for it to open. */
    void launched() {
        launched = true;
    }

    boolean hasLaunched() {
        return launched;
    }
}
