package io.matriarch.ha;

import static io.matriarch.ha.Changes.with;
import static io.matriarch.ha.Situation.B;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** A member that must not write gives up its lock, and remembers not to adopt it again from an outdated view. */
class GivenUpLockTest {

    private static final PostgresStatus STOPPED = Changes.shutDown();

    private static Situation ofOtherCluster(Situation situation) {
        return with(situation, s -> s.initialize = Optional.of(Changes.OTHER_SYSTEM));
    }

    private static DynamicTest drops(String name, Situation situation, Rule rule) {
        return DynamicTest.dynamicTest(name, () -> {
            Decision decision = situation.decision();
            assertEquals(List.of(rule, Optional.of(Situation.LEASE)),
                    List.of(decision.rule(), decision.memory().dropped()));
        });
    }

    @TestFactory
    Stream<DynamicTest> aLockThatIsLostOrReleasedIsNeverAdoptedAgain() {
        PostgresStatus unwatched = Situation.replica().withGuard(GuardState.OFF.withTrouble(Optional.of("no device")));
        return Stream.of(
                drops("a primary sees another holder", Situation.leading().lockedBy(B), Rule.FENCE_NO_LOCK),
                drops("a stopped server sees another holder", Situation.leading().postgres(STOPPED).lockedBy(B),
                        Rule.LOCK_LOST),
                drops("the watchdog is unusable", Situation.leading().postgres(unwatched), Rule.WATCHDOG_UNUSABLE),
                drops("data of another cluster, in a pause", ofOtherCluster(Situation.leading().pausedCluster()),
                        Rule.RELEASE_WRONG_CLUSTER));
    }

    @Test
    void stoppedDataOfAnotherClusterReleasesTheLock() {
        Decision decision = ofOtherCluster(Situation.leading().postgres(STOPPED)).decision();
        assertEquals(List.of(new Effect.Fence(), new Effect.ReleaseLeaderLock(Optional.empty())),
                decision.effects().subList(0, 2));
    }

    @Test
    void theServerOfASecondFounderIsStoppedWhileNobodyLeads() {
        Situation second = Changes.remembering(ofOtherCluster(Situation.unlocked()), m -> m.unled = true);
        Decision decision = WrongCluster.decide(new Facts(second.seen(), second.memory)).orElseThrow();
        assertEquals("BeginStop", RuleTable.told(decision));
    }

    @Test
    void theKeyForAStrictDeadlineEndsTheLenienceOfASynchronousPrimary() {
        Situation situation = Situation.leading().synchronous(Changes.PRIORITY, Situation.A, 0, B).names("b");
        Facts facts = Changes.facts(situation);
        assertTrue(facts.lenience().isPresent());
        assertEquals(Optional.empty(),
                facts.note(m -> m.upkeep.config = Map.of("strict_guard_deadline", true)).lenience());
    }
}
