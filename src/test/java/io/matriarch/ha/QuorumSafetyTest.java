package io.matriarch.ha;

import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.C;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.MemberName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every step towards the wanted quorum, from every state of a few replicas and however many have confirmed. */
class QuorumSafetyTest {

    private static final List<Set<MemberName>> OF_THREE = sets("", "b", "c", "d", "bc", "bd", "cd", "bcd");
    private static final List<Set<MemberName>> OF_FOUR = Stream.concat(OF_THREE.stream(),
            sets("e", "be", "ce", "de", "bce", "bde", "cde", "bcde").stream()).toList();

    private record State(SyncStep.Key key, StandbyRule rule) {

        boolean keepsThePromise() {
            return rule.keeps(key.state(), A);
        }

        State after(SyncStep step) {
            if (step instanceof SyncStep.Names names) {
                return new State(key, names.rule());
            }
            return step instanceof SyncStep.Key next ? new State(next, rule) : this;
        }

        /** How many voters the key says to have each commit. */
        int promised() {
            return key.voters().size() - key.quorum();
        }
    }

    private static List<Set<MemberName>> sets(String... words) {
        return Stream.of(words).map(letters -> Set.copyOf(
                letters.chars().mapToObj(c -> new MemberName(Character.toString(c))).toList())).toList();
    }

    private static List<State> states(List<Set<MemberName>> sets) {
        List<State> states = new ArrayList<>();
        for (Set<MemberName> voters : sets) {
            for (Set<MemberName> names : sets) {
                for (int quorum = 0; quorum < Math.max(1, voters.size()); quorum++) {
                    for (int number = Math.min(1, names.size()); number <= names.size(); number++) {
                        states.add(new State(new SyncStep.Key(A, quorum, voters), StandbyRule.any(number, names)));
                    }
                }
            }
        }
        return states;
    }

    @Test
    void aStepKeepsOrRestoresThePromiseAndCountsOnlyStandbysThatHaveConfirmed() {
        inEveryCase(OF_THREE, QuorumSafetyTest::check);
    }

    /** With four replicas, a key may count a standby too early. {@link SyncReplication} holds such a key back. */
    @Test
    @Tag("exhaustive") // too slow to be repeated for each mutant
    void withFourReplicasAStepKeepsOrRestoresThePromise() {
        inEveryCase(OF_FOUR, QuorumSafetyTest::checkedFirstStep);
    }

    private static void inEveryCase(List<Set<MemberName>> sets, BiConsumer<State, QuorumSteps.Replicas> check) {
        int replicas = sets.get(sets.size() - 1).size();
        for (State state : states(sets)) {
            for (Set<MemberName> active : sets) {
                long waitedFor = state.rule.members().stream().filter(active::contains).count();
                for (int confirmed = 0; confirmed <= waitedFor; confirmed++) {
                    for (int wanted = 1; wanted <= replicas; wanted++) {
                        check.accept(state, new QuorumSteps.Replicas(A, confirmed, active, wanted));
                    }
                }
            }
        }
    }

    @Test
    void commitsKeepWaitingForTheOnlyVoterUntilItHasLeftTheKey() {
        Set<MemberName> active = Set.of(C, new MemberName("d"), new MemberName("e"));
        Set<MemberName> all = new TreeSet<>(active);
        all.add(B);
        check(new State(new SyncStep.Key(A, 0, Set.of(B)), StandbyRule.any(4, all)),
                new QuorumSteps.Replicas(A, 2, active, 1));
    }

    private static void check(State before, QuorumSteps.Replicas replicas) {
        State after = checkedFirstStep(before, replicas);
        assertTrue(after.promised() <= Math.max(before.promised(), replicas.confirmed()),
                () -> before + " " + replicas + ": " + after);
    }

    private static State checkedFirstStep(State before, QuorumSteps.Replicas replicas) {
        List<SyncStep> steps = QuorumSteps.of(before.key, before.rule, replicas);
        State after = steps.isEmpty() ? before : before.after(steps.get(0));
        assertTrue(after.keepsThePromise(), () -> before + " " + replicas + ": " + steps);
        return after;
    }
}
