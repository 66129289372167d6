package io.matriarch.tools.gate;

import io.matriarch.cluster.Operations;
import io.matriarch.cluster.Revision;
import io.matriarch.dcs.ReplicatedStore.Outcome;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import io.matriarch.store.Compare;
import io.matriarch.store.Op;
import io.matriarch.store.Result;
import io.matriarch.tools.cli.CommandTimeout;
import io.matriarch.tools.cli.CtlSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Changes the keys of operations, provided that none of them has changed since they were read. */
final class KeyWrites {

    private KeyWrites() {
    }

    /** Returns why the changes were not made, or may not have been; empty if they were. */
    static Optional<String> write(CtlSession session, Operations seen, List<Op> changes) {
        return write(session, seen, List.of(), changes);
    }

    static Optional<String> write(CtlSession session, Operations seen, List<Compare> conditions, List<Op> changes) {
        List<Compare> unchanged = new ArrayList<>(conditions);
        for (String key : Operations.keys(session.keys())) {
            Revision modified = seen.entries().stream().filter(entry -> entry.stored().key().equals(key))
                    .map(entry -> entry.stored().modified()).findFirst().orElse(Revision.ABSENT);
            unchanged.add(Compare.modified(Bytes.of(key), modified.value()));
        }
        Outcome outcome = session.store().replicated().propose(new Command.Txn(unchanged, changes, List.of()),
                session.timeout().orElse(CommandTimeout.BRIEF)).join();
        if (outcome instanceof Outcome.Unknown unknown) {
            return Optional.of("the store did not confirm the write: " + unknown.why());
        }
        Result result = ((Outcome.Done) outcome).applied().result();
        if (result instanceof Result.ErrorResult refusal) {
            return Optional.of("the store refused the write: " + refusal.error().text());
        }
        return ((Result.TxnResult) result).succeeded() ? Optional.empty()
                : Optional.of("an operation has changed meanwhile");
    }

    static Op put(String key, String value, long lease) {
        return new Op.PutOp(new Command.Put(Bytes.of(key), Bytes.of(value), lease, false));
    }

    static Op delete(String key) {
        return new Op.DeleteOp(new Command.DeleteRange(Bytes.of(key), Bytes.EMPTY, false));
    }
}
