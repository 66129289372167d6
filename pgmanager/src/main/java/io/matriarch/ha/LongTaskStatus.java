package io.matriarch.ha;

import io.matriarch.config.Internal;
import java.util.Optional;

/**
 * The operation that runs or has just ended.
 *
 * @param outcome empty while it runs
 */
public record LongTaskStatus(Operation operation, Tick begun, Optional<Outcome> outcome) {

    public boolean isRunning() {
        return outcome.isEmpty();
    }

    public boolean succeeded() {
        return outcome.isPresent() && outcome.get().success();
    }

    /** @param message why it failed, or what it did; for people only */
    public record Outcome(boolean success, String message, Kind kind) {

        /** The results that the rules distinguish beyond success and failure. */
        @Internal
        public enum Kind {
            ORDINARY,
            /**
             * The upstream of a {@link Operation.Follow} has removed the WAL that the replica needs next, or the
             * source of a failed clone has removed the WAL from its start.
             */
            WAL_REMOVED,
            /** The {@code pre_promote} script refused a {@link Operation.Promote}. */
            PRE_PROMOTE_FAILED,
            /** The server runs after a {@link Operation.Restart}, but was not ready in time. */
            STILL_STARTING,
            /** A {@link Operation.Follow} has not connected, because the standby may have WAL that the upstream lacks. */
            NOT_CONNECTED,
            /** A clone has copied the data, whether or not its server then started. */
            CLONED,
            /** A bootstrap from backups has failed and left no data, so it can be repeated. */
            NOT_RESTORED
        }

        public Outcome(boolean success, String message) {
            this(success, message, Kind.ORDINARY);
        }
    }
}
