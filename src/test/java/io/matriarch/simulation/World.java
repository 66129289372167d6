package io.matriarch.simulation;

import io.matriarch.cluster.ClusterKeys;
import io.matriarch.ha.Decision;
import io.matriarch.ha.Rule;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import io.matriarch.store.RangeRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** One simulated cluster: the machines, the network between them, and what must always hold in it. */
final class World implements PgListener, SimulatedGuard.GuardListener, AutoCloseable {

    static final ClusterKeys KEYS = ClusterKeys.of("/service/", "simulated");
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final Options options;
    private final Chance chance;
    private final Variation variation;
    private final EventLoop loop;
    private final Stacks stacks;
    private final Network network;
    private final SimulatedRaft raft;
    private final Operations operations;
    private final Journal journal;
    private final LockHistory locks = new LockHistory(KEYS.leader());
    private final KeyHistory keyHistory = new KeyHistory(this);
    private final OperatorDeeds operatorDeeds;
    private final Tally tally = new Tally();
    private final List<Host> hosts = new ArrayList<>();
    private final Map<String, Host> byName = new LinkedHashMap<>();
    private final Map<String, Host> byAddress = new LinkedHashMap<>();
    private final List<Branch> branches = new ArrayList<>();
    private List<Invariant> invariants;
    private final Writers writers;
    private Optional<String> violation = Optional.empty();
    private Optional<Class<?>> foundBy = Optional.empty();
    private final Traps traps = new Traps();
    private final UnpromisedTimelines unpromised = new UnpromisedTimelines();
    private final Restores restores = new Restores(this);
    private final Upgrades upgrades = new Upgrades(this);
    private long disturbedAt = NEVER;
    private Optional<Long> storeLostUntil = Optional.empty();
    private long lostCommits;

    World(Options options, long seed, Variation variation, Consumer<String> printer) {
        this(options, seed, variation, printer, Optional.empty());
    }

    /** Creates a second site. It has its own store, and shares the time and the replication with the first. */
    World(World first, long seed) {
        this(first.options, seed, first.variation, null, Optional.of(first));
    }

    private World(Options options, long seed, Variation variation, Consumer<String> printer, Optional<World> first) {
        this.options = options;
        this.chance = new Chance(seed);
        this.variation = variation;
        this.loop = first.isPresent() ? first.get().loop : new EventLoop(this::checkInvariants);
        this.stacks = first.isPresent() ? first.get().stacks : new Stacks(loop);
        this.network = new Network(options.machines(), options.delay(), chance.split());
        this.raft = new SimulatedRaft(loop, network, chance.split(), options.store());
        this.journal = new Journal(loop, printer);
        this.operatorDeeds = new OperatorDeeds(loop, locks);
        this.invariants = List.of(new OneValidHold(), new PrimaryUnderLock(), new OneWriter(), new SyncCommitsKept(),
                new ConfirmationsAreTrue(), new TimelinesAreUnique(),
                new CommitsKept(), new CrashLosesNothing(), new NothingGoesBack(),
                new LastCopyKept(), new HealthyPrimaryStays(), new TagsKept(), new SlotsKept(), new HoldsEnd(), new StallsProven(),
                new RestoredDataLeads(), new UndoStaysPossible(), new UpgradeKeepsCommits());
        Streaming streaming = new Streaming(loop, network, options.settings().slots(), options.server().lag());
        streaming.onTwin((replica, source) -> {
            tally.count("twins of a timeline that no number and no position tells apart", 1);
            journal.happened(replica.name() + " takes the timeline of " + source.name() + " for its own");
        });
        streaming.onForkSegment(replica ->
                Optional.ofNullable(byName.get(replica.name().value())).ifPresent(traps::inForkSegment));
        this.operations = first.isPresent() ? first.get().operations
                : new Operations(new LinkedHashMap<>(), streaming, network, chance.split(), options.server());
        build(operations.streaming(), first.isPresent() ? "s" : "n");
        network.onChange(raft::topologyChanged);
        raft.onCommit((entry, applied) -> {
            journal.mix(applied.result().revision());
            long before = locks.grants();
            locks.committed(applied, loop.now());
            if (locks.grants() > before) {
                granted(locks.current().orElseThrow());
            }
            keyHistory.committed(applied);
        });
        this.writers = new Writers(this, chance.split(), options.writeEvery());
    }

    private void granted(LockHistory.Grant grant) {
        Host holder = byName.get(grant.holder().value());
        invariants.forEach(invariant -> invariant.granted(this, holder));
        operatorDeeds.granted(grant, keyHistory.view());
    }

