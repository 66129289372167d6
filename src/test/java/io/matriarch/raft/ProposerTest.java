package io.matriarch.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.HostPort;
import io.matriarch.raft.Proposer.Fate;
import io.matriarch.raft.Proposer.Lane;
import io.matriarch.store.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How a call finds the Raft leader, and that it stays one call. */
class ProposerTest {

    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Answer.Done DONE =
            new Answer.Done(42, StoreMachine.Reply.of(new Result.BarrierResult(7)).encode());
    private static final Answer FORWARDED = new Answer.Forwarded(DONE);

    private final Threads threads = new Threads();
    private final Map<String, Target> targets = new LinkedHashMap<>();
    private Optional<Target> leader = Optional.empty();
    private volatile boolean heard;
    private volatile String cutOff = "";
    private final Route route = new Route() {
        @Override
        public Optional<Target> leader() {
            return leader;
        }

        @Override
        public boolean hearsLeader() {
            return heard;
        }

        @Override
        public boolean isCutOff(HostPort address) {
            return address.host().equals(cutOff);
        }

        @Override
        public List<Target> all() {
            return List.copyOf(targets.values());
        }

        @Override
        public Target at(HostPort address) {
            return targets.get(address.host());
        }
    };
    private final Proposer proposer = new Proposer(route, threads);

    @AfterEach
    void stop() {
        threads.close();
    }

    @Test
    void theKnownLeaderIsAskedFirst() {
        Fake a = target("a", call -> now(new Answer.NotLeader(Optional.empty())));
        leader = Optional.of(target("b", call -> now(DONE)));
        assertEquals(42, committed(propose(PATIENCE)).index());
        assertEquals(0, a.calls.size());
    }

    @Test
    void aRedirectionIsFollowed() {
        List<String> asked = new CopyOnWriteArrayList<>();
        target("a", call -> answer(asked, "a", new Answer.NotLeader(Optional.of(new HostPort("c", 1)))));
        target("b", call -> answer(asked, "b", new Answer.NotLeader(Optional.empty())));
        target("c", call -> answer(asked, "c", DONE));
        committed(propose(PATIENCE));
        assertEquals(List.of("a", "c"), asked.subList(0, 2), "whoever is asked later is so because this machine is slow");
    }

    @Test
    void aSilentLeaderIsLeftForAnotherPeerWithTheSameCall() {
        Fake a = target("a", call -> new CompletableFuture<>());
        Fake b = target("b", call -> now(DONE));
        leader = Optional.of(a);
        committed(propose(PATIENCE));
        assertEquals(List.of(a.calls.get(0).number()), b.calls.stream().map(Call::number).toList());
        assertEquals(a.calls.get(0).client(), b.calls.get(0).client());
    }

    @Test
    void anUrgentCallIsRepeatedToASilentLeaderThatOthersStillName() {
        List<String> asked = new CopyOnWriteArrayList<>();
        leader = Optional.of(target("a", call -> asked.isEmpty() ? new CompletableFuture<>()
                : answer(asked, "a", DONE)));
        target("b", call -> answer(asked, "b", new Answer.NotLeader(Optional.of(new HostPort("a", 1)))));
        committed(proposer.propose(new byte[1], PATIENCE, Lane.URGENT));
        assertEquals(List.of("b", "a"), asked.subList(0, 2));
    }

    @Test
    void aLateAnswerOfAnEarlierAttemptCounts() {
        CompletableFuture<Answer> late = new CompletableFuture<>();
        target("a", call -> late);
        target("b", call -> {
            late.complete(DONE);
            return new CompletableFuture<>();
        });
        committed(propose(PATIENCE));
    }

    @Test
    void aSlowLeaderThatIsHeardIsAwaitedBeyondTheRetriesAndNobodyElseIsAsked() {
        heard = true;
        Fake other = target("b", call -> now(new Answer.NotLeader(Optional.of(new HostPort("a", 1)))));
        Fake slow = target("a",
                call -> new CompletableFuture<Answer>().completeOnTimeout(DONE, 1_500, TimeUnit.MILLISECONDS));
        leader = Optional.of(slow);
        try (Proposer impatient = new Proposer(route, threads, Duration.ofMillis(1_100))) {
            committed(impatient.propose(new byte[1], PATIENCE, Lane.URGENT));
        }
        assertEquals(List.of(), other.calls);
        assertTrue(slow.calls.size() <= 2, "one copy for each connection");
    }

