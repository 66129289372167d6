package io.matriarch.postgres;

import io.matriarch.config.Internal;
import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.Operation;
import io.matriarch.ha.Tick;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Whether the checkpoint of a long stop still writes. Other members keep the majority for that long. One thread. */
@Internal
public final class StopProgress {

    /** Most stops are over by then, and need no further write to the store. */
    private static final Duration LONG_STOP = Duration.ofSeconds(5);
    private static final Duration RECENT = Duration.ofMinutes(1);

    private final DataDirectory dataDirectory;
    private final Duration recent;
    private Optional<CheckpointProgress> checkpoint = Optional.empty();

    public StopProgress(Path dataDirectory) {
        this(dataDirectory, RECENT);
    }

    StopProgress(Path dataDirectory, Duration recent) {
        this.dataDirectory = new DataDirectory(dataDirectory);
        this.recent = recent;
    }

    /** Checks whether a long stop is running that has begun recently, or whose checkpointer has written recently. */
    public boolean advances(Optional<LongTaskStatus> task, Tick now) {
        boolean isLongStop = task.filter(stop -> stop.isRunning() && stop.operation() instanceof Operation.Stop
                && now.since(stop.begun()).compareTo(LONG_STOP) >= 0).isPresent();
        if (!isLongStop) {
            checkpoint = Optional.empty();
            return false;
        }
        if (checkpoint.isEmpty()) {
            checkpoint = Optional.of(new CheckpointProgress(children(), recent));
        }
        return !checkpoint.get().isStalled();
    }

    private ServerChildren.Listing children() {
        return dataDirectory.pidFile().pid().flatMap(ProcessTable::look).map(new ServerChildren()::list)
                .orElse(ServerChildren.Listing.EMPTY);
    }
}
