package io.matriarch.simulation;

import io.matriarch.ha.SyncSettings;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** One long operation in a quiet cluster, from the order to the finish, with faults at chosen moments. */
abstract class OperationTrial implements AutoCloseable {
    /** How the moments of an undo begin. */
    static final String UNDO = "undo";
    static final double PATIENCE = 150;

    /** What happens to a member. */
    enum Blow { AGENT_KILL, POWER_CUT, ISOLATION, FREEZE }

    /** A kind of operation in a kind of cluster: one part of the fault table. */
    interface Setting {
        OperationTrial trial(long seed, SyncSettings sync);

        /** Returns a moment that every trial without faults passes. */
        String telltale();

        /** Returns the first seed of its rows. */
        long firstSeed();

        /** Checks whether the cluster has one machine. */
        boolean isAlone();

        /** Checks whether a replica is there for synchronous commits at all times. */
        boolean allowsStrictMode();

        /** Checks whether there is data to which an abort or an undo can return. */
        boolean hasWayBack();

        /** Checks whether the moments of its undo get rows of their own. */
        boolean differsInUndo();

        /** Checks whether all its rows are played in the full run. In other settings the victims take turns. */
        boolean isPlayedWhole();
    }

    private record Trigger(String moment, Runnable action) {
    }

    final Story story;
    final World world;
    private final Set<String> moments = new LinkedHashSet<>();
    private final List<Trigger> triggers = new ArrayList<>();
    private long healedAt;

    OperationTrial(Story story) {
        this.story = story;
        this.world = story.world();
    }

    /** Carries the operation out, optionally undoes it, finishes it, and checks the result. */
    abstract void play(boolean undo);

    /** Aborts the operation, unless it is committed. */
    abstract void abort();

    /** Returns all machines, those with a part in the operation first. */
    abstract List<Host> cast();

    final Story story() {
        return story;
    }

    final void passes(String moment) {
        if (moments.add(moment)) {
            triggers.stream().filter(trigger -> trigger.moment().equals(moment))
                    .forEach(trigger -> world.loop().after(0, trigger.action()));
        }
    }

    /** Returns the moments passed so far, in order. */
    final List<String> moments() {
        return List.copyOf(moments);
    }

    /** Runs an action directly after the first occurrence of a moment. */
    final void at(String moment, Runnable action) {
        triggers.add(new Trigger(moment, action));
    }

    final void strike(Blow blow, Host host, double seconds) {
        long time = (long) (seconds * Options.SECOND);
        healedAt = Math.max(healedAt, world.now() + time);
        host.disturbed(world.now() + time);
        world.journal().happened(blow + " of " + host.name() + " for " + seconds + " s");
        switch (blow) {
            case AGENT_KILL -> world.killAgent(host);
            case POWER_CUT -> world.crash(host);
            case ISOLATION -> story.nemesis().isolate(host, time);
            case FREEZE -> story.nemesis().freezeMachine(host, time);
        }
        world.loop().after(time, () -> world.boot(host));
    }

    final boolean isHealed() {
        return world.now() > healedAt;
    }

    final void awaitHealing() {
        story.until("the end of the faults", PATIENCE, this::isHealed);
    }

    final void awaitPrimary() {
        story.until("a primary", PATIENCE, this::hasPrimary);
    }

    final boolean hasPrimary() {
        return world.locks().current().isPresent() && story.primary().server().orElseThrow().acceptsWrites()
                && story.primary().machine().isAgentRunning();
    }

    /** Returns a condition that repeats a write until it has been applied, and no further. */
    static BooleanSupplier once(BooleanSupplier write) {
        boolean[] applied = new boolean[1];
        return () -> {
            applied[0] = applied[0] || write.getAsBoolean();
            return applied[0];
        };
    }

    /** {@link Story} has reported any breach already. */
    @Override
    public final void close() {
        world.close();
    }
}
