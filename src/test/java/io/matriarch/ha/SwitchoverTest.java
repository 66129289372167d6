package io.matriarch.ha;

import static io.matriarch.ha.RuleTable.on;
import static io.matriarch.ha.Situation.A;
import static io.matriarch.ha.Situation.B;
import static io.matriarch.ha.Situation.C;
import static io.matriarch.ha.Situation.NOW;
import static io.matriarch.ha.Situation.replicaAt;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.Member;
import io.matriarch.cluster.Member.MemberRecord;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresRole;
import io.matriarch.cluster.Revision;
import io.matriarch.ha.HaMemory.Purpose;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Only the candidate can delay a switchover, and it does so while the primary still takes writes. */
class SwitchoverTest {

    private static final long MB = 1 << 20;

    @Test
    void onlyTheNamedCandidateIsAsked() {
        Effect.AskPeers ask = (Effect.AskPeers) Situation.leading().failover(A, B).decision().effects().get(0);
        assertEquals(Set.of(B), ask.needed());
    }

    @Test
    void theStopWaitsForTheCandidateOrForTheStandbyThatFeedsIt() {
        Situation direct = answered(Situation.leading().failover(A, B), 0).postgres(feeding(B, C));
        assertEquals(Set.of(B), successors(direct));
        direct.member(B, PostgresRole.REPLICA, Map.of("replicatefrom", "c"));
        assertEquals(Set.of(B), successors(direct), "the tag is not in effect");
        assertEquals(Set.of(C), successors(direct.postgres(feeding(C))));
    }

    @Test
    void theStopOfAnAgentWaitsForAMemberThatCanTakeOver() {
        assertEquals(Set.of(B, C), successors(Situation.leading().intent(true, false)));
        assertEquals(Set.of(C), successors(Situation.leading().intent(true, false).member(B, PostgresRole.REPLICA, Map.of("nofailover", true))));
        assertEquals(Set.of(B), successors(Situation.leading().intent(true, false)
                .synchronous(new SyncSettings(SyncSettings.Mode.PRIORITY, false, 1, -1), A, 0, B)));
    }

    @Test
    void aCandidateWithoutBacklogIsPreferred() {
        assertEquals(Set.of(C), successors(answered(Situation.leading().failover(A, null), 500).answer(C, replicaAt(4000))));
    }

    @Test
    void aWaitingPrimaryAttendsToItsDutiesAndChecksAgainSoon() {
        Situation s = Situation.leading().failover(A, B);
        s.memory = answered(s, 500).decision().memory();
        assertEquals(Rule.LEADING, s.decision().rule());
        assertEquals(Facts.SOON, s.decision().next());
        s.now = NOW.plus(Duration.ofSeconds(1));
        assertEquals(Rule.SWITCHOVER_ASKS, s.decision().rule());
    }

    @Test
    void aRefusalGivesTheCause() {
        List<Decision.Note> notes = answered(waited(Situation.leading().failover(A, B), 9), 500).decision().notes();
        assertTrue(notes.get(0).text().startsWith("switchover is not possible: b has 500 MB of WAL to replay, and the backlog has not shrunk for 10 s."),
                notes.toString());
    }

    @TestFactory
    Stream<DynamicTest> thePrimary() {
        return Stream.of(
                on("a silent member is not awaited", Situation.leading().failover(A, null).asked(Purpose.SWITCHOVER_BRIEFLY).answer(B, replicaAt(5000)),
                        Rule.SWITCHOVER_STOPS, "BeginStop"),
                on("slow members get a second round", Situation.leading().failover(A, null).asked(Purpose.SWITCHOVER_BRIEFLY), Rule.SWITCHOVER_ASKS, "AskPeers"),
                on("a small backlog", answered(Situation.leading().failover(A, B), 30), Rule.SWITCHOVER_STOPS, "BeginStop"),
                on("a large backlog", answered(Situation.leading().failover(A, B), 500), Rule.SWITCHOVER_CATCHES_UP, ""),
                on("it shrinks", answered(waited(Situation.leading().failover(A, B), 9), 499), Rule.SWITCHOVER_CATCHES_UP, ""),
                on("it is gone", answered(waited(Situation.leading().failover(A, B), 9), 1), Rule.SWITCHOVER_STOPS, "BeginStop"),
                on("it grows", answered(waited(Situation.leading().failover(A, B), 9), 501), Rule.SWITCHOVER_CLEARED, "ClearFailover"),
                on("an earlier request stalled", answered(waited(Situation.leading().failover(A, B), 8), 500), Rule.SWITCHOVER_CATCHES_UP, ""),
                on("a manual failover proceeds", answered(waited(Situation.leading().failover(null, B), 9), 500), Rule.SWITCHOVER_STOPS, "BeginStop"),
                on("the wait does not make a schedule stale", answered(waited(Situation.leading().scheduled("2026-11-20T05:59:00+00:00"), 9), 1),
                        Rule.SWITCHOVER_STOPS, "BeginStop"));
    }

    @TestFactory
    Stream<DynamicTest> aReplicaWithABacklog() {
        Situation spared = behind(500).failover(B, null);
        MemberRecord r = spared.members.get(C).record();
        spared.members.put(C, new Member(C, new Revision(4), new MemberRecord(r.connUrl(), r.apiUrl(), r.state(), r.role(), r.version(), r.xlogLocation(),
                r.xlogLocation(), r.xlogLocation(), r.replicationState(), r.timeline(), r.pause(), r.tags(), r.extra())));
        return Stream.of(
                on("no request", behind(500), Rule.FOLLOWING, ""),
                on("it is the candidate", behind(1).failover(B, A), Rule.FOLLOWING, "UnblockReplay"),
                on("another member is", behind(500).failover(B, C), Rule.FOLLOWING, ""),
                on("the request names another leader", behind(500).failover(C, A), Rule.FOLLOWING, ""),
                on("it may not be promoted", behind(500).failover(B, A).member(A, PostgresRole.REPLICA, Map.of("nofailover", true)), Rule.FOLLOWING, ""),
                on("no member is ready", behind(500).failover(B, null), Rule.FOLLOWING, "UnblockReplay"),
                on("another member is ready", spared, Rule.FOLLOWING, ""));
    }

    private static Situation behind(long megabytes) {
        return Situation.following().postgres(Situation.replica().with(facts -> facts.received = new Lsn(facts.replayed.value() + megabytes * MB)));
    }

    private static Situation answered(Situation s, long backlogMegabytes) {
        return s.asked(Purpose.SWITCHOVER).answer(B, replicaAt(5000).waitingFor(backlogMegabytes * MB, Optional.empty()));
    }

    /** The backlog of b has been 500 MB for ten seconds, under the request of this revision. */
    private static Situation waited(Situation s, long revision) {
        s.memory = s.memory.with(m -> m.upkeep.replayWait = Optional.of(
                new ReplayWait(new Revision(revision), B, 500 * MB, NOW.plus(Duration.ofSeconds(-10)), NOW.plus(Duration.ofSeconds(-1)))));
        return s;
    }

    private static PostgresStatus feeding(MemberName... standbys) {
        Lsn at = new Lsn(5000);
        return Situation.primary().withReplicas(Stream.of(standbys).map(name ->
                new PostgresStatus.Replica("replicator", name.value(), Optional.empty(), "streaming", "async", 0, at, at, at, name.value())).toList());
    }

    private static Set<MemberName> successors(Situation s) {
        return s.decision().effects().stream().filter(Effect.Begin.class::isInstance)
                .map(begin -> ((Operation.Stop) ((Effect.Begin) begin).operation()).successors()).findFirst().orElseThrow();
    }
}
