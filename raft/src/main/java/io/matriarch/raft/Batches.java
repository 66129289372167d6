package io.matriarch.raft;

import io.matriarch.dcs.ReplicatedStore.Outcome;
import io.matriarch.store.CommandCodec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends commands that come at the same time as one batch, which shares an entry of the log with those of other peers
 * ({@link JointEntries}): what many clients send costs little more than what one sends. A command that comes alone does not
 * wait for others; those that come while a batch is under way form the next one, with those that come right after it.
 *
 * <p>Threads: any. Commands are applied in the order they came, each by itself.
 */
final class Batches {

    private static final int MOST_COMMANDS = 256;
    private static final int MOST_BYTES = 512 << 10;

    private final Proposer proposer;
    private final Timeouts timeouts;
    private final Together<Waiter> together;

    private record Waiter(byte[] command, long answerBytes, long deadline, CompletableFuture<Outcome> outcome) {
    }

    Batches(Proposer proposer, Threads threads) {
        this.timeouts = threads.timeouts();
        this.proposer = proposer;
        // one whose client has given up is not sent: it was never seen by anyone
        this.together = new Together<>(new Together.Limits<>(MOST_COMMANDS, MOST_BYTES, Batches::size,
                waiter -> waiter.outcome.isDone()), this::send, threads.timer(), System::nanoTime);
    }

    private static int size(Waiter waiter) {
        return (int) Math.min(MOST_BYTES, waiter.command.length + waiter.answerBytes);
    }

    /** @param answerBytes what it is likely to be answered: the answers to an entry travel together, too */
    CompletableFuture<Outcome> propose(byte[] command, long answerBytes, Duration timeout) {
        Waiter waiter = new Waiter(command, answerBytes, System.nanoTime() + timeout.toNanos(), new CompletableFuture<>());
        timeouts.limit(timeout, waiter.outcome, () -> waiter.outcome.complete(new Outcome.Unknown("no answer in time")));
        if (!together.add(waiter)) {
            waiter.outcome.complete(new Outcome.Unknown("too many proposals are waiting"));
        }
        return waiter.outcome;
    }

    private CompletableFuture<?> send(List<Waiter> batch) {
        long now = System.nanoTime();
        long longest = batch.stream().mapToLong(w -> w.deadline - now).max().orElse(1);
        return CompletableFuture.completedFuture(batch).thenCompose(sent -> proposer.propose(
                        BatchCodec.encode(sent.stream().map(Waiter::command).toList()), Duration.ofNanos(Math.max(1, longest)), Proposer.Lane.ORDINARY))
                .thenAccept(fate -> answer(batch, fate))
                .exceptionally(e -> EmbeddedStore.unknown(batch.stream().map(Waiter::outcome), e));
    }

    private static void answer(List<Waiter> batch, Proposer.Fate fate) {
        if (!(fate instanceof Proposer.Fate.Committed committed) || committed.reply().again()) {
            batch.forEach(waiter -> waiter.outcome.complete(EmbeddedStore.outcome(fate)));
            return;
        }
        List<byte[]> results = BatchCodec.decodeResults(committed.reply().result());
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).outcome.complete(EmbeddedStore.done(CommandCodec.decodeResult(results.get(i))));
        }
    }
}
