package io.matriarch.simulation;

import io.matriarch.cluster.MemberName;
import io.matriarch.ha.Decision;
import io.matriarch.ha.Effect;
import io.matriarch.ha.Rule;
import java.util.HashMap;
import java.util.Map;

/**
 * A primary is given up for a stall only if the stall is real and long enough. After a volume has hung, the lock goes only to a member whose
 * volume works, and not back to a member that has just given it up for the same reason.
 */
final class StallsProven implements Invariant {

    private static final long SECOND = Options.SECOND;
    /** The smallest {@code ttl}, less the drift of a clock. */
    private static final long SHORTEST_HANG = 19 * SECOND;
    private static final long SHORTEST_FREEZE = 10 * SECOND;
    /** An observation, or the answer of another member, is at most this old. */
    private static final long AGE = 10 * SECOND;
    private static final long NOT_BACK_WITHIN = 540 * SECOND;

    private final Map<MemberName, Resignation> resignations = new HashMap<>();

    /** An agent that is restarted forgets its stalls. */
    private record Resignation(long at, int incarnation) {
    }

    @Override
    public String name() {
        return "stalls proven";
    }

    @Override
    public String looksAt() {
        return "primaries given up for a stall";
    }

    @Override
    public void decided(World world, Host host, Decision decision) {
        if (decision.rule() != Rule.STALLED_PRIMARY && decision.rule() != Rule.FROZEN_PRIMARY) {
            return;
        }
        world.tally().count(looksAt(), 1);
        ProcessLife life = host.server().orElseThrow().life();
        if (decision.rule() == Rule.FROZEN_PRIMARY) {
            if (life.stalls().frozenFor(AGE) < SHORTEST_FREEZE && life.frozenUntil() + AGE < world.now()) {
                world.violated(this, host.name() + " gave up a primary that was not frozen");
            }
            return;
        }
        if (life.stalls().hungFor(AGE) < SHORTEST_HANG) {
            world.violated(this, host.name() + " gave up its primary after a hang of " + life.stalls().hungFor(AGE) / Options.MILLI + " ms");
        }
        decision.effects().stream().filter(Effect.HandOverLeaderLock.class::isInstance).map(effect -> ((Effect.HandOverLeaderLock) effect).to())
                .forEach(name -> checkSuccessor(world, world.byName().get(name.value())));
        resignations.put(host.name(), new Resignation(world.now(), host.machine().incarnation()));
    }

    private void checkSuccessor(World world, Host successor) {
        if (successor.server().orElseThrow().life().stalls().hungFor(0) > AGE) {
            world.violated(this, "the lock goes to " + successor.name() + ", whose volume hangs too");
        }
        Resignation last = resignations.get(successor.name());
        if (last != null && last.incarnation() == successor.machine().incarnation() && world.now() - last.at() < NOT_BACK_WITHIN) {
            world.violated(this, "the lock goes back to " + successor.name() + " after " + (world.now() - last.at()) / SECOND + " s");
        }
    }
}
