package io.matriarch.raft;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Puts the batches of several peers that reach the Raft leader at the same time into one entry of the log: an entry costs
 * its fsyncs and its way to every peer, whatever is in it.
 *
 * <p>Threads: any.
 */
final class JointEntries {

    private static final int MAGIC = 0xB6;
    private static final int VERSION = 1;
    private static final int MOST_CALLS = 64;
    private static final int MOST_BYTES = 1 << 20;

    private final Function<Call, CompletableFuture<Answer>> log;
    private final Timeouts timeouts;
    private final UUID self = UUID.randomUUID();
    private final AtomicLong numbers = new AtomicLong();
    private final Together<Waiter> together;

    private record Waiter(Call call, CompletableFuture<Answer> answer) {
    }

    /** @param log takes a call as an entry of its own; does not throw */
    JointEntries(Function<Call, CompletableFuture<Answer>> log, Threads threads) {
        this.timeouts = threads.timeouts();
        this.log = log;
        this.together = new Together<>(new Together.Limits<>(MOST_CALLS, MOST_BYTES, waiter -> waiter.call.command().length,
                waiter -> waiter.answer.isDone()), this::send, threads.timer(), System::nanoTime);
    }

    /** @param batch see {@link BatchCodec} */
    CompletableFuture<Answer> submit(Call batch) {
        Waiter waiter = new Waiter(batch, new CompletableFuture<>());
        timeouts.limit(Proposer.RETRY_WINDOW, waiter.answer,
                () -> waiter.answer.complete(new Answer.NotReady("no answer in time")));
        if (!together.add(waiter)) {
            waiter.answer.complete(new Answer.NotReady("too many calls are waiting"));
        }
        return waiter.answer;
    }

    private CompletableFuture<?> send(List<Waiter> waiters) {
        byte[] entry = encode(waiters.stream().map(Waiter::call).toList());
        CompletableFuture<Answer> logged = log.apply(new Call(self, numbers.incrementAndGet(), entry));
        timeouts.limit(Proposer.RETRY_WINDOW, logged, () -> logged.complete(new Answer.Failed("no answer in time")));
        return logged.thenAccept(answer -> answer(waiters, answer))
                .exceptionally(e -> {
                    Answer unreadable = new Answer.Failed(EmbeddedServer.unwrap(e).toString());
                    waiters.forEach(waiter -> waiter.answer.complete(unreadable));
                    return null;
                });
    }

    private static void answer(List<Waiter> waiters, Answer answer) {
        if (!(answer instanceof Answer.Done done)) {
            waiters.forEach(waiter -> waiter.answer.complete(answer));
            return;
        }
        List<byte[]> replies = BatchCodec.decodeResults(done.reply());
        for (int i = 0; i < waiters.size(); i++) {
            waiters.get(i).answer.complete(new Answer.Done(done.index(), replies.get(i)));
        }
    }

    static byte[] encode(List<Call> calls) {
        WireOut out = new WireOut().u8(MAGIC).u8(VERSION);
        calls.forEach(call -> out.flag(true).bytes(call.encode()));
        return out.flag(false).done();
    }

    static boolean isJoint(byte[] entry) {
        return entry.length > 0 && (entry[0] & 0xFF) == MAGIC;
    }

    /** @throws IllegalArgumentException when it is damaged or of a version this code does not know */
    static List<Call> decode(byte[] entry) {
        WireIn in = new WireIn(entry);
        in.u8();
        int version = in.u8();
        if (version != VERSION) {
            throw new IllegalArgumentException("unsupported group commit version " + version + ", expected " + VERSION);
        }
        return in.flagged(call -> Call.decode(new WireIn(call.bytes())));
    }
}
