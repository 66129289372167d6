package io.matriarch.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.matriarch.agent.RemovalRule.Held;
import io.matriarch.agent.RemovalRule.Sight;
import io.matriarch.agent.RemovalRule.Verdict;
import io.matriarch.cluster.JournalEvent;
import io.matriarch.cluster.LeaderLock;
import io.matriarch.cluster.LeaseId;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.Revision;
import io.matriarch.ha.Rule;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RemovalRuleTest {

    private static final String CLUSTER = "7000000000000000001";
    private static final Instant NOTED = Instant.parse("2026-03-01T10:00:00Z");
    private static final MemberName A = new MemberName("a");
    private static final LeaderLock LOCK = new LeaderLock(A, new LeaseId(5), new Revision(20));

    private final RemovalRule rule = new RemovalRule(CLUSTER, NOTED);

    @Test
    void aLockWithoutRenewalsIsAwaitedUntilItExpires() {
        for (int look = 0; look < 1000; look++) {
            assertEquals(Verdict.AWAIT_EXPIRY, rule.next(held(LOCK, 7)));
        }
        assertEquals(Verdict.REMOVE, rule.next(free()));
    }

    @Test
    void oneRenewalEndsTheWait() {
        rule.next(held(LOCK, 7));
        assertEquals(Verdict.IN_USE, rule.next(held(LOCK, 8)));
    }

    @Test
    void aNewLockEndsTheWait() {
        rule.next(held(LOCK, 0));
        assertEquals(Verdict.IN_USE, rule.next(held(new LeaderLock(A, new LeaseId(6), new Revision(21)), 0)));
    }

    @Test
    void theLockOfAnotherClusterIsNotAwaited() {
        assertEquals(Verdict.OTHER_CLUSTER, new RemovalRule("7000000000000000002", NOTED).next(held(LOCK, 7)));
    }

    @Test
    void aLeaderSinceTheRequestProtectsAClusterWhoseLockIsFree() {
        assertEquals(Verdict.IN_USE, rule.next(free(event(Rule.LEADING, NOTED.plusSeconds(1)))));
        assertEquals(Verdict.IN_USE, rule.next(free(event(Rule.LEADING_STANDBY, NOTED.plusSeconds(1)))));
    }

    @Test
    void otherEventsDoNotPreventTheRemoval() {
        assertEquals(Verdict.REMOVE, rule.next(free(event(Rule.LEADING, NOTED.minusSeconds(1)),
                event(Rule.STORE_UNREACHABLE, NOTED.plusSeconds(1)))));
    }

    @Test
    void aJournalThatWasFilledSinceTheRequestProtectsTheCluster() {
        JournalEvent step = event(Rule.SYNC_STEP, NOTED.plusSeconds(1));
        String shared = JournalEvent.newest(Collections.nCopies(500, step), 8192);
        assertEquals(Verdict.IN_USE, rule.next(free(JournalEvent.parseAll(shared).toArray(JournalEvent[]::new))));
        assertEquals(Verdict.REMOVE, rule.next(free(step)), "the journal of a member that has just started");
    }

    private static Sight held(LeaderLock lock, long renewals) {
        return new Sight(Optional.of(CLUSTER), Optional.of(new Held(lock, renewals)), List.of());
    }

    private static Sight free(JournalEvent... events) {
        return new Sight(Optional.of(CLUSTER), Optional.empty(), List.of(List.of(events)));
    }

    private static JournalEvent event(Rule decided, Instant at) {
        return new JournalEvent(at, A, decided.name(), "decided", Map.of());
    }
}
