package io.matriarch.ha;

import io.matriarch.cluster.ClusterStatus;
import io.matriarch.cluster.DrainTime;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.PostgresState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The agent was told to end: PostgreSQL stops first, then the lock is given up, then the process ends. The stop may take what every
 * stop may take; everything else is bounded. A replica's agent also waits for a primary that is stopping, which would be fenced
 * in its shutdown checkpoint if it lost the majority.
 */
final class Shutdown {

    private static final Duration PATIENCE = Duration.ofSeconds(12);
    private static final Duration RELEASE_PATIENCE = Duration.ofSeconds(13);
    /** Without reported progress. A Patroni member behind a stalled consumer never finishes its stop. */
    private static final Duration PRIMARY_PATIENCE = Duration.ofMinutes(5);
    /** The longest lease by default: the primary does not outlive a store that is silent for longer. */
    private static final Duration STORE_PATIENCE = Duration.ofSeconds(10);

    private Shutdown() {
    }

    static Optional<Decision> decide(Facts seen) {
        if (!seen.seen().intent().shutdown()) {
            return Optional.empty();
        }
        if (seen.paused()) {
            return Optional.of(seen.decide(Rule.SHUTDOWN_PAUSED,
                    "Leader key is not deleted and Postgresql is not stopped due paused state", Facts.SOON,
                    new Effect.Exit(0, "shutting down")));
        }
        Facts f = seen.memory().shutdownSince().isPresent() ? seen : seen.note(m -> m.shutdownSince = Optional.of(seen.now()));
        Duration going = f.now().since(f.memory().shutdownSince().orElseThrow());
        Optional<Decision> left = f.seen().intent().leaves() ? LeaveRunning.decide(f, going) : Optional.empty();
        if (left.isPresent()) {
            return left;
        }
        boolean stopping = f.running().filter(task -> task.operation() instanceof Operation.Stop).isPresent();
        return Optional.of(going.compareTo(PATIENCE) >= 0 && !stopping ? atLast(f, going) : orderly(f));
    }

    private static Decision orderly(Facts f) {
        if (f.running().isPresent()) {
            Operation operation = f.running().get().operation();
            if (operation instanceof Operation.Stop) {
                boolean first = f.memory().backoff().failures() == 0;
                return f.decide(Rule.SHUTDOWN_STOPS, "stopping PostgreSQL", Facts.CALM,
                        first ? f.memory().with(m -> m.shutdownSince = Optional.of(f.now())) : f.memory());
            }
            return f.decide(Rule.SHUTDOWN_CANCELS, "Cancelling long running task " + operation.label(), Facts.SOON,
                    new Effect.CancelOperation());
        }
        Optional<Decision> release = SyncRelease.before(f);
        if (release.isPresent()) {
            return release.get();
        }
        if (f.postgres().alive() || f.postgres().mayWrite()) {
            boolean primary = f.postgres().role() == PostgresRole.PRIMARY;
            Duration limit = primary ? f.primaryStopTimeout() : f.settings().pgCtlTimeout();
            Optional<Duration> drain = primary && f.holds() ? f.drain(DrainTime.USUAL) : Optional.empty();
            Set<MemberName> successors = primary ? PlannedStop.heirs(f) : Set.of();
            return f.decide(Rule.SHUTDOWN_STOPS, "stopping PostgreSQL", Facts.CALM,
                    new Effect.Begin(new Operation.Stop(Operation.StopMode.FAST, primary, limit, drain, successors)));
        }
        return leave(f, true);
    }

    /** Time is up: whatever still runs is killed, and the lock is left to expire if the store does not answer. */
    private static Decision atLast(Facts f, Duration going) {
        List<Effect> effects = new ArrayList<>();
        if (f.postgres().alive() || f.postgres().mayWrite()) {
            return f.decide(Rule.SHUTDOWN_FENCES, "stopping PostgreSQL immediately because it did not stop in time",
                    Facts.SOON, new Effect.Fence());
        }
        f.running().ifPresent(task -> effects.add(new Effect.CancelOperation()));
        Decision leave = leave(f, going.compareTo(RELEASE_PATIENCE) < 0);
        effects.addAll(leave.effects());
        return leave.withEffects(effects).withoutNotes();
    }

    private static Decision leave(Facts f, boolean release) {
        Effect exit = new Effect.Exit(0, "shutting down");
        Optional<LeaderLock> lock = f.seen().lock().lock();
        if (release && lock.isPresent()) {
            Optional<ClusterStatus> status = f.shutdownPosition().map(end -> LagLimit.finalStatus(f, end));
            return f.decide(Rule.SHUTDOWN_RELEASES, "Leader key released", Facts.SOON,
                    f.memory().with(m -> m.drop(f.lease())), new Effect.ReleaseLeaderLock(status), exit);
        }
        return awaitPrimary(f).orElseGet(() -> f.decide(Rule.SHUTDOWN_ENDS, "shutting down", Facts.SOON, exit));
    }

    /** The time for a stopping primary restarts whenever it reports progress. */
    private static Optional<Decision> awaitPrimary(Facts f) {
        if (f.view().isEmpty()) {
            return f.memory().upkeep().primaryStoppingAt().filter(seen -> f.now().since(seen).compareTo(STORE_PATIENCE) < 0)
                    .map(seen -> f.decide(Rule.SHUTDOWN_AWAITS_PRIMARY, "waiting for the store to show whether the primary has stopped", Facts.SOON));
        }
        Optional<Member> stopping = f.otherLeader().flatMap(f::member)
                .filter(leader -> leader.record().state().equals(PostgresState.STOPPING.wire()));
        boolean advances = stopping.filter(leader -> leader.record().extra().containsKey(Member.MemberRecord.CHECKPOINT_ADVANCES)).isPresent();
        Tick since = advances ? f.now() : f.memory().shutdownSince().orElseThrow();
        if (stopping.isEmpty() || f.now().since(since).compareTo(PRIMARY_PATIENCE) >= 0) {
            return Optional.empty();
        }
        String reason = "waiting for the primary (" + stopping.get().name() + ") to " + (advances ? "finish its checkpoint" : "stop");
        return Optional.of(f.decide(Rule.SHUTDOWN_AWAITS_PRIMARY, reason, Facts.SOON, f.memory().with(m -> {
            m.shutdownSince = Optional.of(since);
            m.upkeep.primaryStoppingAt = Optional.of(f.now());
        })));
    }
}
