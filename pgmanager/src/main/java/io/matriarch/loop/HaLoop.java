package io.matriarch.loop;

import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.dcs.LocalState;
import io.matriarch.ha.ArchiveAdvice;
import io.matriarch.ha.Decider;
import io.matriarch.ha.Decision;
import io.matriarch.ha.Effect;
import io.matriarch.ha.FailsafeList;
import io.matriarch.ha.HaMemory;
import io.matriarch.ha.Observation;
import io.matriarch.ha.RewindAdvice;
import io.matriarch.ha.Rule;
import io.matriarch.ha.StreamGap;
import io.matriarch.ha.Tick;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * One member's loop: observe, decide, perform, publish.
 *
 * <p>It owns no thread and no clock. A driver calls {@link #tick} when the moment it named has come, or earlier after
 * {@link #onWake}; ticks never overlap. {@link #wake}, {@link #shutdown} and {@link #control} are for any thread.
 */
public final class HaLoop {

    private static final int MOST_ROUNDS = 4;
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final Duration PERMIT = Duration.ofSeconds(10);
    private static final Duration REARM = Duration.ofMillis(100);
    private static final Duration WHILE_SUSPENDED = Duration.ofMillis(250);
    private static final Duration PUBLISH = Duration.ofSeconds(1);

    private final HaPorts ports;
    private final StreamGap streamGap = new StreamGap();
    private final LeaderLockKeeper keeper;
    private final Function<Observation, Decision> decider;
    private final Observer observer;
    private final Effector effector;
    private final MemberSession session;
    private final Deadline deadline;
    private final FailsafeRounds failsafe;
    private final EmbeddedFailsafe embeddedFailsafe;
    private final LockLease lease;
    private final PeerWatch peers;
    private final StandbyWatch standbys;
    private final HoldKeeper holds;
    private final OperatorDesk desk;
    private final DecisionJournal journal = new DecisionJournal();
    private final DecisionLog log = new DecisionLog();
    private volatile Runnable onWake = () -> { };
    private HaMemory memory = HaMemory.EMPTY;
    private Optional<ClusterView> lastView = Optional.empty();
    /** The next agent may be of a version that does not wait for the end of a promise, so this one does. */
    private Optional<Tick> exitNotBefore = Optional.empty();
    private Tick viewSeen;
    private Instant viewSeenAt = Instant.EPOCH;

    public HaLoop(HaPorts ports, LeaderLockKeeper keeper) {
        this(ports, keeper, Decider::decide);
    }

    /** @param decider the rules, or what a test makes of them */
    public HaLoop(HaPorts ports, LeaderLockKeeper keeper, Function<Observation, Decision> decider) {
        this.ports = ports;
        this.keeper = keeper;
        this.decider = decider;
        this.session = new MemberSession(ports, keeper);
        this.lease = new LockLease(ports, keeper);
        this.observer = new Observer(ports, keeper, lease);
        this.effector = new Effector(ports, keeper, session, lease);
        this.deadline = new Deadline(ports.ticker(), keeper);
        this.failsafe = new FailsafeRounds(ports, keeper);
        this.embeddedFailsafe = new EmbeddedFailsafe(ports, keeper);
        this.peers = new PeerWatch(ports, keeper.delays());
        this.standbys = new StandbyWatch(ports, keeper, this::wake);
        this.desk = new OperatorDesk(this::wake, this::promise, standbys::reconnectTo, ports.settings()::read);
        this.holds = new HoldKeeper(ports, deadline);
        this.viewSeen = ports.ticker().now();
        keeper.onChange(this::wake);
        keeper.onProof(ports.postgres()::feed);
        keeper.guard().onOverdue(ports.postgres()::spare);
        ports.postgres().onExit(this::wake);
        ports.dcs().onChange(this::wake);
    }

    /** Calls {@code listener}, on any thread, when a tick should come at once. */
    public void onWake(Runnable listener) {
        onWake = listener;
    }

    public void wake() {
        onWake.run();
    }

    /**
     * Tells, before the first tick, that the cluster was paused when the store was last read here: until the store says
     * otherwise PostgreSQL is left alone.
     */
    public void foundPaused() {
        memory = HaMemory.foundPaused();
    }

    /** Lets the loop see renewals of the leader lock between two ticks: the other members are asked as soon as one is overdue. */
    public void seeRenewals(LocalState state) {
        peers.see(lease -> state.renewal(lease.value()));
    }

    /** Asks the other members for a sign of life when that is due, without waiting; returns when to call again. Any thread. */
    public Tick watchPeers(Tick now) {
        keeper.delays().runs(now);
        return Collections.min(List.of(embeddedFailsafe.poll(now), peers.poll(now), standbys.poll(now)));
    }

    /** Begins an orderly end; {@link #exit} tells when it is reached. */
    public void shutdown() {
        desk.shutdown();
    }

    /** As {@link #shutdown}, but PostgreSQL goes on running for the next agent where that is safe. */
    public void leave() {
        leave(Duration.ZERO);
    }

    /** As {@link #leave()}, on a machine that has just needed this time to start a Java process. The leader lock is kept accordingly. */
    public void leave(Duration startup) {
        desk.leave(startup);
    }

    /** Set once the process is to end; ticks do nothing from then on. */
    public Optional<Effect.Exit> exit() {
        boolean bound = exitNotBefore.filter(ports.ticker().now()::isBefore).isPresent();
        return bound ? Optional.empty() : effector.exit();
    }

    public AgentControl control() {
        return desk;
    }

    public DecisionJournal journal() {
        return journal;
    }

    /** What the last decision left for the next one. */
    public HaMemory memory() {
        return memory;
    }

    /** Does what is due and returns when to be called again at the latest. */
    public Tick tick() {
        if (effector.exit().isPresent()) {
            return exitNotBefore.orElse(ports.ticker().now().plus(PERMIT));
        }
        Tick began = ports.ticker().now();
        if (desk.takeReload()) {
            ports.settings().reload();
        }
        session.sayStarted(ports.postgres().task(), deadline.patient(PUBLISH, true));
        Round round = round();
        for (int i = 1; i < MOST_ROUNDS && round.calledForAnother && exit().isEmpty(); i++) {
            if (!keeper.delays().patience().isZero()) {
                keeper.permit(ports.ticker().now().plus(PERMIT));
            }
            round = round();
        }
        Observation seen = round.seen;
        boolean embedded = FailsafeList.isEmbedded(seen.settings());
        if (!embedded) {
            failsafe.keep(seen);
        } else if (effector.exit().isPresent()) {
            exitNotBefore = keeper.promise().close();
        }
        holds.keep(seen);
        boolean leased = lease.retry(seen);
        if (seen.cluster().isPresent()) {
            session.publishIfDue(seen, round.decision.problem(), deadline.patient(PUBLISH, seen.mayWrite()));
        }
        if (embedded) {
            embeddedFailsafe.keep(seen);
        }
        Tick next = publish(seen, round.decision);
        watchPeers(ports.ticker().now());
        journal.ticked(ports.ticker().now().since(began));
        // The member key still shows the pause, and until the next tick corrects it, a failover would wait for the key to expire.
        boolean resumed = seen.memory().paused() && !memory.paused();
        return leased || resumed ? ports.ticker().now() : holds.before(next);
    }

    private AgentControl.FailsafeAnswer promise(MemberName leader, Map<String, Lsn> slots, Duration ttl) {
        Optional<NodeStatus> status = ports.board().read();
        if (status.filter(s -> s.settings().failsafe()).isEmpty()) {
            return AgentControl.FailsafeAnswer.OFF;
        }
        boolean leads = status.get().postgres().mayWrite() || Observation.isBecomingPrimary(status.get().task());
        Duration lasting = LeaseSpans.longer(status.get().settings().ttl(), ttl);
        if (FailsafeList.isEmbedded(status.get().settings())) {
            // After a restart, this agent would not wait for an asker whose lease is not on the list.
            boolean listed = status.get().cluster()
                    .filter(view -> !FailsafeList.lease(view, leader.value()).isZero()).isPresent();
            if (!listed || ttl.isZero() || ttl.compareTo(status.get().settings().ttl()) > 0) {
                return AgentControl.FailsafeAnswer.OFF;
            }
            lasting = FailsafePromise.withMargin(ttl);
        }
        if (leads || !keeper.promise().give(leader, slots, lasting, () -> keeper.hold().lock().isPresent())) {
            return AgentControl.FailsafeAnswer.LEADING;
        }
        ports.board().promised(keeper.promise().lasting());
        return AgentControl.FailsafeAnswer.PROMISED;
    }

    private Tick publish(Observation seen, Decision decision) {
        Tick now = ports.ticker().now();
        keeper.flushed(seen.postgres().flushed());
        keeper.permit(now.plus(PERMIT));
        keeper.poll(now);
        Tick next = next(now, seen, decision);
        show(seen, decision, next);
        return next;
    }

    private void show(Observation seen, Decision decision, Tick next) {
        ports.board().publish(new NodeStatus(seen.now(), lastView, viewSeen, viewSeenAt, keeper.hold(),
                keeper.promise().lasting(), seen.postgres(), ports.postgres().task(), seen.settings(), ports.settings().card().tags(seen),
                Optional.of(decision), next.plus(keeper.delays().patience()), keeper.fit().fitted(seen.settings()),
                streamGap.isTooLong(seen)));
    }

    private Tick next(Tick now, Observation seen, Decision decision) {
        Duration period = seen.settings().loopWait().compareTo(PERIOD) < 0 ? seen.settings().loopWait() : PERIOD;
        if (lease.isGuardUnfed()) {
            period = REARM;
        }
        Duration pause = LeaseSpans.longer(decision.next(), keeper.delays().tickPause());
        if (decision.rule() == Rule.SUSPENDED) {
            pause = LeaseSpans.longer(pause, WHILE_SUSPENDED);
        }
        Tick next = now.plus(LeaseSpans.shorter(pause, period));
        Tick promisedUntil = keeper.promise().lasting().filter(seen.now()::isBefore).orElse(next);
        next = promisedUntil.isBefore(next) ? promisedUntil : next;
        Optional<Tick> end = keeper.hold().validUntil();
        if (end.isPresent() && !now.isBefore(end.get())) {
            end = keeper.actionDue();
        }
        // A deadline that had passed before this observation matters only while the server may write.
        boolean mayWrite = seen.mayWrite() && !seen.postgres().guard().suspended();
        end = end.filter(at -> mayWrite || seen.now().isBefore(at));
        if (end.isPresent() && end.get().isBefore(next) && !memory.paused()) {
            next = end.get();
        }
        return next;
    }

    private Observation observe() {
        Observation seen =
                observer.observe(desk.intent(), effector::peers, memory, effector.cuts(), effector.synced());
        return standbys.findings().addTo(seen); // read last, to include each reconnect that the server shows
    }

    private Round round() {
        Observation first = observe();
        Observation seen = lease.adjust(first) ? observe() : first;
        if (seen.cluster().isPresent()) {
            lastView = seen.cluster();
            viewSeen = seen.now();
            viewSeenAt = seen.wall();
        }
        ports.postgres().takeDrained().ifPresent(drained -> journal.add(seen, drained));
        Decision decision = decider.apply(seen);
        if (seen.task().filter(task -> !task.isRunning()).isPresent()) {
            ports.postgres().acknowledge();
        }
        show(seen, decision, next(seen.now(), seen, decision));
        log.decided(seen, decision);
        keeper.lenient(Decider.lenience(seen, decision.memory())); // before an effect that arms the guard
        lease.tightenGuard(seen, decision.memory());
        keeper.reportsLapse(seen.settings().options().callbacks() && seen.lock().isValidAt(seen.now()));
        ArchiveAdvice.of(seen).ifPresent(ports.postgres()::advise);
        RewindAdvice.of(seen).ifPresent(ports.postgres()::advise);
        List<Effect> undone = perform(seen, decision);
        List<Effect> effects = decision.effects();
        boolean complete = undone.isEmpty();
        memory = complete ? decision.memory() : decision.memory().interrupted(undone);
        journal.add(seen, decision, undone.stream().findFirst(), peers.renewed().map(at -> seen.wall().minus(seen.now().since(at))));
        List<Effect> done = effects.stream().filter(effect -> !undone.contains(effect)).toList();
        desk.afterRound(seen, decision.withEffects(done), done.size(), effector.cuts());
        return new Round(seen, decision, complete && effects.stream().anyMatch(Effect::changesTheSituation));
    }

    /** Gives what was not done. */
    private List<Effect> perform(Observation seen, Decision decision) {
        List<Effect> undone = new ArrayList<>();
        boolean over = false;
        for (Effect effect : decision.effects()) {
            Optional<String> failure = over ? Optional.empty() : effector.perform(effect, seen);
            failure.ifPresent(why -> log.failed(effect, why));
            if (over || failure.isPresent()) {
                undone.add(effect);
            } else if (effect instanceof Effect.WriteLogicalSlots written) {
                written.events().forEach(journal.events()::add);
            }
            over |= failure.isPresent() && effect.isAwaited();
        }
        return undone;
    }

    private record Round(Observation seen, Decision decision, boolean calledForAnother) {
    }
}
