package io.matriarch.simulation;

import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.cluster.Timeline;
import io.matriarch.cluster.TimelineHistory;
import io.matriarch.ha.ArchiveAdvice;
import io.matriarch.ha.CallbackAction;
import io.matriarch.ha.Closed;
import io.matriarch.ha.CutVote;
import io.matriarch.ha.GuardState;
import io.matriarch.ha.LongTaskStatus;
import io.matriarch.ha.Operation;
import io.matriarch.ha.PostgresStatus;
import io.matriarch.ha.RewindAdvice;
import io.matriarch.ha.SlotName;
import io.matriarch.ha.SlotStep;
import io.matriarch.ha.StandbyCluster;
import io.matriarch.ha.Tick;
import io.matriarch.postgres.Postgres;
import io.matriarch.postgres.RestoreSite;
import io.matriarch.postgres.UpgradeSite;
import io.matriarch.postgres.WalStreams;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The port of one incarnation of an agent to the PostgreSQL of its machine. Its operations end with the agent; what they
 * told the server to do does not.
 */
final class SimulatedPostgres implements Postgres {

    private static final long MILLI = 1_000_000;
    private static final long GUARD_PATIENCE = 300 * MILLI;

    private final PgServer server;
    private final Machine machine;
    private final Chance chance;
    private final Operations operations;
    private Optional<SimulatedRestoreSite> site = Optional.empty();
    private Optional<SimulatedUpgradeSite> upgrades = Optional.empty();
    private Optional<SimulatedArchive.Access> archive = Optional.empty();
    private OperationRun run;
    private Optional<Told> told = Optional.empty();
    /** The epochs through which the lock has moved without a gap, the oldest first. */
    private final List<Revision> moves = new ArrayList<>();
    private Optional<Revision> intended = Optional.empty();
    private GuardState firstState = GuardState.OFF;
    private Order ordered = new Order(-1, GuardState.UNKNOWN);
    private Duration lenience = Duration.ZERO;
    private Cutting cutting = this::cutNow;
    private boolean forgetsCuts;
    private boolean fencesProcessesAlone;
    private Consumer<CutVote> cutListener = vote -> { };
    private boolean acknowledged;
    private Runnable exitListener = () -> { };
    private UnaryOperator<BooleanSupplier> permitChange = UnaryOperator.identity();

    SimulatedPostgres(PgServer server, Operations operations, Chance chance) {
        this.server = server;
        this.machine = server.machine();
        this.operations = operations;
        this.chance = chance;
        server.guard().ifPresent(guard -> guard.starters(this::firstWatch));
        operations.rejoining().agentStarted(server);
    }

    void restoreIn(World world, Host host) {
        site = Optional.of(new SimulatedRestoreSite(world, host, this::exited));
        upgrades = Optional.of(new SimulatedUpgradeSite(world, host, this::exited));
    }

    @Override
    public void call(CallbackAction action, PostgresRole role) {
        machine.callbacks().add(action.wire() + " " + role.wire());
    }

    void archive(SimulatedArchive.Access access) {
        archive = Optional.of(access);
    }

    @Override
    public void advise(ArchiveAdvice advice) {
        archive.ifPresent(access -> access.advise(advice));
    }

    @Override
    public void advise(RewindAdvice advice) {
        operations.rejoining().advise(server, advice);
    }

    @Override
    public Optional<UpgradeSite> upgradeSite() {
        return upgrades.map(UpgradeSite.class::cast);
    }

    @Override
    public Optional<RestoreSite> restoreSite() {
        return site.map(RestoreSite.class::cast);
    }

    /** Plants a defect: the operations ask another permit than they were given. */
    void changePermit(UnaryOperator<BooleanSupplier> change) {
        permitChange = change;
    }

