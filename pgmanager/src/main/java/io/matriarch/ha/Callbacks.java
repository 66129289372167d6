package io.matriarch.ha;

import io.matriarch.cluster.PostgresRole;
import io.matriarch.ha.HookMemory.Notice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tells the user's callback commands what has become of the server. It looks at what is seen, not at what was ordered, so
 * that a change is told once, whoever brought it about and however often a decision was cut off.
 */
final class Callbacks {

    private static final Duration COMES_BACK = Duration.ofSeconds(3);
    private static final Duration AFTER_ON_STOP = Duration.ofSeconds(1);

    private Callbacks() {
    }

    /** A call to make. */
    private record Call(CallbackAction action, PostgresRole role) {
    }

    /** The decision with the calls that are due, first of all, and with what is to be remembered of them. */
    static Decision attend(Facts f, Decision decision) {
        HookMemory known = decision.memory().hooks();
        List<Call> calls = new ArrayList<>();
        HookMemory told = followLock(f, decision, known, calls);
        HookMemory next = intended(f, decision, f.postgres().alive() ? up(f, told, calls) : down(f, told, calls));
        if (calls.isEmpty() && next.equals(known)) {
            return decision;
        }
        List<Effect> effects = new ArrayList<>();
        if (f.settings().options().callbacks()) {
            calls.forEach(call -> effects.add(new Effect.RunCallback(call.action, call.role)));
        }
        effects.addAll(decision.effects());
        boolean startIsDue = !calls.isEmpty() && f.postgres().alive() && next.server().isEmpty();
        Decision calling = decision.withEffects(effects).withMemory(decision.memory().with(m -> m.hooks = next));
        return startIsDue ? calling.withNextAtMost(AFTER_ON_STOP) : calling;
    }

    /**
     * Reports the end and the return of the lock's proof, without waiting for the server: a successor may need this
     * member's address. The role is {@code replica}, because many scripts for Patroni ignore {@code demoted}.
     */
    private static HookMemory followLock(Facts f, Decision decision, HookMemory known, List<Call> calls) {
        // After an orderly stop, the replica's own on_role_change suffices if it comes soon, as with Patroni.
        boolean due = known.notice() == Notice.NONE || (known.notice() == Notice.STOPPED && staysDown(f, known));
        if (due && wasLeading(f, known) && hasProofEnded(f, decision)) {
            calls.add(new Call(CallbackAction.ON_ROLE_CHANGE, PostgresRole.REPLICA));
            return known.withNotice(Notice.LOCK_ENDED);
        }
        boolean sameServer = known.server().isPresent() && known.server().equals(f.postgres().startTime());
        // A server that an earlier agent left may never have answered this one.
        boolean goesOn = f.postgres().alive() && f.postgres().mayWrite() && !known.ending()
                && (sameServer || (known.role().isEmpty() && f.postgres().refusesAgent()));
        if (known.notice() == Notice.LOCK_ENDED && f.holds() && goesOn) {
            calls.add(new Call(CallbackAction.ON_ROLE_CHANGE, PostgresRole.PRIMARY));
            return known.withRole(PostgresRole.PRIMARY).withNotice(Notice.NONE);
        }
        return known;
    }

    /** Checks whether the commands take this member for the leader, and no running replica corrects that now. */
    private static boolean wasLeading(Facts f, HookMemory known) {
        if (f.postgres().isRunningReplica() && f.running().isEmpty()) {
            return false;
        }
        if (known.role().isEmpty()) {
            boolean unclean = f.postgres().control().filter(control -> !control.isShutDownCleanly()).isPresent();
            boolean leftAsPrimary = f.postgres().alive() ? f.postgres().mayWrite()
                    : unclean && f.postgres().role() == PostgresRole.PRIMARY;
            return leftAsPrimary && f.running().isEmpty() && !f.memory().founding();
        }
        boolean expired = f.seen().lock().proof().isPresent();
        PostgresRole role = known.role().get();
        return role == PostgresRole.PRIMARY || (role == PostgresRole.STANDBY_LEADER && expired);
    }

    private static boolean hasProofEnded(Facts f, Decision decision) {
        if (f.holds() || f.paused()) {
            return false;
        }
        boolean promised = f.seen().lock().isPromisedAt(f.now());
        boolean awaitsFirstProof = f.memory().graceUntil().filter(f.now()::isBefore).isPresent();
        boolean keepsRunning = f.postgres().mayWrite() && !decision.effects().contains(new Effect.Fence());
        return !(keepsRunning && (promised || awaitsFirstProof));
    }

    private static HookMemory intended(Facts f, Decision decision, HookMemory known) {
        boolean ends = decision.effects().stream().anyMatch(e -> e instanceof Effect.Fence
                || e instanceof Effect.Begin begin && isEnd(begin.operation()));
        boolean restarts = f.running().filter(task -> isRestart(task.operation())).isPresent()
                || decision.effects().stream().anyMatch(e -> e instanceof Effect.Begin begin && isRestart(begin.operation()));
        HookMemory next = ends && f.postgres().alive() ? known.withEnding(true) : known;
        return restarts ? next.withRestarting(true) : next;
    }