    @Test
    void aCallIsForwardedWithItsIdentityToALeaderThatIsHeardButCutOff() {
        heard = true;
        cutOff = "a";
        Fake a = target("a", call -> new CompletableFuture<>());
        leader = Optional.of(a);
        Relay b = relay("b", now(FORWARDED), new Answer.NotLeader(Optional.of(a.address())));
        committed(propose(PATIENCE));
        assertEquals(a.calls.get(0), b.forwarded.get(0));
        assertEquals(Optional.of(b.address()), proposer.relay());
        cutOff = "";
        assertEquals(Optional.empty(), proposer.relay());
    }

    @Test
    void nothingIsForwardedToASlowLeaderEvenIfItIsNotHeard() {
        Relay b = relay("b", now(FORWARDED), new Answer.NotLeader(Optional.of(new HostPort("a", 1))));
        target("a", call -> new CompletableFuture<Answer>().completeOnTimeout(DONE, 1_000, TimeUnit.MILLISECONDS));
        committed(propose(PATIENCE));
        assertEquals(List.of(), b.forwarded);
    }

    @Test
    void aForwardedCopyThatHangsDoesNotHideTheNextLeader() {
        heard = true;
        cutOff = "a";
        leader = Optional.of(target("a", call -> new CompletableFuture<>()));
        Relay b = relay("b", new CompletableFuture<>(), DONE);
        committed(propose(PATIENCE));
        assertEquals(1, b.forwarded.size());
    }

    @Test
    void theSuccessorOfALostLeaderIsNoRelay() {
        cutOff = "a";
        relay("b", now(DONE), new Answer.NotLeader(Optional.of(new HostPort("a", 1))));
        target("a", call -> now(new Answer.Failed("not reachable")));
        committed(propose(PATIENCE));
        assertEquals(Optional.empty(), proposer.relay());
    }

    @Test
    void aLeaderThatSeemsCutOffIsStillCalledIfNobodyForwards() {
        cutOff = "a";
        Answer redirection = new Answer.NotLeader(Optional.of(new HostPort("a", 1)));
        relay("b", now(redirection), redirection);
        target("a", call -> now(DONE));
        committed(propose(PATIENCE));
        assertEquals(Optional.empty(), proposer.relay());
    }

    @Test
    void anElectionIsSurvived() {
        List<Integer> asked = new CopyOnWriteArrayList<>();
        target("a", call -> {
            asked.add(1);
            return now(asked.size() < 12 ? new Answer.NotLeader(Optional.empty()) : DONE);
        });
        target("b", call -> now(new Answer.NotReady("electing")));
        committed(propose(PATIENCE));
    }

    @Test
    void withoutAnyAnswerTheFateIsUnknownAndSaysWhy() {
        target("a", call -> now(new Answer.Failed("not reachable")));
        Fate.Lost lost = assertInstanceOf(Fate.Lost.class, propose(Duration.ofMillis(300)).join());
        assertTrue(lost.why().contains("a:1: not reachable"), lost.why());
    }

