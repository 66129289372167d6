package io.matriarch.ha;

import io.matriarch.cluster.RestoreOperation;
import io.matriarch.cluster.RestoreOperation.Step;
import io.matriarch.ha.RestoreFiles.Copy;
import io.matriarch.ha.RestoreFiles.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The steps of a restore that run next to the usual rules: make the copy, report on it, and remove what is no longer needed. */
final class RestoreDuties {

    private RestoreDuties() {
    }

    static Decision attend(Facts f, Decision decision) {
        boolean busy = f.seen().intent().shutdown() || f.paused() || f.seen().task().filter(task -> task.operation() instanceof Operation.RestoreStep).isPresent()
                || decision.effects().stream().anyMatch(RestoreDuties::changesRestore);
        Optional<Effect> duty = RestoreRules.operation(f).filter(restore -> !busy && !RestoreRules.isToInstall(f))
                .flatMap(restore -> RestoreRules.isMine(f, restore) ? prepare(f, restore) : remove(f, restore));
        if (duty.isEmpty()) {
            return decision;
        }
        List<Effect> effects = new ArrayList<>(decision.effects());
        effects.add(duty.get());
        return new Decision(decision.rule(), decision.reason(), effects, decision.memory(), decision.next(), decision.notes());
    }

    private static boolean changesRestore(Effect effect) {
        return effect instanceof Effect.WriteOperation || effect instanceof Effect.CommitRestore
                || (effect instanceof Effect.Begin begin && begin.operation() instanceof Operation.RestoreStep);
    }

    private static Optional<Effect> prepare(Facts f, RestoreOperation restore) {
        Optional<Copy> copy = f.seen().restore().copy().filter(found -> found.id().equals(restore.id()));
        State state = copy.map(Copy::state).orElse(State.IDLE);
        RestoreOperation next = progress(f, restore, state, copy);
        if (!next.equals(restore)) {
            return Optional.of(RestoreRules.write(f, next));
        }
        boolean placeIsFree = !restore.order().overOwnData() || (f.postgres().dataDirectory() == PostgresStatus.DataDirectory.EMPTY && f.running().isEmpty());
        return state == State.IDLE && placeIsFree && restore.error().isEmpty() ? Optional.of(new Effect.PrepareCopy(restore.id(), restore.order())) : Optional.empty();
    }

    /** The primary stops only after this member has shown that it is alive and has its copy. */
    private static RestoreOperation progress(Facts f, RestoreOperation restore, State state, Optional<Copy> copy) {
        if (restore.step() == Step.STOPPING) {
            return restore;
        }
        return restore.with(next -> {
            next.error = restore.error().or(() -> copy.flatMap(Copy::error));
            next.recovered = copy.flatMap(Copy::recovered);
            boolean sound = next.recovered.filter(recovered -> recovered.unusable().isEmpty()).isPresent();
            boolean accepted = !restore.order().beside() && (restore.confirmed() || (restore.order().force() && sound));
            boolean leaderless = restore.step() == Step.CONFIRMED && RestoreRules.isUnlockedFor(f, f.longestLife());
            next.step = state != State.READY ? Step.PREPARING : !accepted ? Step.READY : leaderless ? Step.STOPPING : Step.CONFIRMED;
        });
    }

    private static Optional<Effect> remove(Facts f, RestoreOperation restore) {
        if (f.seen().restore().copy().isPresent()) {
            return Optional.of(new Effect.DiscardCopy());
        }
        boolean serving = f.leader().flatMap(lock -> f.member(lock.holder())).filter(RestoreRules::isRunningPrimary).flatMap(member -> member.record().timeline())
                .filter(timeline -> !RestoreRules.isBelowFloor(f, timeline)).isPresent();
        boolean unneeded = restore.step() == Step.FINISHED && serving && !f.seen().restore().kept().isEmpty();
        return unneeded ? Optional.of(new Effect.DiscardKept()) : Optional.empty();
    }
}