    private static boolean isEnd(Operation operation) {
        return operation instanceof Operation.Stop || operation instanceof Operation.Reinitialize;
    }

    private static boolean isRestart(Operation operation) {
        return operation instanceof Operation.Restart || operation instanceof Operation.Follow
                || operation instanceof Operation.CopyLogicalSlots;
    }

    /** A server that is gone was stopped if this agent meant it to be; else it has crashed, and nobody is told of that. */
    private static HookMemory down(Facts f, HookMemory known, List<Call> calls) {
        boolean between = f.running().filter(task -> isRestart(task.operation())).isPresent();
        if (known.server().isEmpty() || between) {
            return !between && staysDown(f, known) ? demoted(known, calls) : known;
        }
        boolean clean = f.postgres().control().map(ControlData::clusterState).filter(state -> state.startsWith("shut down"))
                .isPresent();
        // The agent and the guard both fence a primary that has lost its lock. The callback must not depend on which of them was first.
        boolean fenced = known.role().equals(Optional.of(PostgresRole.PRIMARY)) && !f.holds() && !f.paused();
        HookMemory gone = known.withServer(Optional.empty()).withEnding(false).withRestarting(false);
        if (known.ending() || clean || fenced) {
            calls.add(new Call(CallbackAction.ON_STOP, known.role().orElse(PostgresRole.REPLICA)));
            return known.notice() == Notice.NONE ? gone.withNotice(Notice.STOPPED) : gone;
        }
        return gone;
    }

    /** Whether a former primary is gone for longer than a change of its role takes: another member may want its address by now. */
    private static boolean staysDown(Facts f, HookMemory known) {
        boolean led = known.role().filter(role -> role == PostgresRole.PRIMARY || role == PostgresRole.STANDBY_LEADER).isPresent();
        boolean comesBack = f.hasData() && f.memory().backoff().failures() == 0
                && f.running().filter(task -> f.now().since(task.begun()).compareTo(COMES_BACK) >= 0).isEmpty();
        return led && !comesBack && !f.holds() && !f.paused();
    }

    private static HookMemory demoted(HookMemory known, List<Call> calls) {
        calls.add(new Call(CallbackAction.ON_ROLE_CHANGE, PostgresRole.DEMOTED));
        return known.withRole(PostgresRole.DEMOTED);
    }

    private static HookMemory up(Facts f, HookMemory known, List<Call> calls) {
        Optional<String> start = f.postgres().startTime();
        Optional<PostgresRole> role = role(f);
        if (f.running().isPresent() || role.isEmpty() || start.isEmpty()) {
            return known;
        }
        boolean isSameServer = known.server().equals(start);
        boolean isSameRole = known.role().equals(role);
        boolean isOnItsWayUp = role.get() == PostgresRole.REPLICA && f.holds();
        if (isSameServer && isOnItsWayUp) {
            return known;
        }
        boolean regained = known.notice() == Notice.LOCK_ENDED && f.holds();
        if (isSameServer && isSameRole && !regained) {
            return known.restarting() && f.ended().isPresent() ? known.withRestarting(false) : known;
        }
        if (!isSameServer && isSameRole && known.server().isPresent() && f.paused() && !known.restarting()) {
            // Somebody restarted the server between two rounds. The start is reported in the next round, or it would cancel this callback.
            calls.add(new Call(CallbackAction.ON_STOP, role.get()));
            return known.withServer(Optional.empty());
        }
        CallbackAction action;
        if (isSameServer) {
            action = CallbackAction.ON_ROLE_CHANGE;
        } else if (known.role().isPresent() && !isSameRole
                && (role.get() != PostgresRole.PRIMARY || known.role().get() == PostgresRole.DEMOTED)) {
            action = CallbackAction.ON_ROLE_CHANGE;
        } else {
            // a stop that was told is followed by a start, whoever begins it
            action = known.restarting() && known.server().isPresent() ? CallbackAction.ON_RESTART : CallbackAction.ON_START;
        }
        calls.add(new Call(action, role.get()));
        if (known.notice() == Notice.LOCK_ENDED && action != CallbackAction.ON_ROLE_CHANGE) {
            calls.add(new Call(CallbackAction.ON_ROLE_CHANGE, role.get()));
        }
        return known.told(start.get(), role.get());
    }

    /** The role to tell; empty while it is not certain: a primary is one only under its lock, or in a pause. */
    static Optional<PostgresRole> role(Facts f) {
        if (f.memory().founding()) {
            return Optional.empty();
        }
        if (f.postgres().isRunningPrimary()) {
            return Optional.of(PostgresRole.PRIMARY).filter(r -> f.holds() || f.paused());
        }
        PostgresRole inRecovery = f.holds() && f.standbyCluster().isPresent() ? PostgresRole.STANDBY_LEADER : PostgresRole.REPLICA;
        return Optional.of(inRecovery).filter(r -> f.postgres().isRunningReplica());
    }
}
