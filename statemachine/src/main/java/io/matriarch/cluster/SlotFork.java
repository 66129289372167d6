package io.matriarch.cluster;

import io.matriarch.config.Internal;
import java.time.Instant;
import java.util.Optional;

/**
 * A position beyond which the consumer of a logical slot may have read WAL that the cluster has discarded.
 *
 * @param member  the primary after the fork
 * @param undone  whether an undo gave up the data from which the consumer was reading
 * @param resumed the position beyond the fork that the consumer was seen to ask for
 */
@Internal
public record SlotFork(Instant at, MemberName member, Lsn position, boolean undone, Optional<Lsn> resumed) {

    public boolean isCritical() {
        return undone || resumed.isPresent();
    }

    public SlotFork resumedAt(Lsn start) {
        return new SlotFork(at, member, position, undone, Optional.of(start));
    }

    /** Returns a sentence without its article and period. */
    public String describe(String name) {
        String consumer = "consumer of the logical slot " + name;
        String fork = position + ", where the WAL forked in " + (undone ? "an undo on " : "the promotion of ") + member
                + " at " + at;
        String harm = "it keeps changes that the cluster has discarded, and skips new commits";
        if (resumed.isPresent()) {
            return consumer + " resumed at " + resumed.get() + ", beyond " + fork + ": " + harm;
        }
        return consumer + " may have read beyond " + fork + ". If so, " + harm;
    }
}