    @Override
    public PostgresStatus observe(Duration timeout) {
        if (server.life().isFrozen()) {
            // A real server answers when it thaws, which matters only for the long waits of a delayed agent.
            for (long left = timeout.toNanos(); left > 0 && server.life().isFrozen(); left -= Options.SECOND) {
                machine.spend(machine.clock().toReal(Math.min(left, Options.SECOND)));
            }
        } else {
            machine.spend(Math.min(machine.work(chance.between(MILLI, 8 * MILLI)), machine.clock().toReal(timeout.toNanos())));
        }
        Closed closed = run == null || !run.isRunning() || run.hasLaunched() ? server.closed() : Closed.NO;
        PostgresStatus status = server.life().stalls().observed(
                ServerStatus.of(server, closed, operations.streaming(), task(), machine).withGuard(guardState())
                        .withSync(server.standbyNames(), new Revision(server.cutEpoch())));
        archive.ifPresent(access -> access.observed(status, machine.now()));
        return status;
    }

    @Override
    public boolean begin(Operation operation, Tick now, BooleanSupplier permit) {
        if (run != null && run.isRunning()) {
            return false;
        }
        acknowledged = false;
        run = new OperationRun(machine, operation, now, permitChange.apply(permit), this::exited);
        if (operation instanceof Operation.StartPrimary && server.life().stalls().hangs()) {
            OperationRun blocked = run; // a start writes files
            blocked.waitFor(() -> !server.life().stalls().hangs(), Long.MAX_VALUE, () -> operations.perform(server, blocked), () -> { });
        } else if (server.life().stalls().hasStuckProcesses()) {
            OperationRun refused = run;
            refused.work(MILLI, () -> refused.fail("some processes of the data directory cannot be killed"));
        } else if (operation instanceof Operation.RestoreStep step) {
            site.orElseThrow().perform(step, run);
        } else if (operation instanceof Operation.UpgradeStep step) {
            upgrades.orElseThrow().perform(step, run);
        } else {
            if (operation instanceof Operation.Promote) {
                archive.ifPresent(SimulatedArchive.Access::beforePromotion);
            }
            operations.perform(server, run);
        }
        return true;
    }

    private void exited() {
        machine.onAgent(3 * MILLI, () -> exitListener.run());
    }

    /** The postmaster ended. */
    void postmasterExited() {
        exited();
    }

    @Override
    public Optional<LongTaskStatus> task() {
        return run == null || acknowledged ? Optional.empty() : Optional.of(run.status());
    }

    @Override
    public boolean wantsHold() {
        return run != null && run.wantsHold();
    }

    @Override
    public void holdAnnounced() {
        run.holdAnnounced();
    }

    @Override
    public void acknowledge() {
        if (run != null && !run.isRunning()) {
            acknowledged = true;
        }
    }

    @Override
    public void cancel(Duration timeout) {
        if (run != null && run.isRunning()) {
            run.cancel();
            operations.afterCancel(server, run.operation());
            machine.spend(chance.between(5 * MILLI, 60 * MILLI));
        }
    }

    @Override
    public boolean fence(Duration timeout) {
        long half = chance.between(4 * MILLI, 40 * MILLI);
        Optional<Operation> cutOff = Optional.ofNullable(run).filter(running -> running.isRunning() && !fencesProcessesAlone)
                .map(OperationRun::operation);
        cutOff.ifPresent(operation -> run.cancel()); // it starts nothing any more, however long the fence takes
        machine.spend(machine.work(half));
        server.kill(true);
        cutOff.ifPresent(operation -> operations.afterCancel(server, operation));
        machine.spend(machine.work(half));
        return true;
    }

    @Override
    public void nudge() {
        machine.spend(MILLI);
        operations.streaming().reconnect(server);
    }

    @Override
    public Optional<WalStreams> streams() {
        return Optional.of(new SimulatedWalStreams(operations.streaming(), server));
    }

    /** Nobody stands still here. */
    @Override
    public boolean resumeReplay() {
        return server.isConnectable();
    }

    @Override
    public boolean changeSlots(List<SlotStep> steps) {
        machine.spend(machine.work(3 * MILLI));
        if (!server.isConnectable()) {
            return false;
        }
        List<String> active = operations.streaming().replicasOf(server).stream().map(s -> SlotName.of(s.name())).toList();
        for (SlotStep step : steps) {
            if (step instanceof SlotStep.CreatePhysical) {
                server.slots().putIfAbsent(step.name(), server.end());
            } else if (step instanceof SlotStep.Advance advance) {
                server.slots().replace(step.name(), advance.to().value());
            } else if (step instanceof SlotStep.Drop && !active.contains(step.name())) {
                server.slots().remove(step.name());
            }
        }
        return true;
    }

