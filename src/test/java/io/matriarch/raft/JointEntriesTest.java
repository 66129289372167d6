package io.matriarch.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import io.matriarch.store.CommandCodec;
import io.matriarch.store.Result;
import io.matriarch.store.Store;
import io.matriarch.store.StoreLimits;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Batches of several peers share entries of the log; each is applied once and gets its own answer, however often it is sent. */
class JointEntriesTest {

    private static final UUID A = new UUID(1, 1);
    private static final UUID B = new UUID(2, 2);

    private final Threads threads = new Threads();
    private final AppliedState state = new AppliedState(new Store(StoreLimits.SHARED), changes -> { });
    private final StoreMachine machine = new StoreMachine(state, new LeaseNotes(new LeaseClock(), System::nanoTime), new Arrivals(),
            PeerOptions.standard().clock(), new NoSignals());
    private final List<Call> entries = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<Answer>> answers = new CopyOnWriteArrayList<>();
    private final JointEntries joint = new JointEntries(entry -> {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        answers.add(answer);
        entries.add(entry);
        return answer;
    }, threads);

    @AfterEach
    void stop() {
        threads.close();
    }

    private static Call batch(UUID peer, long number, String... keys) {
        return new Call(peer, number, BatchCodec.encode(List.of(keys).stream()
                .map(key -> CommandCodec.encode(new Command.Put(Bytes.of(key), Bytes.of("v"), 0, false))).toList()));
    }

    private void awaitEntries(int count) {
        TestPeers.await(count + " entries", () -> entries.size() >= count);
        assertEquals(count, entries.size());
    }

    /** Has an entry applied as Ratis does. */
    private void commit(int entry) {
        awaitEntries(entry + 1);
        Call call = entries.get(entry);
        TransactionContext transaction = machine.startTransaction(RaftClientRequest.newBuilder().setClientId(ClientId.valueOf(call.client()))
                .setServerId(RaftPeerId.valueOf("p")).setGroupId(RaftGroupId.randomId()).setCallId(call.number())
                .setMessage(Message.valueOf(ByteString.copyFrom(call.command()))).setType(RaftClientRequest.writeRequestType()).build());
        transaction.initLogEntry(1, entry);
        answers.get(entry).complete(new Answer.Done(entry, machine.applyTransaction(transaction).join().getContent().toByteArray()));
    }

    private static List<Long> revisions(CompletableFuture<Answer> answer) {
        StoreMachine.Reply reply = StoreMachine.Reply.decode(assertInstanceOf(Answer.Done.class, answer.join()).reply());
        return reply.again() ? List.of() : BatchCodec.decodeResults(reply.result()).stream()
                .map(result -> assertInstanceOf(Result.PutResult.class, CommandCodec.decodeResult(result)).revision()).toList();
    }

    @Test
    void batchesThatComeMeanwhileShareAnEntry() {
        CompletableFuture<Answer> alone = joint.submit(batch(A, 1, "a"));
        CompletableFuture<Answer> second = joint.submit(batch(A, 2, "b", "c"));
        CompletableFuture<Answer> third = joint.submit(batch(B, 1, "d"));
        commit(0);
        commit(1);
        assertEquals(List.of(2L), revisions(alone));
        assertEquals(List.of(3L, 4L), revisions(second));
        assertEquals(List.of(5L), revisions(third));
    }

    @Test
    void oneThatIsSentAgainIsAppliedOnceAndAnsweredAlike() {
        joint.submit(batch(A, 1, "a"));
        List<CompletableFuture<Answer>> twice = List.of(joint.submit(batch(B, 7, "b")), joint.submit(batch(B, 7, "b")));
        commit(0);
        commit(1);
        CompletableFuture<Answer> later = joint.submit(batch(B, 7, "b"));
        commit(2);
        twice.forEach(answer -> assertEquals(List.of(3L), revisions(answer)));
        assertEquals(List.of(3L), revisions(later));
        assertEquals(3, state.revision());
    }

    @Test
    void oneThatWasGivenUpIsNotAppliedAfterTheNext() {
        joint.submit(batch(A, 2, "a"));
        commit(0);
        CompletableFuture<Answer> late = joint.submit(batch(A, 1, "b"));
        commit(1);
        assertEquals(List.of(), revisions(late));
        assertEquals(2, state.revision());
    }

    /** Anybody who reaches the port of a peer can send one. */
    @Test
    void aBatchWithoutCommandsIsAnsweredToo() {
        CompletableFuture<Answer> empty = joint.submit(batch(A, 1));
        commit(0);
        assertEquals(List.of(), revisions(empty));
        CompletableFuture<Answer> next = joint.submit(batch(A, 2, "a"));
        commit(1);
        assertEquals(List.of(2L), revisions(next));
    }

    @Test
    void aSlowCommitIsStillTheAnswer() throws InterruptedException {
        CompletableFuture<Answer> logged = new CompletableFuture<>();
        CompletableFuture<Answer> answer = new JointEntries(entry -> logged, threads).submit(batch(A, 1, "a"));
        Thread.sleep(1_500);
        logged.complete(new Answer.Done(7, BatchCodec.encodeResults(List.of(new byte[0]))));
        assertEquals(7, assertInstanceOf(Answer.Done.class, answer.join()).index());
    }

    @Test
    void aFailureIsToldToAll() {
        joint.submit(batch(A, 1, "a"));
        List<CompletableFuture<Answer>> both = List.of(joint.submit(batch(A, 2, "b")), joint.submit(batch(B, 1, "c")));
        commit(0);
        awaitEntries(2);
        Answer busy = new Answer.NotReady("no leader");
        answers.get(1).complete(busy);
        both.forEach(answer -> assertEquals(busy, answer.join()));
    }

    @Test
    void anAnswerThatCannotBeReadHoldsNobodyUp() {
        CompletableFuture<Answer> first = joint.submit(batch(A, 1, "a"));
        awaitEntries(1);
        answers.get(0).complete(new Answer.Done(0, new byte[] {1, 2, 3}));
        assertInstanceOf(Answer.Failed.class, first.join());
        joint.submit(batch(A, 2, "b"));
        awaitEntries(2);
    }

    @Test
    void whoIsForgottenWasSilentForLongest() {
        LastBatches last = new LastBatches();
        for (int i = 0; i <= LastBatches.SENDERS; i++) {
            assertTrue(last.add(item(new UUID(9, i), 5)));
            assertTrue(last.add(item(A, i + 1)));
        }
        assertEquals(List.of(false, true), List.of(last.add(item(A, 1)), last.add(item(new UUID(9, 0), 1))));
        assertArrayEquals(StoreMachine.Reply.repeated().encode(), last.answer(item(A, 1)).get().encode());
    }

    private static LoggedCalls.Item item(UUID peer, long number) {
        return new LoggedCalls.Item(peer, number, true, List.of());
    }
}
