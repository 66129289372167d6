package io.matriarch.chaos;

import io.matriarch.chaos.Violation.Kind;
import io.matriarch.harness.LoopVolume;
import io.matriarch.tools.bench.Starvation;
import io.matriarch.users.PlayedMember;
import io.matriarch.users.Processes;
import io.matriarch.users.Rest;
import io.matriarch.users.Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** One machine of the cluster, with a supervisor that restarts its agent as the systemd unit does. */
final class Node {

    private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

    private final PlayedMember member;
    private final LoopVolume volume;
    private final Namespace namespace;
    private final Suspensions suspensions;
    private final Deque<Runnable> remedies = new ArrayDeque<>();
    private final List<Violation> exits = new ArrayList<>();
    private final Map<Server, Connection> clients = new HashMap<>();
    private final AtomicInteger powerLosses = new AtomicInteger();
    private volatile Optional<Throttle> throttle = Optional.empty();
    private boolean poweredOff;
    /** Its processes are stopped, and the volume has yet to lose power. */
    private boolean halted;
    private boolean exitExpected;
    private boolean keptDown;
    private boolean running;
    private long startAt = System.nanoTime();

    Node(PlayedMember member, LoopVolume volume) {
        this.member = member;
        this.volume = volume;
        this.namespace = new Namespace(member.plan().prefix);
        this.suspensions = new Suspensions(member.name(), member.plan().dataDir(), Path.of("/proc"), System.nanoTime());
    }

    String name() {
        return member.name();
    }

    String host() {
        return member.plan().host;
    }

    PlayedMember member() {
        return member;
    }

    Namespace namespace() {
        return namespace;
    }

    Suspensions suspensions() {
        return suspensions;
    }

    Server sql() {
        return member.sql();
    }

    Rest rest() {
        return member.rest();
    }

    boolean leadsRaft() {
        return rest().get("/metrics").text().lines()
                .anyMatch(line -> line.matches("matriarch_raft_role.*role=\"leader\".* 1(\\.0)?"));
    }

    Path postgresLog() {
        return NodeVolume.postgresLog(member.plan());
    }

    /** Starts the agent if that is due. */
    synchronized void supervise() {
        if (running && !member.isAlive()) {
            running = false;
            startAt = System.nanoTime() + RESTART_DELAY.toNanos();
            if (!exitExpected) {
                exits.add(new Violation(Kind.AGENT_EXITED, "the agent of " + name() + " exited with code "
                        + member.agent().exitValue() + ": " + member.trouble()));
            }
        }
        if (!running && !keptDown && !halted && System.nanoTime() - startAt >= 0) {
            powerOn();
            member.start();
            throttle.ifPresent(limit -> limit.add(member.agent().pid()));
            running = true;
            exitExpected = false;
        }
    }

    /** Returns the exits that no fault explains. */
    synchronized List<Violation> unexpectedExits() {
        return List.copyOf(exits);
    }

    /** Returns the process of the agent, if it runs. */
    synchronized List<Long> agent() {
        return member.isAlive() ? List.of(member.agent().pid()) : List.of();
    }

    boolean hasFrozenAgent() {
        return agent().stream().anyMatch(suspensions::isHeld);
    }

    /** Sends the agent a signal after which it exits. */
    synchronized void endAgent(String signal) {
        exitExpected = true;
        Processes.signal(signal, agent());
    }

    /** Kills every process and discards all unsynced writes. No packet tells the other machines. */
    synchronized void powerOff() {
        halt();
        volume.losePower(namespace::killAll);
        halted = false;
    }

    /** Does the same to several nodes, which stay down until they are healed. */
    static void powerOffAll(List<Node> nodes) {
        nodes.forEach(Node::keepDown);
        rebootAll(nodes);
    }

    /** Cuts the power of several nodes, none of which outlives another. */
    static void rebootAll(List<Node> nodes) {
        nodes.stream().map(node -> CompletableFuture.runAsync(node::halt, Clients::background)).toList()
                .forEach(CompletableFuture::join);
        nodes.forEach(Node::powerOff);
    }

    /** Returns a number that changes with each loss of power. */
    int powerLosses() {
        return powerLosses.get();
    }

    private synchronized void halt() {
        exitExpected = true;
        poweredOff = true;
        halted = true;
        powerLosses.incrementAndGet();
        namespace.unplug();
        namespace.freeze();
    }

    /** Ends all processes for good, and deletes the volume. */
    synchronized void remove() {
        keepDown();
        endStarvation();
        halt();
        namespace.killAll();
        sql().close();
        try {
            volume.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void powerOn() {
        if (poweredOff && !halted) {
            poweredOff = false;
            clients.values().forEach(Server::drop);
            namespace.plugIn();
        }
    }

    /** Registers a writer's connection, so that it need not wait for its timeout after a loss of power. */
    synchronized void dropAtPowerOn(Server server, Connection connection) {
        clients.put(server, connection);
    }

    /** Starts no agent until the node is healed. */
    synchronized void keepDown() {
        keptDown = true;
    }

    /** Limits the CPU time until the healing, also across restarts. Returns false if it is limited already. */
    synchronized boolean starve(Starvation starvation) {
        if (isStarved()) {
            return false;
        }
        throttle = Optional.of(new Throttle());
        onHealing(this::endStarvation);
        throttle.get().begin(namespace, starvation);
        return true;
    }

    boolean isStarved() {
        return throttle.isPresent();
    }

    synchronized void endStarvation() {
        throttle.ifPresent(Throttle::close);
        throttle = Optional.empty();
    }

    /** Registers what undoes a fault. */
    void onHealing(Runnable remedy) {
        remedies.push(remedy);
    }

    synchronized boolean needsHealing() {
        return keptDown || !remedies.isEmpty();
    }

    /** Undoes the faults of this node, the last one first. */
    void heal() {
        suspensions.allowLongerLimit(); // its peers accept connections again
        while (!remedies.isEmpty()) {
            remedies.pop().run();
        }
        synchronized (this) {
            powerOn();
            keptDown = false;
        }
    }
}
