package io.matriarch.loop;

import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.C;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.ha.Decider;
import io.matriarch.ha.Decision;
import io.matriarch.ha.Rule;
import io.matriarch.ha.Situation;
import io.matriarch.ha.SyncSettings;
import io.matriarch.ha.Tick;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The race for the lock on a member whose reads of the store are slow. */
class SlowRaceTest {

    private static final SyncSettings QUORUM = new SyncSettings(SyncSettings.Mode.QUORUM, false, 1, -1);

    @Test
    void aPositionThatArrivesWhileTheStoreIsReadCountsAtOnce() {
        Loops loops = new Loops(Situation.unlocked().synchronous(QUORUM, B, 1, A, C).seen());
        List<Rule> rules = new ArrayList<>();
        loops.dcs.whileRead = () -> {
            if (!loops.asked.isEmpty() && loops.heard.isEmpty()) {
                Tick asked = loops.clock.now();
                loops.clock.pass(900);
                loops.heard.put(C, Situation.replicaAt(5000).to(asked, Optional.empty()));
            }
        };
        new HaLoop(loops.ports, loops.keeper, seen -> {
            Decision decision = Decider.decide(seen);
            rules.add(decision.rule());
            return decision;
        }).tick();
        assertEquals(List.of(Rule.RACE_ASKS, Rule.ACQUIRE), rules.subList(0, 2));
    }
}