    @Override
    public Map<String, Object> cachedConfig() {
        return server.cachedConfig();
    }

    @Override
    public boolean applySettings(Map<String, Object> dynamicConfig) {
        server.cachedConfig(dynamicConfig);
        machine.spend(machine.work(2 * MILLI));
        server.timelines().remote(StandbyCluster.of(dynamicConfig).flatMap(StandbyCluster::upstream));
        server.timelines().synchronous(dynamicConfig.containsKey("synchronous_mode"));
        server.timelines().standbyCluster(StandbyCluster.of(dynamicConfig).isPresent());
        return true;
    }

    @Override
    public boolean setStandbyNames(String names) {
        return standbyNames(names, true);
    }

    @Override
    public boolean releaseStandbyNames() {
        return standbyNames("", false);
    }

    private boolean standbyNames(String names, boolean managed) {
        machine.spend(machine.work(chance.between(MILLI, 4 * MILLI)));
        server.syncNames(names, managed);
        return true;
    }

    /** Plants a defect: an operation goes on beside a fence, and may start a server after it. */
    void fenceProcessesAlone() {
        fencesProcessesAlone = true;
    }

    /** Plants a defect: nobody sees who is no member. */
    void overlookStrangers() {
        operations.streaming().overlookStrangers();
    }

    /** Plants a defect: the guard is fed with later deadlines. */
    void lenient(Duration more) {
        lenience = more;
    }

    /** Plants a defect: this member cuts itself in another way. */
    void cutBy(Cutting other) {
        cutting = other;
    }

    /** Plants a defect: the epoch of a cut is not kept. */
    void forgetCuts() {
        server.cutEpoch(0);
        forgetsCuts = true;
    }

    /** Calls {@code listener} with every vote. */
    void onCut(Consumer<CutVote> listener) {
        cutListener = listener;
    }

    @Override
    public boolean forgetCut() {
        server.cutEpoch(0);
        return true;
    }

    @Override
    public Optional<CutVote> cut(Revision epoch, Duration timeout) {
        if (!server.isPresent() || server.isBroken() || server.mayWrite()) {
            return Optional.empty();
        }
        if (server.life().isFrozen() || server.life().stalls().hangs()) {
            machine.spend(machine.clock().toReal(timeout.toNanos()));
            return Optional.empty();
        }
        Optional<CutVote> vote = cutting.cut(epoch);
        vote.ifPresent(cutListener);
        return vote;
    }

    /** Steps of a cut, each of which takes a moment: remember, reload, end the receiver, look, read. */
    private Optional<CutVote> cutNow(Revision epoch) {
        machine.spend(machine.work(chance.between(MILLI, 10 * MILLI)));
        rememberCut(epoch);
        reloadWithoutSource();
        machine.spend(machine.work(chance.between(MILLI, 5 * MILLI)));
        operations.streaming().endReceiver(server);
        machine.spend(machine.work(chance.between(MILLI, 5 * MILLI)));
        return operations.streaming().isConnected(server) || server.mayWrite() ? Optional.empty() : Optional.of(vote(epoch));
    }

    void rememberCut(Revision epoch) {
        if (!forgetsCuts) {
            server.cutEpoch(Math.max(server.cutEpoch(), epoch.value()));
        }
    }

    void reloadWithoutSource() {
        operations.streaming().follow(server, Optional.empty());
    }

    void endReceiver() {
        operations.streaming().endReceiver(server);
    }

    void spend(long nanos) {
        machine.spend(nanos);
    }

    CutVote vote(Revision epoch) {
        Branch.Point end = server.timelines().reportedEnd();
        return new CutVote(epoch, new Timeline(end.branch().timeline()), new Lsn(end.lsn()));
    }

    /** How this member cuts itself. */
    interface Cutting {
        Optional<CutVote> cut(Revision epoch);
    }

    @Override
    public Optional<TimelineHistory> timelineHistory() {
        if (!server.isPresent() || server.branch().history().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new TimelineHistory(true, server.branch().history()));
    }

