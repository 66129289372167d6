package io.matriarch.tools.backup;

import io.matriarch.cluster.BackupState;
import io.matriarch.cluster.BackupState.Kind;
import io.matriarch.cluster.BackupState.Outcome;
import io.matriarch.cluster.RestoreOperation;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.dcs.WriteResult;
import io.matriarch.rest.ClusterMode;
import io.matriarch.tools.cli.CtlError;
import io.matriarch.tools.cli.CtlSession;
import io.matriarch.tools.cli.Pause;
import io.matriarch.tools.cli.Waiting;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Changes and watches the keys {@code backup} and {@code operation} for a command. One thread. */
final class BackupStore {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int ATTEMPTS = 20;
    private static final long POLL_MILLIS = 200;

    private final CtlSession session;
    private final Waiting waiting;

    BackupStore(CtlSession session) {
        this.session = session;
        this.waiting = new Waiting(session.terminal(), System::nanoTime, () -> Pause.millis(POLL_MILLIS));
    }

    BackupView read() {
        return new BackupView(session.store().read());
    }

    /** Returns the first view in which nothing is pending. A store that does not respond counts as pending. */
    BackupView await(String advice, Function<BackupView, Optional<Waiting.Pending>> pending) {
        AtomicReference<BackupView> last = new AtomicReference<>();
        waiting.until(advice, () -> {
            last.set(read());
            return pending.apply(last.get());
        });
        return last.get();
    }

    /** Waits for the outcome of a request, as long as an agent works. */
    Outcome outcome(String id, Kind kind) {
        return await("The request stays in the store. See: matriarch backup list", cluster -> {
            if (cluster.state().request(id).filter(request -> request.outcome().isEmpty()).isEmpty()) {
                return Optional.empty();
            }
            boolean lengthy = kind != Kind.LIST && kind != Kind.ARCHIVE;
            return lengthy && !cluster.activities().isEmpty() ? Optional.of(new Waiting.Pending(String.join("; ", cluster.activities()), true))
                    : Waiting.pending(Stream.concat(Stream.of(kind == Kind.ARCHIVE ? "waiting for the archive" : "waiting for the agents"),
                            cluster.problems().stream()).collect(Collectors.joining("; ")));
        }).state().request(id).flatMap(BackupState.Request::outcome)
                .orElseThrow(() -> new CtlError("the request is no longer in the store, so its result is unknown. See: matriarch backup list"));
    }

    /** Has the repository listed again, and waits a few seconds. Returns the reason if the stored catalog may be out of date. */
    Optional<String> refresh(BackupView cluster) {
        if (cluster.reports().isEmpty()) {
            boolean isStandby = ClusterMode.of(cluster.view()).standby();
            return Optional.of(isStandby ? "this is a standby cluster; the site that is primary manages and lists the backups"
                    : "no agent that manages backups is running");
        }
        String id = cluster.state().open(Kind.LIST).stream().findFirst().orElseGet(() -> send(Kind.LIST));
        Supplier<Optional<Outcome>> outcome = () -> read().state().request(id).flatMap(BackupState.Request::outcome);
        return new Waiting(text -> { }, TIMEOUT, System::nanoTime, waiting.pause()).atMost(TIMEOUT, () -> outcome.get().isPresent() ? Optional.empty()
                : Optional.of("no agent has listed the repository within " + TIMEOUT.toSeconds() + " s"))
                .or(() -> outcome.get().flatMap(done -> done.error().map(error -> done.member() + " cannot list the repository: " + error)));
    }

    /** Adds a request, and returns its id. */
    String send(Kind kind) {
        String id = UUID.randomUUID().toString();
        write("backup list", (cluster, dcs) -> cluster.state().request(id).isPresent() ? Optional.empty()
                : Optional.of(dcs.writeBackup(cluster.state().asking(id, kind), cluster.view().backup().modified(), Optional.empty(), TIMEOUT)));
        return id;
    }

    /**
     * Replaces the operation key, and tries again if an agent has changed it meanwhile.
     *
     * @param change returns the stored operation if there is nothing to do, as after a write whose outcome was unknown
     */
    void change(Function<BackupView, RestoreOperation> change) {
        write("restore show", (cluster, dcs) -> Optional.of(change.apply(cluster)).filter(next -> !cluster.restore().equals(Optional.of(next)))
                .map(next -> dcs.writeOperation(next, cluster.view().operation().modified(), Optional.empty(), TIMEOUT)));
    }

    private interface Attempt {

        /** Returns empty if nothing has to be written. */
        Optional<WriteResult> write(BackupView cluster, StoreDcs dcs);
    }

    private void write(String check, Attempt attempt) {
        String advice = "It is unknown whether the change was stored. Check: matriarch " + check;
        try (StoreDcs dcs = new StoreDcs(session.store().replicated(), session.keys())) {
            for (int i = 0; i < ATTEMPTS; i++) {
                if (attempt.write(await(advice, cluster -> Optional.empty()), dcs).map(WriteResult::isApplied).orElse(true)) {
                    return;
                }
                Pause.millis(POLL_MILLIS);
            }
        }
        throw new CtlError("the store has not confirmed the change in " + ATTEMPTS + " attempts. " + advice);
    }
}
