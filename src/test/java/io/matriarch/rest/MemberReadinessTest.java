package io.matriarch.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.matriarch.cluster.Lsn;
import io.matriarch.cluster.MemberName;
import io.matriarch.cluster.PostgresState;
import io.matriarch.ha.Tick;
import io.matriarch.rest.MemberReadiness.Parts;
import io.matriarch.rest.MemberReadiness.Peer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MemberReadinessTest implements MemberReadiness.Means {

    private static final String YES = "{\"reached\": true}";
    private static final String NO = "{\"reached\": false}";
    private static final String READY = "ready";

    private final Situations.Node node = Situations.replica();
    private final MemberReadiness readiness = new MemberReadiness(this);
    private final String me = node.status().settings().me().value();
    private final List<String> others = node.cluster.view().members().keySet().stream().map(MemberName::value)
            .filter(name -> !name.equals(me)).sorted().toList();
    private final String first = others.get(0);
    private final String second = others.get(1);
    /** By member and path. Any other call fails. */
    private final Map<String, String> answers = new HashMap<>();
    private final List<String> calls = new ArrayList<>();
    private Peer peer = Peer.CAUGHT_UP;
    private Optional<String> router = Optional.empty();
    private Tick now = Situations.NOW;

    @Override
    public Parts parts() {
        return new Parts(peer, Optional.empty(), router);
    }

    @Override
    public CompletableFuture<String> read(MemberName member, String apiUrl, String path, Duration patience) {
        calls.add(member.value() + path);
        String answer = answers.get(member.value() + path);
        return answer == null ? CompletableFuture.failedFuture(new IOException("silent"))
                : CompletableFuture.completedFuture(answer);
    }

    @Override
    public boolean isClosedPeer(String address, Duration patience) {
        return address.equals("closed:1");
    }

    private void says(String member, String about, String answer) {
        answers.put(member + "/reach?member=" + about, answer);
    }

    private String check() {
        return readiness.obstacle(Optional.of(node.status()), now).orElse(READY);
    }

    /** The first check starts the questions. */
    private String checkTwice() {
        check();
        return check();
    }

    @Test
    void everyLiveMemberMustReachIt() {
        says(first, me, YES);
        says(second, me, NO);
        assertEquals("it is asking the other members whether they reach it", check());
        assertEquals("it is not reached at its present address by " + second, check());
        says(second, me, "Too many requests");
        assertEquals("it is not reached at its present address by " + second, checkTwice());
        says(second, me, YES);
        assertEquals(READY, checkTwice());
    }

    @Test
    void aSilentMemberBlocksOnlyWhileAnotherReachesIt() {
        says(first, me, YES);
        says(first, second, YES);
        assertEquals("it gets no answer from " + second + ", although other members do", checkTwice());
        says(first, second, NO);
        assertEquals(READY, checkTwice());
    }

    @Test
    void silenceAloneIsNoConsent() {
        assertEquals("no other member answers", checkTwice());
        says(second, me, YES);
        assertEquals("it gets no answer from the leader, " + first, checkTwice());
        says(first, me, YES);
        assertEquals(READY, checkTwice());
    }

    @Test
    void anOlderMemberAndAnExternalStoreDoNotBlock() {
        peer = Peer.NONE;
        says(first, me, YES);
        says(second, me, "{\"state\": \"running\", \"patroni\": {}}");
        assertEquals(READY, checkTwice());
    }

    @Test
    void itAsksNobodyBeforeItHasCaughtUp() {
        assertEquals(Optional.of("it has no current view of the cluster"), readiness.obstacle(Optional.empty(), now));
        router = Optional.of("no member answers");
        assertEquals("its router cannot route: no member answers", check());
        node.replayed = Lsn.ZERO;
        assertEquals("PostgreSQL lags by more than maximum_lag_on_failover", check());
        node.receiver = Optional.empty();
        assertEquals("it is neither the leader nor a streaming replica", check());
        node.lockValidUntil = Optional.of(now.plus(Duration.ofSeconds(1)));
        assertEquals("PostgreSQL is being promoted", check());
        node.state = PostgresState.STARTING;
        assertEquals("the state of PostgreSQL is 'starting'", check());
        peer = Peer.BEHIND;
        assertEquals("its Raft peer has not caught up with a Raft leader", check());
        assertEquals(List.of(), calls);
    }

    @Test
    void aMissingStreamSuspendsReadinessWhichThenNeedsNoOtherMember() {
        says(first, me, YES);
        assertEquals(READY, checkTwice());
        node.receiver = Optional.empty();
        node.lacksStream = true;
        assertEquals("it has not streamed for ttl, although the leader answers", check());
        answers.clear();
        node.lacksStream = false;
        assertEquals(READY, check());
    }

    @Test
    void onlyALastingFailureOfItsOwnEndsReadiness() {
        says(first, me, YES);
        assertEquals(READY, checkTwice());
        node.state = PostgresState.START_FAILED;
        assertEquals(READY, check());
        peer = Peer.BEHIND;
        router = Optional.of("no leader");
        node.receiver = Optional.empty();
        node.state = PostgresState.STOPPED;
        now = now.plus(Duration.ofHours(1));
        assertEquals(READY, check());
        node.state = PostgresState.START_FAILED;
        assertEquals("the state of PostgreSQL is 'start failed'", check());
        node.state = PostgresState.STARTING;
        assertEquals("its Raft peer has not caught up with a Raft leader", check());
    }

    @Test
    void aRemovedPeerEndsReadiness() {
        says(first, me, YES);
        assertEquals(READY, checkTwice());
        peer = Peer.STOPPED;
        assertEquals("its Raft peer has stopped", check());
    }

    @Test
    void itCallsBackOnlyMembers() throws Refusal {
        answers.put(first + "/patroni", "{}");
        assertEquals(NO, callBack("member=stranger"));
        assertEquals(List.of(), calls);
        assertEquals(YES, callBack("member=" + first + "&raft=open:1"));
        assertEquals(NO, callBack("member=" + first + "&raft=closed:1"));
        assertEquals(NO, callBack("member=" + second));
        assertEquals(400, assertThrows(Refusal.class, () -> callBack("raft=open:1")).reply().status());
    }

    private String callBack(String query) throws Refusal {
        return readiness.callBack(Query.parse(query), Optional.of(node.status())).body();
    }
}