    @Override
    public void feed(LeaderLock lock, Tick deadline) {
        Tick until = deadline.plus(lenience);
        told = Optional.of(new Told(lock.epoch(), until));
        if (!operations.isGuarded()) {
            return;
        }
        guard().feed(this, orderedFor(lock), until);
    }

    @Override
    public void spare(LeaderLock lock, Tick until) {
        if (operations.isGuarded()) {
            guard().spare(this, orderedFor(lock), until);
        }
    }

    @Override
    public void continues(LeaderLock from, LeaderLock to) {
        if (!moves.contains(from.epoch())) {
            moves.clear();
            moves.add(from.epoch());
        }
        moves.add(to.epoch());
        intended = intended.map(this::current);
    }

    private Revision current(Revision epoch) {
        return moves.contains(epoch) ? moves.get(moves.size() - 1) : epoch;
    }

    /** Returns the epoch of the guard's order, if that serves the lock. */
    private long orderedFor(LeaderLock lock) {
        return standing().epoch().filter(epoch -> current(epoch).equals(lock.epoch())).orElse(lock.epoch()).value();
    }

    @Override
    public boolean arm(LeaseId lease, Revision epoch) {
        if (!operations.isGuarded()) {
            return true;
        }
        intended = Optional.of(epoch);
        if (server.process() == PgServer.Process.DOWN) {
            return true;
        }
        guard().adopt();
        machine.spend(guard().isFrozen() ? GUARD_PATIENCE : chance.between(MILLI / 2, 3 * MILLI));
        SimulatedGuard.Watch watch = new SimulatedGuard.Watch(this, epoch.value(),
                told.filter(t -> t.epoch.equals(epoch)).map(Told::deadline));
        return ordered(guard().arm(this, watch.epoch(), watch.deadline()), GuardState.armed(epoch));
    }

    @Override
    public boolean disarm() {
        if (!operations.isGuarded()) {
            return true;
        }
        intended = Optional.empty();
        machine.spend(guard().isFrozen() ? GUARD_PATIENCE : chance.between(MILLI / 2, 3 * MILLI));
        return ordered(guard().disarm(), GuardState.OFF);
    }

    private SimulatedGuard guard() {
        return server.guard().orElseThrow();
    }

    /** What the guard of a primary that is being started is told. */
    private Optional<SimulatedGuard.Watch> firstWatch() {
        firstState = intended.map(GuardState::armed).orElse(GuardState.OFF);
        return intended.map(epoch -> new SimulatedGuard.Watch(this, epoch.value(),
                told.filter(t -> t.epoch.equals(epoch)).map(Told::deadline)));
    }

    /** A guard that this agent started obeys it from its first moment. */
    private GuardState started() {
        return guard().isArmed() ? firstState : GuardState.OFF;
    }

    private GuardState guardState() {
        if (!operations.isGuarded()) {
            return GuardState.NONE;
        }
        GuardState standing = standing();
        if (standing.watch() != GuardState.Watch.ARMED) {
            return standing.withTrouble(guard().trouble());
        }
        GuardState armed = GuardState.armed(current(standing.epoch().orElseThrow()));
        return server.life().isSuspended() ? armed.suspending() : armed;
    }

    private GuardState standing() {
        if (server.process() == PgServer.Process.DOWN && !server.hasOrphan()) {
            return GuardState.NONE;
        }
        if (!guard().isAlive()) {
            return GuardState.LOST;
        }
        return guard().incarnation() == ordered.incarnation ? ordered.state
                : guard().isStartedBy(machine.incarnation()) ? started() : GuardState.UNKNOWN;
    }

    private boolean ordered(boolean acknowledged, GuardState state) {
        if (acknowledged) {
            ordered = new Order(guard().incarnation(), state);
        }
        return acknowledged;
    }

    /** What the guard acknowledged last, and which guard that was. */
    private record Order(int incarnation, GuardState state) {
    }

    @Override
    public void onExit(Runnable listener) {
        exitListener = listener;
    }

    @Override
    public void close() {
        if (run != null && run.isRunning()) {
            run.cancel();
        }
    }

    /** A deadline and the lock it is for. */
    private record Told(Revision epoch, Tick deadline) {
    }
}
