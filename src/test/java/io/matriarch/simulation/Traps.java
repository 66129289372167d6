package io.matriarch.simulation;

import io.matriarch.ha.Decision;
import io.matriarch.ha.Effect;
import java.util.Optional;
import java.util.function.Consumer;

/** Faults that wait for the worst moment of whoever comes to it first. */
final class Traps {

    private Optional<Consumer<Host>> ambush = Optional.empty();
    private Optional<Consumer<Host>> stall = Optional.empty();
    private Optional<Consumer<Host>> afterPromotion = Optional.empty();
    private Optional<Consumer<Host>> inForkSegment = Optional.empty();

    /** Has something happen to the next agent that begins an operation, at that moment. */
    void ambush(Consumer<Host> trap) {
        ambush = Optional.of(trap);
    }

    /** Has something happen to the next agent that is about to make a primary, after its last look at the lock. */
    void ambushAtTheLastLook(Consumer<Host> trap) {
        stall = Optional.of(trap);
    }

    /** Has something happen to the next member whose promotion ends. */
    void ambushAfterPromotion(Consumer<Host> trap) {
        afterPromotion = Optional.of(trap);
    }

    /** Has something happen to the next standby that has received a part of the first segment of a timeline. */
    void ambushInForkSegment(Consumer<Host> trap) {
        inForkSegment = Optional.of(trap);
    }

    void promoted(Host host) {
        Optional<Consumer<Host>> trap = afterPromotion;
        afterPromotion = Optional.empty();
        trap.ifPresent(sprung -> sprung.accept(host));
    }

    void inForkSegment(Host host) {
        Optional<Consumer<Host>> trap = inForkSegment;
        inForkSegment = Optional.empty();
        trap.ifPresent(sprung -> sprung.accept(host));
    }

    /** Springs the trap, if there is one, in the middle of what the decision began. */
    void decided(World world, Host host, Decision decision) {
        if (ambush.isPresent() && decision.effects().stream().anyMatch(Effect.Begin.class::isInstance)) {
            Consumer<Host> trap = ambush.get();
            ambush = Optional.empty();
            world.loop().after(world.chance().between(0, 60 * Options.MILLI), () -> trap.accept(host));
        }
    }

    void becomingPrimary(World world, Host host) {
        if (stall.isPresent() && world.locks().grants() > 0) {
            Consumer<Host> trap = stall.get();
            stall = Optional.empty();
            trap.accept(host);
        }
    }
}