    private void build(Streaming streaming, String prefix) {
        for (int id = 0; id < options.machines(); id++) {
            double rate = 1 + chance.between(-options.drift(), options.drift());
            Machine machine = new Machine(id, prefix, options.members().name(id),
                    new HostClock(rate, bootTime()), loop, stacks);
            RaftPeer peer = raft.addPeer(machine);
            Optional<PgServer> server = Optional.empty();
            if (id < options.databases()) {
                PgServer made = new PgServer(machine, loop, streaming, this);
                if (options.server().guarded()) {
                    made.guard(new SimulatedGuard(machine, loop, made, chance.split(), this));
                }
                streaming.add(made);
                operations.add(made);
                server = Optional.of(made);
            }
            Host host = new Host(machine, peer, server, new AnswerTimes(loop, options.members().firstAnswer()), options.members().tags(id));
            hosts.add(host);
            byName.put(machine.name().value(), host);
            byAddress.put(machine.address(), host);
        }
    }

    /** Where a monotonic clock begins is arbitrary, negative too. */
    private long bootTime() {
        return chance.between(-1_000_000 * Options.SECOND, 1_000_000 * Options.SECOND);
    }

    /** Has {@link #runUntil} stop exactly at the time it is given. */
    void stopExactly() {
        stacks.fibersOnly();
    }

    /** Replaces the invariants, most of which assume that all WAL is written in this cluster. */
    void checkOnly(Invariant... kept) {
        invariants = List.of(kept);
    }

    /** Switches everything on. */
    void start() {
        raft.start();
        hosts.forEach(this::startAgent);
        writers.start();
        invariants.forEach(invariant -> invariant.start(this));
    }

    /** Ends the simulation and every tick in it. */
    @Override
    public void close() {
        loop.stop();
        stacks.close();
    }

    void runUntil(long time) {
        loop.runUntil(time);
    }

    private void checkInvariants() {
        for (Invariant invariant : invariants) {
            invariant.afterEvent(this);
        }
    }

    // What the parts of the world ask for.

    Options options() {
        return options;
    }

    Variation variation() {
        return variation;
    }

    EventLoop loop() {
        return loop;
    }

    long now() {
        return loop.now();
    }

    Network network() {
        return network;
    }

    SimulatedRaft raft() {
        return raft;
    }

    Operations operations() {
        return operations;
    }

    Journal journal() {
        return journal;
    }

    LockHistory locks() {
        return locks;
    }

    KeyHistory keyHistory() {
        return keyHistory;
    }

    OperatorDeeds operatorDeeds() {
        return operatorDeeds;
    }

    Tally tally() {
        return tally;
    }

    Writers writers() {
        return writers;
    }

    List<Host> hosts() {
        return hosts;
    }

    Map<String, Host> byName() {
        return byName;
    }

    Map<String, Host> byAddress() {
        return byAddress;
    }

    List<Host> databases() {
        return hosts.stream().filter(host -> host.server().isPresent()).toList();
    }

    /** The real timelines there ever were. */
    List<Branch> branches() {
        return branches;
    }

    Chance chance() {
        return chance;
    }

    List<Invariant> invariants() {
        return invariants;
    }

    // What happens to machines.

    void startAgent(Host host) {
        if (host.machine().isAgentAlive()) {
            return;
        }
        host.machine().startAgent();
        host.server().ifPresent(PgServer::clearRuins);
        host.peer().restart();
        if (host.server().isPresent()) {
            host.agent(Optional.of(SimulatedAgent.start(this, host)));
        }
        raft.topologyChanged();
    }

    void killAgent(Host host) {
        host.machine().killAgent();
        host.agent(Optional.empty());
        raft.topologyChanged();
    }

    /** Agent and PostgreSQL die at once. */
    void crash(Host host) {
        host.machine().switchOff();
        killAgent(host);
        host.server().flatMap(PgServer::guard).ifPresent(SimulatedGuard::end);
        host.server().ifPresent(server -> server.kill(false));
    }

    void boot(Host host) {
        if (!host.machine().isAgentAlive()) {
            long beginning = bootTime();
            if (!host.machine().isOn()) { // otherwise only the agent was dead, and the guard has a deadline on this clock
                host.machine().clock().reboot(beginning);
            }
            startAgent(host);
        }
    }

    void freezeAgent(Host host, long nanos) {
        host.machine().freezeAgent(nanos);
        raft.topologyChanged();
        loop.after(nanos, raft::topologyChanged);
    }

    /** Removes every key; false when the store is away. @param until when every machine is there again */
    boolean loseStore(long until) {
        RangeRequest all = RangeRequest.prefix(Bytes.of(KEYS.prefix()));
        boolean lost = raft.lose(new Command.DeleteRange(all.key(), all.rangeEnd(), false));
        if (lost) {
            storeLostUntil = Optional.of(until);
            keyHistory.lost();
            unpromised.unrecorded(branches);
        }
        return lost;
    }

    /** When every machine was there again after the loss of the store, as long as nobody was promoted since. */
    Optional<Long> storeLostUntil() {
        return storeLostUntil;
    }

    Restores restores() {
        return restores;
    }

