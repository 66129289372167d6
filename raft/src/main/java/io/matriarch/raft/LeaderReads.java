package io.matriarch.raft;

import io.matriarch.config.HostPort;
import io.matriarch.store.Command;
import io.matriarch.store.CommandCodec;
import io.matriarch.store.Op;
import io.matriarch.store.Result;
import io.matriarch.store.ResultSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The ways of reads from a peer to the one that leads, or to a relay in its place, and how that one answers. */
final class LeaderReads implements CurrentReads.Ways {

    /** Answers that are larger are read the slow way, one by one. */
    private static final int MOST_BYTES = 2 << 20;

    private final Supplier<Optional<EmbeddedServer>> server;
    private final PeerLinks links;
    private final String group;
    private final EmbeddedStore store;

    LeaderReads(Supplier<Optional<EmbeddedServer>> server, PeerLinks links, String group, EmbeddedStore store) {
        this.server = server;
        this.links = links;
        this.group = group;
        this.store = store;
    }

    @Override
    public Optional<HostPort> leader() {
        return server.get().flatMap(s -> store.relay().or(s::leader).filter(leader -> !leader.equals(s.address())));
    }

    @Override
    public CompletableFuture<List<Result>> ask(HostPort leader, List<CurrentReads.Read> reads, Duration timeout) {
        WireOut out = new WireOut().i64(timeout.toMillis());
        for (CurrentReads.Read read : reads) {
            out.flag(true).text(read.user()).i64(read.authRevision()).bytes(CommandCodec.encode(
                    new Command.Txn(List.of(), List.of(new Op.RangeOp(read.range())), List.of())));
        }
        out.flag(false);
        server.get().flatMap(EmbeddedServer::word).ifPresent(word -> out.uuid(word.voter()).i64(word.term()));
        return links.to(leader).call(Rpc.READ, PeerEndpoint.frame(group, out.done()), timeout)
                .thenApply(reply -> BatchCodec.decodeResults(reply).stream().map(CommandCodec::decodeResult).toList());
    }

    @Override
    public CompletableFuture<Optional<Iterator<Result>>> here(List<CurrentReads.Read> reads, Duration timeout) {
        return store.readHere(reads, Optional.empty(), timeout).thenCompose(results -> {
            // The barrier may have been the first call to need a relay.
            Optional<HostPort> relay = results.isPresent() ? Optional.empty() : store.relay();
            return relay.isEmpty() ? CompletableFuture.completedFuture(results) : ask(relay.get(), reads, timeout)
                    .thenApply(asked -> asked.size() == reads.size() ? Optional.of(asked.iterator()) : results);
        });
    }

    /** An empty answer says that this peer has no Raft leader, cannot tell in time, or has too much to send. */
    static CompletableFuture<byte[]> answer(WireIn in, EmbeddedServer server, EmbeddedStore store) {
        Duration timeout = in.patience();
        List<CurrentReads.Read> reads = in.flagged(LeaderReads::read);
        Optional<TermProof.Word> word = in.more() ? Optional.of(new TermProof.Word(in.uuid(), in.i64())) : Optional.empty();
        if (!server.leading() && !server.hasFreshContact()) {
            return CompletableFuture.completedFuture(BatchCodec.encodeResults(List.of()));
        }
        return store.readHere(reads, word, timeout)
                .thenApply(results -> BatchCodec.encodeResults(results.map(LeaderReads::encode).orElse(List.of())));
    }

    private static CurrentReads.Read read(WireIn in) {
        String user = in.text();
        long authRevision = in.i64();
        if (CommandCodec.decode(in.bytes()) instanceof Command.Txn txn && txn.success().size() == 1
                && txn.success().get(0) instanceof Op.RangeOp op) {
            return new CurrentReads.Read(user, authRevision, op.range());
        }
        throw new IllegalArgumentException("not a read");
    }

    /** Returns nothing, and takes no further result, once they are too large. */
    static List<byte[]> encode(Iterator<Result> results) {
        List<byte[]> encoded = new ArrayList<>();
        long bytes = 0;
        while (results.hasNext()) {
            Result result = results.next();
            bytes += ResultSize.of(result);
            if (bytes > MOST_BYTES) {
                return List.of();
            }
            encoded.add(CommandCodec.encodeResult(result));
        }
        return encoded;
    }
}