    @Test
    void anUrgentCallPassesThoseThatAreStuck() {
        target("a", call -> call.command().length == 1 ? now(DONE) : new CompletableFuture<>());
        List<CompletableFuture<Fate>> stuck = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            stuck.add(proposer.propose(new byte[2], Duration.ofMinutes(10), Lane.ORDINARY));
        }
        committed(proposer.propose(new byte[1], PATIENCE, Lane.URGENT));
        assertTrue(stuck.stream().noneMatch(CompletableFuture::isDone));
    }

    @Test
    void ordinaryCallsAreBoundedAndFollowEachOther() {
        List<CompletableFuture<Answer>> open = new CopyOnWriteArrayList<>();
        target("a", call -> {
            CompletableFuture<Answer> answer = new CompletableFuture<>();
            open.add(answer);
            return answer;
        });
        List<CompletableFuture<Fate>> fates = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            fates.add(proposer.propose(new byte[2], PATIENCE, Lane.ORDINARY));
        }
        assertEquals(16, open.size());
        for (int i = 0; i < 40; i++) {
            int index = i;
            TestPeers.await("call " + i, () -> open.size() > index);
            open.get(i).complete(DONE);
        }
        fates.forEach(ProposerTest::committed);
    }

    @Test
    void aCallThatMayNotBeSentAgainGivesItsPlaceToOneThatMay() {
        target("a", call -> call.command().length == 1 ? now(DONE) : now(new Answer.NotReady("frozen")));
        try (Proposer impatient = new Proposer(route, threads, Duration.ofMillis(200))) {
            List<CompletableFuture<Fate>> stuck = new ArrayList<>();
            for (int i = 0; i < 16; i++) {
                stuck.add(impatient.propose(new byte[2], Duration.ofMinutes(10), Lane.ORDINARY));
            }
            committed(impatient.propose(new byte[1], PATIENCE, Lane.ORDINARY));
            stuck.forEach(fate -> assertTrue(assertInstanceOf(Fate.Lost.class, fate.join()).why().contains("frozen")));
        }
    }

    @Test
    void aCallThatWaitedLongForItsPlaceIsStillSent() {
        List<CompletableFuture<Answer>> open = new CopyOnWriteArrayList<>();
        target("a", call -> {
            CompletableFuture<Answer> answer = new CompletableFuture<>();
            open.add(answer);
            return call.command().length == 1 ? now(DONE) : answer;
        });
        try (Proposer impatient = new Proposer(route, threads, Duration.ofMillis(400))) {
            for (int i = 0; i < 16; i++) {
                impatient.propose(new byte[2], PATIENCE, Lane.ORDINARY);
            }
            CompletableFuture<Fate> waiting = impatient.propose(new byte[1], PATIENCE, Lane.ORDINARY);
            committed(waiting);
            assertTrue(open.size() > 16, "it was sent after the window of the others");
        }
    }

    @Test
    void aClosedProposerKnowsNothing() {
        proposer.close();
        assertInstanceOf(Fate.Lost.class, propose(PATIENCE).join());
    }

    private CompletableFuture<Fate> propose(Duration timeout) {
        return proposer.propose(new byte[] {1}, timeout, Lane.ORDINARY);
    }

    private static Fate.Committed committed(CompletableFuture<Fate> fate) {
        return assertInstanceOf(Fate.Committed.class, fate.join());
    }

    private static CompletableFuture<Answer> now(Answer answer) {
        return CompletableFuture.completedFuture(answer);
    }

    private static CompletableFuture<Answer> answer(List<String> asked, String name, Answer answer) {
        asked.add(name);
        return now(answer);
    }

    private Fake target(String name, Function<Call, CompletableFuture<Answer>> behaviour) {
        Fake fake = new Fake(new HostPort(name, 1), behaviour, new CopyOnWriteArrayList<>());
        targets.put(name, fake);
        return fake;
    }

    private Relay relay(String name, CompletableFuture<Answer> ofLeader, Answer own) {
        Relay relay = new Relay(new HostPort(name, 1), ofLeader, own, new CopyOnWriteArrayList<>());
        targets.put(name, relay);
        return relay;
    }

    private record Relay(HostPort address, CompletableFuture<Answer> ofLeader, Answer own, List<Call> forwarded)
            implements Target {

        @Override
        public CompletableFuture<Answer> propose(Call call, Duration timeout) {
            return now(own);
        }

        @Override
        public CompletableFuture<Answer> forward(Call call, HostPort leader, Duration timeout) {
            forwarded.add(call);
            return ofLeader;
        }
    }

    private record Fake(HostPort address, Function<Call, CompletableFuture<Answer>> behaviour, List<Call> calls)
            implements Target {

        @Override
        public CompletableFuture<Answer> propose(Call call, Duration timeout) {
            calls.add(call);
            return behaviour.apply(call);
        }
    }
}