    Upgrades upgrades() {
        return upgrades;
    }

    UnpromisedTimelines unpromised() {
        return unpromised;
    }

    Traps traps() {
        return traps;
    }

    void decided(Host host, Decision decision) {
        host.decided(decision.rule(), loop.now());
        invariants.forEach(invariant -> invariant.decided(this, host, decision));
        if (decision.rule() == Rule.FORCED_PROMOTION) {
            operatorDeeds.forced(host);
            tally.count("synchronous commits given up by forced failovers", dropWhatLacks(host.server().orElseThrow()));
        }
        traps.decided(this, host, decision);
    }

    // What invariants are about.

    void acknowledged(Host host, Branch.Point commit) {
        journal.mix(host.id());
        invariants.forEach(invariant -> invariant.acknowledged(this, host, commit));
    }

    @Override
    public void fired(SimulatedGuard guard) {
        tally.count("servers ended by the guard", 1);
        journal.happened("the guard of " + guard.server().name() + " ends PostgreSQL");
    }

    @Override
    public void becomingPrimary(PgServer server) {
        tally.count("primaries made", 1);
        Host host = byName.get(server.name().value());
        traps.becomingPrimary(this, host);
        invariants.forEach(invariant -> invariant.becomingPrimary(this, host));
    }

    @Override
    public void promoted(PgServer server, boolean byHand) {
        Host host = byName.get(server.name().value());
        journal.happened(host.name() + " is promoted to timeline " + server.branch().timeline());
        if (byHand) {
            unpromised.promotedByHand(server.branch());
            branches.add(server.branch());
            tally.count("promotions by hand", 1);
            return;
        }
        traps.promoted(host);
        invariants.forEach(invariant -> invariant.promoted(this, host));
        storeLostUntil = Optional.empty();
        lostCommits += locks.isHeldBy(host.name()) ? dropWhatLacks(server) : 0;
        branches.add(server.branch());
        tally.count("promotions", 1);
    }

    /** A restore was committed. It gives up the commits that the restored data lacks. */
    void restored(ServerData data) {
        tally.count("restores committed", 1);
        invariants.forEach(invariant -> invariant.restored(this, data));
        replaced(data);
    }

    /** An upgrade or its undo was committed. The commits of other data no longer count, since {@link UpgradeKeepsCommits} has examined them. */
    void upgraded(ServerData data) {
        tally.count("upgrades committed", 1);
        invariants.forEach(invariant -> invariant.upgraded(this, data));
        replaced(data);
    }

    private void replaced(ServerData data) {
        invariants.forEach(invariant -> invariant.replaced(this, data));
        dropWhatLacks(data.branch(), data.end());
        if (!branches.contains(data.branch())) {
            branches.add(data.branch());
        }
        keyHistory.restored(data);
        writers.restored(data);
    }

    private int dropWhatLacks(PgServer server) {
        return dropWhatLacks(server.branch(), server.end());
    }

    private int dropWhatLacks(Branch kept, long end) {
        return branches.stream().mapToInt(branch -> branch.dropAfter(Math.max(0, kept.follows(branch, end)))).sum();
    }

    @Override
    public void discarding(PgServer server) {
        tally.count("data directories replaced or founded", 1);
        invariants.forEach(invariant -> invariant.discarding(this, byName.get(server.name().value())));
    }

    @Override
    public void founding(PgServer server) {
        invariants.forEach(invariant -> invariant.founding(this, byName.get(server.name().value())));
    }

    @Override
    public void founded(PgServer server) {
        branches.add(server.branch());
        tally.count("data directories replaced or founded", 1);
    }

    @Override
    public void ended(PgServer server, boolean wrote, boolean byAgent) {
        Host host = byName.get(server.name().value());
        if (wrote) {
            tally.count("servers that could write ended", 1);
            invariants.forEach(invariant -> invariant.ended(this, host, byAgent));
        }
        host.agent().ifPresent(SimulatedAgent::postmasterExited);
    }

    void violated(Invariant invariant, String what) {
        fail(invariant.getClass(), invariant.name() + ": " + what);
    }

    /**
     * Ends the simulation; the first breach counts.
     *
     * @param finder the invariant, {@link Liveness}, or {@link SimulatedAgent} for an exception in the loop
     */
    void fail(Class<?> finder, String what) {
        if (violation.isEmpty()) {
            foundBy = Optional.of(finder);
            violation = Optional.of(what);
            journal.happened("BREACH " + what);
            loop.stop();
        }
    }

    Optional<Class<?>> foundBy() {
        return foundBy;
    }

    Optional<String> violation() {
        return violation;
    }

    /** Something that concerns every machine went on until now, or will until the given time. */
    void disturbed(long until) {
        disturbedAt = Math.max(disturbedAt, until);
    }

    long disturbedAt() {
        return disturbedAt;
    }

    long lostCommits() {
        return lostCommits;
    }
}
