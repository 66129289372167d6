package io.matriarch.postgres;

import io.matriarch.cluster.PostgresState;
import io.matriarch.config.Internal;
import io.matriarch.ha.LongTaskStatus.Outcome;
import io.matriarch.ha.Operation;
import io.matriarch.ha.TaskProgress;
import io.matriarch.ha.Tick;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** One running operation: its permit, whether it was cancelled, and the state it shows meanwhile. */
@Internal
public final class Work {

    private final Operation operation;
    private final Tick begun;
    private final BooleanSupplier permit;
    private final boolean mayStartAnything;
    private volatile boolean cancelled;
    private volatile PostgresState shown;
    private volatile boolean preparing;
    private volatile boolean wantsHold;
    private volatile boolean holdAnnounced;
    private volatile Optional<TaskProgress> progress = Optional.empty();
    private volatile Outcome.Kind result = Outcome.Kind.ORDINARY;
    private volatile Preparation standbyStart = () -> { };

    /** A step that precedes the launch of a server. */
    public interface Preparation {
        void run() throws IOException;
    }

    public Work(Operation operation, Tick begun, BooleanSupplier permit) {
        this.operation = operation;
        this.begun = begun;
        this.permit = permit;
        this.mayStartAnything = !(operation instanceof Operation.Stop);
    }

    public Operation operation() {
        return operation;
    }

    Tick begun() {
        return begun;
    }

    boolean mayStartAnything() {
        return mayStartAnything && !cancelled;
    }

    void cancel() {
        cancelled = true;
    }

    public void show(PostgresState state) {
        shown = state;
    }

    public void report(Optional<TaskProgress> now) {
        progress = now;
    }

    /** Adds to the progress of a copy whose size is unknown. */
    public void copied(long bytes) {
        long done = progress.map(TaskProgress::done).orElse(0L) + bytes;
        report(Optional.of(new TaskProgress(TaskProgress.Kind.CLONE, done, 0)));
    }

    Optional<TaskProgress> progress() {
        return progress;
    }

    Optional<PostgresState> shown() {
        return Optional.ofNullable(shown);
    }

    /**
     * Tells whether programs make the data of a replica: by a rewind, or a command of the user, which may begin with a cluster of its
     * own. The server program runs then too; it has no clients and acknowledges nothing.
     */
    void preparing(boolean now) {
        preparing = now;
    }

    boolean isPreparing() {
        return preparing;
    }

    /** Sets the kind of the outcome, just before the operation returns or fails. */
    public void conclude(Outcome.Kind kind) {
        result = kind;
    }

    public Outcome.Kind result() {
        return result;
    }

    /** Sets what is done each time that this operation launches a standby. */
    public void beforeStandbyStart(Preparation preparation) {
        standbyStart = preparation;
    }

    void prepareStandbyStart() throws OperationFailedException {
        try {
            standbyStart.run();
        } catch (IOException e) {
            throw new OperationFailedException("cannot prepare the start: " + e, e);
        }
    }

    void askForHold() {
        wantsHold = true;
    }

    boolean wantsHold() {
        return wantsHold;
    }

    void holdAnnounced() {
        holdAnnounced = true;
    }

    boolean isHoldAnnounced() {
        return holdAnnounced;
    }

    boolean isCancelled() {
        return cancelled || Thread.currentThread().isInterrupted();
    }

    /** Ends the operation when it was cancelled. */
    public void goOn() throws OperationFailedException {
        if (isCancelled()) {
            throw new OperationFailedException("cancelled");
        }
    }

    /** Asks for leave to let PostgreSQL accept writes. */
    void askPermit() throws OperationFailedException {
        goOn();
        if (!permit.getAsBoolean()) {
            throw new OperationFailedException("not permitted: the leader lock is not held");
        }
    }

    void pause(Duration duration) throws OperationFailedException {
        goOn();
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OperationFailedException("cancelled", e);
        }
    }
}
