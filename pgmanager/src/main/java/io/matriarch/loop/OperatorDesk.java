package io.matriarch.loop;

import io.matriarch.cluster.DrainTime;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresState;
import io.matriarch.ha.CutRules;
import io.matriarch.ha.CutVote;
import io.matriarch.ha.Decision;
import io.matriarch.ha.Effect;
import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.Observation;
import io.matriarch.ha.Operation;
import io.matriarch.ha.OperatorIntent;
import io.matriarch.ha.OperatorRequests;
import io.matriarch.ha.Rule;
import io.matriarch.ha.ScheduledRestart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * What operators ask of this agent, and who waits for an answer. One restart and one reinitialization at a time. Any
 * thread.
 */
final class OperatorDesk implements AgentControl {

    private static final Duration RELOAD_PATIENCE = Duration.ofSeconds(30);

    /** Opens when the latest reload has read its files. */
    private final AtomicReference<CountDownLatch> filesRead = new AtomicReference<>(new CountDownLatch(0));
    private final Runnable wake;
    private final Predicate<Runnable> readFiles;
    private final Promises promises;
    private final Predicate<MemberName> reconnect;
    private boolean shutdown;
    private Optional<Duration> leaves = Optional.empty();
    private boolean reload;
    private boolean reloadOffered;
    private long lastId;
    private Pending<OperatorIntent.Restart> restart;
    private Pending<OperatorIntent.Reinitialize> reinitialize;
    private final List<CutDemand> cuts = new ArrayList<>();
    /** The request that the holder of the lock would send, by the last round that saw the store. */
    private Optional<OperatorIntent.CutRequest> holdersCut = Optional.empty();
    private volatile ScheduledRestart appointment;

    /** Gives promises to members that lead without the store. */
    interface Promises {
        FailsafeAnswer give(MemberName leader, Map<String, Lsn> slots, Duration ttl);
    }

    OperatorDesk(Runnable wake, Promises promises, Predicate<MemberName> reconnect, Predicate<Runnable> readFiles) {
        this.wake = wake;
        this.readFiles = readFiles;
        this.promises = promises;
        this.reconnect = reconnect;
    }

    @Override
    public boolean reconnect(MemberName leader) {
        return reconnect.test(leader);
    }

    @Override
    public FailsafeAnswer failsafe(MemberName leader, Map<String, Lsn> slots, Duration ttl) {
        return promises.give(leader, slots, ttl);
    }

    synchronized OperatorIntent intent() {
        boolean restartIsDue = restart != null && !restart.begun && !reloadOffered;
        OperatorIntent wishes = new OperatorIntent(shutdown,
                restartIsDue ? Optional.of(restart.wish) : Optional.empty(),
                Optional.ofNullable(reinitialize).map(p -> p.wish), reload, nextCut());
        OperatorIntent all = wishes.withScheduledRestart(Optional.ofNullable(appointment));
        return leaves.map(all::leaving).orElse(all);
    }

    /** Prefers the request of the lock's holder, which an invented epoch must not displace, and then the latest. */
    private Optional<OperatorIntent.CutRequest> nextCut() {
        List<OperatorIntent.CutRequest> open =
                cuts.stream().filter(cut -> !cut.reply.isDone()).map(CutDemand::request).toList();
        if (holdersCut.isPresent() && open.contains(holdersCut.get())) {
            return holdersCut;
        }
        return open.stream().max(Comparator.comparing(OperatorIntent.CutRequest::epoch));
    }

    @Override
    public boolean scheduleRestart(ScheduledRestart restartLater) {
        synchronized (this) {
            if (appointment != null) {
                return false;
            }
            appointment = restartLater;
        }
        wake.run();
        return true;
    }

    @Override
    public boolean cancelScheduledRestart() {
        synchronized (this) {
            if (appointment == null) {
                return false;
            }
            appointment = null;
        }
        wake.run();
        return true;
    }

