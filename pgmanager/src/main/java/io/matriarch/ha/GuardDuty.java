package io.matriarch.ha;

import io.matriarch.cluster.LeaderLock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the guard in step with what was decided: on watch over a primary that lives under a lock, off watch over a
 * replica and while the cluster is paused. What brings a primary into being arms the guard by itself.
 */
final class GuardDuty {

    private GuardDuty() {
    }

    /** The decision with what the guard has to be told before anything else is done. */
    static Decision attend(Facts f, Decision decision) {
        List<Effect> effects = decision.effects();
        if (lacksWatchdog(f, decision)) {
            return resign(f);
        }
        if (!f.postgres().alive() || effects.stream().anyMatch(e -> e instanceof Effect.Fence)) {
            return decision;
        }
        GuardState guard = f.postgres().guard();
        if (decision.memory().paused()) {
            return guard.mayBeArmed() ? first(new Effect.DisarmGuard(isAwaited(decision)), decision) : decision;
        }
        boolean armed = effects.stream().anyMatch(e -> e instanceof Effect.ArmGuard);
        Optional<LeaderLock> lock = armed || effects.stream().anyMatch(e -> e instanceof Effect.Exit) ? Optional.empty()
                : primaryUnder(f, effects);
        if (lock.filter(held -> guard.mustBeArmed(held.epoch())).isPresent()) {
            return first(new Effect.ArmGuard(lock.get().lease(), lock.get().epoch(), isAwaited(decision)), decision);
        }
        boolean idle = f.running().isEmpty() && f.seen().lock().lock().isEmpty() && f.postgres().canFollow();
        return !armed && idle && guard.mayBeArmed() ? first(new Effect.DisarmGuard(), decision) : decision;
    }

    /** A guard that does not answer must not keep a primary that runs from its duties, nor from being stopped. */
    private static boolean isAwaited(Decision decision) {
        return decision.effects().stream().anyMatch(e -> e instanceof Effect.AdoptLeaderLock || e instanceof Effect.Exit);
    }

    /** Whether this member holds the lock, and the guard refuses to watch its primary or would; one that watches already has the device. */
    private static boolean lacksWatchdog(Facts f, Decision decision) {
        GuardState guard = f.postgres().guard();
        return guard.trouble().isPresent() && f.holds() && f.running().isEmpty() && f.standbyCluster().isEmpty() && !decision.memory().paused()
                && guard.watch() != GuardState.Watch.ARMED && decision.effects().stream().noneMatch(GuardDuty::endsTheLead);
    }

    private static boolean endsTheLead(Effect effect) {
        return effect instanceof Effect.Fence || effect instanceof Effect.Exit || effect instanceof Effect.ReleaseLeaderLock
                || effect instanceof Effect.HandOverLeaderLock
                || effect instanceof Effect.Begin begin && begin.operation() instanceof Operation.Stop;
    }

    /** Leaves the lock to a member that has its watchdog, as Patroni does, and also when there is none. */
    private static Decision resign(Facts f) {
        List<Decision.Note> notes = List.of(Decision.Note.warning(f.postgres().guard().trouble().orElseThrow()));
        if (f.postgres().mayWrite()) {
            return Recovery.release(f, Rule.WATCHDOG_UNUSABLE, "Demoting self because watchdog could not be activated", notes);
        }
        return Facts.noting(f.decide(Rule.WATCHDOG_UNUSABLE, "Not promoting self because watchdog could not be activated", Facts.SOON,
                f.memory().with(m -> {
                    m.drop(f.lease());
                    m.closeRace();
                }),
                new Effect.ReleaseLeaderLock(Optional.empty())), notes);
    }

    /** The lock that the primary lives under, or will once it is renewed. */
    private static Optional<LeaderLock> primaryUnder(Facts f, List<Effect> effects) {
        if (f.holds() && needsWatch(f)) {
            return f.seen().lock().lock();
        }
        return effects.stream().filter(e -> e instanceof Effect.AdoptLeaderLock && f.postgres().mayWrite())
                .map(e -> ((Effect.AdoptLeaderLock) e).lock()).findFirst();
    }

    /** Whether the holder's server writes or is about to. An operation that starts one awaits the guard's first answer itself. */
    private static boolean needsWatch(Facts f) {
        PostgresStatus postgres = f.postgres();
        boolean promoting = f.running().filter(task -> task.operation() instanceof Operation.Promote).isPresent();
        boolean recovering = postgres.mayWrite() && f.running().isEmpty();
        return postgres.isRunningPrimary() || promoting || recovering || postgres.guard().watch() == GuardState.Watch.ARMED;
    }

    private static Decision first(Effect effect, Decision decision) {
        List<Effect> effects = new ArrayList<>();
        effects.add(effect);
        effects.addAll(decision.effects());
        return decision.withEffects(effects);
    }
}
