package io.matriarch.simulation;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Tick;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One machine: its clocks, and the process of its agent as far as time goes. An agent may be dead or frozen; what
 * happens on it is put off while it is frozen and lost when it is dead. While an agent waits, time passes for all.
 */
final class Machine {

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final List<String> callbacks = new ArrayList<>();
    private final int id;
    private final MemberName name;
    private final String address;
    private final HostClock clock;
    private final EventLoop loop;
    private final Stacks stacks;
    private final Starvation starvation;
    private int incarnation;
    private boolean agentAlive;
    private boolean on = true;
    private long frozenUntil = NEVER;
    private long disturbedAt = NEVER;
    private double slowness = 1;
    private long slowUntil = NEVER;
    private long stillUntil;
    private Runnable onKill = () -> { };

    Machine(int id, HostClock clock, EventLoop loop, Stacks stacks) {
        this(id, "n", Optional.empty(), clock, loop, stacks);
    }

    /** @param name of its member; empty for one that is called by its address */
    Machine(int id, String prefix, Optional<String> name, HostClock clock, EventLoop loop, Stacks stacks) {
        this.id = id;
        this.address = prefix + (id + 1);
        this.name = new MemberName(name.orElse(address));
        this.clock = clock;
        this.loop = loop;
        this.stacks = stacks;
        this.starvation = new Starvation(loop);
    }

    Starvation starvation() {
        return starvation;
    }

    int id() {
        return id;
    }

    /** Returns the callbacks that agents have begun here, as action and role. */
    List<String> callbacks() {
        return callbacks;
    }

    MemberName name() {
        return name;
    }

    /** Where its servers are reached. */
    String address() {
        return address;
    }

    HostClock clock() {
        return clock;
    }

    /** What the monotonic clock shows. */
    Tick now() {
        return new Tick(clock.at(loop.now()));
    }

    /** What the clock shows that counts the time the machine was suspended. */
    Tick bootNow() {
        return new Tick(clock.bootAt(loop.now()));
    }

    int incarnation() {
        return incarnation;
    }

    boolean isAgentAlive() {
        return agentAlive;
    }

    /** Whether it would tell who connects that nobody listens. */
    boolean isOn() {
        return on;
    }

    void switchOff() {
        on = false;
    }

    boolean isFrozen() {
        return frozenUntil > loop.now();
    }

    /** Whether the agent lives and is scheduled. */
    boolean isAgentRunning() {
        return agentAlive && !isFrozen();
    }

    /** Real time until which the agent is not scheduled. */
    long frozenUntil() {
        return frozenUntil;
    }

    /** Real time at which the agent last started, or was scheduled again after a freeze or as often as usual. */
    long disturbedAt() {
        return Math.max(Math.max(disturbedAt, frozenUntil), slowUntil);
    }

    void startAgent() {
        incarnation++;
        agentAlive = true;
        on = true;
        frozenUntil = NEVER;
        disturbedAt = loop.now();
    }

    void killAgent() {
        incarnation++;
        agentAlive = false;
        frozenUntil = NEVER;
        Runnable wakeTheWaiting = onKill;
        onKill = () -> { };
        loop.after(0, wakeTheWaiting);
    }

    /** Replaces what is done, soon after the agent is killed, to unwind a tick that waits. */
    void onKill(Runnable action) {
        onKill = action;
    }

    /** Even the kernel answers nothing for so long. */
    void standStill(long nanos) {
        stillUntil = Math.max(stillUntil, loop.now() + nanos);
    }

    boolean standsStill() {
        return loop.now() < stillUntil;
    }

    void freezeAgent(long nanos) {
        frozenUntil = Math.max(frozenUntil, loop.now() + nanos);
    }

    /** Runs something on this incarnation of the agent, later: put off while it is frozen, dropped when it is dead. */
    void onAgent(long delay, Runnable action) {
        int mine = incarnation;
        loop.after(delay, () -> runOnAgent(mine, action));
    }

    private void runOnAgent(int mine, Runnable action) {
        if (mine != incarnation || !agentAlive) {
            return;
        }
        if (isFrozen()) {
            loop.at(frozenUntil, () -> runOnAgent(mine, action));
            return;
        }
        action.run();
    }

    /** Runs one tick of the agent; a kill while it waits ends it there. May return before the tick has ended. */
    void tick(Runnable body) {
        stacks.run(() -> {
            try {
                body.run();
            } catch (AgentKilled e) {
                // The tick was cut off at the call it waited in; nothing after it happens.
                return;
            }
        });
    }

    /** Work takes this many times as long for a while. */
    void slowDown(double factor, long time) {
        slowness = factor;
        slowUntil = loop.now() + time;
    }

    /** How long work takes that begins now and takes so long on an idle machine. */
    long work(long nanos) {
        long slow = Math.max(0, slowUntil - loop.now());
        return Math.min((long) (nanos * slowness), nanos + (long) (slow * (1 - 1 / slowness)));
    }

    /** Lets the agent be busy for a while. */
    void spend(long nanos) {
        await(nanos, new CompletableFuture<>());
    }

    /** Waits, within a tick, until {@code done}, at most {@code nanos}. */
    void await(long nanos, CompletableFuture<?> done) {
        int mine = incarnation;
        stacks.await(this, nanos, done);
        if (mine != incarnation || loop.isStopped()) {
            throw new AgentKilled();
        }
    }

    /** Unwinds the tick of an agent that was killed while it waited. */
    static final class AgentKilled extends Error {

        private static final long serialVersionUID = 1;

        AgentKilled() {
            super("agent killed", null, false, false);
        }
    }
}