    @Override
    public Optional<ScheduledRestart> scheduledRestart() {
        return Optional.ofNullable(appointment);
    }

    @Override
    public void wake() {
        wake.run();
    }

    void shutdown() {
        synchronized (this) {
            shutdown = true;
        }
        wake.run();
    }

    void leave(Duration startup) {
        synchronized (this) {
            leaves = Optional.of(startup);
        }
        wake.run();
    }

    @Override
    public void reload() {
        tryReload();
    }

    @Override
    public boolean tryReload() {
        CountDownLatch mine = new CountDownLatch(1);
        CountDownLatch earlier = filesRead.getAndSet(mine);
        boolean begun = readFiles.test(() -> {
            offerReload();
            mine.countDown();
        });
        if (!begun) {
            filesRead.compareAndSet(mine, earlier);
            mine.countDown(); // a concurrent refusal may put it back
        }
        return begun;
    }

    /** Keeps a restart from overtaking a reload, and thus from using the old settings. */
    private boolean awaitFiles(Duration patience) {
        long millis = Math.min(patience.toMillis(), RELOAD_PATIENCE.toMillis());
        try {
            return filesRead.get().await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void offerReload() {
        synchronized (this) {
            reload = true;
            reloadOffered = true;
        }
        wake.run();
    }

    /** Whether a reload has read its files since the last call. */
    synchronized boolean takeReload() {
        boolean asked = reloadOffered;
        reloadOffered = false;
        return asked;
    }

    @Override
    public Reply restart(Duration startTimeout, Duration patience) {
        return restart(startTimeout, DrainTime.USUAL, patience);
    }

    @Override
    public Reply restart(Duration startTimeout, Duration drain, Duration patience) {
        if (!awaitFiles(patience)) {
            return new Reply(false, "a reload still waits for a file; repair it or its mount, and reload again");
        }
        Pending<OperatorIntent.Restart> mine;
        synchronized (this) {
            if (restart != null) {
                return new Reply(false, "restart already in progress");
            }
            mine = new Pending<>(new OperatorIntent.Restart(++lastId, startTimeout, drain));
            restart = mine;
        }
        Reply reply = await(mine, patience.plus(drain), "restart failed");
        synchronized (this) {
            restart = null;
        }
        return reply;
    }

    @Override
    public Reply reinitialize(boolean force, boolean fromLeader, Duration patience) {
        Pending<OperatorIntent.Reinitialize> mine;
        synchronized (this) {
            if (reinitialize != null) {
                return new Reply(false, "reinitialize already in progress");
            }
            mine = new Pending<>(new OperatorIntent.Reinitialize(++lastId, force, fromLeader));
            reinitialize = mine;
        }
        Reply reply = await(mine, patience, "reinitialize could not begin in time");
        synchronized (this) {
            reinitialize = null;
        }
        return reply;
    }

    /** Waits for a vote. No request displaces another, and equal requests get the same answer. */
    @Override
    public CutReply cut(OperatorIntent.CutRequest request, Duration patience) {
        CutDemand mine = new CutDemand(request, new CompletableFuture<>());
        synchronized (this) {
            cuts.add(mine);
        }
        wake.run();
        CutReply reply;
        try {
            reply = mine.reply.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            reply = new CutReply(Optional.empty(), "not cut in time");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            reply = new CutReply(Optional.empty(), "interrupted");
        }
        synchronized (this) {
            cuts.remove(mine);
        }
        return reply;
    }

    private Reply await(Pending<?> pending, Duration patience, String late) {
        wake.run();
        try {
            return pending.reply.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            return new Reply(false, late);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Reply(false, late);
        }
    }

    /** Answers whoever a round has settled. A request that arrived during the round is left to the next one. */
    synchronized void afterRound(Observation seen, Decision decision, int performed, Map<MemberName, CutVote> votes) {
        if (seen.intent().reload() && !reloadOffered
                && has(decision, performed, e -> e instanceof Effect.ApplySettings)) {
            reload = false;
        }
        if (appointment != null && has(decision, performed, new Effect.DropScheduledRestart(appointment)::equals)) {
            appointment = null;
        }
        if (seen.cluster().isPresent()) {
            holdersCut = seen.cluster().get().leader()
                    .map(lock -> new OperatorIntent.CutRequest(lock.epoch(), lock.holder()));
        }
        for (CutDemand cut : cuts) {
            if (seen.intent().cut().equals(Optional.of(cut.request))) {
                settleCut(cut, seen, Optional.ofNullable(votes.get(seen.settings().me())), decision, performed);
            }
        }
        if (restart != null && (restart.begun || seen.intent().restart().equals(Optional.of(restart.wish)))) {
            settleRestart(seen, decision, performed);
        }
        if (reinitialize != null && seen.intent().reinitialize().equals(Optional.of(reinitialize.wish))) {
            settleReinitialize(seen, decision, performed);
        }
    }

    private static void settleCut(CutDemand cut, Observation seen, Optional<CutVote> vote, Decision decision, int performed) {
        boolean done = has(decision, performed, e -> e instanceof Effect.Cut c && c.epoch().equals(cut.request.epoch()));
        if (done && vote.isPresent()) {
            cut.reply.complete(new CutReply(vote, ""));
        } else if (decision.rule() == Rule.CUT && CutRules.failsForGood(seen)) {
            cut.reply.complete(new CutReply(Optional.empty(), "the cut has failed; see this agent's log"));
        } else {
            CutRules.refusal(seen).ifPresent(why -> cut.reply.complete(new CutReply(Optional.empty(), why)));
        }
    }

    private void settleRestart(Observation seen, Decision decision, int performed) {
        Optional<LongTaskStatus> task = seen.task();
        if (restart.begun) {
            task.filter(t -> t.operation() instanceof Operation.Restart).flatMap(LongTaskStatus::outcome)
                    .ifPresent(outcome -> restart.reply.complete(reply(outcome)));
        } else if (has(decision, performed, e -> e instanceof Effect.Begin b
                && b.operation() instanceof Operation.Restart)) {
            restart.begun = true;
        } else if (task.filter(LongTaskStatus::isRunning).isPresent()) {
            restart.reply.complete(new Reply(false, task.get().operation().label() + " already in progress"));
        } else if (seen.postgres().state() == PostgresState.STARTING) {
            restart.reply.complete(new Reply(false, "postgres is still starting"));
        } else if (!seen.postgres().alive() && !has(decision, performed, e -> e instanceof Effect.AcquireLeaderLock)) {
            restart.reply.complete(new Reply(false, "restart failed"));
        }
    }

    private static Reply reply(LongTaskStatus.Outcome restart) {
        boolean starting = restart.kind() == LongTaskStatus.Outcome.Kind.STILL_STARTING;
        return new Reply(restart.success() && !starting, !restart.success() ? "restart failed"
                : starting ? restart.message() : "restarted successfully");
    }

    private void settleReinitialize(Observation seen, Decision decision, int performed) {
        if (has(decision, performed, e -> e instanceof Effect.Begin b
                && (b.operation() instanceof Operation.Reinitialize || decision.rule() == Rule.REINITIALIZE))) {
            reinitialize.reply.complete(new Reply(true, "reinitialize started"));
        } else {
            OperatorRequests.reinitializeRefusal(seen)
                    .ifPresent(refusal -> reinitialize.reply.complete(new Reply(false, refusal)));
        }
    }

    private static boolean has(Decision decision, int performed, Predicate<Effect> kind) {
        return decision.effects().stream().limit(performed).anyMatch(kind);
    }

    private record CutDemand(OperatorIntent.CutRequest request, CompletableFuture<CutReply> reply) {
    }

    private static final class Pending<T> {

        private final T wish;
        private final CompletableFuture<Reply> reply = new CompletableFuture<>();
        private boolean begun;

        Pending(T wish) {
            this.wish = wish;
        }
    }
}
