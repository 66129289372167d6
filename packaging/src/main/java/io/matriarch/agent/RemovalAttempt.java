package io.matriarch.agent;

import io.matriarch.agent.RemovalRule.Held;
import io.matriarch.agent.RemovalRule.Sight;
import io.matriarch.agent.RemovalRule.Verdict;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.dcs.LocalState;
import io.matriarch.dcs.StoreDcs;
import io.matriarch.dcs.WriteResult;
import io.matriarch.tools.NotedRemoval;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the store for the {@link RemovalRule}, and removes the keys when it agrees.
 *
 * @param local    the state of this agent's Raft peer, which counts renewals
 * @param keptHere whether this agent renews the lock for a running primary
 */
record RemovalAttempt(StoreDcs dcs, Optional<LocalState> local, BooleanSupplier keptHere) {

    private static final Logger LOG = LoggerFactory.getLogger(RemovalAttempt.class);
    private static final Duration ANSWER = Duration.ofSeconds(2);
    /** A running PostgreSQL is not managed meanwhile, so a silent store must not be awaited forever. */
    private static final int UNANSWERED = 30;
    private static final long PAUSE_MILLIS = 500;
    private static final WriteResult IN_USE = new WriteResult.Rejected("it has been in use since the request");
    private static final WriteResult UNKNOWN = new WriteResult.Unknown("this node cannot read or change the store");
    private static final WriteResult UNCONFIRMED = new WriteResult.Unknown("the answer to the removal was lost");

    private record Look(ClusterView view, Sight sight) {
    }

    WriteResult remove(NotedRemoval note, AfterRemoval after) throws IOException, InterruptedException {
        RemovalRule rule = new RemovalRule(note.identifier(), Files.getLastModifiedTime(note.file()).toInstant());
        boolean announced = false;
        boolean mayBeApplied = false;
        int unanswered = 0;
        while (unanswered < UNANSWERED) {
            if (keptHere.getAsBoolean()) { // those renewals end soon, unless the loop starts
                return mayBeApplied ? UNCONFIRMED : IN_USE;
            }
            Optional<Look> look = look();
            Optional<Verdict> verdict = look.map(Look::sight).map(rule::next);
            if (verdict.equals(Optional.of(Verdict.AWAIT_EXPIRY))) {
                if (!announced) {
                    LOG.info("waiting for the last leader's lock to expire before removing the cluster from the store");
                }
                announced = true;
            } else {
                WriteResult result = look.isEmpty() ? UNKNOWN : conclude(verdict.get(), note, after, look.get().view());
                if (result instanceof WriteResult.Rejected && mayBeApplied) { // the earlier write may be the cause
                    return UNCONFIRMED;
                }
                if (!(result instanceof WriteResult.Unknown)) {
                    return result;
                }
                mayBeApplied |= look.isPresent();
                unanswered++;
            }
            Thread.sleep(PAUSE_MILLIS);
        }
        return UNKNOWN;
    }

    private WriteResult conclude(Verdict verdict, NotedRemoval note, AfterRemoval after, ClusterView view) {
        if (verdict != Verdict.REMOVE) {
            return verdict == Verdict.IN_USE ? IN_USE : new WriteResult.Rejected("its system identifier has changed");
        }
        boolean paused = after.staysPaused(note.identifier(), view);
        WriteResult result = dcs.forget(note.identifier(), after.identifier(), after.config(paused), ANSWER);
        if (paused && result.isApplied()) {
            LOG.warn("the cluster stays paused, because its primary may run without an agent:"
                    + " run matriarch resume when that agent runs or that server is stopped");
        }
        return result;
    }

    /** Returns nothing if a fact is unknown. A peer that still replays its log would count old renewals as new. */
    private Optional<Look> look() {
        boolean caughtUp = local.isEmpty() || local.get().current(ANSWER).join();
        Optional<ClusterView> view = caughtUp ? dcs.view(Duration.ZERO, ANSWER) : Optional.empty();
        if (view.isEmpty()) {
            return Optional.empty();
        }
        Optional<LeaderLock> lock = view.get().leader();
        Optional<Held> held = lock.flatMap(this::withRenewals);
        if (lock.isPresent() && held.isEmpty()) {
            return Optional.empty();
        }
        List<List<JournalEvent>> journals = dcs.sharedEvents(ANSWER).values().stream()
                .map(JournalEvent::parseAll).toList();
        return Optional.of(new Look(view.get(), new Sight(view.get().initialize(), held, journals)));
    }

    private Optional<Held> withRenewals(LeaderLock lock) {
        if (local.isEmpty()) {
            return Optional.empty();
        }
        return local.get().read(store -> store.lease(lock.lease().value()))
                .map(lease -> new Held(lock, lease.sequence()));
    }
}
