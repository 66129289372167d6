package io.matriarch.tools.upgrade;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.cluster.Versioned;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.StoreRecords;
import io.matriarch.tools.cli.Waiting;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Changes and watches the record of one upgrade for a command. One thread. */
final class UpgradeStore {
    private final StoreRecords records;

    /** @param progress takes the reasons for waiting */
    UpgradeStore(CtlSession session, Consumer<String> progress) {
        records = new StoreRecords(session, new Waiting(text -> progress.accept("      " + text), Duration.ofSeconds(1),
                System::nanoTime, StoreRecords.PAUSE));
    }

    ClusterView await(String advice, Function<ClusterView, Optional<Waiting.Pending>> pending) {
        return records.await(advice, pending);
    }

    static Optional<UpgradeOperation> find(ClusterView view, String id) {
        return UpgradeOperation.in(view).filter(upgrade -> upgrade.id().equals(id));
    }

    static UpgradeOperation own(ClusterView view, String id) {
        return find(view, id).orElseThrow(() -> new CtlError("upgrade " + id
                + " has been replaced or removed by another command. See: matriarch upgrade show"));
    }

    /**
     * Replaces the record, and tries again if an agent has changed it meanwhile.
     *
     * @param change returns the stored record if there is nothing to do, as after a write whose outcome was unknown
     */
    void change(Function<ClusterView, UpgradeOperation> change) {
        records.change("upgrade show", (view, dcs) -> {
            UpgradeOperation next = change.apply(view);
            Versioned<UpgradeOperation> stored = view.operations().upgrade();
            return stored.value().equals(Optional.of(next))
                    || dcs.writeUpgrade(next, stored.modified(), Optional.empty(), StoreRecords.TIMEOUT).isApplied();
        });
    }
}
