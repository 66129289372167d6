package io.matriarch.cluster;

import io.matriarch.cluster.UpgradeOperation.Commit;
import io.matriarch.cluster.UpgradeOperation.Shutdown;
import io.matriarch.cluster.UpgradeOperation.Step;
import io.matriarch.config.Internal;
import java.util.List;

/** The {@link Step} of an upgrade, with the fields that it is sure to have. {@link UpgradeOperation} stores it. */
@Internal
public sealed interface UpgradeState {
    record Checking() implements UpgradeState {
    }

    record Confirmed() implements UpgradeState {
    }

    /** The step {@code STOPPING}, until the primary has reported its shutdown. */
    record Stopping() implements UpgradeState {
    }

    /** The rest of the step {@code STOPPING}. */
    record Converting(Shutdown end, List<MemberName> proven) implements UpgradeState {
    }

    record Reverting() implements UpgradeState {
    }

    /** The steps between the commit and the end. */
    sealed interface AfterCommit extends UpgradeState {
        Commit commit();
    }

    record Committed(Commit commit) implements AfterCommit {
    }

    /** The step {@code UNDO_ORDERED}, or {@code UNDOING} once the member with the old data has agreed. */
    record Undo(MemberName returnsTo, boolean agreed, Shutdown end, List<MemberName> proven, Commit commit)
            implements AfterCommit {
    }

    /** The steps {@code ABORTED} and {@code FINISHED}. */
    record Ended() implements UpgradeState {
    }

    /** A record that lacks a field of its step. No version writes one, but its floor and its header still hold. */
    record Incomplete(String field) implements UpgradeState {
        public String reason() {
            return "the key operations/current lacks the field '" + field + "'. See: matriarch upgrade show";
        }
    }
}
