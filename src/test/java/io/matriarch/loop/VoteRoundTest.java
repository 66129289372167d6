package io.matriarch.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.ha.OperatorIntent;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** For how long a candidate expects the vote of a member. */
class VoteRoundTest {

    private static final MemberName VOTER = new MemberName("b");

    private final VoteRound round = new VoteRound(new OperatorIntent.CutRequest(new Revision(7), new MemberName("a")));

    @BeforeEach
    void ask() {
        round.ask(VOTER);
    }

    @Test
    void oneFailureEndsTheWaitForAMemberThatWasNeverReached() {
        round.reached(VOTER, false);
        assertEquals(Set.of(), round.voting());
    }

    @Test
    void aMemberThatWasReachedMayLoseOneAttemptButNotTwo() {
        round.reached(VOTER, true);
        round.reached(VOTER, false);
        assertEquals(Set.of(VOTER), round.voting());
        round.reached(VOTER, false);
        assertEquals(Set.of(), round.voting());
    }

    @Test
    void aBrokenQuestionDoesNotEndTheWaitForTheOtherOne() {
        round.ask(VOTER);
        round.reached(VOTER, true);
        round.settle(VOTER, null);
        assertEquals(Set.of(VOTER), round.voting());
    }

    @Test
    void aRefusalEndsTheWait() {
        round.reached(VOTER, true);
        round.refused(VOTER, "403");
        assertEquals(Set.of(), round.voting());
    }
}
