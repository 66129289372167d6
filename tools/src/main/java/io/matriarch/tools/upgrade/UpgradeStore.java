package io.matriarch.tools.upgrade;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.UpgradeOperation;
import io.matriarch.cluster.Versioned;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Pause;
import io.matriarch.tools.cli.Waiting;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/** Changes and watches the record of one upgrade for a command. One thread. */
final class UpgradeStore {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int ATTEMPTS = 20;
    private static final long POLL_MILLIS = 200;

    private final CtlSession session;
    private final Waiting waiting;

    /** @param progress takes the reasons for waiting */
    UpgradeStore(CtlSession session, Consumer<String> progress) {
        this.session = session;
        this.waiting = new Waiting(text -> progress.accept("      " + text), Duration.ofSeconds(1), System::nanoTime,
                () -> Pause.millis(POLL_MILLIS));
    }

    /** Returns the first view in which nothing is pending. A store that does not respond counts as pending. */
    ClusterView await(String advice, Function<ClusterView, Optional<Waiting.Pending>> pending) {
        AtomicReference<ClusterView> last = new AtomicReference<>();
        waiting.until(advice, () -> {
            last.set(session.store().read());
            return pending.apply(last.get());
        });
        return last.get();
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
        String advice = "It is unknown whether the change was stored. Check: matriarch upgrade show";
        try (StoreDcs dcs = new StoreDcs(session.store().replicated(), session.keys())) {
            for (int i = 0; i < ATTEMPTS; i++) {
                ClusterView view = await(advice, any -> Optional.empty());
                UpgradeOperation next = change.apply(view);
                Versioned<UpgradeOperation> stored = view.operations().upgrade();
                if (stored.value().equals(Optional.of(next))
                        || dcs.writeUpgrade(next, stored.modified(), Optional.empty(), TIMEOUT).isApplied()) {
                    return;
                }
                Pause.millis(POLL_MILLIS);
            }
        }
        throw new CtlError("the store has not confirmed the change in " + ATTEMPTS + " attempts. " + advice);
    }
}
